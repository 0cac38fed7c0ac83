package io.foreshard.partitions.tables;

import io.foreshard.core.PartitionId;
import io.foreshard.partitions.postgres.Statements;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/** An application that knows nothing of migrations but their errors; now and then it works at the wrong database. Notes what was acknowledged. */
final class StormWriter implements Runnable {

    private static final int[] LEVELS = {
        Connection.TRANSACTION_READ_COMMITTED,
        Connection.TRANSACTION_REPEATABLE_READ,
        Connection.TRANSACTION_SERIALIZABLE
    };
    private static final String NO_ROW = "no row";
    /** Elsewhere, moving, TRUNCATE, serialization, deadlock, lock timeout, a parent that is not here. */
    private static final Set<String> EXPECTED =
            Set.of("FS001", "FS002", "FS003", "40001", "40P01", "55P03", "23503", NO_ROW);

    private final Storm storm;
    private final Random random;
    private final Map<PartitionId, Connection> connections = new HashMap<>();
    /** Only this writer changes them. */
    private final List<String> orders = new ArrayList<>();

    StormWriter(Storm storm, int number) {
        this.storm = storm;
        this.random = new Random(number);
    }

    private enum Kind {
        ORDER,
        VISIT,
        READ_THEN_WRITE,
        BATCH,
        COPY,
        COMMON_TABLE_EXPRESSION,
        CHANGE_CUSTOMER,
        DELETE,
        LINE,
        UPSERT,
        FUNCTION,
        TRUNCATE
    }

