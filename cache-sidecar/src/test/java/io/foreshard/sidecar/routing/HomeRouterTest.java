package io.foreshard.sidecar.routing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Routing;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.RememberedReplies;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.Reachability;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.simulation.ModelPartitionStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The result of a write whose home fails in the middle of it. */
class HomeRouterTest {

    private static final PartitionId PARTITION = new PartitionId("eu-1");
    private static final Key KEY = new Key("c:visits".getBytes(UTF_8));
    private static final Routing ROUTING =
            new Routing(Duration.ZERO, Duration.ofMinutes(5), Duration.ofMillis(1), Duration.ofMillis(10));

    private final DefaultRule rule = new DefaultRule(List.of(PARTITION), 2);
    private final ModelPartitionStore model =
            new ModelPartitionStore(PARTITION, InstantSource.system(), Duration.ofMinutes(1));
    /** What comes instead of the next answers to batches and inquiries. The store does a call first, unless its answer says that it has not. */
    private final Deque<Supplier<WriteOutcome>> answers = new ArrayDeque<>();

    /** What the map names first, before it names the home by the rule. */
    private final Deque<Home> outdated = new ConcurrentLinkedDeque<>();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger looks = new AtomicInteger();
    private final Reachability reachability = new Reachability(PARTITION);
    private final PartitionStore store;
    private final HomeMap map;
    private HomeRouter homes;

    HomeRouterTest() {
        model.initialize(rule);
        store = (PartitionStore) Proxy.newProxyInstance(
                HomeRouterTest.class.getClassLoader(), new Class<?>[] {PartitionStore.class}, this::call);
        map = new HomeMap() {
            @Override
            public CompletableFuture<Home> locate(ItemId item) {
                Home first = outdated.poll();
                return CompletableFuture.completedFuture(first == null ? rule.homeOf(item.customerId()) : first);
            }

            @Override
            public CompletableFuture<Home> refresh(ItemId item, long minEpoch) {
                looks.incrementAndGet();
                return locate(item);
            }
        };
        homes = homes(ROUTING, 100);
    }

    private HomeRouter homes(Routing routing, int queued) {
        return homes(Map.of(PARTITION, store), routing, queued);
    }

    private HomeRouter homes(Map<PartitionId, PartitionStore> stores, Routing routing, int queued) {
        return new HomeRouter(
                stores,
                map,
                new RouterSettings(Set.of(), routing, 1, 1, queued, PartitionStore::apply)
                        .withReachability(id -> id.equals(PARTITION) ? reachability : new Reachability(id)),
                ChangeLogWatermarks.none(),
                timer,
                InstantSource.system());
    }

    @AfterEach
    void close() {
        homes.close();
        timer.shutdownNow();
        model.close();
    }

    private Object call(Object proxy, Method method, Object[] arguments) throws Throwable {
        Supplier<WriteOutcome> instead = Set.of("apply", "inquire").contains(method.getName()) ? answers.poll() : null;
        try {
            return instead == null ? method.invoke(model, arguments) : List.of(instead.get());
        } catch (InvocationTargetException e) {
            throw e.getCause();
        } catch (StoreException e) {
            if (e.code().mayHaveHappened()) {
                var _ = method.invoke(model, arguments);
            }
            throw e;
        }
    }

    private static Supplier<WriteOutcome> failing(Code code) {
        return () -> {
            throw new StoreException(code, "caused by the test", null);
        };
    }

    private HomeException failureOfWrite() {
        ExecutionException failure = assertThrows(
                ExecutionException.class,
                () -> homes.write(KEY, new Mutation.Add(1)).get(60, TimeUnit.SECONDS));
        return assertInstanceOf(HomeException.class, failure.getCause());
    }

    @Test
    void a_write_whose_answer_was_lost_is_not_called_undone_because_the_home_is_dead_then() {
        answers.add(failing(Code.OUTCOME_UNKNOWN));
        answers.add(failing(Code.UNREACHABLE));
        HomeException reported = failureOfWrite();
        assertEquals(Routing.Reason.UNKNOWN, reported.reason());
        assertTrue(String.valueOf(reported.getMessage()).startsWith("UNKNOWN whether"), reported.toString());
    }

    @Test
    void a_write_that_breaks_the_reading_of_its_answer_is_not_called_undone() {
        answers.add(() -> {
            throw new IllegalStateException("caused by the test");
        });
        assertEquals(Routing.Reason.UNKNOWN, failureOfWrite().reason());
    }

