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

/** What a connection does inside the scope of another customer, who lives in another partition. */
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
        try (Connection scoped = ofPayer(shop);
                Connection unscoped = shop.getConnection()) {
            for (Connection connection : new Connection[] {scoped, unscoped}) {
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
                    assertEquals(0, credit.executeBatch().length);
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

    @Test
    void without_strict_scopes_nothing_is_refused() throws SQLException {
        try (ForeshardDataSource lenient = partitions
                        .builder()
                        .withoutCustomer(partitions.plain())
                        .strictScopes(false)
                        .build();
                Connection scoped = ofPayer(lenient);
                Connection unscoped = lenient.getConnection();
                var scope = lenient.customer(payee)) {
            debit(scoped);
            assertEquals(0, scoped.createStatement().executeUpdate(CREDIT + payee));
            assertEquals(0, unscoped.createStatement().executeUpdate(CREDIT + payee));
            scoped.commit();
        }
        assertEquals("1", debits());
    }
}
