package io.foreshard.stack.residency;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.cli.Foreshard;
import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Role;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.EtcdServer;
import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.KafkaServer;
import io.foreshard.servers.LogTail;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.Server;
import io.foreshard.servers.SharedKafka;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.DirectStores;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;

/**
 * A table group and items on real servers, with partitions that come and go. A partition's name begins with its region, eu or us. One whose name
 * ends in {@code redis} is a Redis, and one that ends in {@code pg} has a PostgreSQL server of its own; the others are databases of one PostgreSQL server. Services run in processes of their own. For one thread.
 */
@SuppressWarnings("try") // a test that is interrupted while it stops its servers ends all the same
public final class ShopDeployment implements AutoCloseable {

    private static final Duration SOON = Duration.ofMinutes(2);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final TemporaryFolder folder = opened(TemporaryFolder.create("shop-it"));
    private final KafkaServer kafka = SharedKafka.get();
    private final String topicPrefix = SharedKafka.newPrefix();
    private final EtcdServer etcd = opened(EtcdServer.start(folder.resolve("etcd")));
    private final PostgresServer postgres =
            opened(PostgresServer.start(folder.resolve("postgres"), PostgresOptions.durable()));
    private final Map<String, Integer> sidecarPorts = Map.of(
            "eu",
            opened(PortLease.take()).port(),
            "us",
            opened(PortLease.take()).port());
    private final Map<String, String> partitions = new TreeMap<>();
    private final Map<String, Server> ownServers = new TreeMap<>();
    private final Map<String, String> caches = new TreeMap<>();
    private final Map<String, String> capacities = new TreeMap<>();
    private final Map<String, ChildProcess> services = new LinkedHashMap<>();
    private final Path file = folder.resolve("foreshard.yaml");
    private int starts;

    /** What a command printed, and its exit code. */
    public record Outcome(int code, String text) {}

    /** The group {@code shop}, with one table {@code accounts}, is adopted in the first partition. */
    public ShopDeployment(String... names) throws IOException {
        add(names);
        run("adopt", "shop", "--partition", names[0]);
    }

    private <T extends AutoCloseable> T opened(T resource) {
        open.push(resource);
        return resource;
    }

    /** Creates partitions, and takes the steps of an operator up to the restart of the services. */
    void add(String... names) throws IOException {
        for (String name : names) {
            String region = "region: " + name.substring(0, 2) + ", host: 127.0.0.1, ";
            if (name.endsWith("redis")) {
                RedisServer redis = opened(RedisServer.start(folder.resolve(name), RedisOptions.store()));
                ownServers.put(name, redis);
                partitions.put(name, region + "kind: redis, port: " + redis.port());
            } else {
                if (name.endsWith("pg")) {
                    ownServers.put(name, opened(PostgresServer.start(folder.resolve(name))));
                }
                postgresOf(name).execute("CREATE DATABASE " + database(name) + ";");
                sql(
                        name,
                        "CREATE TABLE public.accounts (id text PRIMARY KEY, balance bigint NOT NULL DEFAULT 0, note text)");
                partitions.put(
                        name,
                        region
                                + "kind: postgres, port: %d, user: '%s', password: '%s', database: %s"
                                        .formatted(
                                                postgresOf(name).port(),
                                                postgres.user(),
                                                postgres.password(),
                                                database(name)));
            }
        }
        configure();
        run("init");
        run("tables", "install", "shop");
    }

    Server server(String partition) {
        return ownServers.getOrDefault(partition, postgres);
    }

    public PostgresServer postgresOf(String partition) {
        return (PostgresServer) server(partition);
    }

    EtcdServer etcd() {
        return etcd;
    }

    /** Returns a path in the deployment's folder. */
    public Path path(String name) {
        return folder.resolve(name);
    }

    /** Takes a partition out of the configuration, so that nothing finds its data after the next restart. */
    void remove(String name) throws IOException {
        partitions.remove(name);
        configure();
    }

    /** Gives a region a cache, which its sidecar uses after the next restart. */
    void addCache(String region) throws IOException {
        RedisServer cache = opened(RedisServer.start(folder.resolve(region + "-cache"), RedisOptions.cache(32L << 20)));
        caches.put(region, region + ": {host: 127.0.0.1, port: " + cache.port() + "}");
        configure();
    }

    /** Sets an option until the partitions or caches change. */
    public void set(String option, Object value) throws IOException {
        ConfigurationDocument.read(file).set(option, value).write(file);
    }

    /** Puts an empty etcd in the place of the present one. */
    void loseEtcd() {
        etcd.stop();
        opened(EtcdServer.start(folder.resolve("empty-etcd"), etcd.port(), Map.of()));
    }

    ForeshardConfiguration configuration() {
        return ConfigurationLoader.load(file);
    }

    RawSearch search() throws IOException, InterruptedException {
        return RawSearch.of(configuration(), etcd.port());
    }

    void limit(String name, String capacity) throws IOException {
        capacities.put(name, capacity);
        configure();
    }

    private static String database(String partition) {
        return partition.replace('-', '_');
    }

