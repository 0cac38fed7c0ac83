package io.foreshard.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;
import org.postgresql.core.BaseConnection;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** What statements, results and the driver's extensions do when their customer moves, or is not the one that the thread works for. */
@ExtendWith(TwoPartitions.Resolver.class)
@SuppressWarnings("try") // a scope only has to be open
class StatementsIT {

    private static final String COPY = "COPY notes (customer_id, id) FROM STDIN";
    private static final String IDS = "coalesce(string_agg(id::text, ' ' ORDER BY id), 'none')";

    private final TwoPartitions partitions;
    private final Movers movers;
    private final String customer;
    private final ForeshardDataSource shop;
    private final Connection connection;

    StatementsIT(TwoPartitions partitions) throws SQLException {
        this.partitions = partitions;
        this.movers = partitions.movers;
        this.customer = partitions.newCustomer();
        this.shop = partitions.builder().withoutCustomer(partitions.plain()).build();
        this.connection = shop.forCustomer(customer).getConnection();
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
        shop.close();
    }

    private String insert(Object id) {
        return "INSERT INTO notes VALUES (" + customer + ", " + id + ")";
    }

    private StringReader line(int id) {
        return new StringReader(customer + "\t" + id + "\n");
    }

    @Test
    void streams_and_reused_buffers_keep_their_values_in_the_first_statement_after_a_move() throws Exception {
        PreparedStatement insert = connection.prepareStatement(insert("?, ?, ?"));
        byte[] buffer = new byte[1];
        for (int id = 1; id <= 3; id++) {
            buffer[0] = (byte) id;
            insert.setInt(1, id);
            insert.setCharacterStream(2, new StringReader("text" + id));
            if (id == 3) {
                insert.setBinaryStream(3, new ByteArrayInputStream(buffer));
            } else {
                insert.setBytes(3, buffer);
            }
            insert.addBatch();
        }
        movers.move(customer);
        insert.executeBatch();
        assertEquals(
                "text1=01 text2=02 text3=03",
                partitions.notes(customer, "string_agg(body || '=' || encode(data, 'hex'), ' ' ORDER BY id)"));
    }

    @Test
    void a_batch_that_was_refused_is_empty() throws Exception {
        try (ForeshardDataSource hasty =
                        partitions.builder().maximumWait(Duration.ofSeconds(1)).build();
                Connection own = hasty.forCustomer(customer).getConnection()) {
            own.setAutoCommit(false);
            PreparedStatement insert = own.prepareStatement(insert("?"));
            insert.setInt(1, 1);
            insert.addBatch();
            movers.freeze(customer);
            assertThrows(SQLTransientException.class, insert::executeBatch);
            own.rollback();
            movers.thaw(customer);
            insert.setInt(1, 2);
            insert.addBatch();
            insert.executeBatch();
            own.commit();
        }
        assertEquals("2", partitions.notes(customer, IDS));
    }

    @Test
    void a_long_batch_that_fails_with_autocommit_reports_no_row_as_done() throws Exception {
        PreparedStatement insert = connection.prepareStatement(insert("?"));
        for (int i = 0; i <= 1000; i++) {
            insert.setInt(1, i % 1000);
            insert.addBatch();
        }
        int[] counts =
                assertThrows(BatchUpdateException.class, insert::executeBatch).getUpdateCounts();
        assertEquals(1001, counts.length);
        assertTrue(Arrays.stream(counts).allMatch(count -> count == Statement.EXECUTE_FAILED));
        assertEquals("none", partitions.notes(customer, IDS));
    }

    @Test
    void a_large_object_belongs_to_its_transaction_and_does_not_follow_the_customer() throws Exception {
        connection.setAutoCommit(false);
        PreparedStatement read = connection.prepareStatement("SELECT encode(lo_get(?::oid), 'hex')");
        read.setBlob(1, new ByteArrayInputStream(new byte[] {1, 2}));
        ResultSet content = read.executeQuery();
        assertTrue(content.next());
        assertEquals("0102", content.getString(1));
        connection.commit();
        movers.move(customer);
        assertEquals(
                "22023", assertThrows(SQLException.class, read::executeQuery).getSQLState());
    }

    @Test
    void a_copy_is_rolled_back_and_follows_the_customer() throws Exception {
        connection.setAutoCommit(false);
        CopyManager copies = connection.unwrap(PGConnection.class).getCopyAPI();
        copies.copyIn(COPY, line(1));
        connection.commit();
        copies.copyIn(COPY, line(2));
        connection.rollback();
        assertEquals("1", partitions.notes(customer, IDS));
        movers.move(customer);
        copies.copyIn(COPY, line(3));
        connection.commit();
        assertEquals("1 3", partitions.notes(customer, IDS));
    }

    @Test
    void work_on_the_drivers_own_objects_ends_with_the_transaction_and_is_refused_at_a_former_home() throws Exception {
        connection.setAutoCommit(false);
        CopyManager direct = new CopyManager(connection.unwrap(BaseConnection.class));
        connection.commit();
        direct.copyIn(COPY, line(1));
        connection.rollback();
        direct.copyIn(COPY, line(2));
        Movers.execute(connection, insert(3));
        connection.commit();
        assertEquals("2 3", partitions.notes(customer, IDS));
        movers.move(customer);
        SQLException refused = assertThrows(SQLException.class, () -> direct.copyIn(COPY, line(4)));
        assertEquals("FS001", refused.getSQLState());
        connection.rollback();
        Movers.execute(connection, insert(5));
        connection.commit();
        assertEquals("2 3 5", partitions.notes(customer, IDS));
    }

