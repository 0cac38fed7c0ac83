package io.foreshard.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** What a connection does without a scope, or inside that of another customer, who lives in another partition. */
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
        RETURNING;

        void execute(Connection connection, String id) throws SQLException {
            try (Statement plain = connection.createStatement();
                    PreparedStatement prepared = connection.prepareStatement(CREDIT + "?")) {
                prepared.setLong(1, Long.parseLong(id));
                var _ = switch (this) {
                    case UPDATE -> plain.executeUpdate(CREDIT + id);
                    case LARGE_UPDATE -> plain.executeLargeUpdate(CREDIT + id);
                    case EXECUTE -> plain.execute(CREDIT + id);
                    case PREPARED -> prepared.executeUpdate();
                    case GENERATED_KEYS -> plain.execute(CREDIT + id, Statement.RETURN_GENERATED_KEYS);
                    case PREPARED_BATCH -> {
                        prepared.addBatch();
                        prepared.addBatch();
                        yield prepared.executeBatch();
                    }
                    case PLAIN_BATCH -> {
                        plain.addBatch(CREDIT + id);
                        yield plain.executeLargeBatch();
                    }
                    case RETURNING -> plain.executeQuery(CREDIT + id + " RETURNING id");
                };
            }
        }
    }

    @BeforeAll
    static void createViewsAndFunctions(TwoPartitions partitions) throws SQLException {
        try (Connection owner = partitions.plain().getConnection()) {
            Movers.execute(owner, """
                    CREATE SCHEMA reports;
                    CREATE VIEW reports.buyers AS SELECT id FROM customers WHERE orders > 0;
                    CREATE FUNCTION reports.total() RETURNS bigint LANGUAGE plpgsql AS $$BEGIN RETURN (SELECT count(*) FROM reports.buyers); END$$;
                    CREATE VIEW reports."Summary" AS SELECT reports.total();
                    CREATE VIEW reports.customers AS SELECT id AS orders FROM tenancy.secrets;
                    CREATE FUNCTION reports.secrets() RETURNS bigint LANGUAGE sql AS 'SELECT count(orders) FROM reports.customers';
                    CREATE FUNCTION reports.parsed() RETURNS bigint BEGIN ATOMIC SELECT total FROM reports."Summary"; END""");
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
    void a_write_is_refused_and_its_transaction_stays_usable(Write credit) throws SQLException {
        for (boolean isLocal : List.of(false, true)) {
            try (var outer = isLocal ? shop.localCustomers() : shop.customer(payer);
                    Connection connection = shop.getConnection()) {
                debit(connection);
                try (var scope = shop.customer(payee)) {
                    assertRefused(() -> credit.execute(connection, payee));
                }
                assertEquals("1", Movers.text(connection, "SELECT count(*) FROM notes WHERE customer_id = " + payer));
                connection.rollback();
            }
        }
    }

    @Test
    void a_query_is_refused_too() throws SQLException {
        try (Connection connection = ofPayer(shop);
                var scope = shop.customer(payee)) {
            assertRefused(() -> Movers.text(connection, "SELECT count(*) FROM customers WHERE id = " + payee));
        }
    }

    @Test
    void a_statement_from_before_the_scope_is_refused_and_its_batch_is_emptied() throws SQLException {
        try (Connection scoped = ofPayer(shop);
                Connection unscoped = shop.getConnection()) {
            for (Connection connection : new Connection[] {scoped, unscoped}) {
                try (PreparedStatement credit = connection.prepareStatement(CREDIT + payee)) {
                    try (var scope = shop.customer(payee)) {
                        assertRefused(credit::executeUpdate);
                        credit.addBatch();
                        assertRefused(credit::executeBatch);
                    }
                    try (var scope = connection.equals(scoped) ? shop.customer(payer) : shop.localCustomers()) {
                        assertEquals(0, credit.executeBatch().length);
                    }
                }
            }
        }
    }

    @Test
    void no_scope_affects_a_connection_from_for_customer() throws SQLException {
        try (Connection connection = shop.forCustomer(payer).getConnection();
                var scope = shop.customer(payee)) {
            debit(connection);
            connection.commit();
        }
        assertEquals("1", debits());
    }

    @ParameterizedTest
    @EnumSource
    void a_write_without_a_scope_is_refused_and_its_transaction_stays_usable(Write credit) throws SQLException {
        try (Connection connection = shop.getConnection()) {
            connection.setAutoCommit(false);
            assertRefused(() -> credit.execute(connection, payee));
            connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            assertEquals("6", Movers.text(connection, "SELECT count(*) FROM tenancy.secrets"));
        }
    }

    @Test
    void without_a_scope_views_and_functions_are_refused_if_they_lead_to_the_group() throws SQLException {
        try (Connection connection = shop.getConnection()) {
            for (String source : List.of(
                    "public.customers",
                    "reports.buyers",
                    "reports.total()",
                    "reports.\"Summary\"",
                    "reports.parsed()")) {
                String refusal = assertThrows(
                                SQLException.class, () -> Movers.execute(connection, "SELECT * FROM " + source), source)
                        .toString();
                assertTrue(refusal.contains("statement on public.customers would miss"), refusal);
            }
            assertEquals("6", Movers.text(connection, "SELECT reports.secrets() FROM reports.customers"));
        }
    }

    @Test
    void a_name_that_the_search_path_finds_outside_the_group_is_not_refused() throws SQLException {
        try (Connection connection = shop.getConnection()) {
            connection.setSchema("reports");
            assertEquals("6", Movers.text(connection, "SELECT count(*) FROM customers"));
        }
    }

    @Test
    void a_schema_migration_needs_no_scope() throws SQLException {
        String script = "INSERT INTO notes VALUES (" + payer + ", 0)";
        new ResourceDatabasePopulator(new ByteArrayResource(script.getBytes(StandardCharsets.UTF_8))).execute(shop);

        assertEquals("1", debits());
    }

    @Test
    void work_for_the_local_customers_uses_no_connection_of_a_customer() throws SQLException {
        String query = "SELECT count(*) FROM customers WHERE id = " + payer;
        try (var outer = shop.customer(payee);
                Connection ofPayee = shop.getConnection();
                var scope = shop.localCustomers();
                Connection local = shop.getConnection()) {
            assertEquals("1", Movers.text(local, query));
            assertRefused(() -> Movers.text(ofPayee, query));
        }
    }

    @Test
    void no_statement_follows_the_end_of_its_transaction() throws SQLException {
        try (Connection connection = ofPayer(shop)) {
            for (String sql : List.of("SELECT 1; /* ; */ COMMIT; TABLE notes", "abort; BEGIN", "END WORK AND CHAIN")) {
                assertEquals(
                        "0A000",
                        assertThrows(SQLException.class, () -> Movers.execute(connection, sql), sql)
                                .getSQLState());
            }
            Movers.execute(
                    connection,
                    "BEGIN; SAVEPOINT s; ROLLBACK WORK TO s; DO $$BEGIN NULL; END$$; SELECT '; COMMIT;'; COMMIT; -- done");
        }
    }
}