    @Test
    void an_inquiry_whose_reply_was_too_long_to_keep_is_unknown_and_not_applied_again() throws Exception {
        Bytes suffix = Bytes.wrap(new byte[(int) RememberedReplies.MAX_TEXT_BYTES + 1]);
        var _ = homes.write(KEY, new Mutation.Append(suffix)).get(60, TimeUnit.SECONDS);
        answers.add(failing(Code.OUTCOME_UNKNOWN));

        ExecutionException failure = assertThrows(
                ExecutionException.class,
                () -> homes.write(KEY, new Mutation.Delete(true)).get(60, TimeUnit.SECONDS));

        assertEquals(
                Routing.Reason.UNKNOWN,
                assertInstanceOf(HomeException.class, failure.getCause()).reason());
        assertEquals(2, model.inspect(KEY.item()).snapshot().orElseThrow().version());
    }

    @Test
    void a_guessed_home_that_is_dead_does_not_fail_a_customer_who_lives_elsewhere() throws Exception {
        PartitionId guessed = new PartitionId("us-1");
        PartitionStore dead = (PartitionStore) Proxy.newProxyInstance(
                HomeRouterTest.class.getClassLoader(),
                new Class<?>[] {PartitionStore.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "id" -> guessed;
                    case "beginBatch" -> method.invoke(store, arguments);
                    default -> failing(Code.UNREACHABLE).get();
                });
        homes.close();
        homes = homes(Map.of(PARTITION, store, guessed, dead), ROUTING, 100);
        outdated.add(new Home(guessed, 1));

        var _ = homes.write(KEY, new Mutation.Add(1)).get(60, TimeUnit.SECONDS);

        assertEquals(1, model.inspect(KEY.item()).snapshot().orElseThrow().version());
    }

    private static WriteOutcome outOfMemory() {
        throw new OutOfMemoryError("caused by the test");
    }

    @Test
    void an_error_neither_leaves_its_write_unanswered_nor_ends_the_only_writer() throws Exception {
        answers.add(HomeRouterTest::outOfMemory);
        assertEquals(Routing.Reason.UNKNOWN, failureOfWrite().reason());
        var _ = homes.write(KEY, new Mutation.Add(1)).get(60, TimeUnit.SECONDS);
    }

    @Test
    void a_home_that_is_down_gets_no_request_until_it_is_back() throws Exception {
        reachability.markDown();
        assertEquals(Routing.Reason.UNREACHABLE, immediateFailure(homes.write(KEY, new Mutation.Add(1))));
        assertEquals(
                Routing.Reason.UNREACHABLE,
                immediateFailure(homes.read(List.of(KEY)).get(0)));
        try (Listings listings = new Listings(homes.stores(), homes, Set.of())) {
            assertEquals(Routing.Reason.UNREACHABLE, immediateFailure(listings.search(item -> true)));
        }

        reachability.markUp();
        assertEquals(
                1,
                homes.write(KEY, new Mutation.Add(1)).get(60, TimeUnit.SECONDS).version());
    }

    @Test
    void an_outage_ends_the_write_in_flight_as_unknown_and_the_queued_one_as_undone() throws Exception {
        CountDownLatch inWork = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        answers.add(overloadedAfter(inWork, goOn));
        CompletableFuture<WriteResult> sent = homes.write(KEY, new Mutation.Add(1));
        assertTrue(inWork.await(60, TimeUnit.SECONDS));
        CompletableFuture<WriteResult> queued = homes.write(KEY, new Mutation.Add(1));

        reachability.markDown();

        assertEquals(Routing.Reason.UNKNOWN, immediateFailure(sent));
        assertEquals(Routing.Reason.UNREACHABLE, immediateFailure(queued));
        reachability.markUp();
        goOn.countDown();
        assertEquals(
                1,
                homes.write(KEY, new Mutation.Add(1)).get(60, TimeUnit.SECONDS).version());
    }

    private static Routing.Reason immediateFailure(CompletableFuture<?> result) {
        ExecutionException failure = assertThrows(ExecutionException.class, () -> result.get(0, TimeUnit.SECONDS));
        return assertInstanceOf(HomeException.class, failure.getCause()).reason();
    }

    @Test
    void a_write_that_a_restarted_store_lacks_is_not_called_undone_because_the_item_is_frozen_then() {
        answers.add(failing(Code.OUTCOME_UNKNOWN));
        answers.add(WriteOutcome.Missing::new);
        answers.add(() -> new WriteOutcome.Refused(new Refusal.Frozen()));
        assertEquals(Routing.Reason.UNKNOWN, failureOfWrite().reason());
    }

