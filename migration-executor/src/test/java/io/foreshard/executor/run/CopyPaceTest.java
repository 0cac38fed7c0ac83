package io.foreshard.executor.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.PartitionId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CopyPaceTest {

    private static final double BYTES_PER_SECOND = 1_000;

    private final CopyPace pace = new CopyPace(new PartitionId("eu-1"), Duration.ofSeconds(1), () -> 0);

    @Test
    void copiesTakeTurnsAtTheLimitAfterAShortBurst() {
        assertEquals(Duration.ZERO, pace.reserveBytes(10_000, BYTES_PER_SECOND));
        // 10,000 bytes at 1,000 per second, of which a quarter of a second is forgiven.
        assertEquals(Duration.ofMillis(9_750), pace.reserveBytes(1_000, BYTES_PER_SECOND));
        assertEquals(Duration.ofMillis(10_750), pace.reserveBytes(0, BYTES_PER_SECOND));
    }

    @Test
    void aStoreThatIsNotSlowerHoldsNothingBack() {
        for (int i = 0; i < 1_000; i++) {
            assertEquals(Duration.ZERO, pace.reserveCopy());
        }
        assertEquals(Double.POSITIVE_INFINITY, pace.copiesPerSecond());
    }
}
