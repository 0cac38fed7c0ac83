package io.foreshard.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a connection does by default inside the scope of another customer, who lives in another partition. */
@ExtendWith(TwoPartitions.Resolver.class)
@SuppressWarnings("try") // a scope only has to be open
class ScopesIT {

    private static final String CREDIT = "UPDATE customers SET orders = orders + 1 WHERE id = ";

    private final TwoPartitions partitions;
    private final String payer;
    private final String payee;
    private final ForeshardDataSource shop;

    /** The ways of executing a write for a customer. */
    enum Write {
        UPDATE,
        LARGE_UPDATE,
        EXECUTE,
        PREPARED,
        GENERATED_KEYS,
        PREPARED_BATCH,
        PLAIN_BATCH,
        RETURNING,
        EXECUTE_RETURNING,
        WITH,
        SEVERAL_STATEMENTS,
        INSERT_FROM_QUERY;

        void execute(Connection connection, String id) throws SQLException {
            try (Statement plain = connection.createStatement();
                    PreparedStatement prepared = connection.prepareStatement(CREDIT + "?")) {
                prepared.setLong(1, Long.parseLong(id));
                Object unused = switch (this) {
                    case UPDATE -> plain.executeUpdate(CREDIT + id);
                    case LARGE_UPDATE -> plain.executeLargeUpdate("/* credit */ " + CREDIT + id);
                    case EXECUTE -> plain.execute(CREDIT + id);
                    case PREPARED -> prepared.executeUpdate();
                    case GENERATED_KEYS -> plain.execute(CREDIT + id, Statement.RETURN_GENERATED_KEYS);
                    case PREPARED_BATCH -> {
                        prepared.addBatch();
                        prepared.addBatch();
                        yield prepared.executeBatch();
                    }
                    case PLAIN_BATCH -> {
                        plain.addBatch("SET LOCAL lock_timeout = 0");
                        plain.addBatch(CREDIT + id);
                        yield plain.executeLargeBatch();
                    }
                    case RETURNING -> plain.executeQuery(CREDIT + id + " RETURNING id");
                    case EXECUTE_RETURNING -> plain.execute(CREDIT + id + " RETURNING id");
                    case WITH ->
                        plain.executeQuery("WITH done AS (" + CREDIT + id + " RETURNING 1) SELECT count(*) FROM done");
                    case SEVERAL_STATEMENTS -> plain.execute("SELECT 1; " + CREDIT + id);
                    case INSERT_FROM_QUERY ->
                        plain.executeUpdate(
                                "INSERT INTO notes SELECT id, pg_backend_pid() FROM customers WHERE id = " + id);
                };
            }
        }
    }

    ScopesIT(TwoPartitions partitions) throws SQLException {
        this.partitions = partitions;
        this.payer = partitions.newCustomer();
        this.payee = partitions.newCustomer();
        partitions.movers.move(payee);
        this.shop = partitions.builder().withoutCustomer(partitions.plain()).build();
    }

    @AfterEach
    void close() {
        shop.close();
    }

    private Connection ofPayer(ForeshardDataSource source) throws SQLException {
        try (var scope = source.customer(payer)) {
            return source.getConnection();
        }
    }

    private void debit(Connection connection) throws SQLException {
        connection.setAutoCommit(false);
        Movers.execute(connection, "INSERT INTO notes VALUES (" + payer + ", 0)");
    }

    private String debits() throws SQLException {
        return partitions.notes(payer, "count(*) FILTER (WHERE id = 0)");
    }

    private static void assertRefused(Executable call) {
        SQLException refused = assertThrows(SQLException.class, call);
        assertEquals("25000", refused.getSQLState(), refused::toString);
    }

