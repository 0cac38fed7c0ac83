package io.foreshard.workflows.evacuation;

import static io.foreshard.partitions.tables.TwoShops.EU;
import static io.foreshard.partitions.tables.TwoShops.US;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.homes.ErasureRegister;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.tables.TwoShops;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.workflows.erasure.CustomerErasure;
import io.foreshard.workflows.erasure.ErasurePlan;
import io.foreshard.workflows.homes.CustomerAssignments;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An evacuation does not see a customer that is closed for an erasure, so it can end before the erasure does. */
class ErasureDuringEvacuationIT {

    private static final ItemId CART = new ItemId("1", "cart");
    private static final String VISIT = "INSERT INTO visits VALUES (1, 'page')";

    @Test
    void aCustomerIsNotOpenedInAPartitionThatWasFoundEmpty() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("erasure-evacuation");
                EtcdServer server = EtcdServer.start(folder.resolve("etcd"));
                EtcdClient etcd = EtcdClient.connect(EtcdOptions.of(List.of(URI.create(server.endpoint())))
                        .withCallTimeout(Duration.ofSeconds(30)));
                TwoShops shops = new TwoShops()) {
            ShardMap map = new ShardMap(etcd);
            DefaultRule rule = map.changeRule(map.initializeRule(List.of(EU)).withTableGroups(Map.of("shop", EU)))
                    .orElseThrow();
            AsyncPartitionStore leaving = (AsyncPartitionStore) shops.store(EU);
            Map<PartitionId, AsyncPartitionStore> stores =
                    Map.of(EU, leaving, US, (AsyncPartitionStore) shops.store(US));
            stores.values().forEach(store -> store.initialize(rule));
            StoreFixture.write(leaving, CART, rule.epoch(), StoreFixture.put("x"));
            shops.execute(EU, VISIT);
            CustomerErasure overtaken = erase(etcd, stores);

            // A move that was under way leaves a reservation that nobody can complete.
            assertThrows(
                    StoreException.class,
                    () -> new CustomerAssignments(etcd, stores).handOver(CART.customerId(), US, "late"));
            assertTrue(new ErasureRegister(etcd).isBeingAssigned(CART.customerId()));
            new ControlKeys(etcd).evacuate(EU, "test");
            new RuleHandover(etcd, stores, EU, () -> true)
                    .perform(old -> new DefaultRule(List.of(US), old.epoch()).withTableGroups(Map.of("shop", US)));
            assertEquals(Optional.empty(), Removal.obstacle(etcd, leaving));

            assertThrows(StoreException.class, overtaken::openStores);
            assertEquals(Role.RELEASED, leaving.inspect(CART).effective().role());
            assertEquals(
                    "FS001",
                    assertThrows(SQLException.class, () -> shops.execute(EU, VISIT))
                            .getSQLState());

            CustomerErasure again = erase(etcd, stores);
            again.openStores();
            again.finish();
            StoreFixture.write(shops.store(US), CART, map.locate(CART).home().epoch(), StoreFixture.put("y"));
            shops.execute(US, VISIT);
        }
    }

    /** Takes the steps up to the opening. */
    private static CustomerErasure erase(EtcdClient etcd, Map<PartitionId, AsyncPartitionStore> stores)
            throws InterruptedException {
        CustomerErasure erasure =
                CustomerErasure.begin(ErasurePlan.of(CART.customerId(), etcd, stores), etcd, stores, Instant.now());
        erasure.closeStores();
        erasure.eraseData();
        erasure.removeKeys();
        return erasure;
    }
}
