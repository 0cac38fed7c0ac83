package io.foreshard.sidecar.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Floors;
import io.foreshard.core.access.Routing;
import io.foreshard.core.access.Staleness;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.routing.Deadline;
import io.foreshard.sidecar.routing.HomeException;
import io.foreshard.sidecar.routing.HomeMap;
import io.foreshard.sidecar.routing.HomeRouter;
import io.foreshard.sidecar.routing.RouterSettings;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UpdatesTest {

    private static final PartitionId PARTITION = new PartitionId("eu-1");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final InstantSource CLOCK = InstantSource.system();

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
    private final HomeRouter homes;
    private final Updates updates;

    UpdatesTest() {
        var store = new ModelPartitionStore(PARTITION, CLOCK, TIMEOUT);
        store.initialize(new DefaultRule(List.of(PARTITION), 1));
        var routing = new Routing(Duration.ofMillis(200), TIMEOUT, Duration.ofMillis(1), Duration.ofMillis(10));
        var settings = new RouterSettings(Set.of(PARTITION), routing, 1, 1, 10, PartitionStore::apply);
        homes = new HomeRouter(Map.of(PARTITION, store), map, settings, ChangeLogWatermarks.none(), timer, CLOCK);
        var caches = new ReadPath.Caches(new LocalCache(0, new Floors(4, 0), key -> true), RegionalCache.NONE);
        var shadows = new LocalShadows(Map.of(), map, key -> true, new SimpleMeterRegistry());
        var reads = new ReadPath(new Staleness(TIMEOUT, Duration.ZERO), TIMEOUT, caches, shadows, homes, CLOCK);
        updates = new Updates(reads, new WritePath(caches, homes, CLOCK));
    }

    @AfterEach
    void stop() {
        updates.close();
        homes.close();
        timer.shutdownNow();
    }

    private static Deadline in(Duration time) {
        long now = System.nanoTime();
        return new Deadline(now, time.toNanos(), () -> now);
    }

    private static void assertRefused(CompletableFuture<?> result) {
        Throwable cause = assertThrows(ExecutionException.class, result::get).getCause();
        assertEquals(
                Routing.Reason.OVERLOADED,
                assertInstanceOf(HomeException.class, cause).reason());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noUpdateIsDoneBehindARefusedOneOfItsGroup(boolean isLate) throws Exception {
        Updates.Work fine = new Updates.Work(draft -> Reply.OK, in(TIMEOUT));
        Updates.Work late = new Updates.Work(draft -> Reply.OK, in(Duration.ZERO));
        Updates.Work large = new Updates.Work(
                draft -> {
                    throw HomeException.noRoom();
                },
                in(TIMEOUT));

        var results = updates.updateAll(
                List.of(Key.of(new ItemId("c", "k"))), List.of(fine, isLate ? late : large, fine, fine));

        assertEquals(Reply.OK, results.get(0).get().reply());
        results.subList(1, 4).forEach(UpdatesTest::assertRefused);
    }

    @Test
    void aScriptWithoutAKeyIsSkippedWhenItsTimeIsOver() {
        assertRefused(updates.compute(() -> Reply.OK, in(Duration.ZERO)));
    }

    @Test
    void onlySoManyScriptsWithoutAKeyWait() throws Exception {
        CompletableFuture<Reply> gate = new CompletableFuture<>();
        CompletableFuture<?>[] waiting = new CompletableFuture<?>[10_000];
        for (int i = 0; i < waiting.length; i++) {
            waiting[i] = updates.compute(gate::join, in(TIMEOUT));
        }
        CompletableFuture<Reply> surplus = updates.compute(gate::join, in(TIMEOUT));
        gate.complete(Reply.OK);

        assertRefused(surplus);
        CompletableFuture.allOf(waiting).get();
        assertEquals(Reply.OK, updates.compute(gate::join, in(TIMEOUT)).get());
    }
}
