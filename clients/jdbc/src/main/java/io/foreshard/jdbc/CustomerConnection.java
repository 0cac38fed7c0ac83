package io.foreshard.jdbc;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLClientInfoException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;

/**
 * A connection that works for one customer. It decides for each call whether it has to run in a transaction that has entered. It has the
 * interfaces of pgjdbc's own connection, so that the driver's extensions follow the customer too. Not thread-safe, except for the calls that
 * stop work: {@code abort}, {@code close} and {@code cancelQuery}.
 */
final class CustomerConnection implements Proxies.Handler {

    private final String customer;
    private final OpenSessions sessions;
    private final TransactionControl transactions;
    private final Connection proxy;

    private CustomerConnection(String customer, Shared shared, ScopeGuard guard) {
        this.customer = customer;
        this.sessions = new OpenSessions(customer, shared.homes(), shared.pools());
        this.transactions = new TransactionControl(customer, shared, sessions, guard);
        this.proxy = Proxies.create(BaseConnection.class, this);
    }

    static Connection open(String customer, Shared shared, ScopeGuard guard) {
        return new CustomerConnection(customer, shared, guard).proxy;
    }

    @Override
    public @Nullable Object handle(Call call) throws SQLException {
        switch (call.name()) {
            case "setAutoCommit" -> setAutoCommit(Boolean.TRUE.equals(call.argument(0)));
            case "commit" -> end(true);
            case "rollback" -> rollback(call);
            case "close" -> sessions.close();
            case "abort" -> abort((Executor) call.argument(0));
            case "cancelQuery" -> cancelQuery();
            case "setClientInfo" -> setClientInfo(call);
            default -> {
                return answer(call);
            }
        }
        return null;
    }

    private @Nullable Object answer(Call call) throws SQLException {
        return switch (call.name()) {
            case "toString" -> "connection of customer " + customer;
            case "isClosed" -> sessions.isClosed();
            case "isValid" -> isValid((Integer) Objects.requireNonNull(call.argument(0)));
            case "getAutoCommit" -> isAutoCommit();
            case "createStatement", "prepareStatement", "prepareCall" ->
                CustomerStatement.create(proxy, sessions, transactions, call);
            case "getCopyAPI" -> transactions.prepare(session -> new CustomerCopies(session, transactions));
            case "getMetaData" -> metaData();
            case "setSavepoint", "releaseSavepoint" -> savepoint(call);
            case "execSQLQuery", "execSQLUpdate" -> executeDirectly(call);
            case "unwrap",
                    "getQueryExecutor",
                    "getLargeObjectAPI",
                    "getFastpathAPI",
                    "getReplicationAPI",
                    "getReplicationProtocol" -> expose(call);
            case "getNetworkTimeout", "getNotifications" ->
                transactions.withoutEntering(transactions.newWait(0), session -> session.call(call));
            default ->
                call.isSetter() || call.name().equals("addDataType")
                        ? set(call)
                        : transactions.prepare(session -> session.call(call));
        };
    }

    private @Nullable Object executeDirectly(Call call) throws SQLException {
        List<String> sql = List.of(String.valueOf(call.argument(0)));
        return transactions.run(transactions.newWait(0), sql, session -> session.call(call));
    }

    private @Nullable Object set(Call call) throws SQLException {
        Call setting = call.snapshot();
        PartitionSession.Work apply = session -> session.call(setting);
        Object result = call.name().equals("setNetworkTimeout")
                ? transactions.withoutEntering(transactions.newWait(0), apply)
                : transactions.prepare(apply);
        sessions.remember(setting);
        return result;
    }

    /** This setter may throw no other kind of {@link SQLException}. */
    private void setClientInfo(Call call) throws SQLClientInfoException {
        try {
            var _ = set(call);
        } catch (SQLClientInfoException e) {
            throw e;
        } catch (SQLException e) {
            throw new SQLClientInfoException(e.getMessage(), e.getSQLState(), Map.of(), e);
        }
    }

    private boolean isAutoCommit() throws SQLException {
        sessions.checkOpen();
        if (sessions.autoCommit() == null) {
            var _ = transactions.prepare(session -> null);
        }
        return Boolean.TRUE.equals(sessions.autoCommit());
    }

    private void setAutoCommit(boolean wanted) throws SQLException {
        sessions.checkOpen();
        if (wanted && Boolean.FALSE.equals(sessions.autoCommit())) {
            transactions.end(true);
        }
        if (!wanted) {
            transactions.keepOpen();
        }
        sessions.setAutoCommit(wanted);
    }

    private void end(boolean commit) throws SQLException {
        if (isAutoCommit()) {
            throw new SQLException("cannot " + (commit ? "commit" : "roll back") + " while autocommit is on", "25P01");
        }
        transactions.end(commit);
    }

    private void rollback(Call call) throws SQLException {
        if (call.count() == 0) {
            end(false);
        } else {
            var _ = savepoint(call);
            sessions.state().rolledBack();
        }
    }

    /** A transaction enters before its first savepoint, since a rollback to the savepoint would undo the entering. */
    private @Nullable Object savepoint(Call call) throws SQLException {
        PartitionSession.Work work = session -> session.call(call);
        return isAutoCommit() ? transactions.prepare(work) : transactions.run(transactions.newWait(0), work);
    }

    /** Hands out an object of the driver at the customer's present home. Without autocommit its first transaction has entered. */
    private @Nullable Object expose(Call call) throws SQLException {
        return transactions.run(transactions.newWait(0), session -> {
            Object exposed = session.call(call);
            session.expose();
            return exposed;
        });
    }

    /** Each of its calls goes to the session that the connection has at that time. */
    private DatabaseMetaData metaData() throws SQLException {
        sessions.checkOpen();
        return Proxies.create(DatabaseMetaData.class, call -> switch (call.name()) {
            case "getConnection" -> proxy;
            case "toString" -> "metadata of the " + proxy;
            default ->
                transactions.withoutEntering(transactions.newWait(0), session -> {
                    Object result = call.on(session.driver().getMetaData());
                    if (call.name().equals("unwrap")) {
                        session.expose();
                    }
                    return result instanceof ResultSet rows ? CustomerResults.ofCatalog(rows, session) : result;
                });
        });
    }

    private boolean isValid(int timeoutSeconds) throws SQLException {
        if (timeoutSeconds < 0) {
            throw new SQLException("timeout " + timeoutSeconds + ": expected 0 or more seconds", "22023");
        }
        try {
            var _ = transactions.withoutEntering(transactions.newWait(timeoutSeconds), session -> {
                if (!session.driver().isValid(timeoutSeconds)) {
                    throw new SQLException("the partition does not answer", "08006");
                }
                return null;
            });
            return !sessions.state().hasLostSettings();
        } catch (SQLException e) {
            return false;
        }
    }

    private void cancelQuery() throws SQLException {
        sessions.checkOpen();
        PartitionSession session = sessions.current();
        if (session != null) {
            session.postgres().cancelQuery();
        }
    }

    private void abort(@Nullable Executor executor) throws SQLException {
        if (executor == null) {
            throw new SQLException("abort needs an executor", "22023");
        }
        executor.execute(sessions::abort);
    }
}
