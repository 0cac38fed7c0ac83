package io.foreshard.partitions.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.RemovalContractTest;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** The contract of forgetting, on two real servers. */
class RedisForgettingIT extends RemovalContractTest {

    private final TemporaryFolder folder = TemporaryFolder.create("foreshard-forgetting");
    private final RedisServer hereServer = RedisServer.start(folder.resolve("here"), RedisOptions.relaxedStore());
    private final RedisServer thereServer = RedisServer.start(folder.resolve("there"), RedisOptions.relaxedStore());
    private final PartitionStore here = open(HERE, hereServer);
    private final PartitionStore there = open(THERE, thereServer);

    private static PartitionStore open(PartitionId id, RedisServer server) {
        PartitionStore store = PartitionStores.open(
                PartitionOptions.of(id, PartitionOptions.Kind.REDIS, "127.0.0.1", server.port(), "0"));
        store.initialize(RULE);
        return store;
    }

    @Override
    public PartitionStore here() {
        return here;
    }

    @Override
    public PartitionStore there() {
        return there;
    }

    /** Forgetting is how a full store gets its memory back. */
    @Test
    void aFullStoreForgetsAndKeepsNoKey() throws InterruptedException {
        ItemId item = itemAt(HERE);
        StoreFixture.write(here, item, 1, StoreFixture.put("one"));
        StoreFixture.write(here, item, 1, new Mutation.Delete(false));
        try (Jedis admin = new Jedis("127.0.0.1", hereServer.port())) {
            admin.configSet("maxmemory", "1");
            try {
                forget();
            } finally {
                admin.configSet("maxmemory", "0");
            }
            assertEquals(Set.of(), admin.keys("fs:?:" + item.customerId() + "*"));
        }
    }

    @AfterAll
    void stop() {
        here.close();
        there.close();
        hereServer.close();
        thereServer.close();
        folder.close();
    }
}
