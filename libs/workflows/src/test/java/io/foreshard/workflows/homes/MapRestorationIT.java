package io.foreshard.workflows.homes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdOptions;
import io.foreshard.controlplane.shardmap.Located;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class MapRestorationIT {

    /** An etcd from before the moves: it was just set up. */
    @Test
    void itemsThatMovedAfterTheBackupAreFoundInTheStores() {
        try (TemporaryFolder folder = TemporaryFolder.create("map-restoration-it");
                EtcdServer etcd = EtcdServer.start(folder.resolve("etcd"));
                EtcdClient client = EtcdClient.connect(EtcdOptions.of(List.of(URI.create(etcd.endpoint())))
                        .withPrefix("/foreshard")
                        .withCallTimeout(Duration.ofSeconds(20)));
                RedisServer hereServer = RedisServer.start(folder.resolve("here"));
                RedisServer thereServer = RedisServer.start(folder.resolve("there"));
                AsyncPartitionStore here = open(StoreFixture.HERE, hereServer);
                AsyncPartitionStore there = open(StoreFixture.THERE, thereServer)) {
            ShardMap map = new ShardMap(client);
            var unused = map.initializeRule(StoreFixture.RULE.partitions());
            for (int i = 0; i < 600; i++) {
                ItemId item = new ItemId("c" + i, "x");
                boolean isHere =
                        StoreFixture.RULE.homeOf(item.customerId()).partition().equals(here.id());
                AsyncPartitionStore source = isHere ? here : there;
                StoreFixture.write(source, item, 1, StoreFixture.put("v"));
                if (i % 2 == 0) {
                    StoreFixture.move(source, isHere ? there : here, item, new Fence(5_000 + i, 1));
                }
            }
            Home born = new Home(there.id(), 7_000);
            List.of(here, there).forEach(store -> assertTrue(store.assignCustomer("newcomer", born)));
            StoreFixture.write(there, new ItemId("newcomer", "x"), born.epoch(), StoreFixture.put("v"));
            MapRestoration restoration = new MapRestoration(client);
            long entered = restoration.takeOver(here, seen -> {}) + restoration.takeOver(there, seen -> {});
            assertEquals(301, entered);
            assertEquals(born, map.homeOfCustomer("newcomer"));
            ItemId moved = new ItemId("c42", "x");
            PartitionId target = StoreFixture.RULE.homeOf("c42").partition().equals(here.id()) ? there.id() : here.id();
            assertEquals(new Home(target, 5_042), map.locate(moved).home());
            assertEquals(Located.Level.RULE, map.locate(new ItemId("c43", "x")).level());
            assertTrue(restoration.raiseEpochs() > 1_005_598);
            assertEquals(0, restoration.takeOver(here, seen -> {}), "nothing is left to do");
        }
    }

    private static AsyncPartitionStore open(PartitionId id, RedisServer server) {
        AsyncPartitionStore store = PartitionStores.open(
                PartitionOptions.of(id, PartitionOptions.Kind.REDIS, "127.0.0.1", server.port(), "0"));
        store.initialize(StoreFixture.RULE);
        return store;
    }
}
