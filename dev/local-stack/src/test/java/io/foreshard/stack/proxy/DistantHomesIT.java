package io.foreshard.stack.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.Secret;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.controlplane.client.ConfiguredEtcd;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.tables.TableGroupInstallation;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.SelfSigned;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.sidecar.CacheSidecar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** A sidecar with a Redis beside it, and behind the proxy another Redis and a PostgreSQL that requires TLS and SCRAM. There is no Kafka. */
@Tag("release")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DistantHomesIT {

    private static final Region HERE = new Region("eu");
    private static final PartitionId NEAR = new PartitionId("eu-1");
    private static final PartitionId FAR_POSTGRES = new PartitionId("ap-1");
    private static final PartitionId FAR_REDIS = new PartitionId("ap-2");
    private static final String PASSWORD = "of-the-test";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Await SOON = Await.atMost(TIMEOUT);

    /** A request that waited for a silent home would take at least two seconds. */
    private static final long PROMPT_MILLIS = 1_500;

    private final Resources resources = new Resources();
    private final TemporaryFolder folder = resources.add(TemporaryFolder.create("distant-homes"));
    private final int sidecarPort = freePort();
    private final LatencyProxy proxy;
    private final ConfigurationDocument document;
    private final ForeshardConfiguration configuration;
    private final DefaultRule rule;
    private int customers;

    DistantHomesIT() throws SQLException {
        PostgresServer postgres = securePostgres();
        LinkSpec toPostgres = new LinkSpec("postgres", "eu", "ap", freePort(), postgres.port(), 0);
        LinkSpec toRedis = new LinkSpec("redis", "eu", "ap", freePort(), redisPort("ap-2"), 0);
        proxy = resources.add(new LatencyProxy(List.of(toPostgres, toRedis)));
        document = document(
                toPostgres.listenPort(), toRedis.listenPort(), postgres.folder().resolve("server.pem"));
        configuration = document.toConfiguration(Map.of());
        rule = initialize();
        installTables();
    }

    @AfterEach
    void restoreLinks() {
        setLinks(LinkState.OPEN, 0);
    }

    @AfterAll
    void stop() {
        resources.close();
    }

    @Test
    void nothingWaitsForASilentRegionAndItIsUsedWhenItIsBack() throws Exception {
        try (ChildProcess sidecar = startSidecar("outage")) {
            List<String> keys =
                    Stream.of(NEAR, FAR_POSTGRES, FAR_REDIS).map(this::newKey).toList();
            awaitWrites(keys);
            setLinks(LinkState.CUT, 0);
            TimeUnit.SECONDS.sleep(10); // no request shows the outage to the sidecar

            for (int round = 0; round < 3; round++) {
                assertPrompt("UNAVAILABLE", "GET", newKey(FAR_POSTGRES));
                assertPrompt("UNAVAILABLE", "INCR", keys.get(2));
                assertPrompt("UNAVAILABLE", "SET", newKey(FAR_POSTGRES), "1");
                assertPrompt("UNAVAILABLE", "KEYS", "customer1:*");
                assertPrompt("UNAVAILABLE", "FORESHARD.FIND", "accounts.id:shop", "7" + round);
                assertPrompt("TRYAGAIN", "FORESHARD.SIGNUP", "8" + round + ":shop");
                assertPrompt("1", "GET", keys.get(0));
                TimeUnit.SECONDS.sleep(1);
            }

            setLinks(LinkState.OPEN, 0);
            awaitWrites(keys);
            assertTrue(Files.readString(sidecar.log()).contains("partition 'ap-1' answers again"));
        }
    }

    @Test
    void aSidecarAndAnApplicationStartAcrossALinkOf700Milliseconds() throws Exception {
        setLinks(LinkState.OPEN, 700);
        try (ChildProcess sidecar = startSidecar("distant");
                ForeshardDataSource shop = ForeshardDataSource.builder("redis://127.0.0.1:" + sidecarPort, "shop")
                        .user("foreshard", PASSWORD)
                        .maximumWait(TIMEOUT)
                        .build()) {
            awaitWrites(List.of(newKey(FAR_POSTGRES), newKey(FAR_REDIS)));
            try (Connection connection = shop.forCustomer("1").getConnection();
                    Statement statement = connection.createStatement()) {
                assertEquals(1, statement.executeUpdate("INSERT INTO accounts VALUES (1)"));
            }
            String log = Files.readString(sidecar.log());
            assertFalse(log.contains("fail until it answers again"), log);
        }
    }

    /** The pool's own attempts would come after 10 and 15 seconds, and a call waits for three. */
    @Test
    void aPoolConnectsAsSoonAsItsServerIsBack() throws InterruptedException {
        setLinks(LinkState.RESET, 0);
        try (PartitionStore store = PartitionStores.open(options(FAR_POSTGRES))) {
            assertEquals(
                    StoreException.Code.UNREACHABLE,
                    assertThrows(StoreException.class, store::heldRule).code());
            TimeUnit.SECONDS.sleep(8);
            setLinks(LinkState.OPEN, 0);
            assertEquals(Optional.of(rule), store.heldRule());
        }
    }

    private void assertPrompt(String expected, String... command) {
        long beganNanos = System.nanoTime();
        String reply = call(command);
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
        assertTrue(
                reply.startsWith(expected) && millis < PROMPT_MILLIS,
                command[0] + " after " + millis + " ms: " + reply);
    }

    private void awaitWrites(List<String> keys) {
        keys.forEach(key ->
                SOON.until("a write of " + key, () -> call("SET", key, "1").equals("OK")));
    }

    /** Returns the reply or the error as text. */
    private String call(String... command) {
        try (Jedis client = new Jedis("127.0.0.1", sidecarPort, 30_000)) {
            Object reply = client.sendCommand(
                    () -> command[0].getBytes(UTF_8), Arrays.copyOfRange(command, 1, command.length));
            return reply instanceof byte[] text ? new String(text, UTF_8) : String.valueOf(reply);
        } catch (JedisException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private String newKey(PartitionId home) {
        return Stream.generate(() -> "customer" + ++customers)
                        .filter(customer -> rule.homeOf(customer).partition().equals(home))
                        .findFirst()
                        .orElseThrow()
                + ":visits";
    }

    private void setLinks(LinkState state, double roundTripMillis) {
        for (Link link : proxy.select(spec -> true)) {
            link.setRoundTripMillis(roundTripMillis);
            link.setState(state);
        }
    }

    private ChildProcess startSidecar(String name) throws IOException {
        Path file = folder.resolve(name + ".yaml");
        document.write(file);
        List<String> command = JavaProgram.service("192m", CacheSidecar.class.getName(), file, "--region", HERE.name());
        ChildProcess sidecar = resources.add(
                ChildProcess.start(ChildProcess.Spec.of(name, command, folder.path(), folder.resolve(name + ".log"))));
        SOON.until("the sidecar", () -> !sidecar.isAlive() || call("PING").equals("PONG"));
        assertTrue(sidecar.isAlive(), Files.readString(sidecar.log()));
        return sidecar;
    }

    private PostgresServer securePostgres() {
        PostgresServer server = resources.add(PostgresServer.start(
                folder.resolve("ap-1"), PostgresOptions.durable().withPassword(PASSWORD)));
        Path certificate = server.folder().resolve("server.pem");
        Path key = server.folder().resolve("server.key");
        SelfSigned.create(folder.path(), "ap-1", "EC").write(certificate, key);
        server.execute("ALTER SYSTEM SET ssl_cert_file = '" + certificate + "';\nALTER SYSTEM SET ssl_key_file = '"
                + key + "';\nALTER SYSTEM SET ssl = on;\nSELECT pg_reload_conf();");
        return server;
    }

    private ConfigurationDocument document(int postgresPort, int redisPort, Path authority) {
        EtcdServer etcd = resources.add(EtcdServer.start(folder.resolve("etcd")));
        return ConfigurationDocument.empty(folder.path())
                .set("regions", List.of("eu", "ap"))
                .set("roundTrips.eu.ap", Duration.ofMillis(700))
                .set("partitions.eu-1.region", "eu")
                .set("partitions.eu-1.kind", "redis")
                .set("partitions.eu-1.host", "127.0.0.1")
                .set("partitions.eu-1.port", redisPort("eu-1"))
                .set("partitions.ap-1.region", "ap")
                .set("partitions.ap-1.kind", "postgres")
                .set("partitions.ap-1.host", "127.0.0.1")
                .set("partitions.ap-1.port", postgresPort)
                .set("partitions.ap-1.database", "foreshard")
                .set("partitions.ap-1.user", "foreshard")
                .set("partitions.ap-1.password", new Secret(PASSWORD))
                .set("partitions.ap-1.tls.enabled", true)
                .set("partitions.ap-1.tls.caFile", authority.toString())
                .set("partitions.ap-2.region", "ap")
                .set("partitions.ap-2.kind", "redis")
                .set("partitions.ap-2.host", "127.0.0.1")
                .set("partitions.ap-2.port", redisPort)
                .set("tables.shop.key", "id")
                .set("tables.shop.tables", List.of("accounts"))
                .set("tables.shop.lookUps", List.of("accounts.id"))
                .set("sidecars.eu.port", sidecarPort)
                .set("shardMap.firstHome", "hash")
                .set("kafka.bootstrapServers", List.of("127.0.0.1:" + freePort()))
                .set("etcd.requestTimeout", Duration.ofMinutes(1))
                .set("etcd.endpoints", List.of(new Endpoint("127.0.0.1", etcd.port())));
    }

    private DefaultRule initialize() {
        try (EtcdClient etcd = EtcdClient.open(ConfiguredEtcd.options(configuration.etcd(), HERE))) {
            ShardMap map = new ShardMap(etcd);
            DefaultRule first = map.initializeRule(configuration.partitions().keySet());
            DefaultRule withTables = map.changeRule(first.withTableGroups(Map.of("shop", FAR_POSTGRES)))
                    .orElseThrow();
            for (PartitionId id : withTables.partitions()) {
                try (PartitionStore store = PartitionStores.open(patientOptions(id))) {
                    store.initialize(withTables);
                }
            }
            return withTables;
        }
    }

    private void installTables() throws SQLException {
        PartitionOptions options = patientOptions(FAR_POSTGRES);
        try (PostgresPool pool = new PostgresPool(options);
                Connection connection = pool.bulkConnection();
                Statement statement = connection.createStatement();
                var installation = new TableGroupInstallation(
                        options, requireNonNull(configuration.tables().get("shop")), "foreshard")) {
            statement.execute("CREATE TABLE public.accounts (id bigint PRIMARY KEY)");
            installation.install(Optional.of(FAR_POSTGRES));
        }
    }

    private PartitionOptions patientOptions(PartitionId id) {
        return options(id).withTimeouts(new PartitionOptions.Timeouts(TIMEOUT, TIMEOUT, TIMEOUT.multipliedBy(2)));
    }

    private PartitionOptions options(PartitionId id) {
        return ConfiguredPartitions.optionsUnverified(
                configuration, configuration.partition(id).orElseThrow(), HERE);
    }

    private int redisPort(String name) {
        return resources.add(RedisServer.start(folder.resolve(name))).port();
    }

    private int freePort() {
        return resources.add(PortLease.take()).port();
    }
}
