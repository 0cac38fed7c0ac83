package io.foreshard.executor.customers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.TimeScale;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.ProbeResult;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.workflows.residency.MoveRequests;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MoveRoundTest {

    private static final Home SOURCE = new Home(new PartitionId("eu-1"), 1);
    private static final PartitionId TARGET = new PartitionId("eu-2");

    private final FakeServers servers = new FakeServers();
    private final Set<ItemId> held = ConcurrentHashMap.newKeySet();
    private volatile boolean continues = true;
    private final MoveRound round = new MoveRound(
            servers, new MoveRequests(TimeScale.REAL, InstantSource.system(), Duration.ofMinutes(5)), () -> continues);

    private static final class FakeServers implements MoveRound.Servers, CustomerMove.Homes {

        final StoreException outage = new StoreException(StoreException.Code.UNREACHABLE, "no answer", null);
        final BusyCustomers busy = new BusyCustomers();
        final List<String> steps = new CopyOnWriteArrayList<>();
        final Set<String> unreachable = ConcurrentHashMap.newKeySet();
        volatile Function<MigrationRequest, CompletableFuture<MoveTracker.Outcome>> answer =
                request -> CompletableFuture.completedFuture(MoveTracker.Outcome.ARRIVED);
        volatile boolean kafkaAnswers = true;
        volatile boolean migratesAsOne;

        @Override
        public Home homeOf(String customer) {
            if (unreachable.contains(customer)) {
                throw outage;
            }
            return SOURCE;
        }

        @Override
        public boolean migratesAsOne(Relocation.Wanted move) {
            return migratesAsOne && !busy.contains(move.item().customerId());
        }

        @Override
        public void onOutcome(String customerId, MoveTracker.Outcome outcome) {
            busy.onOutcome(customerId, outcome.result());
        }

        @Override
        public void handOver(Relocation.Wanted move, String name) {
            steps.add("hand over " + move.item().customerId());
        }

        @Override
        public CustomerMove.Homes homes() {
            return this;
        }

        @Override
        public boolean awaitEvents() {
            return kafkaAnswers;
        }

        @Override
        public int share() {
            return 2;
        }

        @Override
        public CompletableFuture<MoveTracker.Outcome> request(MigrationRequest request) {
            steps.add("move " + request.getCustomerId() + ":" + request.getItemId());
            return answer.apply(request);
        }
    }

    /** The customer is at home in the source, where its cart has an entry and its profile has none. */
    private final class Leaving implements Goal {

        private final String customerId;

        Leaving(String customerId) {
            this.customerId = customerId;
        }

        @Override
        public String customerId() {
            return customerId;
        }

        @Override
        public Optional<Relocation> ofHome(Home home) {
            return ofItem(new ItemId(customerId, ItemId.WHOLE_CUSTOMER), home.partition(), TARGET);
        }

        @Override
        public Map<ItemId, Home> items(Home customersHome, boolean keysGoWithHome) {
            Map<ItemId, Home> items = new TreeMap<>(Map.of(new ItemId(customerId, "cart"), SOURCE));
            if (!keysGoWithHome) {
                items.put(new ItemId(customerId, "profile"), SOURCE);
            }
            return items;
        }

        @Override
        public Optional<Relocation> ofItem(ItemId item, PartitionId home, PartitionId customersTarget) {
            return Optional.of(
                    held.contains(item)
                            ? new Relocation.Blocked("held")
                            : new Relocation.Wanted(item, home, customersTarget, Trigger.EVACUATION, "a test"));
        }
    }

    private void move(String... customers) throws InterruptedException {
        round.run(Stream.of(customers).map(Leaving::new).toList(), () -> {});
    }

    @Test
    void theKeysAtHomeTakeOneMigration() throws InterruptedException {
        servers.migratesAsOne = true;

        move("ann");

        assertEquals(List.of("move ann:cart", "move ann:*"), servers.steps);
        assertEquals(1, round.departed());
        assertEquals(Optional.empty(), round.failure());
    }

    @Test
    void keysThatCannotGoTogetherMoveSinglyBeforeAHandover() throws InterruptedException {
        move("ann");

        assertEquals(List.of("move ann:cart", "move ann:profile", "hand over ann"), servers.steps);
        assertEquals(1, round.departed());
    }

    @Test
    void aHeldItemIsAnObstacleAndNoFailure() throws InterruptedException {
        held.addAll(List.of(new ItemId("ann", "cart"), new ItemId("bob", "cart")));

        move("ann", "bob", "eve");

        assertEquals(List.of("held (2)"), round.obstacles(5));
        assertEquals(1, round.departed());
        assertEquals(Optional.empty(), round.failure());
    }

    @Test
    void anItemThatFailsDoesNotKeepTheRestOfItsCustomer() throws InterruptedException {
        servers.migratesAsOne = true;
        var full = new MoveTracker.Outcome(MoveTracker.Result.FAILED, "DEADLINE", "the disk is full");
        servers.answer = request ->
                CompletableFuture.completedFuture(request.getKeysAtHome() ? MoveTracker.Outcome.ARRIVED : full);

        move("ann");

        assertEquals(List.of("move ann:cart", "move ann:*"), servers.steps);
        assertEquals(List.of("the disk is full (1)"), round.obstacles(5));
        assertTrue(round.hasMovedAnything());
    }

    @Test
    void aFailureIsKeptAndStopsNoOtherCustomer() throws InterruptedException {
        servers.migratesAsOne = true;
        servers.unreachable.add("ann");

        move("ann", "bob");

        assertEquals(List.of("move bob:cart", "move bob:*"), servers.steps);
        assertEquals(List.of("no answer (1)"), round.obstacles(5));
        assertEquals(Optional.of(servers.outage), round.failure());
    }

    @Test
    void nothingIsRequestedWhileItsOutcomeCouldNotBeSeen() throws InterruptedException {
        servers.kafkaAnswers = false;

        move("ann");

        assertEquals(List.of(), servers.steps);
        assertTrue(round.failure().isPresent());
    }

    @Test
    void nothingIsRequestedOrAwaitedAfterTheTermHasEnded() throws InterruptedException {
        servers.answer = request -> {
            continues = false;
            return new CompletableFuture<>();
        };

        move("ann");

        assertEquals(List.of("move ann:cart"), servers.steps);
    }

    @Test
    void aRoundKeepsToItsShareHoweverManyCustomersItHas() throws InterruptedException {
        servers.answer = request -> new CompletableFuture<>();

        round.run(IntStream.range(0, 100).mapToObj(i -> new Leaving("c" + i)).toList(), () -> continues = false);

        assertEquals(2, servers.steps.size());
    }

    @Test
    void aLongRoundDoesNotHangWhileItsMovesEnd() throws Exception {
        AtomicLong nanos = new AtomicLong();
        servers.answer = request -> {
            nanos.addAndGet(Duration.ofMinutes(6).toNanos());
            return CompletableFuture.completedFuture(MoveTracker.Outcome.ARRIVED);
        };
        try (Resources resources = new Resources()) {
            Supervisor supervisor = new Supervisor(resources, nanos::get, List.of());
            CompletableFuture<ProbeResult> health = new CompletableFuture<>();
            supervisor.start(Task.every("enforcer", Duration.ofDays(1), () -> {
                move("ann", "bob");
                health.complete(supervisor.health());
            }));

            assertEquals(ProbeResult.FINE, health.get(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void aCustomerThatIsTooBusyForOnePauseLeavesKeyByKeyInTheFourthRound() throws InterruptedException {
        servers.migratesAsOne = true;
        var tooBusy = new MoveTracker.Outcome(MoveTracker.Result.TOO_BUSY, "PAUSE_TOO_LONG", "frozen for 2s");
        servers.answer = request ->
                CompletableFuture.completedFuture(request.getKeysAtHome() ? tooBusy : MoveTracker.Outcome.ARRIVED);
        var requests = new MoveRequests(TimeScale.REAL, InstantSource.system(), Duration.ofMinutes(5));

        for (int n = 0; n < 4; n++) {
            new MoveRound(servers, requests, () -> true).run(List.of(new Leaving("ann")), () -> {});
        }

        assertEquals(3, Collections.frequency(servers.steps, "move ann:*"));
        assertEquals(List.of("move ann:cart", "move ann:profile", "hand over ann"), servers.steps.subList(6, 9));
    }
}
