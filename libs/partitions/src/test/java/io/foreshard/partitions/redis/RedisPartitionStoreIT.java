package io.foreshard.partitions.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.Secret;
import io.foreshard.configuration.TlsConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStoreContractTest;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreFixture;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.Manual;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.PolicySnapshotContract;
import io.foreshard.partitions.ServerWriteContract;
import io.foreshard.partitions.Standbys;
import io.foreshard.partitions.StorePing;
import io.foreshard.partitions.TrimmingContract;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.SelfSigned;
import io.foreshard.servers.TemporaryFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.RedisClient;

/** The contract, on two real servers, with the user of the manual on one of them. */
@Tag("essential")
class RedisPartitionStoreIT extends PartitionStoreContractTest
        implements PolicySnapshotContract, ServerWriteContract, TrimmingContract {

    private static final PartitionOptions.Timeouts LONG_TIMEOUTS =
            new PartitionOptions.Timeouts(Duration.ofMinutes(1), Duration.ofMinutes(1), Duration.ofMinutes(2));

    private final TemporaryFolder folder = TemporaryFolder.create("foreshard-redis");
    private final RedisServer hereServer = RedisServer.start(folder.resolve("here"), RedisOptions.relaxedStore());
    private final RedisServer thereServer = RedisServer.start(folder.resolve("there"), RedisOptions.relaxedStore());
    private final PartitionStore here = openAsUserOfTheManual();
    private final PartitionStore there = open(THERE, thereServer);

    private PartitionStore openAsUserOfTheManual() {
        addUser(hereServer, "secret");
        PartitionStore store = PartitionStores.open(options(HERE, hereServer.port())
                .withCredentials(Optional.of("foreshard"), Optional.of(new Secret("secret"))));
        store.initialize(RULE);
        return store;
    }

    /** An audit reads hundreds of customers right after a restart, and each read of the server's socket may be a round trip between regions. */
    @Test
    void a_server_without_the_script_gets_a_batch_again_as_a_whole() {
        Map<String, Set<ItemId>> customers =
                IntStream.range(0, 500).boxed().collect(Collectors.toMap(n -> "nobody" + n, n -> Set.of()));
        try (Jedis admin = new Jedis("127.0.0.1", thereServer.port())) {
            admin.scriptFlush();
            admin.configResetStat();

            assertEquals(
                    Map.of(),
                    ((AsyncPartitionStore) there)
                            .records(Optional.empty())
                            .orElseThrow()
                            .read(customers));

            long reads = Long.parseLong(admin.info("stats").replaceAll("(?s).*total_reads_processed:(\\d+).*", "$1"));
            assertTrue(reads < 100, reads + " reads");
        }
    }

    /** Each call in a script costs about as much as a plain SET. */
    @Test
    void anOverwriteMakesThreeCallsAndItsBatchSevenMore() {
        int size = 16;
        List<ItemId> items = Stream.generate(() -> itemAt(HERE)).limit(size).toList();
        items.forEach(item -> StoreFixture.write(here, item, 1, StoreFixture.put("one")));
        try (Jedis admin = new Jedis("127.0.0.1", hereServer.port())) {
            admin.configResetStat();

            here.apply(items.stream()
                            .map(item -> new PartitionStore.Write(item, 1, StoreFixture.put("two")))
                            .toList())
                    .forEach(StoreFixture::accepted);

            Map<String, Integer> calls = Pattern.compile("cmdstat_(\\w+):calls=(\\d+)")
                    .matcher(admin.info("commandstats"))
                    .results()
                    .collect(Collectors.toMap(line -> line.group(1), line -> Integer.parseInt(line.group(2))));
            calls.keySet().removeAll(Set.of("config", "ping"));
            // A write reads its item and its customer, and stores its value.
            // The batch reads the time, the rule and the schema, replaces its receipt, and asks for a primary.
            assertEquals(
                    Map.of(
                            "evalsha",
                            1,
                            "hmget",
                            2 * size + 1,
                            "hget",
                            2,
                            "hset",
                            size + 1,
                            "time",
                            1,
                            "zadd",
                            1,
                            "del",
                            1),
                    calls);
        }
    }

    private static RedisClient admin(RedisServer server) {
        return RedisClient.builder()
                .hostAndPort("127.0.0.1", server.port())
                .clientConfig(
                        DefaultJedisClientConfig.builder().timeoutMillis(60_000).build())
                .build();
    }

    private static void addUser(RedisServer server, String password) {
        String[] words = Manual.lines("ACL SETUSER foreshard ")
                .get(0)
                .replace("secret", password)
                .split(" ");
        try (RedisClient admin = admin(server)) {
            CommandArguments command = new CommandArguments(Protocol.Command.ACL);
            Stream.of(words).skip(1).forEach(command::add);
            var _ = admin.executeCommand(command);
        }
    }

    @Override
    public PartitionStore here() {
        return here;
    }

    @Override
    public PartitionStore there() {
        return there;
    }

    @Test
    void aFullStoreRefusesNewDataAndLetsMigrationsEnd() {
        ItemId item = itemAt(HERE);
        StoreFixture.write(here, item, 1, StoreFixture.put("one"));
        Fence fence = new Fence(attempt(), 1);
        assertTrue(here.execute(item, new StoreCommand.Freeze(fence)).done());
        try (RedisClient admin = admin(hereServer)) {
            admin.configSet("maxmemory", "1");
            try {
                StoreException full = assertThrows(
                        StoreException.class, () -> StoreFixture.write(here, itemAt(HERE), 1, StoreFixture.put("two")));
                assertEquals(StoreException.Code.OVERLOADED, full.code());
                ItemId other = itemAt(HERE);
                List<WriteOutcome> outcomes = here.apply(Stream.of(other, itemAt(HERE), other)
                        .map(to -> new PartitionStore.Write(to, 1, StoreFixture.put("two")))
                        .toList());
                for (WriteOutcome outcome : outcomes) {
                    WriteOutcome.Failed failed = assertInstanceOf(WriteOutcome.Failed.class, outcome);
                    assertEquals(
                            StoreException.Code.OVERLOADED, failed.failure().code());
                }
                assertTrue(here.execute(item, new StoreCommand.Thaw(fence)).done());
            } finally {
                admin.configSet("maxmemory", "0");
            }
        }
    }

    @Test
    void aDeletionInABatchDoesNotOpenAFullStoreToOtherItems() {
        List<Mutation> deletions = List.of(
                new Mutation.Delete(false),
                new Mutation.Expire(new Mutation.Expiry.At(1), false, Mutation.ExpiryCondition.ALWAYS),
                StoreFixture.put("gone", new Mutation.Expiry.At(1)));
        for (Mutation deletion : deletions) {
            ItemId old = itemAt(HERE);
            StoreFixture.write(here, old, 1, StoreFixture.put("one"));
            try (RedisClient admin = admin(hereServer)) {
                admin.configSet("maxmemory", "1");
                try {
                    List<WriteOutcome> outcomes =
                            here.apply(List.of(batched(old, deletion), batched(itemAt(HERE), StoreFixture.put("two"))));
                    assertEquals(2, StoreFixture.accepted(outcomes.get(0)).version(), deletion::toString);
                    assertInstanceOf(WriteOutcome.Failed.class, outcomes.get(1), deletion::toString);
                } finally {
                    admin.configSet("maxmemory", "0");
                }
            }
        }
    }

    @Test
    void aBatchOfManyCallsAnswersEachWriteInItsPlace() {
        List<ItemId> items = IntStream.range(0, 50)
                .mapToObj(i -> itemAt(i % 7 == 3 ? THERE : HERE))
                .toList();
        List<PartitionStore.Write> writes = IntStream.range(0, 150)
                .mapToObj(i -> batched(items.get(i % 50), new Mutation.Add(i % 50)))
                .toList();
        List<WriteOutcome> outcomes = here.apply(writes);
        for (int i = 0; i < 150; i++) {
            if (i % 50 % 7 == 3) {
                assertInstanceOf(WriteOutcome.Refused.class, outcomes.get(i));
            } else {
                long sum = (i / 50 + 1L) * (i % 50);
                assertEquals(
                        new Mutation.Reply.Amount(sum),
                        StoreFixture.accepted(outcomes.get(i)).reply());
            }
        }
    }

    /** The scripts of all releases rely on it, and what nobody can read any more must not stay in memory. */
    @Test
    void aWriteLeavesNothingOfTheValueThatItReplaces() {
        ItemId item = itemAt(HERE);
        Map<Bytes, Bytes> fields = IntStream.range(0, 200)
                .mapToObj(i -> Bytes.utf8("f" + i))
                .collect(Collectors.toMap(name -> name, name -> name));
        Mutation hash = new Mutation.Put(
                ItemValue.CollectionValue.hash(fields), new Mutation.Expiry.Never(), Mutation.Condition.ALWAYS, false);
        Mutation expiring = StoreFixture.put("one", new Mutation.Expiry.After(3_600_000));
        Mutation delete = new Mutation.Delete(false);
        Set<String> ofHash = Set.of("version", "size", "tracked", "kind");
        Set<String> ofString = Set.of("version", "size", "tracked", "kind", "value", "expires");
        Set<String> ofTombstone = Set.of("version", "size", "tracked");
        assertStoredAfter(item, expiring, ofString, 0);
        assertStoredAfter(item, hash, ofHash, 200);
        assertStoredAfter(item, expiring, ofString, 0);
        assertStoredAfter(item, delete, ofTombstone, 0);
        assertStoredAfter(item, hash, ofHash, 200);
        assertStoredAfter(item, delete, ofTombstone, 0);
    }

    private void assertStoredAfter(ItemId item, Mutation mutation, Set<String> columns, int fields) {
        var _ = here.apply(List.of(batched(itemAt(HERE), StoreFixture.put("other")), batched(item, mutation)));
        try (RedisClient admin = admin(hereServer)) {
            assertEquals(columns, admin.hkeys("fs:i:" + item.key()));
            assertEquals(fields, admin.hlen("fs:h:" + item.key()));
        }
    }

    private static PartitionStore.Write batched(ItemId item, Mutation mutation) {
        return new PartitionStore.Write(item, 1, mutation);
    }

    @Test
    void aReaderAheadOfTheLogBeginsAnew() {
        ChangeLogPage page = here.changesSince(here.endOfChangeLog() + 1_000, 10);
        assertEquals(0, page.nextSequence());
        assertTrue(page.full(), "must not count as complete");
    }

    @Test
    void aClusterIsRefused() {
        try (PortLease bus = PortLease.take();
                RedisServer server = RedisServer.start(
                        folder.resolve("cluster"),
                        RedisOptions.relaxedStore()
                                .with("cluster-enabled", "yes")
                                .with("cluster-port", Integer.toString(bus.port())))) {
            StoreException refused = assertThrows(StoreException.class, () -> open(HERE, server));
            assertTrue(String.valueOf(refused.getMessage()).contains("runs in cluster mode"), refused.getMessage());
        }
    }

    /** With the settings that redis.conf gives for TLS: clients have to show a certificate. */
    @Test
    void certificatesAndAChangedPasswordAreUsedByTheNextLogin() throws Exception {
        Path pem = folder.resolve("it.pem");
        Path key = folder.resolve("it.key");
        SelfSigned.create(folder.path(), "it", "EC").write(pem, key);
        Path password = Files.writeString(folder.resolve("password"), "first");
        TlsConfiguration tls = new TlsConfiguration(true, pem.toString(), pem.toString(), key.toString());
        try (PortLease port = PortLease.take();
                RedisServer server = RedisServer.start(
                        folder.resolve("tls"),
                        RedisOptions.relaxedStore()
                                .with("tls-port", Integer.toString(port.port()))
                                .with("tls-cert-file", pem.toString())
                                .with("tls-key-file", key.toString())
                                .with("tls-ca-cert-file", pem.toString()));
                RedisClient admin = admin(server);
                PartitionStore store = PartitionStores.open(options(HERE, port.port())
                        .withTls(tls)
                        .withCredentials(Optional.of("foreshard"), Optional.of(Secret.inFile(password))))) {
            addUser(server, "first");
            store.initialize(RULE);
            addUser(server, "second");
            Files.writeString(password, "second");
            var _ = admin.executeCommand(new CommandArguments(Protocol.Command.ACL)
                    .add("SETUSER")
                    .add("foreshard")
                    .add("<first"));
            endConnections(admin);
            assertEquals(0, store.size().items());
            SelfSigned.create(folder.path(), "expired", "EC", -3).write(pem, key);
            endConnections(admin);
            StoreException expired = assertThrows(StoreException.class, store::size);
            assertTrue(
                    String.valueOf(expired.getMessage()).contains("the certificate in " + pem + " is valid from"),
                    expired.getMessage());
        }
    }

    private static void endConnections(RedisClient admin) {
        var _ = admin.executeCommand(new CommandArguments(Protocol.Command.CLIENT)
                .add("KILL")
                .add("USER")
                .add("foreshard"));
    }

    @Test
    void aStoreThatEvictsIsRefusedEvenIfItForbidsConfig() {
        try (RedisServer server = RedisServer.start(folder.resolve("evicting"));
                RedisClient admin = admin(server)) {
            admin.configSet("maxmemory-policy", "allkeys-lru");
            var _ = admin.executeCommand(new CommandArguments(Protocol.Command.ACL)
                    .add("SETUSER")
                    .add("default")
                    .add("-config"));
            StoreException refused = assertThrows(StoreException.class, () -> open(HERE, server));
            assertEquals(StoreException.Code.BROKEN, refused.code());
            assertTrue(String.valueOf(refused.getMessage()).contains("allkeys-lru"), refused::toString);
        }
    }

    @Test
    void aServerThatStopsSyncingTakesNoDataAndStillLetsItsItemsLeave() {
        try (RedisServer server = RedisServer.start(folder.resolve("unsynced"));
                Jedis admin = new Jedis("127.0.0.1", server.port());
                AsyncPartitionStore store =
                        PartitionStores.open(options(HERE, server.port()).withDurability(true));
                StorePing ping = store.openPing(LONG_TIMEOUTS)) {
            store.initialize(RULE);
            ItemId item = itemAt(HERE);
            Executable write = () -> StoreFixture.write(store, item, 1, StoreFixture.put("lost"));
            Map.of("appendfsync", "everysec", "no-appendfsync-on-rewrite", "yes", "maxmemory-policy", "allkeys-lfu")
                    .forEach((setting, value) -> {
                        Map<String, String> before = admin.configGet(setting);
                        admin.configSet(setting, value);
                        ping.send();
                        String refusal =
                                assertThrows(StoreException.class, write).toString();
                        assertTrue(refusal.contains("set " + setting + " " + before.get(setting)), refusal);
                        admin.configSet(before);
                    });
            admin.configSet("maxmemory-policy", "volatile-lru");
            ping.send();
            StoreFixture.write(store, item, 1, StoreFixture.put("kept"));

            admin.aclSetUser("default", "-config");
            var _ = store.stamps().prove();
            assertTrue(assertThrows(StoreException.class, write).toString().contains("allow its user CONFIG GET"));
            var copy = new StoreCommand.InstallShadow(new Fence(attempt(), 1), StoreFixture.snapshot(store, item), 1);
            assertFalse(store.execute(itemAt(THERE), copy).done());

            Fence fence = new Fence(attempt(), 1);
            StoreFixture.move(store, there, item, fence);
            assertEquals(StoreFixture.answer(StoreFixture.text("kept"), 1), there.read(item, fence.epoch()));
        }
    }

    @Test
    void aServerThatForbidsOrLacksInfoShowsNoReplicas() {
        RedisOptions withoutInfo = RedisOptions.relaxedStore().with("rename-command", "INFO \"\"");
        try (RedisServer server = RedisServer.start(folder.resolve("without-info"), withoutInfo)) {
            assertEquals(List.of(), replicasOf(server));
        }
        try (RedisServer server = RedisServer.start(folder.resolve("forbidden-info"));
                RedisClient admin = admin(server)) {
            var _ = admin.executeCommand(new CommandArguments(Protocol.Command.ACL)
                    .add("SETUSER")
                    .add("default")
                    .add("-info"));
            assertEquals(List.of(), replicasOf(server));
        }
    }

    private static List<Standbys.Progress> replicasOf(RedisServer server) {
        try (Jedis connection = RedisConnections.connect(options(HERE, server.port()))) {
            return RedisReplicas.progress(connection);
        }
    }

    @Test
    void aRestartedServerHasAnotherName() {
        try (RedisServer server = RedisServer.start(folder.resolve("restarted"));
                PartitionStore store = open(HERE, server)) {
            String first = store.changesSince(0, 1).server();
            assertEquals(first, store.changesSince(0, 1).server());
            server.restart();
            String second = store.changesSince(0, 1).server();
            assertNotEquals(first, second);
            assertNotEquals("", second);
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

    private static PartitionStore open(PartitionId id, RedisServer server) {
        PartitionStore store = PartitionStores.open(options(id, server.port()));
        store.initialize(RULE);
        return store;
    }

    private static PartitionOptions options(PartitionId id, int port) {
        return PartitionOptions.of(id, PartitionOptions.Kind.REDIS, "127.0.0.1", port, "0")
                .withTimeouts(LONG_TIMEOUTS);
    }
}
