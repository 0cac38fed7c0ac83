package io.foreshard.sidecar.log;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.schemas.codec.CopyHeader;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.Tier;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BatchPauseTest {

    private final BatchPause pause = new BatchPause(3);

    @ParameterizedTest
    @CsvSource({"REMOTE_HOME, NONE", "SHADOW, NONE", "REGIONAL_CACHE, SPARED"})
    void anAccessFromAfarEndsThePause(Tier tier, CopyHeader copy) {
        pause.note(read(tier, copy));

        assertEndsEarly();
    }

    @Test
    void accessesAtHomeWaitUntilTheyFillABatch() throws Exception {
        Duration maximum = Duration.ofMillis(200);
        pause.note(read(Tier.LOCAL_HOME, CopyHeader.KEPT));
        pause.note(read(Tier.LOCAL_CACHE, CopyHeader.NONE));
        long start = System.nanoTime();
        pause.await(maximum);
        assertTrue(
                System.nanoTime() - start >= maximum.minus(BatchPause.MINIMUM).toNanos());

        pause.note(read(Tier.LOCAL_CACHE, CopyHeader.NONE));

        assertEndsEarly();
    }

    private void assertEndsEarly() {
        assertTimeoutPreemptively(Duration.ofSeconds(30), () -> pause.await(Duration.ofDays(1)));
    }

    private static AccessLogProducer.Access read(Tier tier, CopyHeader copy) {
        return new AccessLogProducer.Access(
                Key.of(new ItemId("alice", "cart")), false, tier, 1, 1, ItemCopy.NEVER, copy);
    }
}