    @Test
    void a_write_that_a_restarted_store_lacks_is_sent_to_no_other_home() {
        outdated.add(new Home(PARTITION, 1));
        answers.add(failing(Code.OUTCOME_UNKNOWN));
        answers.add(WriteOutcome.Missing::new);

        assertEquals(Routing.Reason.UNKNOWN, failureOfWrite().reason());
        assertTrue(model.inspect(KEY.item()).snapshot().isEmpty());
    }

    @Test
    void a_write_that_breaks_its_batch_fails_alone() throws Exception {
        Key poison = new Key("c:poison".getBytes(UTF_8));
        homes.close();
        StoreWrites choking = (to, batch, writes) -> {
            if (writes.stream().anyMatch(write -> write.item().equals(poison.item()))) {
                throw new StoreException(Code.BROKEN, "caused by the test", null);
            }
            return to.apply(batch, writes);
        };
        homes = new HomeRouter(
                Map.of(PARTITION, store),
                map,
                new RouterSettings(Set.of(), ROUTING, 1, 1, 100, choking),
                ChangeLogWatermarks.none(),
                timer,
                InstantSource.system());
        CountDownLatch inWork = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        answers.add(overloadedAfter(inWork, goOn));
        var _ = homes.write(new Key("c:first".getBytes(UTF_8)), new Mutation.Add(1));
        assertTrue(inWork.await(60, TimeUnit.SECONDS));
        CompletableFuture<WriteResult> broken = homes.write(poison, new Mutation.Add(1));
        CompletableFuture<WriteResult> innocent = homes.write(KEY, new Mutation.Add(1));
        goOn.countDown();

        assertEquals(1, innocent.get(60, TimeUnit.SECONDS).version());
        assertThrows(ExecutionException.class, () -> broken.get(60, TimeUnit.SECONDS));
        assertEquals(Routing.Reason.BROKEN, immediateFailure(broken));
    }

    @Test
    void a_write_that_never_reached_its_home_is_called_undone() {
        answers.add(failing(Code.UNREACHABLE));
        answers.add(failing(Code.UNREACHABLE));
        assertEquals(Routing.Reason.UNREACHABLE, failureOfWrite().reason());
    }

    @Test
    void a_write_whose_answer_was_lost_is_confirmed_by_its_receipt() throws Exception {
        answers.add(failing(Code.OUTCOME_UNKNOWN));
        WriteResult written = homes.write(KEY, new Mutation.Add(1)).get(60, TimeUnit.SECONDS);
        assertEquals(1, written.version());
    }

    /** A distant home is left alone for a while after it refused; the map, which everybody shares, is not asked all the time instead. */
    @Test
    void the_map_is_looked_at_ever_more_seldom_while_a_home_refuses() throws Exception {
        homes.close();
        // The home is left alone for 15 s at most, which bounds the looks however late its answer comes.
        homes = homes(
                new Routing(Duration.ofMinutes(1), Duration.ofMinutes(5), Duration.ofMillis(1), Duration.ofSeconds(2)),
                100);
        answers.add(() -> {
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
            return new WriteOutcome.Refused(new Refusal.AskMap());
        });
        var _ = homes.write(KEY, new Mutation.Add(1)).get(60, TimeUnit.SECONDS);
        assertTrue(looks.get() <= 16, () -> looks + " looks at the map");
    }

    /** One is in work and two wait: the next one is refused immediately, and those before it are served. */
    @Test
    void a_home_that_cannot_keep_up_refuses_at_once_and_loses_nothing_that_it_has_taken() throws Exception {
        homes.close();
        homes = homes(ROUTING, 2);
        CountDownLatch inWork = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        answers.add(overloadedAfter(inWork, goOn));
        List<CompletableFuture<WriteResult>> taken = new ArrayList<>();
        taken.add(homes.write(KEY, new Mutation.Add(1)));
        assertTrue(inWork.await(60, TimeUnit.SECONDS));
        taken.add(homes.write(KEY, new Mutation.Add(1)));
        taken.add(homes.write(KEY, new Mutation.Add(1)));
        CompletableFuture<WriteResult> tooMuch = homes.write(KEY, new Mutation.Add(1));
        assertTrue(tooMuch.isCompletedExceptionally());
        ExecutionException refusal = assertThrows(ExecutionException.class, tooMuch::get);
        HomeException reported = assertInstanceOf(HomeException.class, refusal.getCause());
        assertTrue(String.valueOf(reported.getMessage()).startsWith("OVERLOADED "), reported.toString());
        goOn.countDown();
        for (CompletableFuture<WriteResult> write : taken) {
            var _ = write.get(60, TimeUnit.SECONDS);
        }
        assertEquals(
                4,
                homes.write(KEY, new Mutation.Add(1)).get(60, TimeUnit.SECONDS).version());
    }

