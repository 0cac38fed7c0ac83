package io.foreshard.sidecar.prefetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.core.Region;
import io.foreshard.core.TimeScale;
import io.foreshard.schemas.LedgerEntry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class CopyTrafficTest {

    @Test
    void anEntryThatKafkaMayHaveTakenIsRepeatedUnchangedAndSmallGrowthWaits() throws Exception {
        AtomicLong now = new AtomicLong();
        AtomicLong bytes = new AtomicLong(1600);
        CopyTraffic traffic = new CopyTraffic(new Region("a"), TimeScale.REAL, () -> Instant.ofEpochMilli(now.get()));
        traffic.count(bytes::get);
        List<LedgerEntry> sent = new ArrayList<>();
        Function<LedgerEntry, Future<?>> kafka = entry -> {
            sent.add(entry);
            return sent.size() == 1
                    ? CompletableFuture.failedFuture(new IOException("no answer"))
                    : CompletableFuture.completedFuture(entry);
        };

        assertThrows(IllegalStateException.class, () -> traffic.report(kafka));
        bytes.addAndGet(99);
        traffic.report(kafka);
        traffic.report(kafka);
        assertEquals(List.of(sent.get(0), sent.get(0)), sent);

        now.set(Duration.ofMinutes(30).toMillis());
        traffic.report(kafka);
        assertEquals(
                List.of(1600L, 1600L, 99L),
                sent.stream().map(LedgerEntry::getBytes).toList());
    }
}
