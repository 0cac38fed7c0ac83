package io.foreshard.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.sql.Array;
import java.sql.BatchUpdateException;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.List;
import java.util.Random;
import java.util.TimeZone;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;
import org.postgresql.util.PGobject;

/**
 * An application that makes random JDBC calls on one connection. It keeps its statements, results and COPY manager across transactions,
 * and overwrites every argument after the setter has returned. Two clients that get the same seeds make the same calls.
 */
@SuppressWarnings("JavaUtilDate") // the mutable types are the point
final class RandomClient {

    private static final int COLUMNS = 7;
    private static final int IDS = 400;

    private final Connection connection;
    private final String customer;
    private final Statement plain;
    private final PreparedStatement query;
    private final CallableStatement function;
    private final CopyManager copies;
    private PreparedStatement insert;
    private @Nullable ResultSet rows;
    private @Nullable Savepoint savepoint;
    private Random random = new Random(0);
    private String action = "";
    private boolean mayHaveTransaction;
    private boolean begunBySql;
    private boolean hasStream;

    RandomClient(Connection connection, String customer) throws SQLException {
        this.connection = connection;
        this.customer = customer;
        this.plain = connection.createStatement();
        this.query = connection.prepareStatement(
                "SELECT id, body, amount FROM notes WHERE customer_id = " + customer + " AND id >= ? ORDER BY id");
        this.function = connection.prepareCall("{? = call upper(?)}");
        this.copies = connection.unwrap(PGConnection.class).getCopyAPI();
        this.insert = prepareInsert();
    }

    /** A move waits for open transactions, so the test moves the customer only while this is false. */
    boolean mayHaveTransaction() {
        return mayHaveTransaction;
    }

    /** Makes the calls of one step, and describes them and all that they returned or threw. */
    String step(long seed) throws IOException {
        random = new Random(seed);
        try {
            Object outcome = act(random.nextInt(100));
            return action + " -> " + outcome;
        } catch (BatchUpdateException e) {
            return action + " failed: " + e.getSQLState() + " " + Arrays.toString(e.getUpdateCounts());
        } catch (SQLException e) {
            return action + " failed: " + e.getSQLState();
        }
    }

    private Object act(int kind) throws SQLException, IOException {
        if (kind < 12) {
            return setColumn(1 + random.nextInt(COLUMNS));
        } else if (kind < 30) {
            return setRow();
        } else if (kind < 44) {
            return executeInsert();
        } else if (kind < 48) {
            return changeStatement();
        } else if (kind < 60) {
            return read();
        } else if (kind < 70) {
            return executeText();
        } else if (kind < 74) {
            return copy();
        } else if (kind < 78) {
            return callFunction();
        } else if (kind < 82) {
            return useSavepoint();
        } else if (kind < 86) {
            return changeSetting();
        }
        return endTransaction();
    }

    private void begin(String name) throws SQLException {
        action = name;
        mayHaveTransaction |= !connection.getAutoCommit();
    }

    /**
     * The server refuses no row of it. With autocommit the driver commits a failed batch of such a statement in parts, as its buffers fill,
     * where the data source rolls all of it back; JDBC allows both.
     */
    private PreparedStatement prepareInsert() throws SQLException {
        return connection.prepareStatement(
                "INSERT INTO notes VALUES (" + customer + ", ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO NOTHING",
                Statement.RETURN_GENERATED_KEYS);
    }

    /** A stream of known length is read when it is sent, and the driver closes its connection if it has to send it twice. */
    private void replaceUsedStream() throws SQLException {
        if (hasStream) {
            hasStream = false;
            insert.setNull(3, Types.BINARY);
        }
    }

    private Object setRow() throws SQLException {
        for (int column = 1; column <= COLUMNS; column++) {
            var _ = setColumn(column);
        }
        boolean batch = random.nextBoolean();
        action = batch ? "set a row and add it to the batch" : "set a row";
        if (batch) {
            insert.addBatch();
            replaceUsedStream();
        }
        return "done";
    }

    private Object setColumn(int column) throws SQLException {
        int way = random.nextInt(6);
        action = "set column " + column + " in way " + way;
        String text = "t'\\" + random.nextInt(1000);
        switch (column) {
            case 1 -> insert.setLong(1, random.nextInt(IDS));
            case 2 -> setText(way, text);
            case 3 -> setBytes(way, text.getBytes(UTF_8));
            case 4 -> setTime(way, new Timestamp(random.nextInt(Integer.MAX_VALUE) * 997L));
            case 5 -> setTags(way, new String[] {text, "{,}"});
            case 6 -> setDocument();
            default -> setAmount(way, new AtomicLong(random.nextInt(1000)));
        }
        return "done";
    }