    /** The first may still take effect: what was sent behind it must not come before. */
    @Test
    void nothing_overtakes_a_write_whose_outcome_is_unknown() throws Exception {
        CountDownLatch inWork = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        Supplier<WriteOutcome> first = overloadedAfter(inWork, goOn);
        answers.add(() -> {
            assertThrows(StoreException.class, first::get);
            throw new StoreException(Code.OUTCOME_UNKNOWN, "caused by the test", null);
        });
        answers.addAll(Collections.nCopies(1_000, failing(Code.UNREACHABLE)));
        WriteSequence sequence = new WriteSequence(homes);
        sequence.start(/* alone= */ true);
        List<CompletableFuture<WriteResult>> writes = new ArrayList<>();
        writes.add(sequence.writeJointly(List.of(Map.entry(KEY, new Mutation.Add(1))), List.of())
                .getFirst());
        assertTrue(inWork.await(60, TimeUnit.SECONDS));
        writes.add(sequence.writeJointly(List.of(Map.entry(KEY, new Mutation.Add(1))), List.of())
                .getFirst());
        writes.add(sequence.writeJointly(List.of(Map.entry(KEY, new Mutation.Delete(false))), List.of())
                .getFirst());
        goOn.countDown();
        List<Routing.Reason> reasons = new ArrayList<>();
        for (CompletableFuture<WriteResult> write : writes) {
            ExecutionException failure = assertThrows(ExecutionException.class, () -> write.get(60, TimeUnit.SECONDS));
            reasons.add(
                    assertInstanceOf(HomeException.class, failure.getCause()).reason());
        }
        assertEquals(List.of(Routing.Reason.UNKNOWN, Routing.Reason.UNREACHABLE, Routing.Reason.UNREACHABLE), reasons);
        // An unreachable home gives the same reason, so only the message shows that the write was held back.
        ExecutionException behind = assertThrows(ExecutionException.class, writes.get(1)::get);
        assertEquals(
                HomeException.behindUnknown(KEY).getMessage(),
                assertInstanceOf(HomeException.class, behind.getCause()).getMessage());
        assertEquals(1, model.inspect(KEY.item()).snapshot().orElseThrow().version());
        answers.clear();
        assertEquals(
                2,
                homes.write(KEY, new Mutation.Add(1)).get(60, TimeUnit.SECONDS).version());
    }

    /** The home failed once, and when the write comes again others have taken all the room. */
    @Test
    void what_was_taken_waits_for_room_when_it_comes_again() throws Exception {
        homes.close();
        homes = homes(ROUTING, 2);
        // The timer has one thread, so no write comes again before the queue is full.
        CountDownLatch full = new CountDownLatch(1);
        var unusedHold = timer.submit(() -> full.await(60, TimeUnit.SECONDS));
        CountDownLatch inWork = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        CountDownLatch refused = new CountDownLatch(1);
        answers.add(overloadedAfter(refused, new CountDownLatch(0)));
        answers.add(overloadedAfter(inWork, goOn));
        List<CompletableFuture<WriteResult>> taken = new ArrayList<>();
        taken.add(homes.write(KEY, new Mutation.Add(1)));
        assertTrue(refused.await(60, TimeUnit.SECONDS));
        taken.add(homes.write(KEY, new Mutation.Add(1)));
        assertTrue(inWork.await(60, TimeUnit.SECONDS));
        taken.add(homes.write(KEY, new Mutation.Add(1)));
        taken.add(homes.write(KEY, new Mutation.Add(1)));
        full.countDown();
        timer.schedule(() -> {}, ROUTING.maxPause().toMillis(), TimeUnit.MILLISECONDS)
                .get();
        goOn.countDown();
        for (CompletableFuture<WriteResult> write : taken) {
            var _ = write.get(60, TimeUnit.SECONDS);
        }
        assertEquals(
                5,
                homes.write(KEY, new Mutation.Add(1)).get(60, TimeUnit.SECONDS).version());
    }

    private static Supplier<WriteOutcome> overloadedAfter(CountDownLatch inWork, CountDownLatch goOn) {
        return () -> {
            inWork.countDown();
            try {
                assertTrue(goOn.await(60, TimeUnit.SECONDS));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            throw new StoreException(Code.OVERLOADED, "caused by the test", null);
        };
    }
}
