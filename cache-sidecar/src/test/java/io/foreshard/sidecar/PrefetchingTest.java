package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.reflect.Reflection;
import io.foreshard.configuration.SidecarSettings;
import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.ControlGroup;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.TimeScale;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.prefetch.PrefetchSchedule;
import io.foreshard.core.prefetch.RequestPrefetch;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Ticker;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.PrefetchHint;
import io.foreshard.servers.Await;
import io.foreshard.sidecar.access.LocalShadows;
import io.foreshard.sidecar.access.Lookup;
import io.foreshard.sidecar.access.ReadPath;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.items.RegionalCache;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.sidecar.prefetch.HintIntake;
import io.foreshard.sidecar.prefetch.PrefetchHomes;
import io.foreshard.sidecar.prefetch.Prefetcher;
import io.foreshard.sidecar.prefetch.RunRegions;
import io.foreshard.sidecar.prefetch.SharedRequestPrefetch;
import io.foreshard.sidecar.routing.HomeMap;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Hints become fills before the request, and what came of them is counted; on model stores, with the real read path. */
class PrefetchingTest {

    private final AtomicLong nowMillis = new AtomicLong(System.currentTimeMillis());
    private final InstantSource clock = () -> Instant.ofEpochMilli(nowMillis.get());

    /** An hour of event time is a second of the clock. */
    private final TimeScale fast = new TimeScale(clock.instant(), Instant.parse("2024-01-01T00:00:00Z"), 3600);

    private static final ControlGroup NOBODY = new ControlGroup("s", 0);

    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final RunRegions runs = new RunRegions(ModelSidecar.EU);
    private final ModelSidecar sidecar = new ModelSidecar(List.of(ModelSidecar.US_1), clock);
    private final SharedRequestPrefetch onRequest = new SharedRequestPrefetch(
            new RequestPrefetch(ModelSidecar.EU, sidecar.topology, RequestPrefetch.Settings.of(60_000, 100)), clock);
    private Resources running = new Resources();
    private HintIntake intake = intake(NOBODY, item -> true);
    private Prefetcher prefetcher = prefetcher(item -> true);

    private HintIntake intake(ControlGroup control, Predicate<ItemId> allowed) {
        PrefetchSchedule.Limits limits = new PrefetchSchedule.Limits(200, 100, 1000);
        PrefetchSchedule schedule = new PrefetchSchedule(limits, control, allowed);
        return new HintIntake(ModelSidecar.EU, fast, schedule, clock, registry);
    }

    private Prefetcher prefetcher(Predicate<ItemId> allowed) {
        return prefetcher(allowed, sidecar.map);
    }

    private Prefetcher prefetcher(Predicate<ItemId> allowed, HomeMap map) {
        Prefetcher made = new Prefetcher(
                intake,
                onRequest,
                runs,
                new PrefetchHomes(
                        sidecar.topology,
                        map,
                        sidecar.plane.homes(),
                        new LocalShadows(Map.of(), sidecar.map, key -> true, new SimpleMeterRegistry()),
                        allowed),
                sidecar.plane.reads(),
                registry,
                clock);
        running = new Resources();
        new Supervisor(running, Ticker.SYSTEM, List.of())
                .start(running.add(made).task());
        sidecar.plane.reads().listen(made);
        sidecar.plane.local().onUnusedPrefetch(made::dropped);
        return made;
    }

    @AfterEach
    void stop() {
        running.close();
        sidecar.close();
    }

    private PrefetchHint hint(String id, String customer, Duration in, Duration worth, String... items) {
        long expected = fast.toEventTime(clock.instant().plus(in)).toEpochMilli();
        long timeToLive = fast.toEventDuration(worth).toMillis();
        return new PrefetchHint(id, customer, "eu-west", List.of(items), expected, 0.5, timeToLive, expected);
    }

    private static Key key(String text) {
        return new Key(text.getBytes(UTF_8));
    }

    /** A read as a connection does it. */
    private Tier read(String text) {
        ReadResult served =
                sidecar.plane.reads().read(List.of(key(text)), false).get(0).join();
        prefetcher.accessed(served.copy(), served.tier());
        return served.tier();
    }

    /** A write in another region, as the change log reports it. */
    private void write(String text) {
        var _ = sidecar.plane.homes().write(key(text), new Mutation.Add(1)).join();
        onRequest.written(key(text));
    }

    private boolean isHeld(String text) {
        return sidecar.plane.local().get(key(text)) != null;
    }

