package io.foreshard.partitions.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.RedisSwitchover;
import io.foreshard.servers.TemporaryFolder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/** Each store here stands for a process whose connections were opened before the switchover. */
class RedisSwitchoverIT {

    private static final PartitionId HOME = new PartitionId("eu-1");
    private static final ItemId ITEM = new ItemId("alice", "visits");

    private final Resources resources = new Resources();
    private final TemporaryFolder folder = resources.add(TemporaryFolder.create("switchover"));
    private final RedisServer primary =
            resources.add(RedisServer.start(folder.resolve("old"), RedisOptions.relaxedStore()));

    @AfterEach
    void stop() {
        resources.close();
    }

    @Test
    void everyKindOfCallFollowsTheAddressAndOnlyWritesLeaveTheRepetitionToTheirCaller() {
        RedisSwitchover switchover = resources.add(new RedisSwitchover(primary, folder.resolve("new")));
        AsyncPartitionStore writer = open();
        AsyncPartitionStore batcher = open();
        AsyncPartitionStore reader = open();
        AsyncPartitionStore inspector = open();
        AsyncPartitionStore follower = open();
        List<PartitionStore.Write> both = List.of(increment(), increment());
        BatchId applied = batcher.beginBatch(UUID.randomUUID(), 1);
        BatchId lost = batcher.beginBatch(UUID.randomUUID(), 1);
        List<WriteOutcome> answers = batcher.apply(applied, both);
        StoreFixture.track(reader, ITEM, 1);
        assertEquals(StoreFixture.text("2"), read(reader));
        assertEquals(2, inspector.holdingAsync(ITEM).join().version());
        long endBefore = follower.endOfChangeLog();

        switchover.demote();
        switchover.moveAddress();

        assertTrue(
                RedisFailures.isReplica(assertThrows(StoreException.class, () -> writer.apply(List.of(increment())))));
        assertTrue(RedisFailures.isReplica(assertThrows(StoreException.class, () -> batcher.apply(both))));
        StoreFixture.write(writer, ITEM, 1, new Mutation.Add(1));
        assertEquals(answers, batcher.inquire(applied, both));
        assertEquals(new WriteOutcome.Missing(), batcher.inquire(lost, both).getFirst());
        StoreFixture.accepted(batcher.apply(List.of(increment())).getFirst());
        assertEquals(StoreFixture.text("4"), read(reader));
        assertEquals(4, inspector.holdingAsync(ITEM).join().version());
        assertEquals(endBefore + 2, follower.endOfChangeLog());
    }

    @Test
    void aDemotedServerAnswersNothingAndIsNamedAsTheCause() {
        RedisSwitchover switchover = resources.add(new RedisSwitchover(primary, folder.resolve("new")));
        List<Consumer<AsyncPartitionStore>> calls = List.of(
                RedisSwitchoverIT::read,
                store -> StoreFixture.write(store, ITEM, 1, new Mutation.Add(1)),
                store -> store.apply(List.of(increment(), increment())),
                store -> AsyncPartitionStore.join(store.holdingAsync(ITEM)),
                store -> AsyncPartitionStore.join(store.standbys().behind(Instant.now())),
                store -> store.changesSince(0, 1),
                AsyncPartitionStore::warnings);
        AsyncPartitionStore store = open();
        calls.forEach(call -> call.accept(store));

        switchover.demote();

        for (Consumer<AsyncPartitionStore> call : calls) {
            StoreException refused = assertThrows(StoreException.class, () -> call.accept(store));
            assertEquals(StoreException.Code.UNREACHABLE, refused.code());
            assertTrue(String.valueOf(refused.getMessage()).contains("is a read-only replica"), refused::toString);
        }
        switchover.moveAddress();
        assertEquals(StoreFixture.text("3"), read(store));
    }

    @Test
    void aPrimaryThatTakesNoWritesIsStillRead() {
        AsyncPartitionStore store = open();
        StoreFixture.write(store, ITEM, 1, new Mutation.Add(1));
        try (Jedis admin = new Jedis("127.0.0.1", primary.port(), 60_000)) {
            admin.configSet("min-replicas-to-write", "1");
            assertEquals(StoreFixture.text("1"), read(store));
            admin.aclSetUser("default", "-@write");
            assertEquals(StoreFixture.text("1"), read(store));
        }
    }

    @Test
    void aPipelineThatWasPartlyExecutedCountsAsInterrupted() {
        JedisDataException refusal = new JedisDataException("READONLY You can't write against a read only replica.");
        assertThrows(JedisConnectionException.class, () -> RedisConnections.requireFromPrimary(List.of(1L, refusal)));
    }

    private static PartitionStore.Write increment() {
        return new PartitionStore.Write(ITEM, 1, new Mutation.Add(1));
    }

    private static Object read(PartitionStore store) {
        return StoreFixture.answered(store.read(ITEM, 1)).value().orElse(StoreFixture.text("nothing"));
    }

    private AsyncPartitionStore open() {
        var patient =
                new PartitionOptions.Timeouts(Duration.ofMinutes(1), Duration.ofMinutes(1), Duration.ofMinutes(2));
        AsyncPartitionStore store = resources.add(PartitionStores.open(
                PartitionOptions.of(HOME, PartitionOptions.Kind.REDIS, "127.0.0.1", primary.port(), "0")
                        .withTimeouts(patient)));
        store.initialize(new DefaultRule(List.of(HOME), 1));
        return store;
    }
}
