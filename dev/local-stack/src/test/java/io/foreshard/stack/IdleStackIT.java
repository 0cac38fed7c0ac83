package io.foreshard.stack;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import io.foreshard.runtime.Resources;
import io.foreshard.servers.Await;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.exceptions.JedisDataException;

/** Counts what three regions with the shipped defaults ask of their servers while nobody writes. The servers themselves do the counting. */
@Tag("release")
class IdleStackIT {

    /** A deployment without traffic must leave its stores and etcd almost alone. */
    private static final double MAX_STATEMENTS_PER_SECOND = 21;

    private static final double MAX_PROPOSALS_PER_SECOND = 3.6;
    private static final int ITEMS_PER_REGION = 5_000;

    /**
     * The items are counted once more after the last write. PostgreSQL reports that write up to 10 s late, a count is due for another 12 s, and it may pause
     * for 60 s first (see {@code LazyMeasurement}). Its reads are reported up to 10 s late too. That makes 92 s, and the tasks poll every few seconds.
     */
    private static final Duration SETTLING = Duration.ofSeconds(100);

    private static final Duration MEASURED = Duration.ofSeconds(20);

    /** The round trip between these two takes 204 ms. */
    private static final Region HOME = new Region("eu-west");

    private static final Region READER = new Region("ap-northeast");
    private static final String KEY = "ada:cart";
    private static final String ROWS_READ =
            "SELECT (SELECT sum(seq_tup_read) FROM pg_stat_user_tables WHERE relname = 'item') + (SELECT sum(idx_tup_read) FROM pg_stat_user_indexes WHERE relname = 'item')";

    /** The server's own analysis of the new rows would come at any time, and cause another count. */
    private static final String SETTINGS =
            "ALTER SYSTEM SET log_statement = 'all';\nALTER SYSTEM SET autovacuum = off;\nSELECT pg_reload_conf();";

    private final Resources resources = new Resources();
    private final LocalStack stack;

    private record Counts(double seconds, long statements, long rows, double proposals, double remoteReads) {
        Counts minus(Counts before) {
            return new Counts(
                    seconds - before.seconds,
                    statements - before.statements,
                    rows - before.rows,
                    proposals - before.proposals,
                    remoteReads - before.remoteReads);
        }
    }

    IdleStackIT() throws InterruptedException {
        TemporaryFolder folder = resources.add(TemporaryFolder.create("idle-stack"));
        StackOptions options = StackOptions.defaults(folder.resolve("run")).with(chosen -> {
            chosen.flink = FlinkMode.NONE;
            chosen.executors = 1;
        });
        stack = resources.add(LocalStack.start(options, Progress.SILENT));
    }

    @AfterEach
    void stop() {
        resources.close();
    }

    @Test
    void anIdleStackIsQuietAndItsCopiesStayValidUntilTheyAreOverwritten() throws Exception {
        RegionDistances.DEFAULT_REGIONS.forEach(this::fill);
        client(HOME).set(KEY, "old");
        stores().forEach(store -> store.execute(SETTINGS));
        Jedis reader = client(READER);
        keepReading(reader, SETTLING);

        Counts before = counts();
        keepReading(reader, MEASURED);
        assertQuiet(counts().minus(before));

        // A write from a third region does not wake the home's publisher.
        client(new Region("us-east")).set(KEY, "new");
        Thread.sleep(stack.configuration().sidecar().stalenessBound().toMillis());
        assertEquals("new", reader.get(KEY));
    }

    private static void assertQuiet(Counts idle) {
        System.out.println("idle: " + idle);
        assertAll(
                idle.toString(),
                () -> assertTrue(idle.statements() > 0 && idle.rows() > 0, "the stores do not count"),
                () -> assertTrue(idle.statements() / idle.seconds() <= MAX_STATEMENTS_PER_SECOND, "statements"),
                () -> assertTrue(idle.proposals() / idle.seconds() <= MAX_PROPOSALS_PER_SECOND, "writes in etcd"),
                () -> assertTrue(idle.rows() < ITEMS_PER_REGION / 5, "a task passes through the items"),
                () -> assertEquals(0, idle.remoteReads(), "reads that the copy has not answered"));
    }

    private void fill(Region region) {
        Jedis client = client(region);
        Await.atMost(Duration.ofMinutes(1))
                .until("a first write in " + region, () -> isWritten(client, region + ":first"));
        try (Pipeline pipeline = client.pipelined()) {
            var replies = IntStream.range(0, ITEMS_PER_REGION)
                    .mapToObj(item -> pipeline.set(region + ":item" + item, "value"))
                    .toList();
            pipeline.sync();
            replies.forEach(reply -> assertEquals("OK", reply.get()));
        }
    }

    private static boolean isWritten(Jedis client, String key) {
        try {
            return client.set(key, "value").equals("OK");
        } catch (JedisDataException stillStarting) {
            return false;
        }
    }

    private static void keepReading(Jedis reader, Duration duration) throws InterruptedException {
        long beganNanos = System.nanoTime();
        while (System.nanoTime() - beganNanos < duration.toNanos()) {
            assertEquals("old", reader.get(KEY));
            Thread.sleep(100);
        }
    }

    private Counts counts() throws IOException, SQLException {
        long rows = 0;
        for (PostgresServer store : stores()) {
            rows += rowsRead(store);
        }
        long statements = 0;
        for (PostgresServer store : stores()) {
            statements += statementsLogged(store);
        }
        return new Counts(
                System.nanoTime() / 1e9,
                statements,
                rows,
                metric(stack.component("etcd").server().port(), "etcd_server_proposals_applied_total", ""),
                metric(
                        stack.configuration().sidecar(READER).orElseThrow().metricsPort(),
                        "foreshard_sidecar_reads_total",
                        "REMOTE_HOME"));
    }

    private static double metric(int port, String name, String label) throws IOException {
        double value = PrometheusText.sum(PrometheusText.read(port), name, label);
        assertTrue(value > 0, name + " has counted nothing since the start");
        return value;
    }

    private static long statementsLogged(PostgresServer store) throws IOException {
        return Files.readAllLines(store.log()).stream()
                .filter(line -> line.contains("LOG:  statement: ") || line.contains("LOG:  execute "))
                .count();
    }

    private static long rowsRead(PostgresServer store) throws SQLException {
        try (Connection connection = DriverManager.getConnection(store.jdbcUrl(), store.user(), store.password());
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(ROWS_READ)) {
            assertTrue(row.next());
            return row.getLong(1);
        }
    }

    private List<PostgresServer> stores() {
        return stack.names("postgres").stream()
                .map(name -> (PostgresServer) stack.component(name).server())
                .toList();
    }

    private Jedis client(Region region) {
        return resources.add(new Jedis("127.0.0.1", stack.sidecarPort(region), 60_000));
    }
}
