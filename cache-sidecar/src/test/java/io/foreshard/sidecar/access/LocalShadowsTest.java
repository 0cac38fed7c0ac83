package io.foreshard.sidecar.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Floors;
import io.foreshard.core.access.Routing;
import io.foreshard.core.access.Staleness;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.servers.Await;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.ChangePartitioner;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.sidecar.routing.HomeMap;
import io.foreshard.sidecar.routing.HomeRouter;
import io.foreshard.sidecar.routing.RouterSettings;
import io.foreshard.simulation.ModelPartitionStore;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalShadowsTest {

    private static final PartitionId HOME = new PartitionId("eu-1");
    private static final PartitionId HERE = new PartitionId("us-1");
    private static final ItemId ITEM = new ItemId("c", "x");
    private static final Key KEY = new Key("c:x".getBytes(UTF_8));
    private static final long ATTEMPT = 10;

    private final ModelPartitionStore store =
            new ModelPartitionStore(HERE, InstantSource.system(), Duration.ofMinutes(1));
    private Home located = new Home(HOME, 3);
    private boolean allowed = true;
    private final HomeMap map = new HomeMap() {
        @Override
        public CompletableFuture<Home> locate(ItemId item) {
            return CompletableFuture.completedFuture(located);
        }

        @Override
        public CompletableFuture<Home> refresh(ItemId item, long minEpoch) {
            return locate(item);
        }
    };
    private final AtomicLong nanos = new AtomicLong();
    private final LocalShadows shadows =
            new LocalShadows(Map.of(HERE, store), map, key -> allowed, new SimpleMeterRegistry(), nanos::get);

    @BeforeEach
    void install() {
        store.initialize(new DefaultRule(List.of(HOME), 1));
        ItemSnapshot snapshot =
                new ItemSnapshot(Optional.of(new ItemValue.StringValue(Bytes.utf8("v"))), 7, OptionalLong.empty());
        var _ = store.execute(ITEM, new StoreCommand.InstallShadow(new Fence(ATTEMPT, 1), snapshot, 5000));
    }

    @AfterEach
    void stop() {
        shadows.close();
    }

    private void publish(MigrationState state, long epoch, String target) {
        shadows.accept(MigrationEvent.newBuilder()
                .setId("m/" + state)
                .setMigrationId("m")
                .setCustomerId("c")
                .setItemId("x")
                .setSourcePartition("eu-1")
                .setTargetPartition(target)
                .setFromState("")
                .setState(state)
                .setCause("TEST")
                .setEpoch(epoch)
                .setClaim(1)
                .setExecutor("e")
                .setTimestamp(0)
                .setEventTime(0)
                .build());
    }

    /** The shadow is dated 5,000. Its home is a model without the item. */
    @ParameterizedTest
    @CsvSource({"6000, true, SHADOW", "6000, false, REMOTE_HOME", "1000, true, REMOTE_HOME"})
    void a_shadow_answers_a_client_only_if_the_clocks_show_its_age(long nowMillis, boolean clocksAgree, Tier expected) {
        publish(MigrationState.SHADOWING, ATTEMPT, "us-1");
        located = new Home(HOME, 1);
        InstantSource clock = InstantSource.fixed(Instant.ofEpochMilli(nowMillis));
        var watermarks = new ChangeLogWatermarks(Set.of(HOME), new ChangePartitioner(1));
        watermarks.compareClocks(HOME, clocksAgree ? 0 : 8000, clocksAgree);
        Duration patience = Duration.ofMinutes(1);
        var routing = new Routing(Duration.ZERO, patience, Duration.ofMillis(1), Duration.ofMillis(10));
        var settings = new RouterSettings(Set.of(), routing, 1, 1, 100, PartitionStore::apply);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (var home = new ModelPartitionStore(HOME, clock, patience);
                var homes = new HomeRouter(Map.of(HOME, home), map, settings, watermarks, timer, clock)) {
            home.initialize(new DefaultRule(List.of(HOME), 1));
            var caches = new ReadPath.Caches(new LocalCache(0, new Floors(4, 0), key -> true), RegionalCache.NONE);
            var staleness = new Staleness(Duration.ofSeconds(5), Duration.ZERO);
            ReadPath reads = new ReadPath(staleness, patience, caches, shadows, homes, clock);
            assertEquals(expected, reads.read(List.of(KEY), false).get(0).join().tier());
        } finally {
            timer.shutdownNow();
        }
    }

    @Test
    void an_open_shadow_answers_under_the_epoch_of_the_home_it_follows_and_counts() {
        assertTrue(shadows.isEmpty());
        publish(MigrationState.SHADOWING, ATTEMPT, "us-1");
        assertEquals(Optional.of(HERE), shadows.of(KEY));
        ItemCopy copy = shadows.read(KEY, 5000).join().orElseThrow();
        assertEquals(new Home(HOME, 3), copy.home());
        assertEquals(7, copy.version());
        assertEquals(5000, copy.asOfMillis());
        assertEquals(1, store.inspect(ITEM).shadowReads());
    }

    @Test
    void a_prefetch_is_no_demand() {
        publish(MigrationState.SHADOWING, ATTEMPT, "us-1");
        Routing routing = new Routing(Duration.ZERO, Duration.ofSeconds(1), Duration.ofMillis(1), Duration.ofMillis(1));
        InstantSource clock = InstantSource.system();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        LocalCache local = new LocalCache(0, new Floors(4, 0), key -> true);
        try (HomeRouter homes = new HomeRouter(
                Map.of(),
                map,
                new RouterSettings(Set.of(), routing, 1, 1, 1, PartitionStore::apply),
                ChangeLogWatermarks.none(),
                timer,
                clock)) {
            ReadPath reads = new ReadPath(
                    new Staleness(Duration.ofDays(30_000), Duration.ZERO),
                    Duration.ofMinutes(1),
                    new ReadPath.Caches(local, RegionalCache.NONE),
                    shadows,
                    homes,
                    clock);
            Lookup ahead = reads.prefetch(List.of(new ReadPath.Wanted(KEY, Long.MAX_VALUE)))
                    .get(0);
            assertThrows(CompletionException.class, ahead::join, "there is no home to ask");
            assertEquals(0, store.inspect(ITEM).shadowReads());
            assertEquals(
                    Tier.SHADOW, reads.read(List.of(KEY), false).get(0).join().tier());
            assertEquals(1, store.inspect(ITEM).shadowReads());
        } finally {
            timer.shutdownNow();
        }
    }

    @Test
    void what_it_cannot_answer_counts_as_demand_all_the_same() throws InterruptedException {
        shadows.demanded(KEY);
        publish(MigrationState.SHADOWING, ATTEMPT, "us-1");
        allowed = false;
        shadows.demanded(KEY);
        TimeUnit.MILLISECONDS.sleep(200);
        assertEquals(0, store.inspect(ITEM).shadowReads(), "neither before it was open, nor forbidden");
        allowed = true;
        shadows.demanded(KEY);
        shadows.demanded(KEY);
        awaitReads(1);
        TimeUnit.MILLISECONDS.sleep(200);
        assertEquals(1, store.inspect(ITEM).shadowReads(), "not twice in a moment");
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(200));
        shadows.demanded(KEY);
        awaitReads(2);
    }

    private void awaitReads(long reads) throws InterruptedException {
        Await.atMost(Duration.ofSeconds(30))
                .until(reads + " reads of the shadow", () -> store.inspect(ITEM).shadowReads() >= reads);
        assertEquals(reads, store.inspect(ITEM).shadowReads());
    }

    @Test
    void an_answer_older_than_the_bound_is_none() {
        publish(MigrationState.SHADOWING, ATTEMPT, "us-1");
        assertEquals(Optional.empty(), shadows.read(KEY, 5001).join());
        assertEquals(Optional.of(HERE), shadows.of(KEY), "it may be refreshed");
    }

    @Test
    void every_other_state_of_the_attempt_or_a_later_one_closes_it() {
        for (MigrationState state : MigrationState.values()) {
            if (state != MigrationState.SHADOWING) {
                publish(MigrationState.SHADOWING, ATTEMPT, "us-1");
                publish(state, ATTEMPT, "us-1");
                assertTrue(shadows.isEmpty(), state::toString);
            }
        }
        publish(MigrationState.SHADOWING, ATTEMPT, "us-1");
        publish(MigrationState.COPYING, ATTEMPT + 1, "eu-1");
        assertTrue(shadows.isEmpty());
    }

    @Test
    void events_of_other_regions_and_of_older_attempts_change_nothing() {
        publish(MigrationState.SHADOWING, ATTEMPT, "ap-1");
        assertTrue(shadows.isEmpty());
        publish(MigrationState.SHADOWING, ATTEMPT, "us-1");
        publish(MigrationState.DONE, ATTEMPT - 1, "eu-1");
        publish(MigrationState.REFUSED, 0, "us-1");
        assertEquals(Optional.of(HERE), shadows.of(KEY));
    }

    @Test
    void a_refusal_or_another_home_closes_it() {
        publish(MigrationState.SHADOWING, ATTEMPT, "us-1");
        located = new Home(HERE, ATTEMPT);
        assertEquals(Optional.empty(), shadows.read(KEY, 0).join());
        assertTrue(shadows.isEmpty());
        located = new Home(HOME, 3);
        publish(MigrationState.SHADOWING, ATTEMPT, "us-1");
        var _ = store.execute(ITEM, new StoreCommand.Drop(new Fence(ATTEMPT, 1)));
        assertEquals(Optional.empty(), shadows.read(KEY, 0).join());
        assertTrue(shadows.isEmpty());
    }

    @Test
    void what_policies_forbid_here_has_no_shadow() {
        publish(MigrationState.SHADOWING, ATTEMPT, "us-1");
        allowed = false;
        assertEquals(Optional.empty(), shadows.of(KEY));
    }

    @Test
    void when_events_may_have_been_missed_none_is_open() {
        publish(MigrationState.SHADOWING, ATTEMPT, "us-1");
        shadows.begin();
        assertTrue(shadows.isEmpty());
    }
}