    @ParameterizedTest
    @EnumSource
    void half_of_a_transfer_is_refused_and_cannot_be_committed(Write credit) throws SQLException {
        try (Connection scoped = ofPayer(shop);
                Connection unscoped = shop.getConnection()) {
            for (Connection connection : new Connection[] {scoped, unscoped}) {
                debit(connection);
                try (var scope = shop.customer(payee)) {
                    assertRefused(() -> credit.execute(connection, payee));
                }
                assertRefused(connection::commit);
                assertEquals("0", debits());
                assertEquals("1", Movers.text(connection, "SELECT 1"));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void with_autocommit_only_the_write_that_misses_its_rows_is_refused(Write write) throws SQLException {
        try (Connection connection = ofPayer(shop);
                var scope = shop.customer(payee)) {
            assertRefused(() -> write.execute(connection, payee));
            write.execute(connection, payer);
        }
    }

    @Test
    void a_batch_with_autocommit_is_refused_as_a_whole() throws SQLException {
        try (Connection connection = ofPayer(shop);
                var scope = shop.customer(payee);
                Statement batch = connection.createStatement()) {
            batch.addBatch("INSERT INTO notes VALUES (" + payer + ", 0)");
            batch.addBatch(CREDIT + payee);
            assertRefused(batch::executeBatch);
        }
        assertEquals("0", debits());
    }

    @Test
    void neither_sql_nor_the_drivers_autosave_commits_the_other_half() throws SQLException {
        try (ForeshardDataSource saving = partitions
                        .builder()
                        .pool((home, config) -> config.addDataSourceProperty("autosave", "always"))
                        .build();
                Connection saved = ofPayer(saving);
                Connection connection = ofPayer(shop)) {
            debit(saved);
            try (var scope = saving.customer(payee)) {
                assertRefused(() -> Movers.execute(saved, CREDIT + payee));
            }
            assertThrows(SQLException.class, saved::commit);

            debit(connection);
            try (var scope = shop.customer(payee)) {
                assertRefused(() -> Movers.execute(connection, CREDIT + payee + "; COMMIT"));
            }
            Movers.execute(connection, "COMMIT");
        }
        assertEquals("0", debits());
    }

    @Test
    void a_new_row_of_the_other_customer_gets_the_same_refusal() throws SQLException {
        try (Connection connection = ofPayer(shop);
                var scope = shop.customer(payee)) {
            assertRefused(() -> Movers.execute(connection, "INSERT INTO customers VALUES (" + payee + ", 0)"));
        }
    }

    @Test
    void reads_settings_and_conflicts_are_no_missed_writes() throws SQLException {
        try (Connection connection = ofPayer(shop)) {
            debit(connection);
            try (var scope = shop.customer(payee)) {
                Movers.execute(connection, "SET LOCAL lock_timeout = 0");
                Movers.execute(connection, "CREATE TEMPORARY TABLE work (id int) ON COMMIT DROP");
                Movers.execute(connection, "SELECT 1 FROM customers WHERE false FOR UPDATE");
                Movers.execute(connection, "INSERT INTO notes VALUES (" + payer + ", 0) ON CONFLICT DO NOTHING");
                assertEquals(payer, Movers.text(connection, CREDIT + payer + " RETURNING id"));
            }
            connection.commit();
        }
        assertEquals("1", debits());
    }

    @Test
    void a_write_may_miss_in_a_table_without_the_fence() throws SQLException {
        try (Connection job = shop.getConnection()) {
            Movers.execute(job, "CREATE TEMPORARY TABLE \"Retries\" (id int)");
            Movers.execute(job, "CREATE TEMPORARY VIEW accounts AS TABLE customers");
            debit(job);
            try (var scope = shop.customer(payee)) {
                Movers.execute(job, "DELETE FROM pg_temp.\"Retries\"");
                Movers.execute(job, "DELETE FROM \"Retries\"; " + CREDIT + payer);
                Movers.execute(job, "DELETE FROM \"Retries\"; COMMIT");
                assertRefused(() -> Movers.execute(job, "INSERT INTO \"Retries\" SELECT 1; " + CREDIT + payee));
                job.rollback();
                assertRefused(() -> Movers.execute(job, "DELETE FROM accounts WHERE id = " + payee));
            }
        }
        assertEquals("1", debits());
    }

    @Test
    void a_scope_with_a_connection_of_its_own_leaves_the_others_alone() throws SQLException {
        try (Connection connection = ofPayer(shop);
                Connection ofJob = shop.getConnection()) {
            debit(connection);
            try (var scope = shop.customer(payee)) {
                try (Connection own = shop.getConnection()) {
                    Movers.execute(own, CREDIT + payee);
                }
                try (var again = shop.customer(payee)) {
                    Movers.execute(connection, "DELETE FROM orders WHERE customer_id = " + payer);
                    Movers.execute(ofJob, "DELETE FROM orders WHERE customer_id = " + payer);
                }
            }
            connection.commit();
        }
        assertEquals("1", debits());
    }

    @Test
    void without_strict_scopes_nothing_is_refused() throws SQLException {
        try (ForeshardDataSource lenient =
                        partitions.builder().strictScopes(false).build();
                Connection connection = ofPayer(lenient);
                var scope = lenient.customer(payee)) {
            debit(connection);
            assertEquals(0, connection.createStatement().executeUpdate(CREDIT + payee));
            connection.commit();
        }
        assertEquals("1", debits());
    }
}