    private void setText(int way, String text) throws SQLException {
        StringBuilder builder = new StringBuilder(text);
        try (StringReader reader = new StringReader(text)) {
            switch (way) {
                case 0 -> insert.setString(2, text + "\u00e9");
                case 1 -> insert.setCharacterStream(2, reader);
                case 2 -> insert.setCharacterStream(2, reader, 4);
                case 3 -> insert.setAsciiStream(2, new ByteArrayInputStream(text.getBytes(UTF_8)), 4);
                case 4 -> insert.setObject(2, builder, Types.VARCHAR);
                default -> insert.setNull(2, Types.VARCHAR);
            }
        }
        builder.setLength(0);
    }

    private void setBytes(int way, byte[] bytes) throws SQLException {
        switch (way) {
            case 0, 1 -> insert.setBytes(3, bytes);
            case 2 -> insert.setObject(3, bytes);
            case 3, 4 -> insert.setBinaryStream(3, new ByteArrayInputStream(bytes));
            default -> insert.setBinaryStream(3, new ByteArrayInputStream(bytes.clone()), 3);
        }
        hasStream = way == 5;
        Arrays.fill(bytes, (byte) 0);
    }

    private void setTime(int way, Timestamp time) throws SQLException {
        Calendar calendar = Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo"));
        switch (way) {
            case 0, 1 -> insert.setTimestamp(4, time);
            case 2 -> insert.setTimestamp(4, time, calendar);
            case 3 -> insert.setObject(4, time);
            case 4 -> insert.setDate(4, new java.sql.Date(time.getTime()), calendar);
            default -> insert.setObject(4, Instant.ofEpochMilli(time.getTime()).atOffset(ZoneOffset.UTC));
        }
        time.setTime(0);
        calendar.setTimeZone(TimeZone.getTimeZone("America/Lima"));
    }

    private void setTags(int way, String[] tags) throws SQLException {
        if (way < 3) {
            insert.setObject(5, tags);
        } else {
            Array array = connection.createArrayOf("text", tags);
            insert.setArray(5, array);
            array.free();
        }
        tags[0] = "overwritten";
    }

    private void setDocument() throws SQLException {
        PGobject document = new PGobject();
        document.setType("jsonb");
        document.setValue("{\"n\": " + random.nextInt(1000) + "}");
        insert.setObject(6, document);
        document.setValue("null");
    }

    private void setAmount(int way, AtomicLong amount) throws SQLException {
        switch (way) {
            case 0, 1 -> insert.setObject(7, amount);
            case 2 -> insert.setObject(7, amount, Types.BIGINT);
            default -> insert.setBigDecimal(7, BigDecimal.valueOf(amount.get(), 2));
        }
        amount.set(-1);
    }

    private Object executeInsert() throws SQLException {
        boolean batch = random.nextBoolean();
        begin(batch ? "execute the batch" : "insert");
        try {
            Object counts = batch ? Arrays.toString(insert.executeBatch()) : insert.executeUpdate();
            return counts + " " + next(insert.getGeneratedKeys(), IDS);
        } finally {
            replaceUsedStream();
        }
    }

    private Object changeStatement() throws SQLException {
        int way = random.nextInt(7);
        action = "change a statement in way " + way;
        switch (way) {
            case 0 -> insert.clearParameters();
            case 1 -> insert.clearBatch();
            case 2 -> insert.setInt(COLUMNS + 1, 0);
            case 3 -> insert.setNString(2, "the driver does not support it");
            case 4 -> query.setMaxRows(random.nextInt(4));
            case 5 -> query.setFetchSize(random.nextInt(3));
            default -> {
                insert.close();
                insert = prepareInsert();
            }
        }
        return query.getMaxRows() + " " + query.getFetchSize() + " " + insert.isClosed();
    }

    private Object read() throws SQLException {
        int way = random.nextInt(4);
        if (way == 0) {
            action = "set the query's parameter";
            query.setInt(1, random.nextInt(IDS / 2));
            return "done";
        }
        if (way == 1 || rows == null) {
            begin("query");
            rows = null;
            rows = query.executeQuery();
        }
        action = "read the query's result";
        return next(rows, 2) + " " + query.equals(rows.getStatement());
    }