    private double count(String name) {
        return registry.find("foreshard.prefetch." + name).functionCounters().stream()
                        .mapToDouble(counter -> counter.count())
                        .sum()
                + registry.find("foreshard.prefetch." + name).counters().stream()
                        .mapToDouble(counter -> counter.count())
                        .sum();
    }

    private static void await(String what, BooleanSupplier condition) {
        Await.atMost(Duration.ofMinutes(1)).everyMillis(5).until(what, condition::getAsBoolean);
    }

    private static void pause(long millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void a_hint_is_fetched_shortly_before_its_time_and_its_first_access_counts_once() {
        intake.accept(hint("h", "c", Duration.ofMillis(700), Duration.ofMinutes(1), "x", "y"));
        pause(150);
        assertFalse(isHeld("c:x"), "too early");
        nowMillis.addAndGet(600);
        await("the fetch", () -> count("fetched.items") == 2);
        assertEquals(Tier.LOCAL_CACHE, read("c:x"));
        assertEquals(Tier.LOCAL_CACHE, read("c:x"));
        await("the account", () -> count("useful.items") == 1);
        assertEquals(1, count("first.access.hits"));
        assertEquals(2, count("hits"));
        assertEquals(0, count("wasted.items"));
    }

    /** A request that finds an unmarked copy is not learned from, and the next customer then waits for that item. */
    @Test
    void a_prefetched_copy_is_marked_before_a_request_can_find_it() {
        AtomicReference<Runnable> onFill = new AtomicReference<>();
        RegionalCache observed = Reflection.newProxy(RegionalCache.class, (proxy, method, arguments) -> {
            if (method.getName().equals("fill")) {
                Objects.requireNonNull(onFill.get()).run();
            }
            return method.invoke(RegionalCache.NONE, arguments);
        });
        var timer = Executors.newSingleThreadScheduledExecutor();
        running.add(timer::shutdownNow);
        var shadows = new LocalShadows(Map.of(), sidecar.map, key -> true, new SimpleMeterRegistry());
        DataPlane plane = running.add(new DataPlane(
                SettingRecords.defaults(SidecarSettings.class),
                sidecar.plane.homes(),
                observed,
                shadows,
                key -> true,
                timer,
                clock));
        AtomicBoolean wasMarked = new AtomicBoolean();
        onFill.set(() -> wasMarked.set(
                Objects.requireNonNull(plane.local().get(key("c:x"))).isAwaited()));

        var wanted = new ReadPath.Wanted(key("c:x"), clock.millis() + 60_000);
        assertEquals(
                Tier.REMOTE_HOME,
                plane.reads().prefetch(List.of(wanted)).get(0).join().tier());

        assertTrue(wasMarked.get());
    }

    @Test
    void a_hit_within_a_run_from_here_is_no_first_access() {
        runs.accept(AccessRun.newBuilder()
                .setId("r")
                .setCustomerId("c")
                .setItemId("x")
                .setRegion("eu-west")
                .setStart(0)
                .setLastAccess(0)
                .setLength(2)
                .setHomePartition("us-1")
                .setHomeEpoch(1)
                .build());
        intake.accept(hint("h", "c", Duration.ZERO, Duration.ofMinutes(1), "x"));
        await("the fetch", () -> count("fetched.items") == 1);
        assertEquals(Tier.LOCAL_CACHE, read("c:x"));
        await("the account", () -> count("useful.items") == 1);
        assertEquals(0, count("first.access.hits"));
    }

    @Test
    void customers_of_the_control_group_and_what_policies_forbid_are_never_fetched() {
        running.close();
        intake = intake(new ControlGroup("s", 1), item -> true);
        prefetcher = prefetcher(item -> false);
        write("c:y");
        intake.accept(hint("h", "c", Duration.ZERO, Duration.ofMinutes(1), "x"));
        assertEquals(Tier.REMOTE_HOME, read("c:z"));
        pause(300);
        assertFalse(isHeld("c:x"));
        assertFalse(isHeld("c:y"));
        assertEquals(
                1,
                registry.counter("foreshard.prefetch.hints", "outcome", "CONTROL_GROUP")
                        .count());
    }

    @Test
    void what_was_allowed_when_it_was_planned_and_is_forbidden_when_its_turn_comes_is_not_fetched() {
        running.close();
        prefetcher = prefetcher(item -> false);
        intake.accept(hint("h", "c", Duration.ZERO, Duration.ofMinutes(1), "x"));
        pause(300);
        assertEquals(
                1,
                registry.counter("foreshard.prefetch.hints", "outcome", "ADMITTED")
                        .count());
        assertEquals(0, count("fetched.items"));
        assertFalse(isHeld("c:x"));
    }

    @Test
    void a_hint_for_another_region_is_not_ours() {
        PrefetchHint ours = hint("h", "c", Duration.ZERO, Duration.ofMinutes(1), "x");
        intake.accept(PrefetchHint.newBuilder(ours).setRegion("us-east").build());
        pause(300);
        assertFalse(isHeld("c:x"));
    }

    @Test
    void what_lives_here_is_not_fetched() {
        Home here = new Home(ModelSidecar.EU_1, 2);
        sidecar.stores.values().forEach(store -> assertTrue(store.assignCustomer("c", here)));
        sidecar.exceptions.put(new ItemId("c", "x"), here);
        intake.accept(hint("h", "c", Duration.ZERO, Duration.ofMinutes(1), "x"));
        pause(300);
        assertFalse(isHeld("c:x"));
        assertEquals(0, count("fetched.items"));
    }

    @Test
    void what_nobody_asked_for_in_its_time_was_wasted() {
        intake.accept(hint("h", "c", Duration.ZERO, Duration.ofSeconds(3), "x"));
        await("the fetch", () -> count("fetched.items") == 1);
        nowMillis.addAndGet(3_000);
        await("its end", () -> count("wasted.items") == 1);
        assertEquals(Tier.REMOTE_HOME, read("c:x"));
        pause(100);
        assertEquals(0, count("useful.items"));
        assertEquals(0, count("hits"));
    }

    @Test
    void a_copy_that_was_written_over_before_the_access_was_wasted() {
        intake.accept(hint("h", "c", Duration.ZERO, Duration.ofMinutes(1), "x"));
        await("the fetch", () -> count("fetched.items") == 1);
        sidecar.plane.local().written(key("c:x"), new ItemVersion(1, 9), clock.millis());
        sidecar.plane.local().purge(key -> true);
        assertEquals(Tier.REMOTE_HOME, read("c:x"));
        await("the account", () -> count("wasted.items") == 1);
        assertEquals(0, count("useful.items"));
    }

    @Test
    void the_customers_other_items_come_with_the_first_one_that_is_missed() {
        for (String item : List.of("a", "b", "c")) {
            write("traveller:" + item);
        }
        write("other:x");
        assertEquals(Tier.REMOTE_HOME, read("traveller:a"));
        await("his other items", () -> count("fetched.items") == 2);
        assertEquals(Tier.LOCAL_CACHE, read("traveller:b"));
        assertEquals(Tier.LOCAL_CACHE, read("traveller:c"));
        assertFalse(isHeld("other:x"));
    }

    @Test
    void the_other_items_are_listed_at_the_home_that_a_wrongly_guessed_one_names() {
        Home there = new Home(ModelSidecar.US_1, 3);
        sidecar.stores.values().forEach(store -> assertTrue(store.assignCustomer("traveller", there)));
        sidecar.exceptions.put(new ItemId("traveller", "a"), new Home(ModelSidecar.EU_1, 2));
        sidecar.exceptions.put(new ItemId("traveller", "b"), there);
        write("traveller:a");
        write("traveller:b");

        // The listing begins while the read is on its way. A model store answers at once, unless it is held.
        PartitionStore guessed = Objects.requireNonNull(sidecar.stores.get(ModelSidecar.EU_1));
        PartitionStore named = Objects.requireNonNull(sidecar.stores.get(ModelSidecar.US_1));
        Lookup first;
        synchronized (named) {
            synchronized (guessed) {
                first = sidecar.plane
                        .reads()
                        .read(List.of(key("traveller:a")), false)
                        .get(0);
            }
            await("the listing", () -> sidecar.listings.get() == 1);
        }

        assertEquals(Tier.REMOTE_HOME, first.join().tier());
        await("the other item", () -> isHeld("traveller:b"));
    }

    @Test
    void a_customer_with_ten_items_who_arrives_waits_for_his_home_once() {
        for (int i = 0; i < 10; i++) {
            write("traveller:item" + i);
        }
        assertEquals(Tier.REMOTE_HOME, read("traveller:item0"));
        await("the other items", () -> count("fetched.items") == 9);
        for (int i = 1; i < 10; i++) {
            assertEquals(Tier.LOCAL_CACHE, read("traveller:item" + i));
        }
    }

    @Test
    void items_that_are_never_used_together_are_no_longer_fetched_together() {
        write("loner:a");
        write("loner:b");
        for (int i = 0; i < 3; i++) {
            assertEquals(Tier.REMOTE_HOME, read("loner:a"));
            await("the fetch at the first visit", () -> count("fetched.items") >= 1);
            write("loner:a");
            write("loner:b");
            sidecar.plane.local().purge(key -> true);
        }
        double before = count("fetched.items");
        assertEquals(Tier.REMOTE_HOME, read("loner:a"));
        pause(200);
        assertEquals(before, count("fetched.items"));
        assertFalse(isHeld("loner:b"));
    }

    @Test
    void the_first_access_gives_a_prefetched_copy_the_life_of_any_other() {
        intake.accept(hint("h", "c", Duration.ZERO, Duration.ofSeconds(2), "x"));
        await("the fetch", () -> count("fetched.items") == 1);
        assertEquals(Tier.LOCAL_CACHE, read("c:x"));
        await("the account", () -> count("useful.items") == 1);
        ItemCopy held = sidecar.plane.reads().cached(key("c:x"), clock.millis());
        assertNotNull(held);
        assertTrue(held.keptUntilMillis() > clock.millis() + 60_000);
        assertFalse(held.isAwaited());
    }

    @Test
    void a_copy_that_is_dropped_before_anybody_asks_was_wasted_at_once() {
        intake.accept(hint("h", "c", Duration.ZERO, Duration.ofMinutes(1), "x", "y"));
        await("the fetch", () -> count("fetched.items") == 2);
        sidecar.plane.local().written(key("c:x"), new ItemVersion(1, 9), clock.millis());
        await("the account", () -> count("wasted.items") == 1);
        assertEquals(Tier.LOCAL_CACHE, read("c:y"));
        await("the other one", () -> count("useful.items") == 1);
        sidecar.plane.local().written(key("c:y"), new ItemVersion(1, 9), clock.millis());
        pause(150);
        assertEquals(1, count("wasted.items"));
    }

    @Test
    void a_strict_read_makes_no_use_of_a_fetched_copy_and_is_not_called_late() {
        intake.accept(hint("h", "c", Duration.ZERO, Duration.ofMinutes(1), "x"));
        await("the fetch", () -> count("fetched.items") == 1);
        ReadResult strict =
                sidecar.plane.reads().read(List.of(key("c:x")), true).get(0).join();
        prefetcher.accessed(strict.copy(), strict.tier());
        await("the account", () -> count("wasted.items") == 1);
        assertEquals(Tier.LOCAL_CACHE, read("c:x"));
        pause(150);
        assertEquals(0, count("late.items"));
        assertEquals(0, count("useful.items"));
    }

    @Test
    void who_asks_for_what_is_under_way_makes_it_late_and_later_hits_are_nothing_new() {
        CompletableFuture<ReadResult> asked;
        synchronized (Objects.requireNonNull(sidecar.stores.get(ModelSidecar.US_1))) { // it answers nobody meanwhile
            intake.accept(hint("h", "c", Duration.ZERO, Duration.ofMinutes(1), "x"));
            await("the fetch is under way", () -> sidecar.storeReads.get() == 1);
            asked = sidecar.plane.reads().read(List.of(key("c:x")), false).get(0);
        }
        assertEquals(Tier.REMOTE_HOME, asked.join().tier());
        await("the account", () -> count("late.items") == 1);
        assertEquals(Tier.LOCAL_CACHE, read("c:x"));
        await("its life as any other", () -> {
            ItemCopy held = sidecar.plane.reads().cached(key("c:x"), clock.millis());
            return held != null && !held.isAwaited();
        });
        assertEquals(0, count("useful.items"));
        assertEquals(0, count("wasted.items"));
    }

    @Test
    void what_is_asked_for_together_is_not_fetched_ahead_of_itself() {
        for (String item : List.of("a", "b", "c")) {
            write("traveller:" + item);
        }
        var asked = sidecar.plane.reads().read(List.of(key("traveller:a"), key("traveller:b")), false);
        asked.forEach(CompletableFuture::join);
        await("the third one", () -> count("fetched.items") >= 1);
        pause(150);
        assertEquals(1, count("fetched.items"));
        assertEquals(0, count("late.items"));
        assertEquals(Tier.LOCAL_CACHE, read("traveller:c"));
    }

    /** The item has left by the time of that tick, so the look ahead shows in a fetch. */
    @Test
    void the_miss_of_a_local_item_is_taken_up_by_the_next_tick() {
        HomeMap outdated = Reflection.newProxy(
                HomeMap.class,
                (proxy, method, arguments) -> method.getName().equals("known")
                        ? Optional.of(new Home(ModelSidecar.EU_1, 1))
                        : method.invoke(sidecar.map, arguments));
        running.close();
        prefetcher = prefetcher(item -> true, outdated);
        write("c:a");
        write("c:b");

        prefetcher.missed(List.of(key("c:a")));

        await("the other item", () -> isHeld("c:b"));
    }
}
