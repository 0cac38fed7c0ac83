package io.foreshard.workflows.evacuation;

import static io.foreshard.partitions.tables.TwoShops.EU;
import static io.foreshard.partitions.tables.TwoShops.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.homes.EvacuationRegister;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.partitions.tables.TwoShops;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.workflows.homes.CustomerAssignments;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A partition leaves the default rule while customers are created at the worst moments, and the first attempt stops halfway. */
class RuleHandoverIT {

    private static final ItemId EARLY = new ItemId("early", "cart");
    private static final ItemId MOVED = new ItemId("moved", "cart");
    private static final ItemId ASSIGNED = new ItemId("assigned", "cart");
    private static final ItemId HALF_ASSIGNED = new ItemId("half-assigned", "cart");
    private static final ItemId LATE = new ItemId("late", "cart");
    private static final ItemId NEW = new ItemId("new", "cart");

    @Test
    void everyCustomerHasOneOwnerAndTheMapNamesIt() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("rule-handover");
                EtcdServer server = EtcdServer.start(folder.resolve("etcd"));
                EtcdClient etcd = EtcdClient.connect(EtcdOptions.of(List.of(URI.create(server.endpoint())))
                        .withCallTimeout(Duration.ofSeconds(30)));
                TwoShops shops = new TwoShops();
                Connection olderSnapshot = shops.connect(EU)) {
            ShardMap map = new ShardMap(etcd);
            DefaultRule rule = map.changeRule(map.initializeRule(List.of(EU)).withTableGroups(Map.of("shop", EU)))
                    .orElseThrow();
            Map<PartitionId, AsyncPartitionStore> stores =
                    Map.of(EU, (AsyncPartitionStore) shops.store(EU), US, (AsyncPartitionStore) shops.store(US));
            stores.values().forEach(store -> store.initialize(rule));
            CustomerAssignments assignments = new CustomerAssignments(etcd, stores);
            assertTrue(accepts(shops.store(EU), EARLY));
            assertTrue(accepts(shops.store(EU), MOVED));
            assignments.handOver(MOVED.customerId(), US, "test");
            var _ = assignments
                    .assign(ASSIGNED.customerId(), rule.homeOf(ASSIGNED), US, US::equals)
                    .orElseThrow();
            AsyncPartitionStore failing = before((AsyncPartitionStore) shops.store(US), (method, arguments) -> {
                if (method.equals("assignCustomers")) {
                    throw new StoreException(StoreException.Code.OVERLOADED, "the assignment stops halfway", null);
                }
            });
            assertThrows(
                    StoreException.class,
                    () -> new CustomerAssignments(etcd, Map.of(EU, (AsyncPartitionStore) shops.store(EU), US, failing))
                            .assign(HALF_ASSIGNED.customerId(), rule.homeOf(HALF_ASSIGNED), US, US::equals));
            assertTrue(accepts(shops, EU, 1));
            olderSnapshot.setAutoCommit(false);
            olderSnapshot.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            Statements.run(olderSnapshot, "SELECT 1");

            UnaryOperator<DefaultRule> successor =
                    old -> new DefaultRule(List.of(US), old.epoch()).withTableGroups(Map.of("shop", US));
            AtomicInteger pages = new AtomicInteger();
            // The first page is that of the tables. The third one follows the closing, and there the attempt stops.
            BooleanSupplier continues = () -> pages.incrementAndGet() == 1 ? accepts(shops, EU, 2) : pages.get() == 2;
            AsyncPartitionStore leaving = beforeClosing(
                    (AsyncPartitionStore) shops.store(EU), () -> assertTrue(accepts(shops.store(EU), LATE)));
            assertThrows(
                    StoreException.class,
                    () -> new RuleHandover(
                                    etcd, Map.of(EU, leaving, US, (AsyncPartitionStore) shops.store(US)), EU, continues)
                            .perform(successor));

            assertFalse(accepts(shops.store(EU), NEW) || accepts(shops.store(US), NEW));
            assertFalse(accepts(shops, EU, 3) || accepts(shops, US, 3));
            assertEquals(Optional.empty(), assignments.assign(NEW.customerId(), rule.homeOf(NEW), US, US::equals));
            assertTrue(accepts(shops.store(EU), EARLY) && accepts(shops, EU, 1), "known customers do not wait");

            new RuleHandover(etcd, stores, EU, () -> true).perform(successor);
            assertFalse(map.rule().orElseThrow().names(EU));
            assertEquals(Set.of(), new EvacuationRegister(etcd).handovers());
            assertTrue(accepts(shops.store(US), HALF_ASSIGNED));
            assignments.completeAll(); // A sidecar looks for assignments that were left behind.
            Map.of(EARLY, EU, MOVED, EU, LATE, EU, ASSIGNED, US, HALF_ASSIGNED, US, NEW, US)
                    .forEach((item, owner) -> {
                        stores.forEach((id, store) ->
                                assertEquals(id.equals(owner), accepts(store, item), item + " in " + id));
                        assertEquals(
                                new Home(
                                        owner,
                                        shops.store(owner)
                                                .inspect(item)
                                                .effective()
                                                .epoch()),
                                map.locate(item).home(),
                                item.key());
                    });
            SQLException tooOld = assertThrows(
                    SQLException.class, () -> Statements.run(olderSnapshot, "INSERT INTO visits VALUES (4, 'old')"));
            assertEquals("40001", tooOld.getSQLState());
            Map.of(1, EU, 2, EU, 3, US).forEach((customer, owner) -> {
                stores.keySet()
                        .forEach(id ->
                                assertEquals(id.equals(owner), accepts(shops, id, customer), customer + " in " + id));
                assertEquals(
                        owner,
                        map.locate(new ItemId(customer.toString(), "shop"))
                                .home()
                                .partition());
            });
            assertEquals(
                    US,
                    assignments.handOver(LATE.customerId(), US, "test").partition(),
                    "epochs have passed the closing one");
            new ControlKeys(etcd).evacuate(EU, "test");
            assertThrows(ControlPlaneException.class, () -> assignments.handOver(LATE.customerId(), EU, "test"));
        }
    }

    /** The same store, which runs a task just before it is closed. */
    private static AsyncPartitionStore beforeClosing(AsyncPartitionStore store, Runnable task) {
        return before(store, (method, arguments) -> {
            if (method.equals("initialize") && ((DefaultRule) arguments[0]).names(RuleHandover.NOWHERE)) {
                task.run();
            }
        });
    }

    /** The same store, which reports the name and the arguments of each call before it makes it. */
    static AsyncPartitionStore before(AsyncPartitionStore store, BiConsumer<String, Object[]> listener) {
        return (AsyncPartitionStore) Proxy.newProxyInstance(
                AsyncPartitionStore.class.getClassLoader(),
                new Class<?>[] {AsyncPartitionStore.class},
                (proxy, method, arguments) -> {
                    listener.accept(method.getName(), arguments);
                    try {
                        return method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Writes at the epoch that the store itself expects, as a client may learn it from a refusal. */
    private static boolean accepts(PartitionStore store, ItemId item) {
        long epoch = store.inspect(item).effective().epoch();
        return store.apply(item, epoch, StoreFixture.put("x")) instanceof WriteOutcome.Accepted;
    }

    static boolean accepts(TwoShops shops, PartitionId at, int customer) {
        try {
            shops.execute(at, "INSERT INTO visits VALUES (" + customer + ", 'page')");
            return true;
        } catch (SQLException e) {
            assertEquals("FS001", e.getSQLState(), e.getMessage());
            return false;
        }
    }
}