    private static List<String> next(ResultSet result, int limit) throws SQLException {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < limit && result.next(); i++) {
            for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                Object value = result.getObject(column);
                values.add(value instanceof byte[] bytes ? Arrays.toString(bytes) : text(value));
            }
        }
        return values;
    }

    /** The driver chooses between text and binary transfer by how often a session has run the statement, and prints arrays accordingly. */
    private static String text(@Nullable Object value) throws SQLException {
        return value instanceof Array array ? Arrays.toString((Object[]) array.getArray()) : String.valueOf(value);
    }

    private Object executeText() throws SQLException {
        String own = " WHERE customer_id = " + customer + " AND id % 7 = " + random.nextInt(7);
        String update = "UPDATE notes SET amount = amount + 1" + own;
        int way = random.nextInt(8);
        begin("execute text in way " + way + own);
        return switch (way) {
            case 0 -> plain.executeLargeUpdate(update);
            case 1 -> plain.executeUpdate("DELETE FROM notes" + own + " AND id % 3 = 0");
            case 2 ->
                next(plain.executeQuery(update), IDS); // the server executes it, and the driver then misses a result
            case 3 -> plain.execute(update + "; SELECT 1 / 0");
            case 4 ->
                plain.execute(update + "; SELECT sum(amount) FROM notes" + own) + " " + plain.getUpdateCount() + " "
                        + plain.getMoreResults() + " " + next(plain.getResultSet(), 1);
            case 5 -> {
                plain.addBatch(random.nextInt(4) == 0 ? "INSERT INTO notes VALUES (" + customer + ", NULL)" : update);
                yield "added";
            }
            case 6 -> Arrays.toString(plain.executeBatch());
            default -> updateThroughResult(own);
        };
    }

    private Object updateThroughResult(String condition) throws SQLException {
        try (Statement statement = connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE);
                ResultSet row = statement.executeQuery(
                        "SELECT customer_id, id, body FROM notes" + condition + " ORDER BY id")) {
            boolean found = row.next();
            if (found) {
                row.updateString("body", "updated " + random.nextInt(1000));
                row.updateRow();
            }
            return found;
        }
    }

    private Object copy() throws SQLException, IOException {
        if (connection.isReadOnly()) {
            action = "no copy"; // the driver forgets READ ONLY in a transaction that begins with a COPY
            return "";
        }
        if (random.nextBoolean()) {
            begin("copy in");
            String lines = customer + "\t" + random.nextInt(IDS) + "\n" + customer + "\t" + random.nextInt(IDS) + "\n";
            return copies.copyIn("COPY notes (customer_id, id) FROM STDIN", new StringReader(lines));
        }
        begin("copy out");
        StringWriter out = new StringWriter();
        copies.copyOut("COPY (SELECT * FROM notes WHERE customer_id = " + customer + " ORDER BY id) TO STDOUT", out);
        return out;
    }

    private Object callFunction() throws SQLException {
        if (random.nextBoolean()) {
            action = "set the function's parameters";
            function.registerOutParameter(1, Types.VARCHAR);
            function.setString(2, "text " + random.nextInt(1000));
            return "done";
        }
        begin("call the function");
        return function.execute() + " " + function.getString(1) + " " + function.wasNull();
    }

    private Object useSavepoint() throws SQLException {
        if (savepoint == null) {
            begin("set a savepoint");
            savepoint = connection.setSavepoint();
        } else {
            begin("roll back to the savepoint");
            connection.rollback(savepoint);
        }
        return "done";
    }

    private Object changeSetting() throws SQLException {
        action = "change a setting";
        if (!mayHaveTransaction) {
            connection.setReadOnly(random.nextInt(6) == 0);
            connection.setTransactionIsolation(
                    random.nextBoolean() ? Connection.TRANSACTION_READ_COMMITTED : Connection.TRANSACTION_SERIALIZABLE);
        }
        if (random.nextInt(4) == 0) {
            connection.setNetworkTimeout(Runnable::run, 60_000 * random.nextInt(3));
        }
        begin("show the settings");
        return connection.getNetworkTimeout() + " " + connection.isReadOnly() + " "
                + connection.getTransactionIsolation() + " "
                + next(plain.executeQuery("SHOW transaction_isolation"), 1);
    }

    private Object endTransaction() throws SQLException {
        int way = random.nextInt(8);
        action = "end the transaction in way " + way;
        if (way == 0 && connection.getAutoCommit() && !begunBySql) {
            begunBySql = true;
            mayHaveTransaction = true;
            return plain.execute("BEGIN");
        }
        if (rows != null && mayHaveTransaction) {
            rows.close(); // a cursor ends with its transaction
            rows = null;
        }
        if (begunBySql || way == 1) {
            plain.execute(random.nextBoolean() ? "COMMIT" : "ROLLBACK");
        } else if (way == 2) {
            connection.rollback();
        } else if (way < 6) {
            connection.commit();
        } else {
            connection.setAutoCommit(!connection.getAutoCommit());
        }
        begunBySql = false;
        mayHaveTransaction = false;
        savepoint = null;
        return connection.getAutoCommit();
    }
}
