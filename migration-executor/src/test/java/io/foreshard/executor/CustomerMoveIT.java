package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.cli.Foreshard;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Role;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.RequestTrigger;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.codec.Topic;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Moves of whole customers between real stores of both kinds. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CustomerMoveIT {

    private static final Duration SOON = Duration.ofSeconds(90);
    private static final PartitionId EU = new PartitionId("eu-1");
    private static final PartitionId US = new PartitionId("us-1");
    private static final PartitionId AP = new PartitionId("ap-1");

    private TestServers servers;
    private ForeshardConfiguration configuration;
    private Path file;
    private TestClient client;
    private RunningExecutor executor;
    private TopicLog<MigrationEvent> events;

    private record Outcome(int code, String out, String err) {}

    @BeforeAll
    void start() throws Exception {
        servers = new TestServers();
        ConfigurationDocument document = servers.document().set("executor.freezeDeadline", "30s");
        configuration = document.toConfiguration(Map.of());
        file = servers.folder.resolve("foreshard.yaml");
        document.write(file);
        succeed("init");
        client = new TestClient(configuration);
        client.initialize();
        events = new TopicLog<>(configuration, Topic.MIGRATION_EVENTS, MigrationEvent.class);
        executor = RunningExecutor.start(configuration);
    }

    @AfterAll
    void stop() throws InterruptedException {
        events.close();
        executor.close();
        client.close();
        servers.close();
    }

    @Test
    void migrateMovesPresentDeletedAndFutureItemsToARegion() {
        String customer = customerIn(EU, "whole");
        List<ItemId> items = put(customer, "cart", "deleted", "*");
        long tombstone = client.write(items.get(1), new Mutation.Delete(false)).version();

        String out = succeed("migrate", customer, "--to", "ap-south", "--wait");

        assertTrue(out.startsWith("requested the move of 2 keys (5 bytes) from eu-1, group operator-"), out);
        assertTrue(out.contains(customer + ":*: moved from eu-1 to ap-1"), out);
        assertEquals(List.of(), client.map().items(customer));
        assertTrue(out.endsWith(customer + ":*: moved; new items are created in ap-1\n"), out);
        assertAllIn(AP, items);
        assertAllIn(AP, put(customer, "later"));
        assertEquals(Optional.of("cart"), client.get(items.get(0)));
        assertEquals(
                tombstone + 1, client.write(items.get(1), new Mutation.Add(1)).version());
        assertTrue(succeed("map", "list", customer).contains(customer + ":*\tap-1\t"));
        assertTrue(succeed("migrate", customer, "--to", "ap-1").contains("already at ap-1"));

        succeed("reverse", customer, "--wait");
        assertAllIn(EU, items);
        assertEquals(Optional.of("*"), client.get(items.get(2)));
    }

    @Test
    void keysWithHomesOfTheirOwnAreGathered_andNeedNoEntryAfterwards() {
        String customer = customerIn(EU, "scattered");
        List<ItemId> items = put(customer, "at-home", "early", "elsewhere");
        succeed("migrate", items.get(1).key(), "--to", "ap-1", "--wait");
        succeed("migrate", items.get(2).key(), "--to", "us-1", "--wait");

        succeed("migrate", customer, "--to", "ap-1", "--wait");

        assertAllIn(AP, items);
        assertEquals(List.of(), client.map().items(customer));
        items.forEach(item -> assertEquals(Optional.of(item.itemId()), client.get(item)));
        succeed("migrate", customer, "--to", "us-1", "--wait");
        assertAllIn(US, items);
        TestClient.await(
                "the deletion of all old copies",
                SOON,
                () -> new MigrationRecordStore(client.etcd())
                        .ofCustomer(customer)
                        .isEmpty());
        Stream.of(EU, AP)
                .forEach(id ->
                        assertEquals(List.of(), client.store(id).list(customer, Optional.empty(), 10), id.name()));
    }

    @Test
    void explainAndCustomersCountEachKeyWhereItLives() {
        String customer = customerIn(EU, "counted");
        // More than one page of a listing, with four bytes each.
        put(customer, IntStream.range(1_000, 2_003).mapToObj(String::valueOf).toArray(String[]::new));
        succeed("migrate", customer, "--to", "ap-1", "--wait");
        succeed("migrate", customer + ":1000", "--to", "eu-1", "--wait");

        String summary = succeed("explain", customer, "--timeout", "1");

        assertEquals(
                "Customer " + customer
                        + " has 1,002 keys (3.9 KiB) in ap-1 in ap-south, and 1 key (4 bytes) in eu-1 in eu-west.",
                summary.lines().findFirst().orElseThrow());
        assertTrue(summary.contains("Its home is ap-1, and 1 key lives elsewhere."), summary);
        assertFalse(summary.contains("It lives in"), summary);
        String history = succeed("history", customer);
        assertEquals(summary.lines().limit(2).toList(), history.lines().limit(2).toList());
        assertTrue(
                history.matches("(?s).* the whole customer +eu-1 +ap-1 +moved .* 1000 +ap-1 +eu-1 +moved .*"), history);
        assertTrue(succeed("history", "--customer", customer, "--items").contains(customer + ":1000 "));
        assertEquals(2, run("history", customer, "--customer", customer).code());
        assertTrue(succeed("explain", customer, "--timeout", "1", "--items").contains("It lives in"));
        assertEquals(List.of(customer, "1,002", "3.9", "KiB"), rowOf("ap-1", customer));
        assertEquals(List.of(customer, "1", "4", "bytes"), rowOf("eu-1", customer));
        assertTrue(succeed("customers", "ap-1", "--limit", "1").contains(customer));
        assertTrue(run("customers", "mars-1").err().contains("is not in the configuration"));
    }

    private List<String> rowOf(String partition, String customer) {
        return succeed("customers", partition)
                .lines()
                .filter(line -> line.startsWith(customer))
                .flatMap(line -> Stream.of(line.split(" +", -1)))
                .toList();
    }

    @Test
    void aKeyThatAPolicyKeepsNeverReachesTheTarget() {
        String customer = customerIn(EU, "partly-bound");
        List<ItemId> items = put(customer, "cart", "passport");
        succeed("policy", "set", customer, "--customers", customer, "--items", "pass*", "--regions", "eu-west");

        succeed("migrate", customer, "--to", "us-1", "--wait");

        assertAllIn(US, items.subList(0, 1));
        assertAllIn(EU, items.subList(1, 2));
        assertEquals(Optional.empty(), client.store(US).inspect(items.get(1)).snapshot());
        String id = client.send(client.request(new ItemId(customer, "*"), AP)
                .setKeysAtHome(true)
                .build());
        assertEquals(AP, awaitEnd(id, MigrationState.REFUSED));
    }

    @Test
    void aHeldCustomerIsServed_andCanBeCancelledAndRetried() {
        String customer = customerIn(EU, "held-whole");
        List<ItemId> items = put(customer, "a", "b");
        succeed("hold", customer, "--reason", "a test");
        CompletableFuture<Outcome> waiting = CompletableFuture.supplyAsync(
                () -> run("migrate", customer, "--to", "ap-1", "--wait"), task -> new Thread(task).start());
        awaitReady(customer);
        client.put(items.get(0), "written during the hold");
        Outcome reconciled = run("reconcile");

        succeed("cancel", customer);

        assertEquals(1, waiting.join().code());
        assertFalse(reconciled.out().contains(customer + ":a"), reconciled.out());
        assertAllIn(EU, items);
        assertEquals(List.of(), client.store(AP).listKnown(customer));
        succeed("hold", customer, "--end");
        succeed("retry", customer, "--wait");
        assertAllIn(AP, items);
        assertEquals(Optional.of("written during the hold"), client.get(items.get(0)));
    }

    @Test
    void anotherExecutorContinuesTheCopy_andAnErasureEndsIt() throws InterruptedException {
        String continued = customerIn(AP, "continued");
        String erased = customerIn(AP, "erased");
        List<ItemId> items = put(continued, "a", "b");
        put(erased, "secret");
        for (String customer : List.of(continued, erased)) {
            succeed("hold", customer, "--reason", "a test");
            client.send(client.request(new ItemId(customer, "*"), EU)
                    .setDeadline(client.eventMillis(Instant.now().plus(SOON)))
                    .build());
            awaitReady(customer);
        }
        client.put(items.get(0), "later");
        client.put(new ItemId(erased, "secret"), "later");

        succeed("erase", erased, "--yes");
        executor.close();
        succeed("hold", continued, "--end");
        executor = RunningExecutor.start(configuration);

        TestClient.await(
                "the move",
                SOON,
                () -> client.store(EU).inspect(items.get(0)).effective().role() == Role.OWNER);
        assertEquals(Optional.of("later"), client.get(items.get(0)));
        for (PartitionId id : List.of(EU, US, AP)) {
            assertEquals(List.of(), client.store(id).listKnown(erased));
            assertEquals(
                    Optional.empty(),
                    client.store(id).customers().record(erased).transfer());
        }
    }

    private void awaitReady(String customer) {
        TestClient.await(
                "the copy",
                SOON,
                () -> events.records().stream()
                        .anyMatch(event ->
                                event.getCustomerId().equals(customer) && event.getState() == MigrationState.READY));
    }

    @Test
    void aCustomerThatCreatesItemsAllTheTimeIsMovedTwiceWithoutLosingAWrite() {
        String customer = customerIn(AP, "busy");
        AtomicBoolean stopped = new AtomicBoolean();
        List<ItemId> items = new ArrayList<>(List.of(new ItemId(customer, "first")));
        var _ = client.write(items.get(0), new Mutation.Add(1));
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> {
                    while (!stopped.get()) {
                        items.add(new ItemId(customer, "item-" + items.size()));
                        items.subList(items.size() - 2, items.size())
                                .forEach(item -> client.write(item, new Mutation.Add(1)));
                        LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                    }
                },
                Thread.ofPlatform().daemon()::start);
        try {
            succeed("migrate", customer, "--to", "us-1", "--wait");
            succeed("migrate", customer, "--to", "eu-1", "--wait");
        } finally {
            stopped.set(true);
        }
        writer.join();

        assertAllIn(EU, items);
        items.subList(0, items.size() - 1)
                .forEach(item -> assertEquals(Optional.of("2"), client.get(item), item.key()));
    }

    @Test
    void anotherExecutorFinishesTheMoveAndPublishesIt() throws InterruptedException {
        String customer = customerIn(US, "orphan");
        List<ItemId> items = put(customer, "a", "b");
        succeed("hold", items.get(1).key(), "--reason", "a test");
        String id = client.send(client.request(new ItemId(customer, "*"), EU)
                .setDeadline(client.eventMillis(Instant.now().plus(SOON)))
                .build());
        TestClient.await(
                "the first item",
                SOON,
                () -> client.home(items.get(0)).partition().equals(EU));

        executor.close();
        succeed("hold", items.get(1).key(), "--end");
        executor = RunningExecutor.start(configuration);

        assertEquals(EU, awaitEnd(id, MigrationState.DONE));
        assertAllIn(EU, items);
        assertAllIn(EU, put(customer, "later"));
        var map = new TopicLog<>(configuration, Topic.SHARD_MAP, ShardMapChange.class);
        TestClient.await(
                "the customer's entry in the topic",
                SOON,
                () -> map.records().stream()
                        .anyMatch(change ->
                                change.getScope() == MapScope.CUSTOMER && id.equals(change.getMigrationId())));
        map.close();
    }

    @Test
    void aCustomerFollowsWhenTheLastOfItsItemsHasMoved() {
        String customer = customerIn(EU, "follower");
        List<ItemId> items = put(customer, "a", "b", "deleted");
        long tombstone = client.write(items.get(2), new Mutation.Delete(false)).version();
        String split = customerIn(EU, "split");
        List<ItemId> halves = put(split, "a", "b");

        ItemId session = KeyRules.NONE
                .map(0, customerIn(EU, "session").getBytes(StandardCharsets.UTF_8))
                .item();
        client.put(session, "logged in");

        succeed("migrate", session.key(), "--to", "us-1", "--wait");
        succeed("migrate", halves.get(0).key(), "--to", "us-1", "--wait");
        succeed("migrate", items.get(0).key(), "--to", "us-1", "--wait");
        succeed("migrate", items.get(1).key(), "--to", "us-1", "--wait");

        TestClient.await(
                "the handover", SOON, () -> client.map().customer(customer).isPresent());
        assertAllIn(US, put(customer, "later"));
        assertEquals(
                tombstone + 1,
                client.write(items.get(2), new Mutation.Add(1)).version(),
                "it continues at its tombstone");
        assertAllIn(EU, put(split, "later"));
        assertEquals(Optional.empty(), client.map().customer(session.customerId()), "a session needs no second entry");
    }

    @Test
    void anInventedCustomerGetsAnEntryOnlyFromAnOperator() {
        ItemId invented = new ItemId(customerIn(EU, "invented"), "*");

        String id = client.send(
                client.request(invented, US).setTrigger(RequestTrigger.RUN).build());

        assertEquals(US, awaitEnd(id, MigrationState.ABORTED));
        assertEquals(Optional.empty(), client.map().customer(invented.customerId()));

        ItemId expected = new ItemId(customerIn(EU, "expected"), "*");
        String placing = client.send(
                client.request(expected, US).setTrigger(RequestTrigger.OPERATOR).build());
        assertEquals(US, awaitEnd(placing, MigrationState.DONE));
        assertAllIn(US, put(expected.customerId(), "later"));
    }

    @Test
    void aDrainMovesOnlyWhatIsInItsSource() {
        String customer = customerIn(EU, "drained");
        List<ItemId> items = put(customer, "stays", "leaves");
        succeed("migrate", items.get(1).key(), "--to", "us-1", "--wait");

        String id = client.send(client.request(new ItemId(customer, "*"), AP)
                .setSourcePartition(US.name())
                .setTrigger(RequestTrigger.DRAIN)
                .build());

        assertEquals(AP, awaitEnd(id, MigrationState.DONE));
        assertAllIn(AP, items.subList(1, 2));
        assertAllIn(EU, List.of(items.get(0), put(customer, "later").get(0)));
    }

    @Test
    void anItemThatCannotMoveEndsTheMoveAndLeavesTheHome() {
        String customer = customerIn(EU, "cancelled");
        ItemId item = put(customer, "held").get(0);
        succeed("hold", item.key(), "--reason", "a test");
        CompletableFuture<Outcome> waiting = CompletableFuture.supplyAsync(
                () -> run("migrate", customer, "--to", "us-1", "--wait"), task -> new Thread(task).start());
        awaitReady(customer);

        assertTrue(run("migrations", customer).err().contains("is being moved to us-1"));

        succeed("cancel", item.key());

        Outcome aborted = waiting.join();
        assertEquals(1, aborted.code());
        assertTrue(aborted.err().contains("INCOMPLETE (" + item + " stays in eu-1: ABORT_REQUESTED"), aborted.err());
        assertAllIn(EU, put(customer, "later"));
    }

    /** Returns the target that the event names. */
    private PartitionId awaitEnd(String id, MigrationState state) {
        Supplier<Optional<MigrationEvent>> end = () -> events.records().stream()
                .filter(event -> event.getMigrationId().equals(id) && event.getState() != MigrationState.REGISTERED)
                .filter(event -> event.getState() == state || event.getState() != MigrationState.REFUSED)
                .findFirst();
        TestClient.await("the end of " + id, SOON, () -> end.get().isPresent());
        MigrationEvent event = end.get().orElseThrow();
        assertEquals(state, event.getState(), event.toString());
        return new PartitionId(event.getTargetPartition());
    }

    private String customerIn(PartitionId partition, String name) {
        return IntStream.range(0, 1000)
                .mapToObj(number -> name + "-" + number)
                .filter(customer ->
                        client.map().homeOfCustomer(customer).partition().equals(partition))
                .findFirst()
                .orElseThrow();
    }

    private List<ItemId> put(String customer, String... names) {
        List<ItemId> items =
                Stream.of(names).map(name -> new ItemId(customer, name)).toList();
        items.forEach(item -> client.put(item, item.itemId()));
        return items;
    }

    /** The map names the partition, and no other store would accept a write. */
    private void assertAllIn(PartitionId partition, List<ItemId> items) {
        for (ItemId item : items) {
            assertEquals(partition, client.home(item).partition(), item.key());
            List<PartitionId> owners = Stream.of(EU, US, AP)
                    .filter(id -> client.store(id).inspect(item).effective().role() == Role.OWNER)
                    .toList();
            assertEquals(List.of(partition), owners, item.key());
        }
    }

    private String succeed(String... arguments) {
        Outcome outcome = run(arguments);
        assertEquals(0, outcome.code(), outcome.out() + outcome.err());
        return outcome.out();
    }

    private Outcome run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        String[] all = Stream.concat(Stream.of(arguments), Stream.of("--config", file.toString()))
                .toArray(String[]::new);
        int code = Foreshard.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(all);
        return new Outcome(code, out.toString(), err.toString());
    }
}
