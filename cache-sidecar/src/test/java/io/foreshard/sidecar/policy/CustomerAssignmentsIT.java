package io.foreshard.sidecar.policy;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.servers.Await;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.simulation.ModelPartitionStore;
import io.foreshard.workflows.homes.AbandonedAssignments;
import io.foreshard.workflows.homes.CustomerAssignments;
import io.foreshard.workflows.homes.CustomerAssignments.Destination;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A real etcd, and stores that are the rules of core and nothing else. */
class CustomerAssignmentsIT {

    private static final PartitionId EU = new PartitionId("eu-1");
    private static final PartitionId UK = new PartitionId("uk-1");
    private static final PartitionId US = new PartitionId("us-1");
    private static final Map<PartitionId, PartitionStore> STORES = new HashMap<>();

    private static TemporaryFolder folder;
    private static EtcdServer server;
    private static EtcdClient etcd;
    private static Home byRule;

    @BeforeAll
    static void start() {
        folder = TemporaryFolder.create("customer-assignments-it");
        server = EtcdServer.start(folder.resolve("etcd"));
        etcd = EtcdClient.connect(options("/foreshard"));
        DefaultRule rule = new ShardMap(etcd).initializeRule(List.of(US));
        byRule = rule.homeOf("anybody");
        for (PartitionId id : List.of(EU, UK, US)) {
            PartitionStore store = new ModelPartitionStore(id, InstantSource.system(), Duration.ofMinutes(1));
            store.initialize(rule);
            STORES.put(id, store);
        }
    }

    private static EtcdOptions options(String prefix) {
        return EtcdOptions.of(List.of(URI.create(server.endpoint())))
                .withPrefix(prefix)
                .withCallTimeout(Duration.ofSeconds(30));
    }

    @AfterAll
    static void stop() {
        etcd.close();
        server.close();
        folder.close();
    }

    private static boolean isAllowed(PartitionId partition) {
        return !partition.equals(US);
    }

    private static Optional<Home> assign(String customerId, PartitionId wanted) {
        return new CustomerAssignments(etcd, STORES)
                .assign(customerId, byRule, wanted, CustomerAssignmentsIT::isAllowed);
    }

    private static boolean accepts(Home home, String customerId) {
        ItemId item = new ItemId(customerId, "item-" + UUID.randomUUID());
        Mutation write = new Mutation.Append(Bytes.utf8("x"));
        PartitionStore store = requireNonNull(STORES.get(home.partition()));
        return store.apply(item, home.epoch(), write) instanceof WriteOutcome.Accepted;
    }

    private static void assertIsHome(Home home, String customerId) {
        assertEquals(
                home, new ShardMap(etcd).locate(new ItemId(customerId, "new")).home());
        assertEquals(true, accepts(home, customerId));
        assertEquals(false, accepts(byRule, customerId), "the home by the rule redirects");
    }

    @Test
    void whatever_step_fails_a_repetition_ends_at_the_same_home() {
        for (int step = 1; step <= 3; step++) {
            String customer = "step-" + step;
            Map<PartitionId, PartitionStore> failing = new HashMap<>();
            AtomicInteger calls = new AtomicInteger();
            int last = step;
            STORES.forEach((id, store) -> failing.put(id, failingAfter(store, calls, last)));
            CustomerAssignments broken = new CustomerAssignments(etcd, failing);
            assertThrows(
                    StoreException.class, () -> broken.assign(customer, byRule, EU, CustomerAssignmentsIT::isAllowed));
            assertIsHome(assign(customer, UK).orElseThrow(), customer);
            boolean wasReserved = step > 1;
            assertEquals(
                    wasReserved ? EU : UK,
                    new ShardMap(etcd).locate(new ItemId(customer, "x")).home().partition());
        }
    }

    /** The first of these calls lists the customer's items, the second and third assign. */
    private static PartitionStore failingAfter(PartitionStore store, AtomicInteger calls, int last) {
        return beforeEachCall(store, () -> {
            if (calls.incrementAndGet() >= last) {
                throw new StoreException(StoreException.Code.UNREACHABLE, "a test", null);
            }
        });
    }

