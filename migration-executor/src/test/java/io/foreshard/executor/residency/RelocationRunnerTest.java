package io.foreshard.executor.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.ProbeResult;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RelocationRunnerTest {

    private static final PartitionId SOURCE = new PartitionId("eu-1");
    private static final PartitionId TARGET = new PartitionId("eu-2");

    private final FakeServers servers = new FakeServers();
    private final Set<ItemId> held = new HashSet<>();
    private volatile boolean continues = true;
    private final RelocationRunner relocationRunner = new RelocationRunner(this::unlessHeld, servers, () -> continues);

    /** Every customer is at home in the source, and has a cart there. */
    private static final class FakeServers implements RelocationRunner.Customers, RelocationRunner.Migrations {
        final StoreException outage = new StoreException(StoreException.Code.UNREACHABLE, "no answer", null);
        final List<String> steps = new CopyOnWriteArrayList<>();
        final Set<String> unreachable = ConcurrentHashMap.newKeySet();
        boolean kafkaAnswers = true;
        boolean migratesAsOne;
        Runnable waitForRoom = () -> {};

        @Override
        public PartitionId homeOf(String customer) {
            if (unreachable.contains(customer)) {
                throw outage;
            }
            return SOURCE;
        }

        @Override
        public Set<ItemId> itemsAt(PartitionId source, String customer, Consumer<StoreException> unread) {
            return Set.of(cartOf(customer));
        }

        @Override
        public boolean migratesAsOne(Relocation.Wanted move) {
            return migratesAsOne;
        }

        @Override
        public void requestKeysAtHome(Relocation.Wanted move) {
            steps.add("move the keys of " + move.item().customerId());
        }

        @Override
        public void handOver(Relocation.Wanted move) {
            steps.add("hand over " + move.item().customerId());
        }

        @Override
        public boolean awaitEvents() {
            return kafkaAnswers;
        }

        @Override
        public boolean awaitRoom(BooleanSupplier continues) {
            waitForRoom.run();
            return continues.getAsBoolean();
        }

        @Override
        public void request(Relocation.Wanted move) {
            steps.add("move " + move.item().key());
        }

        @Override
        public void awaitAll(BooleanSupplier continues) {}

        @Override
        public long moved() {
            return steps.stream().filter(step -> step.startsWith("move")).count();
        }

        @Override
        public Map<String, Long> failures() {
            return Map.of();
        }

        @Override
        public void close() {}
    }

    private static ItemId cartOf(String customer) {
        return new ItemId(customer, "cart");
    }

    private static Relocation wanted(ItemId item) {
        return new Relocation.Wanted(item, SOURCE, TARGET, Trigger.DRAIN, "a test");
    }

    private Relocation unlessHeld(Relocation relocation) {
        return relocation instanceof Relocation.Wanted move && held.contains(move.item())
                ? new Relocation.Blocked("held")
                : relocation;
    }

    private void moveCustomers(String... customers) throws InterruptedException {
        relocationRunner.moveCustomers(
                servers, SOURCE, List.of(customers), item -> Optional.of(wanted(item)), () -> {});
    }

    @Test
    void aCustomerIsHandedOverBeforeItsItemsMove() throws InterruptedException {
        moveCustomers("ann");

        assertEquals(List.of("hand over ann", "move ann:cart"), servers.steps);
        assertEquals(1, relocationRunner.departed());
        assertEquals(Optional.empty(), relocationRunner.failure());
    }

    @Test
    void aCustomerWhoseKeysMayAllLeaveNeedsNoHandover() throws InterruptedException {
        servers.migratesAsOne = true;

        moveCustomers("ann");

        assertEquals(List.of("move the keys of ann", "move ann:cart"), servers.steps);
        assertEquals(1, relocationRunner.departed());
    }

    @Test
    void aHeldItemIsAnObstacleAndNoFailure() throws InterruptedException {
        held.addAll(List.of(cartOf("ann"), cartOf("bob")));
        moveCustomers("ann", "bob", "eve");

        assertEquals(List.of("held (2)"), relocationRunner.obstacles(5));
        assertEquals(1, relocationRunner.departed());
        assertEquals(Optional.empty(), relocationRunner.failure());
    }

    @Test
    void aFailureIsKeptAndStopsNoOtherCustomer() throws InterruptedException {
        servers.unreachable.add("ann");
        moveCustomers("ann", "bob");

        assertEquals(List.of("hand over bob", "move bob:cart"), servers.steps);
        assertEquals(List.of("no answer (1)"), relocationRunner.obstacles(5));
        assertEquals(Optional.of(servers.outage), relocationRunner.failure());
    }

    @Test
    void nothingIsRequestedWhileItsOutcomeCouldNotBeSeen() throws InterruptedException {
        servers.kafkaAnswers = false;
        moveCustomers("ann");

        assertFalse(relocationRunner.hasMovedAnything());
        assertTrue(relocationRunner.failure().isPresent());
    }

    @Test
    void nothingIsRequestedAfterTheTermHasEnded() throws InterruptedException {
        servers.waitForRoom = () -> continues = servers.steps.isEmpty();
        relocationRunner.moveItems(List.of(cartOf("ann"), cartOf("bob")), RelocationRunnerTest::wanted);

        assertEquals(List.of("move ann:cart"), servers.steps);
    }

    @Test
    void aLongRoundDoesNotHangWhileItRequestsMoves() throws Exception {
        AtomicLong nanos = new AtomicLong();
        List<ItemId> items = List.of(cartOf("ann"), cartOf("bob"), cartOf("eve"));
        servers.waitForRoom = () -> nanos.addAndGet(Duration.ofMinutes(6).toNanos());
        try (Resources resources = new Resources()) {
            Supervisor supervisor = new Supervisor(resources, nanos::get, List.of());
            CompletableFuture<ProbeResult> health = new CompletableFuture<>();
            supervisor.start(Task.every("enforcer", Duration.ofDays(1), () -> {
                relocationRunner.moveItems(items, RelocationRunnerTest::wanted);
                health.complete(supervisor.health());
            }));

            assertEquals(ProbeResult.FINE, health.get(30, TimeUnit.SECONDS));
        }
    }
}
