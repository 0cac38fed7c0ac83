package io.foreshard.jdbc;

import static io.foreshard.jdbc.Movers.execute;
import static io.foreshard.jdbc.Movers.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.foreshard.servers.PostgresServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.jdbc.PgConnection;

/** A connection follows its customer to a partition whose only pooled session has the state of another tenant. */
@ExtendWith(TwoPartitions.Resolver.class)
class SessionStateIT {

    private static final String STATE = """
            SELECT concat_ws('|', session_user, current_user, nullif(current_setting('app.tenant', true), ''), current_setting('search_path'),
                nullif(current_setting('app.seven', true), ''), current_setting('timezone'), current_setting('lock_timeout'), current_setting('transaction_isolation'), to_regclass('basket'),
                (SELECT string_agg(body, ',' ORDER BY body) FROM tenancy.secrets))""";

    private final TwoPartitions partitions;
    private final String customer;
    private final ForeshardDataSource shop;

    @BeforeAll
    static void createRolesAndFunctions(TwoPartitions partitions) throws SQLException {
        for (PostgresServer server : List.of(partitions.eu, partitions.us)) {
            try (Connection owner = Movers.connect(TwoPartitions.home("any", server))) {
                execute(owner, """
                        CREATE ROLE tenant; CREATE ROLE neighbour;
                        GRANT USAGE ON SCHEMA tenancy TO PUBLIC; GRANT SELECT ON tenancy.secrets TO PUBLIC;
                        CREATE FUNCTION tenancy."Choose"(id text) RETURNS text LANGUAGE sql AS $$SELECT set_config('app.tenant', id, false)$$;
                        CREATE FUNCTION tenancy.log_in(id text) RETURNS void LANGUAGE plpgsql
                            AS $$BEGIN SET ROLE tenant; PERFORM tenancy."Choose"(id); END$$;
                        CREATE VIEW tenancy.logins AS SELECT '' AS id;
                        CREATE FUNCTION tenancy.on_login() RETURNS trigger LANGUAGE plpgsql
                            AS $$BEGIN PERFORM tenancy."Choose"(NEW.id); RETURN NULL; END$$;
                        CREATE TRIGGER choose INSTEAD OF INSERT ON tenancy.logins FOR EACH ROW EXECUTE FUNCTION tenancy.on_login();
                        CREATE VIEW tenancy.as_seven AS SELECT set_config('app.seven', '7', false), tenancy.log_in('5')::text;
                        CREATE FUNCTION tenancy.about() RETURNS text LANGUAGE sql AS $$SELECT current_setting('is_superuser') || current_setting('data_directory')$$;
                        CREATE FUNCTION tenancy.in_c(text, text, boolean) RETURNS text LANGUAGE internal AS 'set_config_by_name'""");
            }
        }
    }

    SessionStateIT(TwoPartitions partitions) throws SQLException {
        this.partitions = partitions;
        this.customer = partitions.newCustomer();
        this.shop = partitions
                .builder()
                .pool((home, config) -> {
                    config.setMaximumPoolSize(1);
                    config.setConnectionInitSql("SET app.partition = '" + home.partition() + "'");
                })
                .build();
        String neighbour = partitions.newCustomer();
        partitions.movers.move(neighbour);
        try (Connection connection = shop.forCustomer(neighbour).getConnection()) {
            execute(connection, "SET app.tenant = 2; SET search_path = other; SET lock_timeout = '77s'");
            execute(connection, "SET ROLE neighbour; CREATE TEMPORARY TABLE basket AS SELECT 'theirs' AS body");
        }
    }

    @AfterEach
    void close() {
        shop.close();
    }