    @Test
    void a_connection_is_closed_in_the_middle_of_a_copy_without_its_rows() throws Exception {
        var copy = connection.unwrap(PGConnection.class).getCopyAPI().copyIn(COPY);
        byte[] line = (customer + "\t1\n").getBytes(UTF_8);
        copy.writeToCopy(line, 0, line.length);
        copy.flushCopy();
        connection.close();
        movers.move(customer);
        assertEquals("none", partitions.notes(customer, IDS));
    }

    @Test
    void transactions_that_sql_begins_and_ends_are_the_applications() throws Exception {
        Movers.execute(connection, "BEGIN");
        Movers.execute(connection, insert(1));
        Movers.execute(connection, "ROLLBACK");
        assertEquals("none", partitions.notes(customer, IDS));
        connection.setAutoCommit(false);
        Movers.execute(connection, insert(2));
        Movers.execute(connection, "COMMIT");
        movers.move(customer);
        assertEquals("2", Movers.text(connection, "SELECT " + IDS + " FROM notes WHERE customer_id = " + customer));
    }

    @Test
    void a_pool_may_switch_autocommit_off() throws Exception {
        try (ForeshardDataSource manual = partitions
                        .builder()
                        .pool((home, config) -> config.setAutoCommit(false))
                        .build();
                Connection own = manual.forCustomer(customer).getConnection()) {
            Movers.execute(own, insert(1));
            assertFalse(own.getAutoCommit());
            own.rollback();
        }
        assertEquals("none", partitions.notes(customer, IDS));
    }

    @Test
    void results_and_metadata_do_not_lead_past_the_connection() throws Exception {
        Statement statement = connection.createStatement();
        assertSame(statement, statement.executeQuery("SELECT 1").getStatement());
        assertSame(connection, connection.getMetaData().getConnection());
        assertSame(connection, connection.unwrap(Connection.class));
    }

    @Test
    void a_row_that_was_read_before_a_move_is_not_updated_at_the_former_home() throws Exception {
        Movers.execute(connection, insert(1));
        ResultSet row = connection
                .createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE)
                .executeQuery("SELECT customer_id, id, body FROM notes WHERE customer_id = " + customer);
        assertTrue(row.next());
        movers.move(customer);
        row.updateString("body", "would be lost");
        assertThrows(SQLTransientException.class, row::updateRow);
    }

    @Test
    void a_long_lived_connection_does_not_use_up_the_pools() throws Exception {
        try (ForeshardDataSource small = partitions
                        .builder()
                        .pool((home, config) -> config.setMaximumPoolSize(1))
                        .build();
                Connection own = small.forCustomer(customer).getConnection()) {
            for (int id = 1; id <= 4; id++) {
                own.createStatement().execute(insert(id)); // stays open
                movers.move(customer);
            }
        }
        assertEquals("1 2 3 4", partitions.notes(customer, IDS));
    }

    @Test
    void a_former_home_gets_its_connection_back_when_the_last_result_is_closed() throws Exception {
        String neighbour = partitions.newCustomer();
        try (ForeshardDataSource small = partitions
                        .builder()
                        .pool((home, config) -> config.setMaximumPoolSize(1))
                        .build();
                Connection own = small.forCustomer(customer).getConnection();
                Connection other = small.forCustomer(neighbour).getConnection()) {
            try (Statement before = own.createStatement()) {
                before.execute("SELECT 1");
                movers.move(customer);
                Movers.execute(own, insert(1));
            }
            assertEquals("1", Movers.text(other, "SELECT 1"));
        }
    }

    @Test
    void a_transaction_refuses_the_statements_of_another_customer() throws Exception {
        String moved = partitions.newCustomer();
        movers.move(moved);
        try (var scope = shop.customer(customer)) {
            assertRefusedInOneTransaction(moved);
        }
    }

    @Test
    void a_transaction_that_began_without_a_customer_refuses_the_statements_of_one() {
        movers.move(customer);
        assertRefusedInOneTransaction(customer);
    }

    private void assertRefusedInOneTransaction(String inner) {
        TransactionTemplate transactions = new TransactionTemplate(new DataSourceTransactionManager(shop));
        DataAccessException refused = assertThrows(
                DataAccessException.class,
                () -> transactions.executeWithoutResult(status -> {
                    try (var scope = shop.customer(inner)) {
                        new JdbcTemplate(shop).update("UPDATE customers SET orders = 1 WHERE id = " + inner);
                    }
                }));
        assertTrue(refused.toString().contains("this thread works for customer '" + inner + "'"), refused::toString);
    }

    @Test
    void a_closed_connection_is_not_valid() throws Exception {
        assertTrue(connection.isValid(5));
        connection.close();
        assertFalse(connection.isValid(5));
    }
}
