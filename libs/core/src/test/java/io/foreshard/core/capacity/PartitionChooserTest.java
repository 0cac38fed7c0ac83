package io.foreshard.core.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PartitionChooserTest {

    private static final Region EU = new Region("eu");
    private static final Region US = new Region("us");
    private static final Region AP = new Region("ap");
    private static final PartitionId EU_1 = new PartitionId("eu-1");
    private static final PartitionId EU_2 = new PartitionId("eu-2");
    private static final PartitionId US_1 = new PartitionId("us-1");
    private static final PartitionId AP_1 = new PartitionId("ap-1");
    private static final long GIB = 1L << 30;
    private static final int CUSTOMERS = 10_000;

    private final Map<PartitionId, PartitionState> states = new HashMap<>();
    private final PartitionChooser chooser = new PartitionChooser(
            new Topology(
                    List.of(AP, US, EU),
                    Map.of(
                            EU, Map.of(US, Duration.ofMillis(80), AP, Duration.ofMillis(220)),
                            US, Map.of(AP, Duration.ofMillis(150))),
                    Map.of(EU_1, EU, EU_2, EU, US_1, US, AP_1, AP)),
            0.9,
            partition -> Optional.ofNullable(states.get(partition)));

    private void holds(PartitionId partition, long bytes, long capacity) {
        states.put(partition, new PartitionState(partition, true, 0, bytes, capacity, 0, false));
    }

    private double shareOf(PartitionId partition) {
        long chosen = IntStream.range(0, CUSTOMERS)
                .filter(i -> chooser.nearest(new ItemId("customer-" + i, "cart"), EU, any -> true)
                        .equals(Optional.of(partition)))
                .count();
        return (double) chosen / CUSTOMERS;
    }

    @Test
    void partitionsOfTheRegionShareCustomersByTheirFreeCapacity() {
        assertEquals(0.5, shareOf(EU_2), 0.02);
        holds(EU_1, 80 * GIB, 100 * GIB);
        holds(EU_2, 0, 100 * GIB);
        assertEquals(90.0 / (10 + 90), shareOf(EU_2), 0.02);
        assertEquals(1, shareOf(EU_1) + shareOf(EU_2), 1e-9);
    }

    @Test
    void withoutLimitsAnEmptyPartitionGetsTwiceAsManyAsTheFullest() {
        holds(EU_1, 80 * GIB, 0);
        holds(EU_2, 0, 0);
        assertEquals(2.0 / 3, shareOf(EU_2), 0.02);
    }

    @Test
    void theNearestAllowedRegionStandsInForOneThatIsFullOrDrained() {
        holds(EU_1, 95 * GIB, 100 * GIB);
        states.put(EU_2, new PartitionState(EU_2, true, 0, 0, 0, 0, true));
        assertEquals(Optional.of(US_1), chooser.nearest(new ItemId("anna", "cart"), EU, any -> true));
        assertEquals(
                Optional.of(AP_1),
                chooser.nearest(new ItemId("anna", "cart"), EU, partition -> !partition.equals(US_1)));
        assertEquals(Optional.empty(), chooser.nearest(new ItemId("anna", "cart"), EU, EU_1::equals));
    }
}