    private Connection connect() throws SQLException {
        return shop.forCustomer(customer).getConnection();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 1",
                "SET ROLE tenant; SET app.tenant = 5",
                "SET ROLE tenant; SELECT set_config('app.tenant', '5', false)",
                "SELECT tenancy.log_in('5')",
                "INSERT INTO tenancy.logins VALUES ('5')",
                "TABLE tenancy.as_seven",
                "SELECT tenancy.in_c('app.tenant', '5', false), tenancy.in_c('lock_timeout', '9s', false), tenancy.in_c('role', 'tenant', false)",
                "SELECT tenancy.in_c('timezone', 'Asia/Tokyo', false), current_setting('app.partition', true)",
                "DO $$BEGIN EXECUTE 'SET app.tenant = ''a=b'''; END$$",
                "SET log_statement = ddl; SET SESSION AUTHORIZATION tenant",
                "SET SCHEMA 'tenancy'; SET TIME ZONE 'Asia/Tokyo'",
                "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL REPEATABLE READ",
                "SET ROLE tenant; SET app.tenant = 5; RESET ALL",
                "SET LOCAL ROLE tenant; CREATE TEMPORARY TABLE basket (); DROP TABLE basket"
            })
    void after_each_move_a_connection_has_the_state_that_the_drivers_own_has(String sql) throws SQLException {
        try (Connection plain = partitions.plain().getConnection();
                Connection connection = connect()) {
            execute(plain, sql);
            execute(connection, sql);
            for (String partition : List.of("us-1", "eu-1", "us-1")) {
                partitions.movers.move(customer);
                assertEquals(text(plain, STATE), text(connection, STATE));
                assertEquals(partition, text(connection, "SHOW app.partition"));
            }
        }
    }

    @Test
    void what_an_object_of_the_driver_has_set_continues() throws SQLException {
        try (Connection connection = connect()) {
            execute(connection, "SELECT 1");
            // The connection keeps each session that it has shown, so it returns to one with outdated values.
            for (String tenant : List.of("5", "6", "", "7")) {
                execute(
                        connection.unwrap(PgConnection.class),
                        tenant.isEmpty() ? "RESET app.tenant" : "SET app.tenant = " + tenant);
                partitions.movers.move(customer);
                assertEquals(tenant, text(connection, "SHOW app.tenant"));
            }
            assertEquals("eu-1", text(connection, "SHOW app.partition"));
        }
    }

    /** Only the first partition's pool limits idle transactions. */
    @ParameterizedTest
    @CsvSource({"SELECT 1, 7s", "SET lock_timeout = 9000, 9s", "RESET lock_timeout, 0"})
    void an_object_of_the_driver_overrides_what_the_pool_has_set(String sql, String timeout) throws SQLException {
        String limit = "idle_in_transaction_session_timeout";
        try (ForeshardDataSource source = partitions
                        .builder()
                        .pool((home, config) -> config.setConnectionInitSql(
                                "SET lock_timeout = '7s'; SET app.partition = '" + home.partition()
                                        + (home.partition().equals("eu-1") ? "'; SET " + limit + " = '1h'" : "'")))
                        .build();
                Connection connection = source.forCustomer(customer).getConnection()) {
            execute(connection, "SELECT current_setting('app.partition')");
            execute(connection.unwrap(PgConnection.class), sql);
            for (String partition : List.of("us-1", "eu-1", "us-1")) {
                partitions.movers.move(customer);
                assertEquals(timeout, text(connection, "SHOW lock_timeout"));
                assertEquals(partition, text(connection, "SHOW app.partition"));
                assertEquals(partition.equals("eu-1") ? "1h" : "0", text(connection, "SHOW " + limit));
            }
        }
    }

    @Test
    void a_rollback_undoes_only_the_settings_of_its_own_transaction() throws SQLException {
        try (Connection connection = connect()) {
            connection.setAutoCommit(false);
            execute(connection, "SELECT tenancy.log_in('5')");
            connection.commit();
            for (int move = 0; move < 2; move++) {
                partitions.movers.move(customer);
                execute(connection, "SET app.tenant = 6");
                connection.rollback();
            }
            assertEquals("secret of 5", text(connection, "SELECT body FROM tenancy.secrets"));
        }
    }

    @Test
    void a_session_that_was_kept_for_its_results_gets_the_later_settings() throws SQLException {
        try (Connection connection = connect();
                Statement open = connection.createStatement()) {
            var _ = open.execute("SELECT tenancy.log_in('5')");
            partitions.movers.move(customer);
            execute(connection, "SET app.tenant = 6");
            partitions.movers.move(customer);
            assertEquals("secret of 6", text(connection, "SELECT body FROM tenancy.secrets"));
        }
    }

    @Test
    void lost_temporary_tables_are_reported_once() throws SQLException {
        try (Connection connection = connect()) {
            execute(connection, "CREATE TEMPORARY TABLE basket AS SELECT 'mine' AS body");
            partitions.movers.move(customer);
            assertThrows(SQLTransactionRollbackException.class, () -> text(connection, "TABLE basket"));
            execute(connection, "CREATE TEMPORARY TABLE basket AS SELECT 'mine' AS body");
            assertEquals("mine", text(connection, "TABLE basket"));
        }
    }

    @Test
    void a_setting_with_a_computed_name_ends_the_connection_at_a_move() throws SQLException {
        try (Connection connection = connect()) {
            execute(connection, "SELECT set_config('app.' || 'tenant', '5', false)");
            assertEquals("5", text(connection, "SHOW app.tenant"));
            partitions.movers.move(customer);
            assertKeepsFailing(connection);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET ROLE tenant", "SELECT tenancy.log_in('5')"})
    void a_connection_does_not_continue_without_the_settings_of_a_broken_session(String sql) throws SQLException {
        try (Connection connection = connect()) {
            execute(connection, sql);
            breakSession(connection);
            assertKeepsFailing(connection);
            execute(connection, "SET app.tenant = 5");
            assertKeepsFailing(connection);
            execute(connection, sql);
            assertEquals("secret of 5", text(connection, "SELECT body FROM tenancy.secrets"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"method", "statement", "with a query", "savepoint"})
    void a_lost_setting_is_lost_again_after_a_rollback(String way) throws SQLException {
        try (Connection connection = connect()) {
            execute(connection, "SELECT tenancy.log_in('5')");
            breakSession(connection);
            connection.setAutoCommit(false);
            execute(connection, "SET app.tenant = 5");
            execute(connection, "SAVEPOINT early; SET ROLE tenant");
            switch (way) {
                case "method" -> connection.rollback();
                case "statement" -> execute(connection, "ROLLBACK");
                case "with a query" ->
                    assertThrows(
                            SQLTransientConnectionException.class,
                            () -> execute(connection, "ROLLBACK TO early; SELECT body FROM tenancy.secrets"));
                default -> execute(connection, "ROLLBACK TO early");
            }
            assertKeepsFailing(connection);
            execute(connection, "SELECT tenancy.log_in('5')");
            connection.commit();
            execute(connection, "SELECT 1");
            connection.rollback();
            assertEquals("secret of 5", text(connection, "SELECT body FROM tenancy.secrets"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_parameters_of_set_config_decide_what_is_carried(boolean isLocal) throws SQLException {
        try (Connection connection = connect();
                PreparedStatement set = connection.prepareStatement("SELECT set_config(?, ?, ?)")) {
            set.setString(1, "app.tenant");
            set.setString(2, "5");
            set.setBoolean(3, isLocal);
            var _ = set.execute();
            if (isLocal) {
                breakSession(connection);
            }
            partitions.movers.move(customer);
            assertEquals(isLocal ? null : "5", text(connection, "SELECT current_setting('app.tenant', true)"));
        }
    }

    @Test
    void a_temporary_table_that_each_transaction_creates_is_not_missed() throws SQLException {
        try (Connection connection = connect()) {
            connection.setAutoCommit(false);
            for (int move = 0; move < 2; move++) {
                execute(connection, "CREATE TEMPORARY TABLE IF NOT EXISTS basket (body text) ON COMMIT DELETE ROWS");
                execute(connection, "INSERT INTO basket VALUES ('mine')");
                assertEquals("mine", text(connection, "TABLE basket"));
                connection.commit();
                partitions.movers.move(customer);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"released", "held", "broken"})
    void the_loss_of_an_advisory_lock_is_reported_once(String lock) throws SQLException {
        try (Connection connection = connect();
                Connection former = partitions.plain().getConnection()) {
            execute(connection, "SELECT pg_advisory_lock(" + customer + ")");
            switch (lock) {
                case "released" -> execute(connection, "SELECT pg_advisory_unlock_all()");
                case "broken" -> breakSession(connection);
                default -> {}
            }
            partitions.movers.move(customer);
            if (!lock.equals("released")) {
                assertThrows(SQLTransactionRollbackException.class, () -> execute(connection, "SELECT 1"));
            }
            execute(connection, "SELECT 1");
            execute(former, "SET lock_timeout = '20s'; SELECT pg_advisory_lock(" + customer + ")");
        }
    }

    private void breakSession(Connection connection) throws SQLException {
        try (Connection plain = partitions.plain().getConnection()) {
            execute(plain, "SELECT pg_terminate_backend(" + text(connection, "SELECT pg_backend_pid()") + ", 60000)");
        }
    }

    private static void assertKeepsFailing(Connection connection) {
        for (int attempt = 0; attempt < 2; attempt++) {
            var lost = assertThrows(SQLTransientConnectionException.class, () -> text(connection, STATE));
            assertEquals("08006", lost.getSQLState());
        }
    }
}
