package io.foreshard.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.Await;
import io.foreshard.servers.BreakingRelay;
import io.foreshard.servers.BreakingRelay.HeldRequest;
import io.foreshard.servers.PostgresOptions;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.SelfSigned;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

/** Homes that are down, silent, frozen, standbys or not what their certificate says, and a sidecar that refuses. */
@ExtendWith(TwoPartitions.Resolver.class)
class FailuresIT {

    /** Ends a call that would never return. It is no measure of speed. */
    private static final Duration HANGS = Duration.ofSeconds(30);

    private final TwoPartitions partitions;
    private final Movers movers;
    private final String customer;
    private final String ownId;
    private final ForeshardDataSource patient;
    private final ForeshardDataSource hasty;

    FailuresIT(TwoPartitions partitions) throws SQLException {
        this.partitions = partitions;
        this.movers = partitions.movers;
        this.customer = partitions.newCustomer();
        this.ownId = "SELECT id FROM customers WHERE id = " + customer;
        this.patient = partitions.builder().maximumWait(HANGS.multipliedBy(2)).build();
        this.hasty = partitions.builder().maximumWait(Duration.ofSeconds(2)).build();
    }

    @AfterEach
    void close() {
        patient.close();
        hasty.close();
    }

    private String query(ForeshardDataSource source, String sql) throws SQLException {
        try (Connection connection = source.forCustomer(customer).getConnection()) {
            return Movers.text(connection, sql);
        }
    }

    private void assertServedWithSettingsAndParameters() {
        assertTimeoutPreemptively(HANGS, () -> {
            try (Connection connection = patient.forCustomer(customer).getConnection()) {
                connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
                PreparedStatement update = connection.prepareStatement("UPDATE customers SET orders = 1 WHERE id = ?");
                update.setLong(1, Long.parseLong(customer));
                assertEquals(1, update.executeUpdate());
            }
        });
    }

    @Test
    void the_new_home_is_found_while_the_old_one_is_down() throws Exception {
        movers.move(customer);
        assertEquals(customer, query(patient, ownId));
        movers.move(customer);
        partitions.us.stop();
        try {
            assertServedWithSettingsAndParameters();
        } finally {
            partitions.us.restart();
        }
    }

    @Test
    void the_new_home_is_found_while_the_old_one_is_silent() throws Exception {
        try (Connection connection = patient.forCustomer(customer).getConnection()) {
            assertEquals(customer, Movers.text(connection, ownId));
            movers.move(customer);
            partitions.eu.pause();
            try {
                assertEquals(customer, assertTimeoutPreemptively(HANGS, () -> Movers.text(connection, ownId)));
            } finally {
                partitions.eu.resume();
            }
        }
    }

    @Test
    void a_timeout_ends_a_statement_on_a_silent_server_and_its_transaction_is_not_continued_elsewhere()
            throws Exception {
        try (Connection connection = patient.forCustomer(customer).getConnection()) {
            connection.setAutoCommit(false);
            Statement statement = connection.createStatement();
            statement.execute("INSERT INTO notes VALUES (" + customer + ", 1)");
            statement.setQueryTimeout(1);
            partitions.eu.pause();
            try {
                assertTimeoutPreemptively(
                        HANGS, () -> assertThrows(SQLException.class, () -> statement.execute(ownId)));
            } finally {
                partitions.eu.resume();
            }
            assertThrows(
                    SQLException.class,
                    () -> Movers.execute(connection, "INSERT INTO notes VALUES (" + customer + ", 2)"));
            assertThrows(SQLException.class, connection::commit);
            assertEquals("0", Movers.text(connection, "SELECT count(*) FROM notes WHERE customer_id = " + customer));
        }
    }