    /** Writes the configuration, without the options that were set. */
    void configure() throws IOException {
        String stores = partitions.entrySet().stream()
                .map(one -> "%s: {%s, maximumConnections: 4, capacity: %s}"
                        .formatted(one.getKey(), one.getValue(), capacities.getOrDefault(one.getKey(), "0B")))
                .collect(Collectors.joining(", "));
        Files.writeString(file, """
                regions: [us, eu]
                roundTrips: {us: {eu: 76ms}}
                partitions: {%s}
                caches: {%s}
                tables: {shop: {key: id, tables: [public.accounts]}}
                kafka:
                  bootstrapServers: ["%s"]
                  topicPrefix: %s
                  topics: {migration-requests: {partitions: 2}, access-logs: {partitions: 1}, item-changes: {partitions: 1}}
                etcd: {endpoints: ["127.0.0.1:%d"]}
                sidecars: {eu: {port: %d, metricsPort: 0}, us: {port: %d, metricsPort: 0}}
                sidecar: {boundedKeys: ["*:profile"]}
                controlGroup: {share: 0}
                executor: {port: 0, cooldown: 1h}
                """.formatted(
                        stores,
                        String.join(", ", caches.values()),
                        kafka.bootstrapServers(),
                        topicPrefix,
                        etcd.port(),
                        port("eu"),
                        port("us")));
    }

    /** Starts the executor and the sidecars of these regions with the present configuration, after those that run have stopped. */
    public void restart(String... regions) throws Exception {
        services.values().forEach(ChildProcess::close);
        services.clear();
        start("executor", "io.foreshard.executor.MigrationExecutor", "--id", "executor-" + starts);
        for (String region : regions) {
            start(region, "io.foreshard.sidecar.CacheSidecar", "--region", region);
        }
        for (String region : regions) {
            await("the sidecar of " + region, () -> {
                try (Jedis sidecar = connect(region)) {
                    return sidecar.ping().equals("PONG");
                } catch (JedisConnectionException notYet) {
                    return false;
                }
            });
        }
        await(
                "the executor",
                () -> Files.readString(requireNonNull(services.get("executor")).log())
                        .contains("takes requests"));
    }

    /** The executor, the sidecar of a region, or a command that was started. */
    ChildProcess process(String name) {
        return requireNonNull(services.get(name), name);
    }

    /** Runs a program with the configuration in a process of its own. */
    void start(String name, String mainClass, String... arguments) {
        List<String> command = JavaProgram.service("192m", mainClass, file, arguments);
        Path log = folder.resolve(name + "-" + ++starts + ".log");
        services.put(name, opened(ChildProcess.start(ChildProcess.Spec.of(name, command, folder.path(), log))));
    }

    public int port(String region) {
        return requireNonNull(sidecarPorts.get(region));
    }

    Jedis connect(String region) {
        return new Jedis("127.0.0.1", port(region), 30_000);
    }

    ForeshardDataSource dataSource(String region) {
        return dataSource(region, "shop");
    }

    ForeshardDataSource dataSource(String region, String group) {
        return opened(ForeshardDataSource.builder("redis://127.0.0.1:" + port(region), group)
                .user(postgres.user(), postgres.password())
                .maximumWait(SOON)
                .pool((home, pool) -> pool.setMaximumPoolSize(3))
                .build());
    }

    Connection connectToPartition(String partition) throws SQLException {
        String url = "jdbc:postgresql://" + postgresOf(partition).endpoint() + "/" + database(partition);
        return DriverManager.getConnection(url, postgres.user(), postgres.password());
    }

    /** Runs SQL in a partition, past the data source, and returns the first column of its result. */
    public List<String> sql(String partition, String sql) {
        try (Connection connection = connectToPartition(partition)) {
            return sql(connection, sql);
        } catch (SQLException e) {
            throw new IllegalStateException(e.getSQLState() + " " + e.getMessage(), e);
        }
    }

    /** The same in a transaction of a customer. */
    static List<String> sql(ForeshardDataSource shop, String customer, String sql) throws SQLException {
        try (Connection connection = shop.forCustomer(customer).getConnection()) {
            return sql(connection, sql);
        }
    }

    private static List<String> sql(Connection connection, String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            if (statement.execute(sql)) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    values.add(rows.getString(1));
                }
            }
        }
        return values;
    }

    /** The partitions that would accept a write of each item, by their own records. */
    Map<ItemId, List<String>> owners(Collection<ItemId> items) {
        Map<ItemId, List<String>> owners = new TreeMap<>();
        try (DirectStores stores = DirectStores.open(ConfigurationLoader.load(file))) {
            for (ItemId item : items) {
                owners.put(
                        item,
                        stores.byPartition().values().stream()
                                .filter(store -> store.inspect(item).effective().role() == Role.OWNER)
                                .map(store -> store.id().name())
                                .toList());
            }
        }
        return owners;
    }

    /** Runs a subcommand of {@code foreshard}, which must succeed. */
    public String run(String... arguments) {
        Outcome outcome = attempt(arguments);
        assertEquals(0, outcome.code(), () -> List.of(arguments) + ": " + outcome.text() + logs());
        return outcome.text();
    }

    public Outcome attempt(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--config", file.toString()));
        StringWriter out = new StringWriter();
        int code = Foreshard.run(new PrintWriter(out, true), all.toArray(String[]::new));
        return new Outcome(code, out.toString());
    }

    void await(String what, Callable<Boolean> condition) throws Exception {
        Await.atMost(SOON).everyMillis(250).until(what, condition);
    }

    String logs() {
        return services.values().stream()
                .map(service -> "\n" + LogTail.of(service.log(), 30))
                .collect(Collectors.joining());
    }

    @Override
    public void close() throws Exception {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }
}
