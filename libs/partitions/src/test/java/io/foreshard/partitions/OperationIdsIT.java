package io.foreshard.partitions;

import static io.foreshard.core.store.StoreFixture.HERE;
import static io.foreshard.core.store.StoreFixture.done;
import static io.foreshard.core.store.StoreFixture.put;
import static io.foreshard.core.store.StoreFixture.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.servers.Await;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** A store that release 0.6 still uses, and its last conversion. The tests write what that release leaves. */
class OperationIdsIT {
    private static final DefaultRule RULE = new DefaultRule(List.of(HERE), 1);
    private static final ItemId ITEM = new ItemId("ada", "cart");
    private static final String ID = "0123456789abcdef0123456789abcdef";

    @Test
    void postgresKeepsAKeyWithAnIdAndLogsEveryWriteUntilItIsConverted() {
        try (TemporaryFolder folder = TemporaryFolder.create("operation-ids");
                PostgresServer server = PostgresServer.start(
                        folder.resolve("store"), PostgresOptions.relaxed().with("autovacuum", "off"))) {
            PartitionOptions options = PartitionOptions.of(
                            HERE, PartitionOptions.Kind.POSTGRES, "127.0.0.1", server.port(), server.database())
                    .withCredentials(Optional.of(server.user()), Optional.empty());
            String database = "\\connect " + server.database() + "\n";
            assertIsNewAndThenConverted(
                    options,
                    () -> server.execute(database + "UPDATE foreshard.schema_version SET version = 4;"
                            + " CREATE TABLE foreshard.operation (customer bytea, item bytea, applied_at bigint);"
                            + " CREATE FUNCTION foreshard.apply_set(integer) RETURNS integer RETURN 1"),
                    millis -> server.execute(
                            database + "INSERT INTO foreshard.operation VALUES ('ada', 'cart', " + millis + ")"));
            // Release 0.6 reads a hash only from that column.
            server.execute(
                    database
                            + "DO $$ BEGIN ASSERT (SELECT jsonb_typeof(fields) FROM foreshard.item WHERE item = 'profile') = 'object'; END $$");
            server.execute(database + "DO $$ BEGIN ASSERT to_regproc('foreshard.apply_set') IS NULL;"
                    + " ASSERT (SELECT max(version) FROM foreshard.schema_version) = 5; END $$");
        }
    }

    @Test
    void redisKeepsAKeyWithAnIdAndLogsEveryWriteUntilItIsConverted() {
        try (TemporaryFolder folder = TemporaryFolder.create("operation-ids");
                RedisServer server = RedisServer.start(folder.resolve("store"), RedisOptions.relaxedStore());
                Jedis admin = new Jedis("127.0.0.1", server.port())) {
            assertIsNewAndThenConverted(
                    PartitionOptions.of(HERE, PartitionOptions.Kind.REDIS, "127.0.0.1", server.port(), "0"),
                    () -> admin.hset("fs:meta", "schema", "2"),
                    millis -> {
                        admin.hset("fs:o:ada:cart", ID, millis + "|1|DONE|0|");
                        admin.zadd("fs:operations", (double) millis, ID + "ada:cart");
                    });
            assertEquals(Set.of(), admin.keys("fs:o*"));
            assertEquals("3", admin.hget("fs:meta", "schema"));
        }
    }

    private static AsyncPartitionStore open(PartitionOptions options) {
        AsyncPartitionStore store = PartitionStores.open(options);
        store.initialize(RULE);
        return store;
    }

    /** @param leaveId leaves an id of this time */
    private static void assertIsNewAndThenConverted(PartitionOptions options, Runnable makeOld, LongConsumer leaveId) {
        try (AsyncPartitionStore created = open(options)) {
            assertTrue(created.operationIds().areGone());
        }
        makeOld.run();
        try (AsyncPartitionStore store = open(options)) {
            Mutation append = new Mutation.Append(Bytes.utf8("a"));
            List.of(put("1"), put("2"), append).forEach(mutation -> write(store, ITEM, 1, mutation));
            // A sidecar of release 0.6 would take a set for a string.
            Mutation member = Mutation.Patch.put(
                    ItemValue.Type.SET,
                    Elements.of(Map.of(Bytes.utf8("a"), Bytes.EMPTY)),
                    Mutation.Overwrite.IF_DIFFERENT);
            ItemId set = new ItemId("ada", "tags");
            assertEquals(
                    new Mutation.Reply.Failed(Mutation.Failure.NOT_UPGRADED),
                    write(store, set, 1, member).reply());
            write(
                    store,
                    new ItemId("ada", "profile"),
                    1,
                    Mutation.Patch.setFields(Map.of(Bytes.utf8("f"), Bytes.utf8("long".repeat(1_000))), false));
            long now = System.currentTimeMillis();
            leaveId.accept(now - 120_000);
            StoreCommand freeze = new StoreCommand.Freeze(new Fence(2, 1));

            String refusal = String.valueOf(assertThrows(StoreException.class, () -> store.execute(ITEM, freeze))
                    .getMessage());
            assertTrue(refusal.contains("release 0.6"), refusal);
            store.trim(0);
            done(store, ITEM, freeze);
            done(store, ITEM, new StoreCommand.Thaw(freeze.fence()));
            leaveId.accept(now - 30_000);
            store.trim(0);
            assertThrows(
                    StoreException.class,
                    () -> AsyncPartitionStore.join(store.operationIds().requireNone(ITEM, store.inspectAsync(ITEM))));
            assertFalse(store.operationIds().areGone());

            store.operationIds().removeAll();

            assertTrue(store.operationIds().areGone());
            List.of(put("4"), put("5"), append).forEach(mutation -> write(store, ITEM, 1, mutation));
            // A cache of release 0.6 may hold version 3. PostgreSQL shows an entry only after all older transactions
            // have ended.
            Await.atMost(Duration.ofSeconds(30))
                    .until("the fourth entry", () -> loggedVersions(store).size() >= 4);
            assertEquals(List.of(1L, 2L, 3L, 4L), loggedVersions(store));
            assertEquals(
                    new Mutation.Reply.Amount(1), write(store, set, 1, member).reply());
        }
    }

    private static List<Long> loggedVersions(PartitionStore store) {
        return store.changesSince(0, 100).entries().stream()
                .filter(entry ->
                        entry.kind() == ChangeLogPage.Kind.WRITE && entry.item().equals(ITEM))
                .map(ChangeLogPage.Entry::version)
                .toList();
    }
}
