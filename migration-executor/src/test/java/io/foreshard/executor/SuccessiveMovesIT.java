package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Mutation;
import io.foreshard.operations.moves.History;
import io.foreshard.operations.moves.PastMove;
import io.foreshard.operations.moves.PastMoves;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.RequestPurpose;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.codec.Topic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** A busy item may have to move again while its last migration only waits. Such a wait gives way. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SuccessiveMovesIT {

    private static final Duration SOON = Duration.ofSeconds(60);

    private TestServers servers;
    private ForeshardConfiguration configuration;
    private TestClient client;
    private TopicLog<MigrationEvent> events;
    private ExecutorProcess executor;

    @BeforeAll
    void start() throws Exception {
        servers = new TestServers();
        configuration = servers.document()
                .set("executor.cooldown", Duration.ofMinutes(30))
                .set("executor.copyBytesPerSecond", "1MiB")
                .toConfiguration(Map.of());
        TestServers.createTopics(configuration);
        client = new TestClient(configuration);
        client.initialize();
        events = new TopicLog<>(configuration, Topic.MIGRATION_EVENTS, MigrationEvent.class);
        executor = ExecutorProcess.start(configuration, "executor-1", TestServers.EU);
        TestClient.await("ready", SOON, executor::isReady);
    }

    @AfterAll
    void stop() throws Exception {
        executor.drain();
        executor.close();
        events.close();
        client.close();
        servers.close();
    }

    @Test
    void a_move_to_a_third_partition_ends_the_cooldown() {
        ItemId item = new ItemId("traveller", "cart");
        client.put(item, "one");
        List<PartitionId> others = othersThanHomeOf(item);
        String first = client.send(client.request(item, others.get(0)).build());
        awaitState(first, MigrationState.COOLDOWN);

        awaitState(client.send(client.request(item, others.get(1)).build()), MigrationState.COMMITTED);

        awaitState(first, MigrationState.DONE);
        assertEquals(others.get(1), client.home(item).partition());
        assertEquals("one", client.get(item).orElseThrow());
    }

    @Test
    void repeated_sign_ups_are_refused_during_the_cooldown_and_make_no_other_move_fail() {
        ItemId item = new ItemId("newcomer", "cart");
        client.put(item, "one");
        List<PartitionId> others = othersThanHomeOf(item);
        var signUp = client.request(item, others.get(0))
                .setTrigger(RequestTrigger.POLICY)
                .setPurpose(RequestPurpose.SIGN_UP);
        awaitState(client.send(signUp.setId("sign-up-first").build()), MigrationState.COOLDOWN);

        awaitState(client.send(signUp.setId("sign-up-second").build()), MigrationState.REFUSED);

        String onward = client.send(client.request(item, others.get(1)).build());
        IntStream.range(0, 20)
                .forEach(n -> client.send(signUp.setId("sign-up-" + n).build()));
        awaitState(onward, MigrationState.COMMITTED);
    }

    @Test
    void a_confident_move_to_a_third_partition_ends_a_probation() {
        ItemId item = new ItemId("surprise", "cart");
        client.put(item, "one");
        List<PartitionId> others = othersThanHomeOf(item);
        String first = client.send(client.request(item, others.get(0))
                .setVerdict(Verdict.PROBATION)
                .setDeadline(client.eventMillis(Instant.now().plus(Duration.ofHours(3))))
                .build());
        awaitState(first, MigrationState.SHADOWING);

        awaitState(client.send(client.request(item, others.get(1)).build()), MigrationState.COMMITTED);

        awaitState(first, MigrationState.ABORTED);
        assertEquals(others.get(1), client.home(item).partition());
        assertEquals("one", client.get(item).orElseThrow());
    }

    @Test
    void a_confirmation_right_behind_its_probation_moves_the_item_once() {
        ItemId item = new ItemId("hasty", "cart");
        client.put(item, "one");
        var confirmation = client.request(item, othersThanHomeOf(item).get(0));
        String first = requestProbation(item);
        awaitState(client.send(confirmation.setConfirms(first).build()), MigrationState.REFUSED);
        awaitState(first, MigrationState.COOLDOWN);
        assertEquals(List.of(PastMove.Probation.CONFIRMED), history(item));
    }

    @Test
    void a_probation_gives_way_before_its_shadow_is_complete() {
        ItemId item = new ItemId("early", "cart");
        client.put(item, "one");
        MigrationRequest elsewhere =
                client.request(item, othersThanHomeOf(item).get(1)).build();
        requestProbation(item);
        awaitState(client.send(elsewhere), MigrationState.COMMITTED);
        assertEquals(PastMove.Probation.DROPPED, history(item).get(0));
        TestClient.await(
                "the metric",
                SOON,
                () -> metrics().matches("(?s).*shadows_dropped_total.cause=.ABORT_REQUESTED.. [1-9].*"));
    }

    @Test
    void a_key_that_is_deleted_on_probation_stays_and_leaves_no_copy() {
        ItemId item = new ItemId("deleted", "cart");
        client.put(item, "one");
        PartitionId target = othersThanHomeOf(item).get(0);
        String id = requestProbation(item);
        awaitState(id, MigrationState.SHADOWING);
        client.write(item, new Mutation.Delete(false));
        awaitState(id, MigrationState.ABORTED);
        assertEquals(List.of(PastMove.Probation.DROPPED), history(item));
        assertEquals(Optional.empty(), client.store(target).inspect(item).snapshot());
    }

    @Test
    void large_shadows_leave_room_for_confident_moves() {
        ItemId large = new ItemId("large", "cart");
        ItemId next = new ItemId("next", "cart");
        client.put(large, "x".repeat(600_000));
        client.put(next, "one");
        String first = requestProbation(large);
        awaitState(first, MigrationState.SHADOWING);
        awaitState(requestProbation(next), MigrationState.REFUSED);
        awaitState(
                client.send(client.request(next, othersThanHomeOf(next).get(0)).build()), MigrationState.COMMITTED);
        client.write(large, new Mutation.Delete(false));
        awaitState(first, MigrationState.ABORTED);
    }

    @Test
    void a_new_executor_confirms_and_overrules_the_shadows_of_another() throws Exception {
        List<String> customers =
                IntStream.range(0, 8).mapToObj(i -> "shared-" + i).toList();
        List<ItemId> items = customers.stream()
                .flatMap(name -> Stream.of(new ItemId(name, "confirmed"), new ItemId(name, "overruled")))
                .toList();
        items.forEach(item -> client.put(item, "one"));
        items.stream().map(this::requestProbation).toList().forEach(id -> awaitState(id, MigrationState.SHADOWING));
        try (ExecutorProcess second = ExecutorProcess.start(configuration, "executor-2", TestServers.EU)) {
            TestClient.await("requests that go to the new executor", SOON, () -> {
                customers.forEach(
                        name -> client.send(client.request(new ItemId(name, "probe"), new PartitionId("mars-1"))
                                .build()));
                return events.records().stream()
                        .anyMatch(event -> event.getExecutor().equals("executor-2"));
            });
            Map<ItemId, PartitionId> targets = new HashMap<>();
            items.forEach(item ->
                    targets.put(item, othersThanHomeOf(item).get(item.itemId().equals("confirmed") ? 0 : 1)));
            targets.forEach(
                    (item, target) -> client.send(client.request(item, target).build()));
            targets.forEach((item, target) -> TestClient.await(
                    item + " in " + target,
                    SOON,
                    () -> client.home(item).partition().equals(target)));
            for (ItemId item : items) {
                if (item.itemId().equals("overruled")) {
                    TestClient.await(
                            item + " has dropped its shadow",
                            SOON,
                            () -> history(item).contains(PastMove.Probation.DROPPED));
                }
            }
            second.drain();
        }
    }

    private String requestProbation(ItemId item) {
        return client.send(client.request(item, othersThanHomeOf(item).get(0))
                .setVerdict(Verdict.PROBATION)
                .setTrigger(RequestTrigger.RUN)
                .setDeadline(client.eventMillis(Instant.now().plus(Duration.ofHours(3))))
                .build());
    }

    /** Returns how the probation of each entry of the item's history has ended. */
    private List<?> history(ItemId item) {
        PastMoves moves =
                new PastMoves(new History.Filter(item.customerId(), null, Instant.EPOCH, null, 10), name -> name);
        events.records().forEach(moves::add);
        return moves.list().stream().map(PastMove::probation).toList();
    }

    private String metrics() {
        try (var page = URI.create("http://127.0.0.1:" + executor.port() + "/metrics")
                .toURL()
                .openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<PartitionId> othersThanHomeOf(ItemId item) {
        PartitionId home = client.home(item).partition();
        return Stream.of("eu-1", "us-1", "ap-1")
                .map(PartitionId::new)
                .filter(partition -> !partition.equals(home))
                .toList();
    }

    private void awaitState(String migration, MigrationState state) {
        TestClient.await(
                migration + " in " + state,
                SOON,
                () -> events.records().stream()
                        .anyMatch(event -> event.getMigrationId().equals(migration) && event.getState() == state));
    }
}