    private static PartitionStore beforeEachCall(PartitionStore store, Executable action) {
        return (PartitionStore) Proxy.newProxyInstance(
                PartitionStore.class.getClassLoader(),
                new Class<?>[] {PartitionStore.class},
                (proxy, method, arguments) -> {
                    action.execute();
                    try {
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Test
    void many_that_want_different_homes_agree() {
        for (int round = 0; round < 10; round++) {
            String customer = "race-" + round;
            List<CompletableFuture<Home>> all = IntStream.range(0, 6)
                    .mapToObj(i -> CompletableFuture.supplyAsync(
                            () -> assign(customer, i % 2 == 0 ? EU : UK).orElseThrow(),
                            Thread.ofPlatform().daemon()::start))
                    .toList();
            Home agreed = all.get(0).join();
            all.forEach(one -> assertEquals(agreed, one.join()));
            assertIsHome(agreed, customer);
        }
    }

    @Test
    void regions_that_create_the_same_customers_at_once_agree_on_each() {
        List<String> customers =
                IntStream.range(0, 250).mapToObj(i -> "new-" + i).toList();
        assertEquals(true, accepts(byRule, "new-0"));
        Function<PartitionId, Map<String, Home>> create = wanted -> {
            Map<String, Home> homes = new HashMap<>();
            new CustomerAssignments(etcd, STORES)
                    .assignNew(customers.stream().collect(Collectors.toMap(id -> id, id -> wanted)), homes::put);
            return homes;
        };

        var inEurope = CompletableFuture.supplyAsync(
                () -> create.apply(EU), Thread.ofPlatform().daemon()::start);
        Map<String, Home> homes = create.apply(UK);

        assertEquals(homes, inEurope.join());
        assertEquals(byRule, homes.remove("new-0"), "it has data");
        assertEquals(customers.size() - 1, homes.size());
        homes.forEach((customer, home) -> assertIsHome(home, customer));
    }

    @Test
    void five_hundred_new_customers_wait_for_two_round_trips_to_the_stores() {
        AtomicInteger roundTrips = new AtomicInteger();
        // A call is answered only while the call for the other pair of stores is in flight too.
        CyclicBarrier together = new CyclicBarrier(2, roundTrips::incrementAndGet);
        Map<PartitionId, PartitionStore> stores = new HashMap<>();
        STORES.forEach((id, store) ->
                stores.put(id, beforeEachCall(store, () -> together.await(30, TimeUnit.SECONDS))));
        Map<String, PartitionId> wanted = IntStream.range(0, 500)
                .boxed()
                .collect(Collectors.toMap(i -> "pipelined-" + i, i -> i % 2 == 0 ? EU : UK));
        Map<String, PartitionId> settled = new HashMap<>();
        long before = etcd.revision();

        new CustomerAssignments(etcd, stores).assignNew(wanted, (id, home) -> settled.put(id, home.partition()));

        assertEquals(wanted, settled);
        assertEquals(2, roundTrips.get());
        assertEquals(10, etcd.revision() - before, "a hundred reservations or entries share a transaction");
    }

    @Test
    void a_next_home_that_is_not_configured_closes_nothing_and_holds_up_no_other_customer() {
        Map<PartitionId, PartitionStore> stores = new HashMap<>(STORES);
        stores.remove(UK);
        Map<String, Home> settled = new HashMap<>();

        assertThrows(
                StoreException.class,
                () -> new CustomerAssignments(etcd, stores)
                        .assignNew(Map.of("placed", EU, "stranded", UK), settled::put));

        assertIsHome(requireNonNull(settled.remove("placed")), "placed");
        assertEquals(Map.of(), settled);
        assertTrue(accepts(byRule, "stranded"));
        new CustomerAssignments(etcd, STORES).completeAll();
        assertEquals(byRule, new ShardMap(etcd).homeOfCustomer("stranded"));
    }

    @Test
    void customers_that_are_handed_over_together_share_two_changes_of_etcd() {
        Map<String, Destination> wanted = new HashMap<>();
        for (int i = 0; i < 20; i++) {
            wanted.put("together-" + i, new Destination(i % 2 == 0 ? EU : UK, "move-" + i));
        }
        List<String> done = new ArrayList<>();
        long before = etcd.revision();

        new CustomerAssignments(etcd, STORES).handOverAll(wanted, done::add);

        assertEquals(2, etcd.revision() - before, "the reservations, and the entries");
        assertEquals(
                wanted.keySet().stream().sorted().toList(),
                done.stream().sorted().toList());
        for (ShardMap.Customer customer : new ShardMap(etcd).customers(done)) {
            assertEquals(
                    requireNonNull(wanted.get(customer.id())).partition(),
                    customer.home().partition());
            assertIsHome(customer.home(), customer.id());
        }
    }

    @Test
    void looking_for_abandoned_assignments_costs_etcd_no_read() throws IOException {
        try (var abandoned = new AbandonedAssignments(etcd, new CustomerAssignments(etcd, STORES))) {
            long before = readsOfEtcd();
            for (int look = 0; look < 100; look++) {
                abandoned.complete();
            }
            long reads = readsOfEtcd() - before;
            assertTrue(reads < 10, reads + " reads; only the watch may list, at its start");
        }
    }

    private static long readsOfEtcd() throws IOException {
        String counter = "etcd_mvcc_range_total ";
        try (InputStream metrics = URI.create("http://127.0.0.1:" + server.port() + "/metrics")
                .toURL()
                .openStream()) {
            return new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(counter))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(counter.length())))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void awaitAssignment(AbandonedAssignments watch) throws InterruptedException {
        Await.atMost(Duration.ofSeconds(30)).until("the watch sees the reservation", () -> watch.underWay() > 0);
    }

    @Test
    void whatever_step_of_a_handover_fails_another_process_completes_it() throws InterruptedException {
        boolean failed = true;
        for (int step = 1; failed; step++) {
            String customer = "handover-" + step;
            ItemId old = new ItemId(customer, "old");
            Mutation count = new Mutation.Add(1);
            PartitionStore first = requireNonNull(STORES.get(US));
            var _ = first.apply(old, byRule.epoch(), count);
            Map<PartitionId, PartitionStore> failing = new HashMap<>();
            AtomicInteger calls = new AtomicInteger();
            int last = step;
            STORES.forEach((id, store) -> failing.put(id, failingAfter(store, calls, last)));
            try {
                Home done = new CustomerAssignments(etcd, failing).handOver(customer, EU, "a-move");
                failed = !done.partition().equals(EU);
            } catch (StoreException e) {
                try (var other = new AbandonedAssignments(etcd, new CustomerAssignments(etcd, STORES))) {
                    awaitAssignment(other);
                    other.complete();
                    assertEquals(
                            byRule, new ShardMap(etcd).homeOfCustomer(customer), "its process may still be at work");
                    other.complete();
                }
            }

            Home next = new ShardMap(etcd).homeOfCustomer(customer);
            assertEquals(EU, next.partition());
            assertIsHome(next, customer);
            assertEquals(byRule, new ShardMap(etcd).locate(old).home());
            assertInstanceOf(ReadOutcome.Answered.class, first.read(old, byRule.epoch()));
            assertInstanceOf(
                    ReadOutcome.Refused.class, requireNonNull(STORES.get(EU)).read(old, next.epoch()));
        }
    }

    @Test
    void a_customer_with_data_is_not_assigned_and_nothing_is_left_behind() {
        assertEquals(true, accepts(byRule, "old"));
        assertEquals(Optional.empty(), assign("old", EU));
        assertEquals(true, accepts(byRule, "old"));
    }

    /** Otherwise the new home would create the item a second time. */
    @Test
    void after_a_restore_of_etcd_a_customer_whose_data_has_moved_is_not_assigned() {
        ItemId moved = new ItemId("moved", "x");
        PartitionStore source = requireNonNull(STORES.get(US));
        Mutation write = new Mutation.Append(Bytes.utf8("data"));
        WriteOutcome written = source.apply(moved, byRule.epoch(), write);
        assertInstanceOf(WriteOutcome.Accepted.class, written);
        // The map has lost the entry of the item that this migration wrote.
        Fence fence = new Fence(byRule.epoch() + 1_000, 1);
        for (StoreCommand command : List.of(
                new StoreCommand.Freeze(fence),
                new StoreCommand.Release(fence, UK),
                new StoreCommand.DeleteReleased(fence))) {
            assertEquals(true, source.execute(moved, command).done());
        }
        assertEquals(Optional.empty(), assign("moved", EU));
        assertEquals(byRule, new ShardMap(etcd).locate(moved).home());
    }

    @Test
    void after_a_restore_of_etcd_the_map_learns_from_the_stores() {
        Home home = assign("restored", EU).orElseThrow();
        assertEquals(true, accepts(home, "restored"));
        try (EtcdClient empty = EtcdClient.connect(options("/restored"))) {
            DefaultRule rule = new ShardMap(empty).initializeRule(List.of(US));
            CustomerAssignments assignments = new CustomerAssignments(empty, STORES);
            // Now only the United States are allowed, where nothing of this customer is.
            assertEquals(
                    Optional.empty(), assignments.assign("restored", new Home(EU, rule.epoch() + 1), US, US::equals));
            assertEquals(
                    EU,
                    new ShardMap(empty)
                            .locate(new ItemId("restored", "x"))
                            .home()
                            .partition());
        }
    }
}
