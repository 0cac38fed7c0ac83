package io.foreshard.stack.shop;

import io.foreshard.core.ItemId;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.stack.StackException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import javax.sql.DataSource;

/** Buys as the application does. For one thread. */
public final class ShopCustomer {

    private static final int CENTS = 250;

    /** The demo reads all customers at once through new pools, which may fill too slowly on an overloaded machine. */
    private static final int READ_ATTEMPTS = 5;

    private final String id;
    private final ForeshardDataSource shop;
    private final DataSource rows;
    private String failure = "";

    /** What became of a purchase. */
    public enum Outcome {
        ACKNOWLEDGED,
        /** Nothing was stored. */
        FAILED,
        /** Its commit was not answered. */
        UNKNOWN
    }

    /**
     * What a transaction sees.
     *
     * @param stored rows
     * @param paid by the customer's balance
     */
    public record Orders(long stored, long paid) {}

    public ShopCustomer(String id, ForeshardDataSource shop) {
        this.id = id;
        this.shop = shop;
        this.rows = shop.forCustomer(id);
    }

    /** All rows of the customer. */
    public ItemId item() {
        return Shop.item(id);
    }

    /** Why the latest purchase or sign-up failed. */
    public String failure() {
        return failure;
    }

    /** Gives the customer a home without writing a row, and returns whether that succeeded. */
    public boolean signUp() {
        try {
            shop.signUp(id);
            return true;
        } catch (SQLException e) {
            failure = String.valueOf(e.getMessage());
            return false;
        }
    }

    /**
     * Writes the customer's first row, unless it exists.
     *
     * @param signsUp false for an application that does not make the call
     * @return whether this call has written it; empty if it failed
     */
    public Optional<Boolean> open(boolean signsUp) {
        try {
            if (signsUp) {
                shop.signUp(id);
            }
            try (Connection connection = rows.getConnection();
                    PreparedStatement insert = connection.prepareStatement(
                            "INSERT INTO customers (id) VALUES (?) ON CONFLICT DO NOTHING")) {
                insert.setString(1, id);
                return Optional.of(insert.executeUpdate() == 1);
            }
        } catch (SQLException e) {
            failure = String.valueOf(e.getMessage());
            return Optional.empty();
        }
    }

    /** @param before gets the orders that there are */
    public Outcome buy(Consumer<Orders> before) {
        Outcome otherwise = Outcome.FAILED;
        try (Connection connection = rows.getConnection()) {
            connection.setAutoCommit(false);
            before.accept(look(connection));
            UUID order = UUID.randomUUID();
            update(connection, "UPDATE customers SET balance = balance - ? WHERE id = ?", CENTS, id);
            update(connection, "INSERT INTO orders (id, customer_id) VALUES (?, ?)", order, id);
            update(connection, "INSERT INTO order_lines VALUES (?, 1, 'pen', ?)", order, CENTS);
            otherwise = Outcome.UNKNOWN;
            connection.commit();
            otherwise = Outcome.ACKNOWLEDGED;
        } catch (SQLException e) {
            failure = String.valueOf(e.getMessage());
        }
        return otherwise;
    }

    private Orders look(Connection connection) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(
                "SELECT (SELECT count(*) FROM orders JOIN order_lines ON order_id = id WHERE customer_id = customers.id),"
                        + " -balance / ? FROM customers WHERE id = ?")) {
            statement.setInt(1, CENTS);
            statement.setString(2, id);
            try (ResultSet row = statement.executeQuery()) {
                return row.next() ? new Orders(row.getLong(1), row.getLong(2)) : new Orders(0, 0);
            }
        }
    }

    /** How many orders of so many cents the customer's balance has paid for, then the orders, with semicolons between them. */
    public String books(int cents) {
        for (int attempt = 1; ; attempt++) {
            try {
                return readBooks(cents);
            } catch (SQLException e) {
                if (attempt == READ_ATTEMPTS || !(e instanceof SQLTransientException)) {
                    throw new StackException("the orders of customer " + id + " cannot be read: " + e.getMessage(), e);
                }
            }
        }
    }

    private String readBooks(int cents) throws SQLException {
        try (Connection connection = rows.getConnection();
                PreparedStatement statement = connection.prepareStatement(
                        "SELECT concat_ws(';', -balance / ?,"
                                + " (SELECT string_agg(id::text, ';') FROM orders WHERE customer_id = customers.id)) FROM customers WHERE id = ?")) {
            statement.setInt(1, cents);
            statement.setString(2, id);
            try (ResultSet row = statement.executeQuery()) {
                return row.next() ? row.getString(1) : "";
            }
        }
    }

    private static void update(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            if (statement.executeUpdate() != 1) {
                throw new SQLException("the customer is not here");
            }
        }
    }
}