    /** With autocommit the data source sends a COMMIT of its own, so both kinds of write end with the same request. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_write_whose_commit_is_not_answered_fails_and_is_not_repeated(boolean autoCommit) throws Exception {
        try (BreakingRelay relay = BreakingRelay.to(partitions.eu.port());
                ForeshardDataSource source = behind(relay);
                Connection connection = source.forCustomer(customer).getConnection()) {
            assertEquals(customer, Movers.text(connection, ownId)); // the set-up of a session commits too
            connection.setAutoCommit(autoCommit);
            CompletableFuture<HeldRequest> commit = relay.holdNext("COMMIT\0");
            FutureTask<Boolean> write = writeNote(connection);
            try (HeldRequest unanswered = commit.get(HANGS.toSeconds(), TimeUnit.SECONDS)) {
                unanswered.deliver();
                unanswered.reset();
            }
            assertConnectionFailure(write);
        }
        assertEquals("1", partitions.notes(customer, "count(*)"));
    }

    @Test
    void a_write_with_autocommit_that_arrives_after_its_failure_is_not_applied() throws Exception {
        try (BreakingRelay relay = BreakingRelay.to(partitions.eu.port());
                ForeshardDataSource source = behind(relay);
                Connection connection = source.forCustomer(customer).getConnection()) {
            CompletableFuture<HeldRequest> insert = relay.holdNext("INSERT INTO notes");
            FutureTask<Boolean> write = writeNote(connection);
            try (HeldRequest late = insert.get(HANGS.toSeconds(), TimeUnit.SECONDS)) {
                late.reset();
                assertConnectionFailure(write);
                late.deliver();
            }
        }
        assertEquals("0", partitions.notes(customer, "count(*)"));
    }

    private ForeshardDataSource behind(BreakingRelay relay) {
        return partitions
                .builder()
                .maximumWait(HANGS)
                .pool((home, config) -> {
                    config.setJdbcUrl(config.getJdbcUrl().replace(":" + home.port(), ":" + relay.port()));
                    config.addDataSourceProperty("prepareThreshold", "0"); // so that each request has its text
                })
                .build();
    }

    private FutureTask<Boolean> writeNote(Connection connection) {
        FutureTask<Boolean> write = new FutureTask<>(() -> {
            Movers.execute(connection, "INSERT INTO notes VALUES (" + customer + ", 1)");
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
            return true;
        });
        new Thread(write).start();
        return write;
    }

    private static void assertConnectionFailure(FutureTask<Boolean> write) {
        Throwable failure = assertThrows(ExecutionException.class, () -> write.get(HANGS.toSeconds(), TimeUnit.SECONDS))
                .getCause();
        assertEquals("08006", assertInstanceOf(SQLException.class, failure).getSQLState());
    }

    @Test
    void a_timeout_ends_the_wait_for_a_frozen_customer() throws Exception {
        try (Connection connection = patient.forCustomer(customer).getConnection()) {
            Statement statement = connection.createStatement();
            statement.setQueryTimeout(1);
            movers.freeze(customer);
            assertTimeoutPreemptively(
                    HANGS, () -> assertThrows(SQLTimeoutException.class, () -> statement.execute(ownId)));
        }
    }

    @Test
    void cancel_ends_the_wait_for_a_frozen_customer() throws Exception {
        try (Connection connection = patient.forCustomer(customer).getConnection()) {
            Statement statement = connection.createStatement();
            movers.freeze(customer);
            FutureTask<Boolean> waiting = new FutureTask<>(() -> statement.execute(ownId));
            new Thread(waiting).start();
            assertTimeoutPreemptively(HANGS, () -> {
                while (!waiting.isDone()) {
                    Thread.sleep(50);
                    statement.cancel();
                }
            });
            Throwable failure =
                    assertThrows(ExecutionException.class, waiting::get).getCause();
            assertEquals("57014", assertInstanceOf(SQLException.class, failure).getSQLState());
        }
    }

    @Test
    void spring_knows_that_a_frozen_customer_can_be_tried_again() {
        movers.freeze(customer);
        JdbcTemplate jdbc = new JdbcTemplate(hasty.forCustomer(customer));
        assertThrows(TransientDataAccessException.class, () -> jdbc.execute(ownId));
    }

    @Test
    void a_maximum_wait_may_be_shorter_than_a_pool_accepts() throws Exception {
        movers.freeze(customer);
        try (ForeshardDataSource impatient =
                partitions.builder().maximumWait(Duration.ofMillis(10)).build()) {
            SQLException late = assertThrows(SQLException.class, () -> query(impatient, ownId));
            assertTrue(late.toString().contains("within 10 ms"), late::toString);
        }
    }

    @Test
    void a_standby_is_refused() throws Exception {
        try (PostgresServer standby = PostgresServer.startStandby(
                partitions.folder.resolve("standby"), PostgresOptions.durable(), partitions.eu)) {
            partitions.map.homes.put(customer + ":shop", TwoPartitions.home("eu-1", standby));
            SQLException refused = assertThrows(SQLTransientConnectionException.class, () -> query(hasty, ownId));
            assertEquals("57P03", refused.getSQLState(), refused::toString);
        }
    }

    @Test
    void the_server_watches_the_application_but_does_not_limit_its_transactions() throws SQLException {
        String limits = "SELECT string_agg(setting, ' ' ORDER BY name) FROM pg_settings WHERE name ~ '^(tcp|idle_in)_'";
        assertEquals("0 4 20 10 0", query(patient, limits));
        try (ForeshardDataSource own = partitions
                .builder()
                .pool((home, config) -> {
                    config.setAutoCommit(false);
                    config.setMaximumPoolSize(1);
                    config.addDataSourceProperty("options", "-c tcp_keepalives_count=7");
                    config.setConnectionInitSql("SET tcp_keepalives_idle = 30");
                })
                .build()) {
            assertEquals("0 7 30 10 0", query(own, limits));
            assertEquals("0 7 30 10 0", query(own, limits), "after a rollback");
        }
    }

    @Test
    void a_partition_with_tls_has_to_show_a_certificate_that_is_trusted() throws Exception {
        Path certificate = partitions.eu.folder().resolve("server.pem");
        Path key = partitions.eu.folder().resolve("server.key");
        SelfSigned.create(partitions.folder.path(), "eu-1", "RSA").write(certificate, key);
        partitions.eu.execute(
                "ALTER SYSTEM SET ssl_cert_file = '" + certificate + "';\nALTER SYSTEM SET ssl_key_file = '" + key
                        + "';\nALTER SYSTEM SET ssl = on;\nSELECT pg_reload_conf();");
        partitions.map.sslMode = "verify-full";
        try (ForeshardDataSource trusting = partitions
                .builder()
                .pool((home, config) -> config.addDataSourceProperty("sslrootcert", certificate.toString()))
                .build()) {
            assertEquals("t", query(trusting, "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()"));
            SQLException refused = assertThrows(SQLException.class, () -> query(hasty, ownId));
            assertTrue(refused.toString().contains("SSL error"), refused::toString);
            partitions.map.authority = Files.readString(certificate);
            try (ForeshardDataSource unchanged = partitions.builder().build()) {
                assertEquals("t", query(unchanged, "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()"));
            }
        } finally {
            partitions.map.sslMode = "prefer";
            partitions.map.authority = null;
            partitions.eu.execute("ALTER SYSTEM RESET ssl;\nSELECT pg_reload_conf();");
        }
    }

    @Test
    void a_customer_whom_the_sidecar_denies_is_no_transient_error() {
        partitions.map.errors.put(customer + ":shop", "NOPERM no permissions to access a key");
        assertThrows(SQLInvalidAuthorizationSpecException.class, () -> query(hasty, ownId));
    }

    @Test
    void a_report_that_the_sidecar_refuses_does_not_hold_up_the_others() throws Exception {
        String other = partitions.newCustomer();
        assertEquals(customer, query(patient, ownId));
        partitions.map.errors.put(customer + ":shop", "NOPERM no permissions to access a key");
        assertEquals(customer, query(patient, ownId));
        Thread.sleep(200); // so that the next report is in a batch of its own
        try (Connection connection = patient.forCustomer(other).getConnection()) {
            assertEquals("1", Movers.text(connection, "SELECT 1"));
        }
        Await.atMost(HANGS).until("the other report", () -> partitions.map.accesses.containsKey(other + ":shop READ"));
    }

    @Test
    void the_sidecars_password_is_in_no_error() {
        Throwable invalid = assertThrows(
                IllegalArgumentException.class,
                () -> ForeshardDataSource.builder("redis://app:se^cret@127.0.0.1:1", "shop"));
        for (Throwable cause = invalid; cause != null; cause = cause.getCause()) {
            assertFalse(cause.toString().contains("cret"), cause::toString);
        }
    }
}
