package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.reflect.Reflection;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Sweep;
import io.foreshard.partitions.AsyncPartitionStore;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The pauses between the passes through a store of two pages, in which some value is always due. {@link ExpirySweepIT} uses real stores. */
class ExpirySweepTest {

    private final AsyncPartitionStore store =
            Reflection.newProxy(AsyncPartitionStore.class, (proxy, method, arguments) -> switch (method.getName()) {
                case "id" -> new PartitionId("eu-1");
                case "changeMark" -> "unchanged";
                case "sweep" -> nextPage();
                default -> throw new UnsupportedOperationException(method.getName());
            });
    private final ExpirySweep sweep =
            new ExpirySweep(store, () -> true, 5_000, Duration.ofHours(1), new SimpleMeterRegistry());
    private Duration now = Duration.ZERO;
    private int expiredPerPage = 1;
    private int pages;

    @Test
    void passes_that_erase_little_become_rare_until_one_erases_much() {
        assertEquals(List.of(0L, 10L, 20L, 40L, 80L, 160L, 300L, 300L), secondsBeforePasses(8));

        expiredPerPage = 100;

        assertEquals(List.of(300L, 10L, 10L), secondsBeforePasses(3));
    }

    private Sweep nextPage() {
        pages++;
        return new Sweep(expiredPerPage, pages == 2 ? ItemPage.END : "middle");
    }

    private List<Long> secondsBeforePasses(int passes) {
        return Stream.generate(this::secondsBeforePass).limit(passes).toList();
    }

    private long secondsBeforePass() {
        Duration start = now;
        pages = 0;
        while (pages < 2) {
            sweep.sweep(now::toNanos);
            if (pages == 0) {
                now = now.plusSeconds(1);
            }
        }
        return now.minus(start).toSeconds();
    }
}
