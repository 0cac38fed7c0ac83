package io.foreshard.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.OperationId;
import io.foreshard.core.store.PartitionStore;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** This order of events is scripted, because few seeds have it, and any change of the simulation changes which ones. */
class ParkedCopySimulationTest {

    private static final long TIMEOUT_MICROS = 60_000_000;

    private final Cluster cluster = LongStream.range(1, 1_000)
            .mapToObj(seed -> new Cluster(new World(seed, Optional.empty(), false)))
            .filter(drawn -> drawn.world.hasEarlierRelease && drawn.stores.size() == 3)
            .findFirst()
            .orElseThrow();
    private final ItemId item = cluster.values().get(0);

    /** An executor of an earlier release migrates the item twice while a record is parked, so only the shard map knows whom to ask about the old copy. */
    @Test
    void an_old_copy_is_deleted_although_the_item_has_moved_further() {
        ModelExecutor present = cluster.executors.get(0);
        ModelExecutor earlier = cluster.executors.get(1);
        Home home = cluster.map.home(item);
        StoreServer first = cluster.store(home.partition());
        List<StoreServer> others =
                cluster.stores.stream().filter(store -> store != first).toList();
        cluster.calm();
        cluster.feeds.forEach(ChangeFeed::start);
        first.write(
                new PartitionStore.Write(item, home.epoch(), new OperationId(1, 1), new Mutation.Add(1)),
                outcome -> {});
        present.start();
        request("parked", others.get(0), Verdict.CONFIDENT);
        runUntil("the cooldown is parked", () -> cluster.parked(item).isPresent());
        present.crash();

        earlier.start();
        request("further", others.get(1), Verdict.CONFIDENT);
        runUntil("the item has moved further", this::isIdle);
        request("aborted", others.get(0), Verdict.PROBATION);
        runUntil("the unused shadow is dropped", this::isIdle);
        assertEquals(others.get(1).id(), cluster.map.home(item).partition());
        assertEquals(Optional.empty(), others.get(0).store.item(item).own().successor());
        assertEquals(1, first.store.item(item).version());

        present.start();
        runUntil("the old copy is deleted", () -> first.store.item(item).version() == 0);
    }

    private void request(String id, StoreServer target, Verdict verdict) {
        Instant deadline = cluster.planner.now().plusSeconds(6);
        cluster.requests.add(new RequestQueue.Request(
                id, item, cluster.map.home(item), target.id(), verdict, deadline, Optional.empty()));
    }

    private boolean isIdle() {
        return cluster.requests.isWorkedOff() && cluster.records().isEmpty();
    }

    private void runUntil(String what, BooleanSupplier condition) {
        long untilMicros = cluster.world.scheduler.nowMicros() + TIMEOUT_MICROS;
        while (!condition.getAsBoolean()) {
            assertTrue(cluster.world.scheduler.step(untilMicros), what);
            cluster.invariants.check();
        }
    }
}
