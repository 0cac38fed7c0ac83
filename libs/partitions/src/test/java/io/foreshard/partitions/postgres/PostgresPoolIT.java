package io.foreshard.partitions.postgres;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.Secret;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.StableHash;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.PartitionStores;
import io.foreshard.partitions.StoreGate;
import io.foreshard.servers.Await;
import io.foreshard.servers.BreakingRelay;
import io.foreshard.servers.PgBouncerServer;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.TemporaryFolder;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** What a caller learns when the connection breaks under a write. The failures are made by hand, the connections are real. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PostgresPoolIT {

    private static final String BROKEN_CONNECTION = "08006";
    private static final String CANCELLED = "57014";
    private static final String DISK_FULL = "53100";
    private static final String READ_ONLY = "25006";

    private final TemporaryFolder folder = TemporaryFolder.create("foreshard-pool");
    private final PostgresServer server = PostgresServer.start(folder.resolve("server"), PostgresOptions.relaxed());
    private final PostgresPool pool = new PostgresPool(options("127.0.0.1", server.port(), "foreshard"));

    private static PartitionOptions options(String host, int port, String database) {
        return PartitionOptions.of(new PartitionId("here"), PartitionOptions.Kind.POSTGRES, host, port, database)
                .withCredentials(Optional.of("foreshard"), Optional.empty());
    }

    @AfterAll
    void stop() {
        pool.close();
        server.close();
        folder.close();
    }

    @Test
    void aWriteWithoutAnAnswerMayHaveHappenedWhateverBecomesOfItsRepetition() {
        for (String second : List.of(CANCELLED, READ_ONLY, "40P01", "53300")) {
            assertEquals(Code.OUTCOME_UNKNOWN, codeOfWrite(BROKEN_CONNECTION, second), second);
        }
    }

    @Test
    void aWriteThatTheServerGaveUpDidNotHappen() {
        assertEquals(Code.OVERLOADED, codeOfWrite(CANCELLED));
        assertEquals(Code.OVERLOADED, codeOfWrite(DISK_FULL));
        assertEquals(Code.OVERLOADED, codeOfWrite(READ_ONLY, READ_ONLY));
    }

    @Test
    void transactionsSeeWhatWasCommittedBeforeEachStatement() {
        assertEquals("read committed", pool.read(connection -> {
            try (Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery("SHOW transaction_isolation")) {
                row.next();
                return row.getString(1);
            }
        }));
    }

    @Test
    void an_audit_reaches_a_store_that_counts_as_down() {
        PartitionOptions options = options("127.0.0.1", server.port(), "foreshard");
        StoreGate gate = StoreGate.onDemand(options, () -> {});
        options.reachability().markDown();
        try (PostgresPool down = new PostgresPool(options.withGate(gate))) {
            assertThrows(StoreException.class, () -> execute(down, "SELECT 1"));
            assertDoesNotThrow(() -> gate.examine(() -> execute(down, "SELECT 1")));
        }
    }

    private static void execute(PostgresPool pool, String sql) {
        boolean _ = pool.write(connection -> {
            try (Statement statement = connection.createStatement()) {
                return statement.execute(sql);
            }
        });
    }

    @Test
    void a_first_connection_that_breaks_while_it_is_set_up_does_not_spoil_the_others() throws Exception {
        try (BreakingRelay relay = new BreakingRelay(server.port(), "TRANSACTION ISOLATION", 1);
                PostgresPool unlucky = new PostgresPool(options("127.0.0.1", relay.port(), "foreshard"))) {
            execute(unlucky, "SELECT 1");
        }
    }

    @Test
    void a_changed_password_is_used_by_the_next_login() throws Exception {
        Path access = server.folder().resolve("data/pg_hba.conf");
        Files.writeString(
                access, "host all rotating 127.0.0.1/32 md5\n" + Files.readString(access)); // also takes SCRAM
        Path file = Files.writeString(folder.resolve("password"), "first\n");
        execute(pool, "CREATE ROLE rotating LOGIN PASSWORD 'first'");
        execute(pool, "SELECT pg_reload_conf()");
        try (PostgresPool rotating = new PostgresPool(options("127.0.0.1", server.port(), "foreshard")
                .withCredentials(Optional.of("rotating"), Optional.of(Secret.inFile(file))))) {
            execute(rotating, "SELECT 1");
            Files.writeString(file, "second\n");
            execute(pool, "ALTER ROLE rotating PASSWORD 'second'");
            execute(pool, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'rotating'");
            execute(rotating, "SELECT 1");
        }
    }

    @Test
    void the_new_primary_of_a_pair_is_found() {
        try (PostgresServer first = PostgresServer.start(folder.resolve("first"), PostgresOptions.relaxed());
                PostgresServer second =
                        PostgresServer.startStandby(folder.resolve("second"), PostgresOptions.relaxed(), first);
                PostgresPool pair = new PostgresPool(
                        options("127.0.0.1:" + second.port() + ", 127.0.0.1", first.port(), "foreshard"))) {
            execute(pair, "CREATE TABLE written ()"); // a standby would refuse it
            try (var ping = new PostgresPing(
                    options("127.0.0.1:" + second.port() + ", 127.0.0.1", first.port(), "foreshard"), pool)) {
                ping.send();
            }
            first.kill();
            second.promote();
            Await.atMost(Duration.ofSeconds(20)).until("a write at the promoted server", () -> {
                try {
                    execute(pair, "CREATE TABLE IF NOT EXISTS written_later ()");
                    return true;
                } catch (StoreException notYet) {
                    return false;
                }
            });
        }
    }

    /** Each host would take two seconds. The socket accepts connections and never answers. */
    @Test
    void a_ping_waits_for_all_silent_hosts_together() throws Exception {
        var timeouts =
                new PartitionOptions.Timeouts(Duration.ofSeconds(2), Duration.ofSeconds(2), Duration.ofSeconds(3));
        try (ServerSocket silent = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
            String hosts = ("127.0.0.1:" + silent.getLocalPort() + ",").repeat(12) + "127.0.0.1";
            try (var lost = new PostgresPing(
                            options(hosts, silent.getLocalPort(), "foreshard").withTimeouts(timeouts), pool);
                    var lastWorks = new PostgresPing(options(hosts, server.port(), "foreshard"), pool)) {
                assertTimeout(Duration.ofSeconds(15), () -> {
                    assertEquals(
                            Code.UNREACHABLE,
                            assertThrows(StoreException.class, lost::send).code());
                    lastWorks.send();
                });
            }
        }
    }

    @Test
    void a_pooler_has_to_keep_sessions() {
        try (PgBouncerServer pooler = PgBouncerServer.start(folder.resolve("pgbouncer"), server, server.user());
                PartitionStore sessions =
                        PartitionStores.open(options("127.0.0.1", pooler.port(), PgBouncerServer.SESSIONS));
                PartitionStore shared =
                        PartitionStores.open(options("127.0.0.1", pooler.port(), PgBouncerServer.TRANSACTIONS))) {
            DefaultRule rule = new DefaultRule(List.of(sessions.id()), 1);
            sessions.initialize(rule);
            StoreException refused = assertThrows(StoreException.class, () -> shared.initialize(rule));
            assertTrue(String.valueOf(refused.getMessage()).contains("set pool_mode=session"), refused.getMessage());
        }
    }

    @Test
    void a_start_that_changes_nothing_waits_for_no_lock() throws SQLException {
        execute(pool, "CREATE DATABASE started");
        PartitionOptions options = options("127.0.0.1", server.port(), "started");
        DefaultRule rule = new DefaultRule(List.of(options.id()), 2);
        try (PartitionStore store = PartitionStores.open(options);
                PostgresPool vanished = new PostgresPool(options);
                Connection holder = vanished.bulkConnection()) {
            store.initialize(rule);
            holder.setAutoCommit(false);
            Statements.call(
                    holder,
                    "SELECT pg_advisory_xact_lock(?), pg_advisory_xact_lock(?)",
                    StableHash.of("foreshard/schema"),
                    PostgresSchema.RULE_LOCK);
            Statements.run(holder, "LOCK foreshard.partition, foreshard.schema_version IN EXCLUSIVE MODE");

            try (PartitionStore next = PartitionStores.open(options)) {
                next.initialize(rule);
                next.initialize(new DefaultRule(List.of(options.id()), 1));
                assertEquals(Optional.of(rule), next.heldRule());
            }
        }
    }

    @Test
    void the_server_ends_a_transaction_that_nobody_continues() throws SQLException {
        var hasty =
                new PartitionOptions.Timeouts(Duration.ofMinutes(1), Duration.ofMillis(1900), Duration.ofSeconds(2));
        try (PostgresPool vanished = new PostgresPool(
                options("127.0.0.1", server.port(), "foreshard").withTimeouts(hasty))) {
            Connection left = vanished.connection();
            Statements.run(left, "BEGIN; SELECT pg_advisory_xact_lock(77)");

            Await.atMost(Duration.ofSeconds(30))
                    .until(
                            "the lock is free",
                            () -> pool.read(other -> Statements.one(
                                    other, "SELECT pg_try_advisory_xact_lock(77)", row -> row.getBoolean(1))));
        }
    }

    @Test
    void the_server_watches_every_client_and_lets_bulk_work_pause() throws SQLException {
        String limits = "SELECT string_agg(setting, ' ' ORDER BY name) FROM pg_settings WHERE name ~ '^(tcp|idle_in)_'";
        assertEquals(Optional.of("16000 4 10 5 30000"), pool.read(connection -> Statements.text(connection, limits)));
        try (Connection bulk = pool.bulkConnection()) {
            assertEquals(Optional.of("120000 4 10 5 0"), Statements.text(bulk, limits));
        }
    }

    private Code codeOfWrite(String... states) {
        Queue<String> left = new ArrayDeque<>(List.of(states));
        StoreException failure = assertThrows(
                StoreException.class,
                () -> pool.write(connection -> {
                    throw new SQLException("made by the test", left.remove());
                }));
        assertEquals(0, left.size(), "attempts not made");
        return failure.code();
    }
}
