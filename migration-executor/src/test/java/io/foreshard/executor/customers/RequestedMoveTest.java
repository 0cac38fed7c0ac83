package io.foreshard.executor.customers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.migrations.CustomerMoveRecords.Move;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.TimeScale;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.core.relocation.Targets;
import io.foreshard.core.store.StoreException;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.workflows.residency.MoveRequests;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequestedMoveTest {

    private static final Home SOURCE = new Home(new PartitionId("eu-1"), 1);
    private static final Home TARGET = new Home(new PartitionId("us-1"), 2);
    private static final ItemId CART = new ItemId("ann", "cart");
    private static final Instant DEADLINE = Instant.EPOCH.plus(Duration.ofMinutes(10));

    private final FakeServers servers = new FakeServers();
    private Instant now = Instant.EPOCH;
    private RequestedMove move = moveFor("OPERATOR");

    private RequestedMove moveFor(String trigger) {
        return new RequestedMove(
                new Move("m1", "ann", SOURCE.partition(), TARGET.partition(), trigger, DEADLINE, "a test"),
                servers,
                new Targets(PartitionChooser.ignoringStates(configuration().toTopology()), item -> Optional.empty()),
                new MoveRequests(TimeScale.REAL, () -> now, Duration.ofMinutes(5)));
    }

    /** Every request ends at once. */
    private static final class FakeServers implements RequestedMove.Servers, CustomerMove.Homes {

        final Map<ItemId, Home> items = new TreeMap<>(Map.of(CART, SOURCE));
        final List<MigrationRequest> requests = new ArrayList<>();
        final BusyCustomers busy = new BusyCustomers();
        final List<String> steps = new ArrayList<>();
        Home home = SOURCE;
        Optional<String> obstacle = Optional.empty();
        MoveTracker.Outcome outcome = MoveTracker.Outcome.ARRIVED;
        Runnable afterRequest = () -> {};
        boolean listedInherited;
        boolean migratesAsOne;
        boolean isWanted = true;
        boolean storeAnswers = true;
        boolean kafkaAnswers = true;

        @Override
        public CustomerMove.Homes homes() {
            return this;
        }

        @Override
        public boolean isWanted() {
            return isWanted;
        }

        @Override
        public Home homeOf(String customerId) {
            return home;
        }

        @Override
        public Map<ItemId, Home> items(boolean withInherited, Consumer<String> unread) {
            if (!storeAnswers) {
                throw new StoreException(StoreException.Code.UNREACHABLE, "no answer", null);
            }
            listedInherited |= withInherited;
            return new TreeMap<>(items);
        }

        @Override
        public boolean hasKeys(Home at) {
            return true;
        }

        @Override
        public boolean migratesAsOne(Relocation.Wanted wanted) {
            return migratesAsOne && !busy.contains("ann");
        }

        @Override
        public void onOutcome(String customerId, MoveTracker.Outcome ended) {
            busy.onOutcome(customerId, ended.result());
        }

        @Override
        public List<MigrationRecord> migrations() {
            return List.of();
        }

        @Override
        public boolean isCleanUpBlocked(MigrationRecord migration) {
            return false;
        }

        @Override
        public Optional<String> obstacleToLeaving(Home from) {
            return obstacle;
        }

        @Override
        public void handOver(Relocation.Wanted wanted, String name) {
            steps.add("hand over");
            home = TARGET;
        }

        @Override
        public CompletableFuture<MoveTracker.Outcome> request(MigrationRequest request) {
            steps.add("move " + request.getItemId());
            requests.add(request);
            if (outcome.result() == MoveTracker.Result.ARRIVED && request.getKeysAtHome()) {
                home = TARGET;
            } else if (outcome.result() == MoveTracker.Result.ARRIVED) {
                items.put(new ItemId("ann", request.getItemId()), TARGET);
            }
            afterRequest.run();
            return CompletableFuture.completedFuture(outcome);
        }

        @Override
        public void reportMoved(Home at) {
            report("moved");
        }

        @Override
        public void reportNoData() {
            report("no data");
        }

        @Override
        public void reportStopped(String why) {
            report("stopped: " + why);
        }

        private void report(String end) {
            if (!kafkaAnswers) {
                throw new CompletionException(new IllegalStateException("no answer"));
            }
            steps.add(end);
        }

        @Override
        public void removeRecord() {
            steps.add("remove record");
        }
    }

    private static ForeshardConfiguration configuration() {
        ConfigurationDocument document = ConfigurationDocument.empty(Path.of(""))
                .set("regions", List.of("eu-west", "us-east"))
                .set("roundTrips.eu-west.us-east", Duration.ofMillis(80))
                .set("kafka.bootstrapServers", List.of("localhost:9092"))
                .set("etcd.endpoints", List.of("localhost:2379"));
        Map.of("eu-1", "eu-west", "us-1", "us-east")
                .forEach((partition, region) -> document.set("partitions." + partition + ".region", region)
                        .set("partitions." + partition + ".kind", "redis")
                        .set("partitions." + partition + ".host", region)
                        .set("partitions." + partition + ".tls.enabled", true)
                        .set("partitions." + partition + ".port", 6379));
        return document.toConfiguration(Map.of());
    }

    private void runToEnd() throws InterruptedException {
        for (int calls = 0; move.advance().isPresent(); calls++) {
            assertTrue(calls < 10, "the move does not end");
        }
    }

    @Test
    void theItemsMoveThenTheCustomerAndThenWhatWasCreatedMeanwhile() throws InterruptedException {
        servers.afterRequest = () -> servers.items.putIfAbsent(new ItemId("ann", "late"), SOURCE);

        runToEnd();

        assertEquals(List.of("move cart", "hand over", "move late", "moved", "remove record"), servers.steps);
    }

    @Test
    void theKeysAtHomeTakeOneMigration_afterThoseWithHomesOfTheirOwn() throws InterruptedException {
        servers.migratesAsOne = true;

        runToEnd();

        assertEquals(List.of("move cart", "move *", "moved", "remove record"), servers.steps);
        assertEquals(
                List.of(false, true),
                servers.requests.stream().map(MigrationRequest::getKeysAtHome).toList());
        assertFalse(servers.listedInherited);
    }

    @Test
    void aMoveThatFollowsDemandLeavesAKeyInAThirdPartition() throws InterruptedException {
        servers.migratesAsOne = true;
        servers.items.put(CART, new Home(new PartitionId("ap-1"), 5));
        move = moveFor("RUN");

        runToEnd();

        assertEquals(List.of("move *", "moved", "remove record"), servers.steps);
    }

    @Test
    void anItemThatThePlannerHasTakenBackIsNotRequestedAgain() throws InterruptedException {
        takeBackOnce();

        runToEnd();

        assertEquals(List.of("move cart", "hand over", "moved", "remove record"), servers.steps);
    }

    @ParameterizedTest
    @ValueSource(strings = {"POLICY", "DRAIN"})
    void aMoveThatInsistsRequestsAnItemThatHasComeBackAgain(String trigger) throws InterruptedException {
        move = moveFor(trigger);
        takeBackOnce();

        runToEnd();

        assertEquals(List.of("move cart", "hand over", "move cart", "moved", "remove record"), servers.steps);
    }

    private void takeBackOnce() {
        servers.afterRequest = () -> {
            servers.items.put(CART, new Home(SOURCE.partition(), TARGET.epoch() + 1));
            servers.afterRequest = () -> {};
        };
    }

    @Test
    void anItemThatWasOvertakenIsRequestedAgainAfterAPause_andLaterItemsWaitForTheHome() throws InterruptedException {
        servers.outcome = MoveTracker.Outcome.notStarted("MAP_CHANGED");
        assertEquals(Optional.of(Duration.ofMillis(500)), move.advance());
        servers.items.put(new ItemId("ann", "late"), SOURCE);
        servers.outcome = MoveTracker.Outcome.ARRIVED;

        runToEnd();

        assertEquals(
                List.of("move cart", "move cart", "hand over", "move late", "moved", "remove record"), servers.steps);
    }

    @Test
    void anAbortedItemEndsTheMoveAndLeavesTheCustomersHome() throws InterruptedException {
        servers.items.put(new ItemId("ann", "wishes"), SOURCE);
        servers.outcome = new MoveTracker.Outcome(MoveTracker.Result.FAILED, "STORE_FAILED", "the disk is full");

        runToEnd();

        assertEquals(
                List.of("move cart", "stopped: " + CART + " stays in eu-1: STORE_FAILED", "remove record"),
                servers.steps);
    }

    @Test
    void anObstacleToTheHomeIsWaitedForUntilTheDeadline_andSendsNoKeyOffAlone() throws InterruptedException {
        servers.items.put(CART, TARGET);
        servers.obstacle = Optional.of("paused");
        now = DEADLINE;
        assertTrue(move.advance().isPresent());
        assertEquals(List.of(), servers.steps);
        now = now.plusSeconds(1);

        runToEnd();

        assertEquals(List.of("stopped: paused", "remove record"), servers.steps);
        assertFalse(servers.listedInherited);
    }

    @Test
    void theFailureOfAStoreIsThrownAndTheStepIsTriedAgain() throws InterruptedException {
        servers.storeAnswers = false;
        assertThrows(StoreException.class, move::advance);
        servers.storeAnswers = true;

        runToEnd();

        assertEquals(List.of("move cart", "hand over", "moved", "remove record"), servers.steps);
    }

    @Test
    void theRecordStaysUntilTheEndIsPublished() throws InterruptedException {
        servers.items.put(CART, TARGET);
        servers.home = TARGET;
        servers.kafkaAnswers = false;
        assertThrows(CompletionException.class, move::advance);
        assertEquals(List.of(), servers.steps);
        servers.kafkaAnswers = true;

        runToEnd();

        assertEquals(List.of("moved", "remove record"), servers.steps);
    }

    @Test
    void aLeaderThatHasLostItsTermLeavesTheMoveToItsSuccessor() throws InterruptedException {
        servers.afterRequest = () -> servers.isWanted = false;

        runToEnd();

        assertEquals(List.of("move cart"), servers.steps);
    }

    @ParameterizedTest
    @CsvSource({"MANUAL,3,hand over", "RUN,1,stopped: ann:* stays in eu-1: PAUSE_TOO_LONG"})
    void onlyAMoveThatWasOrderedOutlastsPausesThatAreTooLong(String trigger, int attempts, String next)
            throws InterruptedException {
        servers.migratesAsOne = true;
        servers.items.clear();
        servers.outcome = new MoveTracker.Outcome(MoveTracker.Result.TOO_BUSY, "PAUSE_TOO_LONG", "frozen for 2s");
        move = moveFor(trigger);

        runToEnd();

        assertEquals(Collections.nCopies(attempts, "move *"), servers.steps.subList(0, attempts));
        assertEquals(next, servers.steps.get(attempts));
    }
}
