package io.foreshard.sidecar.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.KeyRuleEntry;
import io.foreshard.configuration.StaleBounds;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Floors;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.access.Routing;
import io.foreshard.core.access.Staleness;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreClock;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.ChangePartitioner;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.RegionalCache.Found;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.routing.HomeException;
import io.foreshard.sidecar.routing.HomeMap;
import io.foreshard.sidecar.routing.HomeRouter;
import io.foreshard.sidecar.routing.RouterSettings;
import io.foreshard.sidecar.routing.StoreWrites;
import io.foreshard.simulation.ModelPartitionStore;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a read finds and leaves in the caches when something happens while others are asked. */
class ReadPathTest {

    private static final PartitionId HOME = new PartitionId("us-1");
    private static final Key KEY = new Key("german:x".getBytes(UTF_8));

    /** By how much the clock of this process is ahead. */
    private volatile Duration ahead = Duration.ZERO;

    private final Instant start = Instant.now();
    private final InstantSource clock = () -> start.plus(ahead);
    private final ChangeLogWatermarks watermarks = new ChangeLogWatermarks(Set.of(HOME), new ChangePartitioner(1));
    private final Routing routing =
            new Routing(Duration.ZERO, Duration.ofMinutes(5), Duration.ofMillis(1), Duration.ofMillis(10));
    private final DefaultRule rule = new DefaultRule(List.of(HOME), 1);
    private final ModelPartitionStore store = new ModelPartitionStore(HOME, clock, Duration.ofMinutes(1));
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Filled regional = new Filled();
    private final HomeMap map;
    private final HomeRouter homes;
    private volatile boolean allowed = true;
    private volatile boolean tightened;
    private final LocalCache local = new LocalCache(1 << 20, new Floors(1024, 0), key -> allowed);

    ReadPathTest() {
        store.initialize(rule);
        map = new HomeMap() {
            @Override
            public CompletableFuture<Home> locate(ItemId item) {
                allowed = !tightened; // both caches have been asked
                return CompletableFuture.completedFuture(rule.homeOf(item.customerId()));
            }

            @Override
            public CompletableFuture<Home> refresh(ItemId item, long minEpoch) {
                return locate(item);
            }
        };
        homes = homes(store);
    }

    private HomeRouter homes(PartitionStore of) {
        RouterSettings settings = new RouterSettings(Set.of(), routing, 2, 1, 100, PartitionStore::apply);
        return new HomeRouter(Map.of(HOME, of), map, settings, watermarks, timer, clock);
    }

    @AfterEach
    void close() {
        homes.close();
        timer.shutdownNow();
        store.close();
    }

    private ReadPath reads() {
        return reads(homes, Duration.ofSeconds(5));
    }

    private ReadPath reads(HomeRouter from, Duration bound) {
        return new ReadPath(
                new Staleness(bound, Duration.ZERO),
                Duration.ofMinutes(1),
                new ReadPath.Caches(local, regional),
                new LocalShadows(Map.of(), map, key -> true, new SimpleMeterRegistry()),
                from,
                clock);
    }

    private Tier read() throws Exception {
        return reads().read(List.of(KEY), false)
                .get(0)
                .get(60, TimeUnit.SECONDS)
                .tier();
    }

    @Test
    void what_was_read_goes_into_both_caches() throws Exception {
        assertEquals(Tier.REMOTE_HOME, read());
        assertEquals(List.of(KEY), List.copyOf(regional.filled));
        assertEquals(Tier.LOCAL_CACHE, read());
    }

    @Test
    void what_has_come_ahead_of_a_request_while_the_region_was_asked_is_not_fetched_again() throws Exception {
        regional.meanwhile.set(() -> {
            Lookup ahead = reads().read(List.of(KEY), false).get(0);
            assertEquals(Tier.REMOTE_HOME, ahead.join().tier());
        });
        assertEquals(Tier.LOCAL_CACHE, read());
    }

    @Test
    void a_strict_read_asks_the_home_whatever_caches_hold() throws Exception {
        assertEquals(Tier.REMOTE_HOME, read());
        Lookup strict = reads().read(List.of(KEY), true).get(0);
        assertEquals(Tier.REMOTE_HOME, strict.get(60, TimeUnit.SECONDS).tier());
    }

    @Test
    void what_was_on_its_way_when_a_policy_forbade_it_goes_into_neither() throws Exception {
        tightened = true;
        assertEquals(Tier.REMOTE_HOME, read());
        assertNull(local.get(KEY));
        assertEquals(List.of(), List.copyOf(regional.filled));
    }

