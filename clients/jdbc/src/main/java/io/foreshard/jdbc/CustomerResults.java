package io.foreshard.jdbc;

import java.sql.Blob;
import java.sql.Clob;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/** A result set that leads back to the application's statement and not to the driver's, and changes rows only where it has entered. */
final class CustomerResults implements Proxies.Handler {

    private final ResultSet rows;
    private final Statement statement;
    private final PartitionSession session;
    private final TransactionControl transactions;
    private final ResultSet proxy;

    CustomerResults(ResultSet rows, Statement statement, PartitionSession session, TransactionControl transactions) {
        this.rows = rows;
        this.statement = statement;
        this.session = session;
        this.transactions = transactions;
        this.proxy = Proxies.create(ResultSet.class, this);
    }

    /** A result of {@link java.sql.DatabaseMetaData}, which by JDBC need not have a statement. */
    static ResultSet ofCatalog(ResultSet rows, PartitionSession session) {
        return Proxies.create(
                ResultSet.class,
                call -> call.name().equals("getStatement") ? null : noticeLargeObject(call.on(rows), session));
    }

    /** A large object reads and writes on the driver's connection. */
    static @Nullable Object noticeLargeObject(@Nullable Object value, PartitionSession session) {
        if (value instanceof Blob || value instanceof Clob) {
            session.expose();
        }
        return value;
    }

    ResultSet proxy() {
        return proxy;
    }

    boolean wraps(ResultSet other) {
        return rows.equals(other);
    }

    @Override
    public @Nullable Object handle(Call call) throws SQLException {
        return switch (call.name()) {
            case "getStatement" -> {
                var _ = call.on(rows); // fails if the result is closed
                yield statement;
            }
            case "insertRow", "updateRow", "deleteRow", "refreshRow" -> runAtSameHome(call);
            case "unwrap" -> {
                session.expose();
                yield call.on(rows);
            }
            default -> {
                Object value = call.on(rows);
                yield value instanceof ResultSet cursor
                        ? new CustomerResults(cursor, statement, session, transactions).proxy
                        : noticeLargeObject(value, session);
            }
        };
    }

    /** At a former home the driver would find no row to change, and report no error. */
    private @Nullable Object runAtSameHome(Call call) throws SQLException {
        return transactions.run(transactions.newWait(0), home -> {
            if (!home.equals(session)) {
                throw new SQLTransactionRollbackException(
                        "the customer has moved since this result was read; the row was not changed, so run the query again",
                        "FS001");
            }
            if (!call.name().equals("refreshRow")) {
                transactions.countAsWrite();
            }
            return call.on(rows);
        });
    }
}
