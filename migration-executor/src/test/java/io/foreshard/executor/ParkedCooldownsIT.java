package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.migrations.ParkedRecords;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.workflows.erasure.CustomerErasure;
import io.foreshard.workflows.erasure.ErasurePlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Migrations wait for the end of their cooldown in etcd, where they cost no executor anything, and all that depends on their records still works. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ParkedCooldownsIT {

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final List<PartitionId> PARTITIONS =
            Stream.of("eu-1", "us-1", "ap-1").map(PartitionId::new).toList();

    private TestServers servers;
    private TestClient client;
    private TopicLog<MigrationEvent> events;
    private RunningExecutor executor;
    private ParkedRecords parked;
    private MigrationRecordStore records;

    @BeforeAll
    void start() throws Exception {
        servers = new TestServers();
        ForeshardConfiguration configuration = withCooldown(Duration.ofHours(1));
        TestServers.createTopics(configuration);
        client = new TestClient(configuration);
        client.initialize();
        events = new TopicLog<>(configuration, Topic.MIGRATION_EVENTS, MigrationEvent.class);
        parked = new ParkedRecords(client.etcd());
        records = new MigrationRecordStore(client.etcd());
        executor = RunningExecutor.start(configuration);
    }

    private ForeshardConfiguration withCooldown(Duration cooldown) {
        return servers.document().set("executor.cooldown", cooldown).toConfiguration(Map.of());
    }

    @AfterAll
    void stop() throws Exception {
        executor.close();
        events.close();
        client.close();
        servers.close();
    }

    @Test
    void a_move_back_replaces_a_parked_migration() {
        ItemId item = new ItemId("commuter", "cart");
        MigrationRequest there = moveAndPark(item);

        awaitEvent(client.send(client.request(item, sourceOf(there)).build()), MigrationState.COMMITTED);

        assertEquals("REPLACED", awaitEvent(there.getId(), MigrationState.DONE).getCause());
        assertFalse(isParked(there));
        assertEquals("value", client.get(item).orElseThrow());
    }

    @Test
    void a_move_back_of_a_deleted_item_is_aborted_and_leaves_no_old_copy() {
        ItemId item = new ItemId("holder", "lock");
        MigrationRequest there = moveAndPark(item);
        var _ = client.write(item, new Mutation.Delete(false));

        String back = client.send(client.request(item, sourceOf(there)).build());

        assertEquals("NOTHING_TO_MOVE", awaitEvent(back, MigrationState.ABORTED).getCause());
        assertFalse(hasOldCopy(there));
    }

    @Test
    void an_outdated_move_back_leaves_the_parked_migration_alone() {
        ItemId item = new ItemId("latecomer", "cart");
        MigrationRequest there = moveAndPark(item);

        String back = client.send(client.request(item, sourceOf(there))
                .setExpectedEpoch(there.getExpectedEpoch())
                .build());

        assertEquals("MAP_CHANGED", awaitEvent(back, MigrationState.REFUSED).getCause());
        assertTrue(isParked(there));
    }

    @Test
    void a_refused_move_back_leaves_a_record_for_the_old_copy() {
        ItemId item = new ItemId("refused", "cart");
        MigrationRequest there = moveAndPark(item);

        String back = client.send(client.request(item, sourceOf(there))
                .setExpectedEpoch(1_000_000_000L)
                .build());

        assertEquals("MAP_CHANGED", awaitEvent(back, MigrationState.REFUSED).getCause());
        assertTrue(isParked(there));
    }

    @Test
    void a_move_to_a_third_partition_ends_a_parked_cooldown() {
        ItemId item = new ItemId("traveller", "cart");
        MigrationRequest first = moveAndPark(item);
        PartitionId third = PARTITIONS.stream()
                .filter(id -> !id.equals(sourceOf(first)) && !id.name().equals(first.getTargetPartition()))
                .findFirst()
                .orElseThrow();

        awaitEvent(client.send(client.request(item, third).build()), MigrationState.COMMITTED);

        awaitEvent(first.getId(), MigrationState.DONE);
        assertFalse(hasOldCopy(first));
        assertEquals("value", client.get(item).orElseThrow());
    }

    @Test
    void an_erasure_removes_both_keys_of_a_parked_migration() throws InterruptedException {
        ItemId item = new ItemId("forgotten", "cart");
        MigrationRequest move = moveAndPark(item);
        Map<PartitionId, AsyncPartitionStore> stores =
                PARTITIONS.stream().collect(Collectors.toMap(id -> id, id -> client.store(id)));
        ErasurePlan plan = ErasurePlan.of(item.customerId(), client.etcd(), stores);

        CustomerErasure erasure = CustomerErasure.begin(plan, client.etcd(), stores, Instant.now());
        erasure.closeStores();
        var _ = erasure.eraseData();
        assertEquals(1, erasure.removeKeys().migrations());
        erasure.openStores();
        erasure.finish();

        assertEquals(Optional.empty(), records.get(item));
        assertFalse(isParked(move));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void the_old_copies_of_an_executor_that_is_gone_are_deleted_when_they_are_due() throws Exception {
        // Stored data may have a migration that moves this item back beside its parked record.
        ItemId returning = new ItemId("returning", "cart");
        MigrationRequest overtaken = moveAndPark(returning);
        Fence later = new Fence(client.home(returning).epoch() + 1, 1);
        var copy = client.store(client.home(returning).partition())
                .inspect(returning)
                .snapshot()
                .orElseThrow();
        assertTrue(client.store(sourceOf(overtaken))
                .execute(returning, new StoreCommand.InstallShadow(later, copy, 1))
                .done());

        List<MigrationRequest> moves = new ArrayList<>();
        IntStream.range(0, 2 * ParkedRecords.MAX_BATCH)
                .forEach(i -> moves.add(request(new ItemId("customer-" + i, "cart"))));
        client.sendAll(moves);
        moves.forEach(this::awaitParked);
        TestClient.await(
                "no active record", SOON, () -> records.list().records().isEmpty());
        long waiting = records.listAll().size();
        TestClient.await("the metrics", SOON, () -> gauge("cooling") == waiting && gauge("parked") == waiting);
        assertTrue(moves.stream().allMatch(this::hasOldCopy));

        executor.close();
        executor = RunningExecutor.start(withCooldown(Duration.ofSeconds(1)));

        TestClient.await(
                "the end of all migrations", SOON, () -> records.listAll().isEmpty());
        for (MigrationRequest move : moves) {
            assertFalse(hasOldCopy(move), move::toString);
            assertReportsTheWholeMove(move);
        }
        assertTrue(PARTITIONS.stream().noneMatch(id -> parked.anyFrom(id, Trigger.SCORE)));
        awaitEvent(overtaken.getId(), MigrationState.DONE);
        assertTrue(hasOldCopy(overtaken), "the shadow of the later attempt");
    }

    private void assertReportsTheWholeMove(MigrationRequest move) {
        MigrationEvent moved = awaitEvent(move.getId(), MigrationState.COOLDOWN);
        MigrationEvent cleaning = awaitEvent(move.getId(), MigrationState.CLEANING);
        MigrationEvent done = awaitEvent(move.getId(), MigrationState.DONE);
        assertEquals(List.of("COOLDOWN", "COOLED_DOWN"), List.of(cleaning.getFromState(), cleaning.getCause()));
        assertTrue(cleaning.getTimestamp() - cleaning.getMillisInState() <= moved.getTimestamp() + 1);
        assertEquals(moved.getBytes(), done.getBytes());
        assertEquals(moved.getPauseMicros(), done.getPauseMicros());
        assertTrue(done.getRoundTrips() >= moved.getRoundTrips());
    }

    private MigrationRequest request(ItemId item) {
        client.put(item, "value");
        return client.request(item, client.otherThan(client.home(item).partition()))
                .setDeadline(client.eventMillis(Instant.now().plus(Duration.ofHours(1))))
                .build();
    }

    private MigrationRequest moveAndPark(ItemId item) {
        MigrationRequest request = request(item);
        var _ = client.send(request);
        awaitParked(request);
        return request;
    }

    private void awaitParked(MigrationRequest move) {
        TestClient.await(
                "the parking of " + itemOf(move),
                SOON,
                () -> !parked.get(List.of(itemOf(move))).isEmpty());
    }

    private boolean hasOldCopy(MigrationRequest move) {
        return client.store(sourceOf(move)).inspect(itemOf(move)).snapshot().isPresent();
    }

    private static ItemId itemOf(MigrationRequest move) {
        return new ItemId(move.getCustomerId(), move.getItemId());
    }

    private static PartitionId sourceOf(MigrationRequest move) {
        return new PartitionId(move.getSourcePartition());
    }

    private int gauge(String name) {
        try {
            return executor.gauge(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private MigrationEvent awaitEvent(String migration, MigrationState state) {
        TestClient.await(
                migration + " in " + state, SOON, () -> event(migration, state).isPresent());
        return event(migration, state).orElseThrow();
    }

    private Optional<MigrationEvent> event(String migration, MigrationState state) {
        return events.records().stream()
                .filter(event -> event.getMigrationId().equals(migration) && event.getState() == state)
                .findFirst();
    }

    private boolean isParked(MigrationRequest move) {
        return parked.latest(sourceOf(move), 1_000).records().stream()
                .anyMatch(one -> one.stored().record().migrationId().equals(move.getId()));
    }
}
