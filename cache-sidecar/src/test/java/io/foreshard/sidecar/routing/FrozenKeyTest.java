package io.foreshard.sidecar.routing;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Floors;
import io.foreshard.core.access.Routing;
import io.foreshard.core.access.Staleness;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.sidecar.access.LocalCache;
import io.foreshard.sidecar.access.LocalShadows;
import io.foreshard.sidecar.access.ReadPath;
import io.foreshard.sidecar.access.Updates;
import io.foreshard.sidecar.access.WritePath;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.simulation.ModelPartitionStore;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The commands of a pipeline wait for a moving key together. Several waits in turn would reach the timeout after which go-redis sends them again. */
class FrozenKeyTest {

    private static final PartitionId PARTITION = new PartitionId("eu-1");
    private static final ItemId ITEM = new ItemId("c", "visits");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final InstantSource CLOCK = InstantSource.system();

    private final ModelPartitionStore store = new ModelPartitionStore(PARTITION, CLOCK, TIMEOUT);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final HomeMap map = new HomeMap() {
        @Override
        public CompletableFuture<Home> locate(ItemId item) {
            return CompletableFuture.completedFuture(new Home(PARTITION, 1));
        }

        @Override
        public CompletableFuture<Home> refresh(ItemId item, long minEpoch) {
            return locate(item);
        }
    };

    @BeforeEach
    void freeze() {
        store.initialize(new DefaultRule(List.of(PARTITION), 1));
        assertTrue(store.execute(ITEM, new StoreCommand.Freeze(new Fence(9, 1))).done());
    }

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    private HomeRouter homes() {
        Routing routing = new Routing(Duration.ofMillis(200), TIMEOUT, Duration.ofMillis(1), Duration.ofMillis(10));
        var settings = new RouterSettings(Set.of(PARTITION), routing, 1, 1, 10, PartitionStore::apply);
        return new HomeRouter(Map.of(PARTITION, store), map, settings, ChangeLogWatermarks.none(), timer, CLOCK);
    }

    private Updates updates(HomeRouter homes) {
        var caches = new ReadPath.Caches(new LocalCache(0, new Floors(4, 0), key -> true), RegionalCache.NONE);
        var shadows = new LocalShadows(Map.of(), map, key -> true, new SimpleMeterRegistry());
        var reads = new ReadPath(new Staleness(TIMEOUT, Duration.ZERO), TIMEOUT, caches, shadows, homes, CLOCK);
        return new Updates(reads, new WritePath(caches, homes, CLOCK));
    }

    /** In turn, these writes would wait for more than a minute. */
    @Test
    void writes_that_have_waited_behind_a_refused_one_do_not_wait_in_full_again() {
        try (HomeRouter homes = homes()) {
            WriteSequence sequence = new WriteSequence(homes);
            List<CompletableFuture<WriteResult>> writes = Stream.generate(() -> sequence.writeJointly(
                                    List.of(Map.entry(Key.of(ITEM), new Mutation.Delete(false))), List.of())
                            .getFirst())
                    .limit(400)
                    .toList();
            sequence.start(/* alone= */ false);

            ExecutionException failure =
                    assertThrows(ExecutionException.class, () -> writes.get(399).get(30, TimeUnit.SECONDS));

            assertTrue(assertInstanceOf(HomeException.class, failure.getCause()).foundHomeChanging());
        }
    }

    @Test
    void commands_that_have_waited_for_a_moving_key_are_refused_instead_of_waiting_again() {
        try (HomeRouter homes = homes();
                Updates updates = updates(homes)) {
            long now = System.nanoTime();
            var work = new Updates.Work(draft -> Reply.OK, new Deadline(now, TIMEOUT.toNanos(), () -> now));
            var round = updates.tryOnce(Key.of(ITEM), List.of(work), /* hasScripts= */ false);

            ExecutionException failure = assertThrows(ExecutionException.class, round::get);

            assertTrue(assertInstanceOf(HomeException.class, failure.getCause()).foundHomeChanging());
        }
    }
}