    @Override
    public void run() {
        try {
            while (!storm.stops) {
                write();
            }
            for (Connection connection : connections.values()) {
                connection.close();
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void write() throws SQLException {
        Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
        boolean needsOrder = kind == Kind.CHANGE_CUSTOMER || kind == Kind.DELETE || kind == Kind.LINE;
        if (needsOrder && orders.isEmpty()) {
            return;
        }
        String order = needsOrder
                ? orders.get(random.nextInt(orders.size()))
                : UUID.randomUUID().toString();
        int customer = needsOrder ? acknowledged(order)[0] : random.nextInt(Storm.CUSTOMERS);
        PartitionId home = storm.homes.get(customer);
        PartitionId at = random.nextInt(6) == 0 ? Storm.other(home) : home;
        Connection connection = connection(at);
        if (connection == null) {
            return;
        }
        String mark = "";
        int session = connection.unwrap(PGConnection.class).getBackendPID();
        Runnable note = () -> {};
        try (Statement statement = connection.createStatement()) {
            requireAllOrNothing(connection, customer);
            connection.setTransactionIsolation(LEVELS[random.nextInt(LEVELS.length)]);
            connection.setAutoCommit(kind == Kind.VISIT);
            if (random.nextBoolean()) {
                statement.execute("SELECT foreshard_tables.enter('shop', '" + customer + "')");
                pause();
            }
            note = write(kind, statement, customer, order);
            if (!connection.getAutoCommit()) {
                mark = mark(statement);
                pause();
                connection.commit();
            }
            note.run();
            storm.count("committed");
        } catch (SQLException e) {
            if (isLost(e)) {
                connections.remove(at);
                storm.count("writer: connection lost");
                if (!mark.isEmpty() && wasCommitted(at, session, mark)) {
                    note.run();
                }
                return;
            }
            if (!EXPECTED.contains(e.getSQLState())) {
                throw e;
            }
            storm.count("writer: " + e.getSQLState());
            if (kind != Kind.VISIT) {
                rollBack(connection);
            }
        }
    }

    private static void requireAllOrNothing(Connection connection, int customer) throws SQLException {
        String parts =
                "SELECT count(*) FROM (SELECT FROM customers WHERE id = ? UNION ALL SELECT FROM orders WHERE id = ?::uuid"
                        + " UNION ALL SELECT FROM order_lines WHERE order_id = ?::uuid) parts";
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        String order = Storm.firstOrder(customer);
        int visible = Statements.one(connection, parts, row -> row.getInt(1), customer, order, order);
        if (visible != 0 && visible != 3) {
            throw new AssertionError("a part of customer " + customer + " is visible");
        }
    }

    /** Null while the server is away. */
    private @Nullable Connection connection(PartitionId at) throws SQLException {
        Connection known = connections.get(at);
        try {
            if (known == null) {
                known = storm.shops.connect(at);
                connections.put(at, known);
            }
            known.setAutoCommit(true);
            return known;
        } catch (SQLException e) {
            if (!isLost(e)) {
                throw e;
            }
            connections.remove(at);
            pause();
            return null;
        }
    }

    private static boolean isLost(SQLException e) {
        return e.getSQLState() != null
                && (e.getSQLState().startsWith("08") || e.getSQLState().startsWith("57P"));
    }

    private static void rollBack(Connection connection) throws SQLException {
        try {
            connection.rollback();
        } catch (SQLException e) {
            if (!isLost(e)) {
                throw e;
            }
        }
    }

    /** Leaves a mark that is there if the transaction was committed. */
    private static String mark(Statement statement) throws SQLException {
        String mark = UUID.randomUUID().toString();
        statement.execute("INSERT INTO marks VALUES ('" + mark + "')");
        return mark;
    }

    /** Looks for the mark once the session has ended, since the commit was not answered. */
    private boolean wasCommitted(PartitionId at, int session, String mark) throws SQLException {
        while (true) {
            try {
                if (storm.shops
                        .rowsAsSuperuser(at, "SELECT FROM pg_stat_activity WHERE pid = " + session)
                        .isEmpty()) {
                    return !storm.shops
                            .rows(at, "SELECT FROM marks WHERE id = '" + mark + "'")
                            .isEmpty();
                }
            } catch (SQLException e) {
                if (!isLost(e)) {
                    throw e;
                }
            }
            pause();
        }
    }

    private int[] acknowledged(String order) {
        return Objects.requireNonNull(storm.orders.get(order));
    }

    /** Returns what to note once it is committed. */
    private Runnable write(Kind kind, Statement statement, int customer, String order) throws SQLException {
        String page = UUID.randomUUID().toString();
        return switch (kind) {
            case ORDER -> {
                boolean pointsFirst = random.nextBoolean(); // finds nothing if the customer is yet to arrive
                if (pointsFirst) {
                    statement.executeUpdate("UPDATE customers SET points = points + 1 WHERE id = " + customer);
                    pause();
                }
                statement.execute("INSERT INTO orders VALUES ('" + order + "', " + customer + ", 1)");
                pause();
                statement.execute("INSERT INTO order_lines (order_id, article) VALUES ('" + order + "', 'a'), ('"
                        + order + "', 'b')");
                if (!pointsFirst) {
                    one(statement.executeUpdate("UPDATE customers SET points = points + 1 WHERE id = " + customer));
                }
                yield () -> {
                    storm.points[customer].increment();
                    storm.orders.put(order, new int[] {customer, 2});
                    orders.add(order);
                };
            }
            case VISIT -> {
                storm.unsure.add("(" + page + ")"); // without a transaction to ask for
                statement.execute("INSERT INTO visits VALUES (" + customer + ", '" + page + "')");
                storm.unsure.remove("(" + page + ")");
                yield () -> storm.visits.put(page, customer);
            }
            case READ_THEN_WRITE -> {
                boolean locks =
                        statement.getConnection().getTransactionIsolation() == Connection.TRANSACTION_READ_COMMITTED;
                long before;
                try (ResultSet row = statement.executeQuery(
                        "SELECT points FROM customers WHERE id = " + customer + (locks ? " FOR UPDATE" : ""))) {
                    one(row.next() ? 1 : 0);
                    before = row.getLong(1);
                }
                pause();
                one(statement.executeUpdate(
                        "UPDATE customers SET points = " + (before + 1) + " WHERE id = " + customer));
                yield () -> storm.points[customer].increment();
            }
            case BATCH -> {
                List<Integer> changed = new ArrayList<>();
                try (ResultSet row = statement.executeQuery("UPDATE customers SET points = points + 1 WHERE id IN ("
                        + customer + ", " + neighbour(customer) + ") RETURNING id")) {
                    while (row.next()) {
                        changed.add(row.getInt(1));
                    }
                }
                yield () -> changed.forEach(one -> storm.points[one].increment());
            }
            case COPY -> {
                int other = neighbour(customer);
                String rows = customer + "\t" + page + "\n" + other + "\t" + page + "-2\n";
                try {
                    var _ = statement
                            .getConnection()
                            .unwrap(PGConnection.class)
                            .getCopyAPI()
                            .copyIn("COPY visits (customer_id, page) FROM STDIN", new StringReader(rows));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                yield () -> {
                    storm.visits.put(page, customer);
                    storm.visits.put(page + "-2", other);
                };
            }
            case COMMON_TABLE_EXPRESSION -> {
                statement.execute("WITH o AS (INSERT INTO orders VALUES ('" + order + "', " + customer
                        + ", 1) RETURNING customer_id) INSERT INTO visits (customer_id, page) SELECT customer_id, '"
                        + page + "' FROM o");
                yield () -> {
                    storm.orders.put(order, new int[] {customer, 0});
                    storm.visits.put(page, customer);
                    orders.add(order);
                };
            }
            case CHANGE_CUSTOMER -> {
                int to = neighbour(customer);
                one(statement.executeUpdate("UPDATE orders SET customer_id = " + to + " WHERE id = '" + order + "'"));
                yield () -> storm.orders.put(order, new int[] {to, acknowledged(order)[1]});
            }
            case DELETE -> {
                one(statement.executeUpdate("DELETE FROM orders WHERE id = '" + order + "'"));
                yield () -> {
                    storm.orders.remove(order);
                    orders.remove(order);
                };
            }
            case LINE -> {
                statement.execute("INSERT INTO order_lines (order_id, article) VALUES ('" + order + "', 'c')");
                yield () -> storm.orders.put(order, new int[] {customer, acknowledged(order)[1] + 1});
            }
            case UPSERT -> {
                statement.execute("INSERT INTO customers (id, name) VALUES (" + customer
                        + ", 'again') ON CONFLICT (id) DO UPDATE SET points = customers.points + 1");
                yield () -> storm.points[customer].increment();
            }
            case FUNCTION -> {
                try (ResultSet row = statement.executeQuery("SELECT reward(" + customer + ")")) {
                    one(row.next() ? 1 : 0);
                }
                yield () -> storm.points[customer].increment();
            }
            case TRUNCATE -> {
                statement.execute("SET LOCAL lock_timeout = '5ms'");
                statement.execute("TRUNCATE visits");
                throw new IllegalStateException("TRUNCATE was not refused");
            }
        };
    }

    private static void one(int rows) throws SQLException {
        if (rows != 1) {
            throw new SQLException("the customer is not here", NO_ROW);
        }
    }

    /** Another customer with the same home, if one is found soon. */
    private int neighbour(int customer) {
        for (int i = 0; i < 20; i++) {
            int other = random.nextInt(Storm.CUSTOMERS);
            if (other != customer && storm.homes.get(other).equals(storm.homes.get(customer))) {
                return other;
            }
        }
        return customer;
    }

    private void pause() {
        try {
            TimeUnit.MICROSECONDS.sleep(random.nextInt(3_000));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