    @Test
    void a_copy_from_when_the_clock_was_ahead_is_read_again_once_that_is_right() throws Exception {
        ahead = Duration.ofHours(1);
        assertEquals(Tier.REMOTE_HOME, read());
        assertEquals(Tier.LOCAL_CACHE, read());
        ahead = Duration.ZERO;
        assertEquals(Tier.REMOTE_HOME, read());
        assertEquals(Tier.LOCAL_CACHE, read());
    }

    /** The model, with a clock that shows this time whenever it is compared. */
    private PartitionStore withClock(InstantSource ofStore) {
        return (PartitionStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PartitionStore.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("clock")) {
                        return method.invoke(store, arguments);
                    }
                    StoreClock compared = new StoreClock();
                    long nanos = System.nanoTime();
                    compared.answered(ofStore.millis(), nanos, nanos);
                    return compared;
                });
    }

    @Test
    void the_absence_of_a_key_does_not_look_young_when_the_clock_is_set_back() {
        AtomicReference<Instant> atHome = new AtomicReference<>(start);
        var settings = new RouterSettings(Set.of(HOME), routing, 1, 1, 100, PartitionStore::apply);
        try (var here = new HomeRouter(Map.of(HOME, withClock(atHome::get)), map, settings, watermarks, timer, clock)) {
            ReadPath reads = reads(here, Duration.ofSeconds(5));
            var _ = reads.read(List.of(KEY), false).get(0).join();
            ahead = Duration.ofSeconds(1);
            atHome.set(start.plusSeconds(1));
            assertNotNull(reads.cached(KEY, clock.millis()));

            atHome.set(start.plusSeconds(8));

            assertNull(reads.cached(KEY, clock.millis()));
        }
    }

    /** The clock is 8 s ahead when the copy is made, and is then corrected. When it shows 9 s, the copy is 9 s old, and not 1 s. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_copy_from_when_the_clock_was_ahead_does_not_look_young_later(boolean isLeftBySet) {
        var settings = new RouterSettings(Set.of(HOME), routing, 1, 1, 100, PartitionStore::apply);
        try (var here = new HomeRouter(Map.of(HOME, withClock(() -> start)), map, settings, watermarks, timer, clock)) {
            ReadPath reads = reads(here, Duration.ofSeconds(5));
            set(here, "old", Mutation.Condition.ALWAYS);
            ahead = Duration.ofSeconds(8);
            var _ = reads.read(List.of(KEY), false).get(0).join();
            if (isLeftBySet) {
                set(here, "new", Mutation.Condition.ALWAYS);
            }
            assertNotNull(local.get(KEY));

            ahead = Duration.ofSeconds(9);
            assertEquals(
                    Tier.LOCAL_HOME,
                    reads.read(List.of(KEY), false).get(0).join().tier());
        }
    }

    @Test
    void a_copy_that_a_sidecar_with_a_clock_ahead_has_left_in_the_region_is_not_served() throws Exception {
        regional.held = regionalCopy(clock.millis());
        assertEquals(Tier.REGIONAL_CACHE, read());
        local.purge(key -> true);
        regional.held = regionalCopy(clock.millis() + 3_600_000);
        assertEquals(Tier.REMOTE_HOME, read());
    }

    private static ItemCopy regionalCopy(long readAtMillis) {
        return new ItemCopy(KEY, null, new Home(HOME, 1), 0, ItemCopy.NEVER, readAtMillis, Watermark.NONE);
    }

    @Test
    void what_is_read_with_a_wrong_clock_is_not_left_in_the_region() throws Exception {
        watermarks.compareClocks(HOME, -3_600_000, false);
        assertEquals(Tier.REMOTE_HOME, read());
        assertEquals(List.of(), List.copyOf(regional.filled));
    }

    /** The model, whose first answer to a read arrives late. */
    private PartitionStore withLateAnswer(CountDownLatch asked, CountDownLatch arrives) {
        AtomicBoolean first = new AtomicBoolean(true);
        return (PartitionStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {PartitionStore.class}, (proxy, method, arguments) -> {
                    Object answer = method.invoke(store, arguments);
                    if (method.getName().equals("readUpTo") && first.getAndSet(false)) {
                        asked.countDown();
                        arrives.await();
                    }
                    return answer;
                });
    }

    @Test
    void a_read_does_not_wait_for_an_answer_that_is_older_than_the_bound() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch arrives = new CountDownLatch(1);
        try (HomeRouter slow = homes(withLateAnswer(asked, arrives))) {
            ReadPath reads = reads(slow, Duration.ofMillis(100));
            Lookup first = reads.read(List.of(KEY), false).get(0);
            Lookup joined = reads.read(List.of(KEY), false).get(0);
            asked.await();
            ahead = Duration.ofMillis(150);
            Lookup later = reads.read(List.of(KEY), false).get(0);
            assertEquals(Tier.REMOTE_HOME, later.get(60, TimeUnit.SECONDS).tier());
            assertFalse(first.isDone() || joined.isDone());
            arrives.countDown();
            assertSame(
                    first.get(60, TimeUnit.SECONDS).copy(),
                    joined.get(60, TimeUnit.SECONDS).copy());
        }
    }

    /** Holds at most one copy, and keeps the keys of what it is given. */
    private static final class Filled implements RegionalCache {

        private final ConcurrentLinkedQueue<Key> filled = new ConcurrentLinkedQueue<>();
        private final CompletableFuture<Boolean> flushBegun = new CompletableFuture<>();
        private final CompletableFuture<Boolean> flushEnded = new CompletableFuture<>();
        private volatile @Nullable ItemCopy held;

        /** Done once, while it is asked. */
        private final AtomicReference<Runnable> meanwhile = new AtomicReference<>(() -> {});

        @Override
        public void read(Key key, Consumer<Found> then) {
            meanwhile.getAndSet(() -> {}).run();
            then.accept(new Found(held, Bytes.utf8("token")));
        }

        @Override
        public void fill(ItemCopy copy, Bytes token) {
            filled.add(copy.key());
        }

        @Override
        public void invalidate(Key key, ItemVersion itemVersion, boolean closing) {
            filled.remove(key);
        }

        @Override
        public CompletableFuture<Boolean> flush() {
            flushBegun.complete(true);
            return flushEnded;
        }

        @Override
        public void purge(List<String> globs, Predicate<Key> forbidden) {}

        @Override
        public void close() {}
    }

    @Test
    void a_write_with_an_unknown_outcome_drops_the_copy_from_both_caches() throws Exception {
        assertEquals(Tier.REMOTE_HOME, read());
        Routing noRetry = new Routing(Duration.ZERO, Duration.ofMinutes(5), Duration.ofHours(1), Duration.ofHours(1));
        var unanswered = new RouterSettings(
                Set.of(), noRetry, 1, 1, 100, (to, batch, writes) -> List.of(WriteOutcome.unknown("no answer")));
        try (HomeRouter silent = new HomeRouter(Map.of(HOME, store), map, unanswered, watermarks, timer, clock)) {
            WritePath writes = new WritePath(new ReadPath.Caches(local, regional), silent, clock);
            var change = new WritePath.Change(KEY, new Mutation.Append(Bytes.utf8("x")));
            assertThrows(
                    CompletionException.class,
                    writes.write(List.of(change), List.of()).thenApply(List::getFirst)::join);
        }
        assertNull(local.get(KEY));
        assertEquals(List.of(), List.copyOf(regional.filled));
    }

    @Test
    void only_a_write_under_stale_if_error_waits_until_the_region_has_dropped_its_copy() throws Exception {
        assertEquals(Tier.REMOTE_HOME, read());
        StaleBounds bounds = StaleBounds.of(List.of(), List.of(new KeyRuleEntry.ForKeys("*:x", Duration.ofHours(1))));
        WritePath writes = new WritePath(new ReadPath.Caches(local, regional, bounds), homes, clock);
        var covered = new WritePath.Change(KEY, new Mutation.Add(1));
        var other = new WritePath.Change(Key.of(new ItemId("german", "y")), new Mutation.Add(1));
        List<CompletableFuture<WriteResult>> replies = List.of(
                writes.write(List.of(covered), List.of()).thenApply(List::getFirst),
                writes.write(List.of(other), List.of()).thenApply(List::getFirst));

        assertEquals(1, replies.get(1).get(60, TimeUnit.SECONDS).version());
        CompletableFuture.anyOf(regional.flushBegun, replies.get(0)).get(60, TimeUnit.SECONDS);
        assertEquals(List.of(), List.copyOf(regional.filled));
        assertFalse(replies.get(0).isDone());
        regional.flushEnded.complete(true);
        assertEquals(1, replies.get(0).get(60, TimeUnit.SECONDS).version());
    }

    private HomeRouter localHomes(StoreWrites writes) {
        var settings = new RouterSettings(Set.of(HOME), routing, 1, 1, 100, writes);
        return new HomeRouter(Map.of(HOME, store), map, settings, watermarks, timer, clock);
    }

    private void set(HomeRouter at, String value, Mutation.Condition condition) {
        WritePath writes = new WritePath(new ReadPath.Caches(local, regional), at, clock);
        var put = new Mutation.Put(new ItemValue.StringValue(Bytes.utf8(value)), new Expiry.Never(), condition, false);
        writes.write(List.of(new WritePath.Change(KEY, put)), List.of())
                .thenApply(List::getFirst)
                .join();
    }

    @Test
    void a_set_at_a_local_home_replaces_the_copy_in_memory_and_leaves_none_in_the_region() {
        try (HomeRouter here = localHomes(PartitionStore::apply)) {
            ReadPath reads = reads(here, Duration.ofSeconds(5));
            set(here, "unread", Mutation.Condition.ALWAYS);
            assertEquals(
                    Tier.LOCAL_HOME,
                    reads.read(List.of(KEY), false).get(0).join().tier());
            set(here, "new", Mutation.Condition.ALWAYS);
            set(here, "refused", Mutation.Condition.IF_ABSENT);

            ReadResult served = reads.read(List.of(KEY), false).get(0).join();
            assertEquals(Tier.LOCAL_CACHE, served.tier());
            assertEquals(Bytes.utf8("new"), served.copy().stringAt(clock.millis()));
            assertEquals(List.of(), List.copyOf(regional.filled));
        }
    }

    @Test
    void the_first_read_after_a_set_is_logged_for_the_home_because_it_would_wait_for_a_distant_one() {
        try (HomeRouter here = localHomes(PartitionStore::apply)) {
            ReadPath reads = reads(here, Duration.ofSeconds(5));
            set(here, "old", Mutation.Condition.ALWAYS);
            var _ = reads.read(List.of(KEY), false).get(0).join();
            set(here, "new", Mutation.Condition.ALWAYS);

            ReadResult peeked = reads.peek(List.of(KEY), false).get(0).join();
            ReadResult first = reads.read(List.of(KEY), false).get(0).join();
            ReadResult second = reads.read(List.of(KEY), false).get(0).join();

            assertEquals(Tier.LOCAL_CACHE, peeked.loggedTier());
            assertEquals(Tier.LOCAL_CACHE, first.tier());
            assertEquals(Tier.LOCAL_HOME, first.loggedTier());
            assertFalse(first.isPlain());
            assertTrue(first.copy().isUnread());
            assertFalse(second.copy().isUnread());
            assertFalse(first.copy().isPrefetched());
            assertEquals(Tier.LOCAL_CACHE, second.loggedTier());
        }
    }

    @Test
    void a_set_that_an_inquiry_has_confirmed_leaves_no_copy() throws Exception {
        assertEquals(Tier.REMOTE_HOME, read());
        try (HomeRouter twice = localHomes((to, batch, writes) -> {
            var _ = to.apply(batch, writes);
            throw new StoreException(StoreException.Code.OUTCOME_UNKNOWN, "no answer", null);
        })) {
            set(twice, "new", Mutation.Condition.ALWAYS);
        }
        assertNull(local.get(KEY));
    }

    @Test
    void under_stale_if_error_neither_a_write_nor_a_read_succeeds_unless_the_region_has_dropped_its_copy() {
        StaleBounds bounds = StaleBounds.of(List.of(), List.of(new KeyRuleEntry.ForKeys("*:x", Duration.ofHours(1))));
        var guard = new StaleCopyGuard(new ReadPath.Caches(local, regional, bounds), homes);
        regional.flushEnded.complete(false);

        assertEquals(Routing.Reason.UNKNOWN, reasonOf(guard.written(KEY, homes.write(KEY, new Mutation.Add(1)))));
        assertEquals(
                Routing.Reason.UNREACHABLE,
                reasonOf(guard.read(KEY, homes.read(List.of(KEY)).get(0))));
        assertEquals(
                Optional.empty(),
                guard.readShadow(Optional.of(regionalCopy(clock.millis()))).join());
    }

    private static Routing.Reason reasonOf(CompletableFuture<?> failing) {
        return assertInstanceOf(
                        HomeException.class,
                        assertThrows(CompletionException.class, failing::join).getCause())
                .reason();
    }
}
