package io.foreshard.sidecar.routing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Routing;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.simulation.ModelPartitionStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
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
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What clients see of an item that changes its home while they use it. */
class MovingItemTest {

    private static final InstantSource CLOCK = InstantSource.system();
    private static final PartitionId OLD = new PartitionId("eu-1");
    private static final PartitionId NEW = new PartitionId("us-1");
    private static final Key KEY = new Key("c:visits".getBytes(UTF_8));
    private static final ItemId ITEM = KEY.item();
    private static final Fence FENCE = new Fence(1_000, 1);
    private static final Duration FREEZE_WAIT = Duration.ofMillis(600);

    private final DefaultRule rule = new DefaultRule(List.of(OLD), 1);
    private final PartitionStore source = new ModelPartitionStore(OLD, CLOCK, Duration.ofMinutes(1));
    private final PartitionStore target = new ModelPartitionStore(NEW, CLOCK, Duration.ofMinutes(1));
    private final AtomicReference<Home> entry = new AtomicReference<>(rule.homeOf(ITEM.customerId()));

    /** Done once, after a write at the source was carried out and before it is answered; then the answer is lost. */
    private final AtomicReference<Runnable> instead = new AtomicReference<>();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private HomeRouter homes;

    MovingItemTest() {
        source.initialize(rule);
        target.initialize(rule);
        homes = homes(Duration.ofMinutes(5));
    }

    private HomeRouter homes(Duration freezeWait) {
        HomeMap map = new HomeMap() {
            @Override
            public CompletableFuture<Home> locate(ItemId item) {
                return CompletableFuture.completedFuture(entry.get());
            }

            @Override
            public CompletableFuture<Home> refresh(ItemId item, long minEpoch) {
                return locate(item);
            }
        };
        Routing routing = new Routing(freezeWait, Duration.ofMinutes(5), Duration.ofMillis(2), Duration.ofMillis(50));
        return new HomeRouter(
                Map.of(OLD, forgetful(source), NEW, target),
                map,
                new RouterSettings(Set.of(), routing, 2, 2, 100, PartitionStore::apply),
                ChangeLogWatermarks.none(),
                timer,
                CLOCK);
    }

    private PartitionStore forgetful(PartitionStore store) {
        return (PartitionStore) Proxy.newProxyInstance(
                MovingItemTest.class.getClassLoader(),
                new Class<?>[] {PartitionStore.class},
                (proxy, method, given) -> {
                    try {
                        Object answer = method.invoke(store, given);
                        Runnable meanwhile = method.getName().startsWith("apply") ? instead.getAndSet(null) : null;
                        if (meanwhile != null) {
                            meanwhile.run();
                            throw new StoreException(StoreException.Code.OUTCOME_UNKNOWN, "caused by the test", null);
                        }
                        return answer;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @AfterEach
    void close() {
        homes.close();
        timer.shutdownNow();
        source.close();
        target.close();
    }

    private CompletableFuture<WriteResult> increment() {
        return homes.write(KEY, new Mutation.Add(1));
    }

    private static Home homeOf(CompletableFuture<WriteResult> write) throws Exception {
        return write.get(60, TimeUnit.SECONDS).home();
    }

    private String value() throws Exception {
        ItemCopy copy = homes.read(List.of(KEY)).get(0).get(60, TimeUnit.SECONDS);
        ItemValue.StringValue text = assertInstanceOf(ItemValue.StringValue.class, copy.valueAt(0));
        return new String(text.bytes().array(), UTF_8);
    }

    private static CommandOutcome done(PartitionStore store, StoreCommand command) {
        CommandOutcome outcome = store.execute(ITEM, command);
        assertTrue(outcome.done(), command.toString());
        return outcome;
    }

    private ItemSnapshot freeze() {
        ItemSnapshot copy = source.inspect(ITEM).snapshot().orElseThrow();
        done(target, new StoreCommand.InstallShadow(FENCE, copy, CLOCK.millis()));
        return done(source, new StoreCommand.Freeze(FENCE)).finalCopy().orElseThrow();
    }

    private void finish(ItemSnapshot finalCopy) {
        done(target, new StoreCommand.Prepare(FENCE, finalCopy));
        entry.set(new Home(NEW, FENCE.epoch()));
        done(target, new StoreCommand.Activate(FENCE));
        done(source, new StoreCommand.Release(FENCE, NEW));
    }

    @Test
    void a_write_to_a_frozen_item_waits_for_its_new_home() throws Exception {
        assertEquals(OLD, homeOf(increment()).partition());
        ItemSnapshot copy = freeze();
        CompletableFuture<WriteResult> waiting = increment();
        TimeUnit.MILLISECONDS.sleep(100);
        assertFalse(waiting.isDone());
        finish(copy);
        assertEquals(NEW, homeOf(waiting).partition());
        assertEquals("2", value());
    }

    @Test
    void a_write_to_an_item_that_stays_frozen_is_told_to_try_again_when_the_bound_is_reached() throws Exception {
        homes.close();
        homes = homes(FREEZE_WAIT);
        var _ = increment().get(60, TimeUnit.SECONDS);
        ItemSnapshot copy = freeze();
        long began = System.nanoTime();
        ExecutionException failure =
                assertThrows(ExecutionException.class, () -> increment().get(60, TimeUnit.SECONDS));
        long millis = (System.nanoTime() - began) / 1_000_000;
        HomeException reported = assertInstanceOf(HomeException.class, failure.getCause());
        assertTrue(String.valueOf(reported.getMessage()).startsWith("TRYAGAIN "), reported.toString());
        assertTrue(millis >= FREEZE_WAIT.toMillis(), millis + " ms");
        finish(copy);
        assertEquals("1", value(), "what is to be tried again did not happen");
    }

    @Test
    void who_goes_by_an_old_map_is_led_to_the_new_home() throws Exception {
        var _ = increment().get(60, TimeUnit.SECONDS);
        finish(freeze());
        entry.set(rule.homeOf(ITEM.customerId()));
        assertEquals(NEW, homeOf(increment()).partition());
        assertEquals("2", value());
    }

    @Test
    void a_write_whose_answer_was_lost_before_the_item_moved_is_not_done_again_at_the_new_home() throws Exception {
        instead.set(() -> finish(freeze()));
        assertEquals(OLD, homeOf(increment()).partition(), "only the old home has the receipt");
        assertEquals("1", value());
    }
}
