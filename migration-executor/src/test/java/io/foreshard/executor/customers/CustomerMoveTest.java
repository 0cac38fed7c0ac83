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
import io.foreshard.core.relocation.Targets;
import io.foreshard.core.store.StoreException;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.moves.OutcomeRules;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CustomerMoveTest {

    private static final Home SOURCE = new Home(new PartitionId("eu-1"), 1);
    private static final Home TARGET = new Home(new PartitionId("us-1"), 2);
    private static final ItemId CART = new ItemId("ann", "cart");
    private static final Instant DEADLINE = Instant.EPOCH.plus(Duration.ofMinutes(10));

    private final FakeServers servers = new FakeServers();
    private Instant now = Instant.EPOCH;
    private CustomerMove move = moveFor("OPERATOR");

    private CustomerMove moveFor(String trigger) {
        return new CustomerMove(
                new Move("m1", "ann", SOURCE.partition(), TARGET.partition(), trigger, DEADLINE, "a test"),
                servers,
                new Targets(PartitionChooser.ignoringStates(configuration().toTopology()), item -> Optional.empty()),
                TimeScale.REAL,
                () -> now);
    }

    private static final class FakeServers implements CustomerMove.Servers {
        final Map<ItemId, Home> items = new TreeMap<>(Map.of(CART, SOURCE));
        final List<MigrationRequest> requests = new ArrayList<>();
        final List<String> steps = new ArrayList<>();
        Home home = SOURCE;
        Optional<String> obstacle = Optional.empty();
        boolean migratesAsOne;
        boolean storeAnswers = true;
        boolean kafkaAnswers = true;

        @Override
        public Home home() {
            return home;
        }

        @Override
        public Map<ItemId, Home> items(boolean withInherited, Consumer<String> unread) {
            if (!storeAnswers) {
                throw new StoreException(StoreException.Code.UNREACHABLE, "no answer", null);
            }
            return Map.copyOf(items);
        }

        @Override
        public boolean hasKeys(Home at) {
            return true;
        }

        @Override
        public boolean migratesAsOne(Home from) {
            return migratesAsOne;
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
        public void handOver() {
            steps.add("hand over");
            home = TARGET;
        }

        @Override
        public void request(MigrationRequest request) {
            steps.add("move " + request.getItemId());
            requests.add(request);
        }

        @Override
        public CompletableFuture<Void> reportMoved(Home at) {
            return report("moved");
        }

        @Override
        public CompletableFuture<Void> reportNoData() {
            return report("no data");
        }

        @Override
        public CompletableFuture<Void> reportStopped(String why) {
            return report("stopped: " + why);
        }

        private CompletableFuture<Void> report(String outcome) {
            if (!kafkaAnswers) {
                return CompletableFuture.failedFuture(new IllegalStateException("no answer"));
            }
            steps.add(outcome);
            return CompletableFuture.allOf();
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

    private void answerLastRequest(MigrationState state, String cause) {
        MigrationRequest request = servers.requests.getLast();
        if (state == MigrationState.COOLDOWN) {
            servers.items.put(new ItemId("ann", request.getItemId()), TARGET);
        }
        move.onEvent(MigrationEvent.newBuilder()
                .setId(request.getId() + "/" + state)
                .setMigrationId(request.getId())
                .setCustomerId("ann")
                .setItemId(request.getItemId())
                .setSourcePartition(request.getSourcePartition())
                .setTargetPartition(request.getTargetPartition())
                .setFromState("")
                .setState(state)
                .setOutcome(OutcomeRules.outcomeOf(state))
                .setGroup(request.getGroup())
                .setCause(cause)
                .setEpoch(TARGET.epoch())
                .setClaim(1)
                .setExecutor("test")
                .setTimestamp(now.toEpochMilli())
                .setEventTime(now.toEpochMilli())
                .build());
    }

    @Test
    void theItemsMoveThenTheCustomerAndThenWhatWasCreatedMeanwhile() {
        move.advance();
        servers.items.put(new ItemId("ann", "late"), SOURCE);
        answerLastRequest(MigrationState.COOLDOWN, "");
        move.advance();
        move.advance();
        answerLastRequest(MigrationState.COOLDOWN, "");
        move.advance();

        assertEquals(List.of("move cart", "hand over", "move late", "moved", "remove record"), servers.steps);
        assertFalse(move.isDue());
    }

    @Test
    void theKeysAtHomeTakeOneMigration_afterThoseWithHomesOfTheirOwn() {
        servers.migratesAsOne = true;
        move.advance();
        answerLastRequest(MigrationState.COOLDOWN, "");
        move.advance();
        servers.home = TARGET;
        answerLastRequest(MigrationState.COOLDOWN, "");
        move.advance();

        assertEquals(List.of("move cart", "move *", "moved", "remove record"), servers.steps);
        assertEquals(
                List.of(false, true),
                servers.requests.stream().map(MigrationRequest::getKeysAtHome).toList());
    }

    @Test
    void aMoveThatFollowsDemandLeavesAKeyInAThirdPartition() {
        servers.migratesAsOne = true;
        servers.items.put(CART, new Home(new PartitionId("ap-1"), 5));
        move = moveFor("RUN");

        move.advance();

        assertEquals(List.of("move *"), servers.steps);
    }

    @Test
    void anItemThatThePlannerHasTakenBackIsNotRequestedAgain() {
        moveAndTakeBack();
        move.advance();
        move.advance();

        assertEquals(List.of("move cart", "hand over", "moved", "remove record"), servers.steps);
    }

    @Test
    void anItemThatArrivesAfterALongSilenceIsNotRequestedAgainEither() {
        move.advance();
        servers.storeAnswers = false;
        now = now.plusSeconds(31);
        assertThrows(StoreException.class, move::advance);
        servers.storeAnswers = true;
        arriveAndTakeBack();
        move.advance();

        assertEquals(List.of("move cart", "hand over"), servers.steps);
    }

    @ParameterizedTest
    @ValueSource(strings = {"POLICY", "DRAIN"})
    void aMoveThatInsistsRequestsAnItemThatHasComeBackAgain(String trigger) {
        move = moveFor(trigger);
        moveAndTakeBack();
        move.advance();

        assertEquals(List.of("move cart", "move cart"), servers.steps);
    }

    private void moveAndTakeBack() {
        move.advance();
        arriveAndTakeBack();
    }

    private void arriveAndTakeBack() {
        answerLastRequest(MigrationState.COOLDOWN, "");
        servers.items.put(CART, new Home(SOURCE.partition(), TARGET.epoch() + 1));
    }

    @Test
    void aRequestIsRepeatedOnlyAfterHalfAMinuteOfSilence() {
        move.advance();
        now = now.plusSeconds(30);
        move.advance();
        assertEquals(1, servers.requests.size());

        now = now.plusSeconds(1);
        move.advance();
        assertEquals(2, servers.requests.size());
    }

    @Test
    void anItemThatWasOvertakenIsRequestedAgainAfterAPause() {
        move.advance();
        answerLastRequest(MigrationState.REFUSED, "MAP_CHANGED");
        assertFalse(move.isDue());

        now = now.plusMillis(500);
        assertTrue(move.isDue());
        move.advance();
        assertEquals(List.of("move cart", "move cart"), servers.steps);
    }

    @Test
    void anAbortedItemEndsTheMoveAndLeavesTheCustomersHome() {
        move.advance();
        answerLastRequest(MigrationState.ABORTED, "STORE_FAILED");
        move.advance();

        assertEquals(
                List.of("move cart", "stopped: " + CART + " stays in eu-1: STORE_FAILED", "remove record"),
                servers.steps);
    }

    @Test
    void anObstacleToTheHandoverIsWaitedForUntilTheDeadline() {
        servers.items.put(CART, TARGET);
        servers.obstacle = Optional.of("paused");
        now = DEADLINE;
        move.advance();
        move.advance();
        assertEquals(List.of(), servers.steps);

        now = now.plusSeconds(1);
        move.advance();
        move.advance();
        assertEquals(List.of("stopped: paused", "remove record"), servers.steps);
    }

    @Test
    void theFailureOfAStoreIsThrownAndTheStepIsTriedAgain() {
        servers.storeAnswers = false;
        assertThrows(StoreException.class, move::advance);
        assertFalse(move.isDue());

        servers.storeAnswers = true;
        now = now.plusMillis(500);
        move.advance();
        assertEquals(List.of("move cart"), servers.steps);
    }

    @Test
    void theRecordStaysUntilTheEndIsPublished() {
        servers.items.put(CART, TARGET);
        servers.home = TARGET;
        servers.kafkaAnswers = false;
        assertThrows(CompletionException.class, move::advance);
        assertEquals(List.of(), servers.steps);

        servers.kafkaAnswers = true;
        move.advance();
        assertEquals(List.of("moved", "remove record"), servers.steps);
    }
}
