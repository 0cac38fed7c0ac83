package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.sidecar.WireLane.Fault;
import io.foreshard.sidecar.WireLane.Situation;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/**
 * Applies each fault on the wire to every kind of write, on both real stores, at rest and during a move. What the clients see must fit some order of their
 * commands on a plain Redis.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WireFaultsIT {

    private static final int MAX_SHOWN = 3;

    private final RealPartitions stores = new RealPartitions();
    private final List<PartitionOptions> partitions = stores.partitions;
    private final ModelSidecar undisturbed = WireLane.sidecar(partitions, "30s", PartitionStore::apply, store -> store);
    private final ExecutorService lanes = Executors.newCachedThreadPool();

    @AfterAll
    void stop() {
        lanes.shutdownNow();
        undisturbed.close();
        stores.close();
    }

    /** The lanes run side by side, because each mostly waits for its pool to connect again. */
    @TestFactory
    List<DynamicTest> repliesAndValuesFitSomeOrderOnAPlainRedis() {
        List<DynamicTest> tests = new ArrayList<>();
        for (PartitionOptions home : partitions) {
            for (Situation situation : Situation.values()) {
                Future<Map<Fault, List<String>>> lane = lanes.submit(() -> wrongCases(home, situation));
                for (Fault fault : situation.faults()) {
                    String name = home.kind() + ", " + situation + ", " + fault;
                    tests.add(dynamicTest(
                            name, () -> assertNone(name, lane.get().getOrDefault(fault, List.of()))));
                }
            }
        }
        return tests;
    }

    private Map<Fault, List<String>> wrongCases(PartitionOptions home, Situation situation) throws Exception {
        Map<Fault, List<String>> wrong = new EnumMap<>(Fault.class);
        try (WireLane lane = new WireLane(partitions, home, situation, undisturbed);
                RawConnection reference = new RawConnection(stores.plain.port())) {
            for (Fault fault : situation.faults()) {
                List<String> stories = new ArrayList<>();
                for (WireCase played : WireCase.ALL) {
                    ClientHistory history = lane.play(played, fault);
                    if (!history.fitsSomeOrderOn(reference)) {
                        stories.add("No order gives these replies:" + history);
                    } else if (situation != Situation.FROZEN
                            && !played.mayEndUnknown(fault, situation)
                            && history.hasFailures()) {
                        // UNKNOWN fits every order, so a sidecar that never repeats a write would pass otherwise.
                        stories.add("A command fails although its home answers:" + history);
                    }
                }
                wrong.put(fault, stories);
            }
        }
        return wrong;
    }

    private static void assertNone(String name, List<String> stories) {
        assertTrue(
                stories.isEmpty(),
                () -> name + ": " + stories.size() + " of " + WireCase.ALL.size() + " cases are wrong.\n"
                        + String.join("\n", stories.subList(0, Math.min(MAX_SHOWN, stories.size()))));
    }
}
