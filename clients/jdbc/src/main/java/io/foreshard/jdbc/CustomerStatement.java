package io.foreshard.jdbc;

import java.sql.BatchUpdateException;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGStatement;

/**
 * A statement that may outlive transactions and moves. Every setter goes to a statement of the driver immediately, which checks it, and its
 * snapshot is kept in a {@link StatementState}. When a transaction runs on another session, an equal statement is built there before
 * anything is executed. Not thread-safe, except for {@link Statement#cancel}.
 */
final class CustomerStatement implements Proxies.Handler {

    private static final Set<String> READS_RESULTS = Set.of(
            "getResultSet",
            "getUpdateCount",
            "getLargeUpdateCount",
            "getMoreResults",
            "getGeneratedKeys",
            "getWarnings",
            "clearWarnings",
            "getLastOID");

    /** The warning of a BEGIN within a transaction. */
    private static final String ALREADY_IN_TRANSACTION = "25001";

    private final Connection connection;
    private final OpenSessions sessions;
    private final TransactionControl transactions;
    private final Call factory;
    private final Statement proxy;
    private final StatementState state = new StatementState();
    private final StatementTexts texts;

    /** The driver's statement that has the present options, parameters and batch. */
    private @Nullable Placed prepared;

    /** The driver's statement that has the results of the latest execution. It differs from the other for a while after a move. */
    private volatile @Nullable Placed executed;

    private volatile @Nullable Wait waiting;
    private @Nullable CustomerResults latestResults;
    private int timeoutSeconds;
    private boolean closed;

    private record Placed(Statement statement, PartitionSession session) {}

    private CustomerStatement(
            Connection connection, OpenSessions sessions, TransactionControl transactions, Call factory) {
        this.connection = connection;
        this.sessions = sessions;
        this.transactions = transactions;
        this.factory = factory;
        this.texts = new StatementTexts(factory);
        this.proxy =
                Proxies.create(factory.method().getReturnType().asSubclass(Statement.class), this, PGStatement.class);
    }

    /** @param factory a call of the connection, such as {@code prepareStatement} */
    static Statement create(Connection connection, OpenSessions sessions, TransactionControl transactions, Call factory)
            throws SQLException {
        CustomerStatement statement = new CustomerStatement(connection, sessions, transactions, factory.snapshot());
        var _ = transactions.prepare(statement::at);
        return statement.proxy;
    }

    @Override
    public @Nullable Object handle(Call call) throws SQLException {
        switch (call.name()) {
            case "close" -> close();
            case "cancel" -> cancel();
            case "isClosed" -> {
                return isClosed();
            }
            case "toString" -> {
                return prepared == null
                        ? "closed statement"
                        : prepared.statement().toString();
            }
            default -> {
                checkOpen();
                return answer(call);
            }
        }
        return null;
    }

    private @Nullable Object answer(Call call) throws SQLException {
        if (call.name().equals("getConnection")) {
            return connection;
        } else if (call.name().startsWith("execute")) {
            return call.name().endsWith("Batch") ? executeBatch(call) : execute(call);
        } else if (StatementState.writesLargeObject(call)) {
            return setLargeObject(call);
        } else if (StatementState.isChangedBy(call)) {
            return change(call.snapshot());
        }
        Placed results = executed;
        if (results != null && readsResults(call)) {
            return wrapped(call.on(results.statement()), results.session());
        }
        return transactions.prepare(session -> {
            if (call.name().equals("unwrap")) {
                session.expose();
            }
            return wrapped(call.on(at(session)), session);
        });
    }

    private static boolean readsResults(Call call) {
        return READS_RESULTS.contains(call.name()) || call.method().getDeclaringClass() == CallableStatement.class;
    }

    private @Nullable Object change(Call snapshot) throws SQLException {
        return transactions.prepare(session -> {
            Statement statement = at(session);
            Object result = snapshot.on(statement);
            state.apply(snapshot);
            texts.apply(snapshot);
            timeoutSeconds = statement.getQueryTimeout();
            return result;
        });
    }

    /** This setter writes to the database, so it belongs to the transaction. */
    private @Nullable Object setLargeObject(Call call) throws SQLException {
        return transactions.run(transactions.newWait(timeoutSeconds), session -> {
            Object result = call.on(at(session));
            state.forgetParameter(call);
            return result;
        });
    }

    /** The driver's statement on this session, in the state that the application has set. */
    private Statement at(PartitionSession session) throws SQLException {
        Placed before = prepared;
        if (before != null && before.session().equals(session)) {
            return before.statement();
        }
        Statement statement = (Statement) Objects.requireNonNull(factory.on(session.driver()));
        session.add(statement);
        try {
            state.restore(statement);
        } catch (SQLException | RuntimeException e) {
            session.close(statement);
            throw e;
        }
        timeoutSeconds = statement.getQueryTimeout();
        prepared = new Placed(statement, session);
        closeIfUnused(before);
        return statement;
    }

    private void closeIfUnused(@Nullable Placed former) throws SQLException {
        if (former != null && !former.equals(prepared) && !former.equals(executed)) {
            former.session().close(former.statement());
        }
    }

    /** However the call ends, the batch is empty afterwards, as JDBC requires. Otherwise a second try would apply it twice. */
    private @Nullable Object executeBatch(Call call) throws SQLException {
        if (!state.hasBatch()) {
            return transactions.prepare(session -> call.on(executeAt(session)));
        }
        try {
            return execute(call);
        } finally {
            state.clearBatch();
            if (prepared != null && !prepared.statement().isClosed()) {
                prepared.statement().clearBatch();
            }
        }
    }

    private @Nullable Object execute(Call call) throws SQLException {
        Wait wait = transactions.newWait(timeoutSeconds);
        List<String> sql = texts.take(call);
        waiting = wait;
        try {
            return transactions.run(wait, withParameters(sql), session -> {
                Statement statement = executeAt(session);
                Object result = transactions.isImplicit() ? executeAlone(call, statement, session) : call.on(statement);
                if (!(result instanceof ResultSet || Boolean.TRUE.equals(result))) {
                    transactions.countAsWrite();
                }
                return wrapped(result, session);
            });
        } finally {
            waiting = null;
        }
    }

    /** The driver's text of a prepared statement has its parameters filled in. */
    private List<String> withParameters(List<String> sql) {
        Placed placed = prepared;
        boolean isNeeded = factory.argument(0) instanceof String text
                && !state.hasBatch()
                && SessionChanges.dependsOnParameters(text);
        return isNeeded && placed != null ? List.of(placed.statement().toString()) : sql;
    }

    /** Returns the statement to execute. The results of an execution at a former home end here. */
    private Statement executeAt(PartitionSession session) throws SQLException {
        Statement statement = at(session);
        Placed before = executed;
        if (!Objects.equals(before, prepared)) {
            session.resultsOpened();
            executed = prepared;
            closeResults(before);
        }
        return statement;
    }

    private void closeResults(@Nullable Placed former) throws SQLException {
        if (former != null) {
            former.session().resultsClosed();
            former.session().close(former.statement());
            sessions.releaseUnneeded();
        }
    }

    /** Executes with autocommit, where the driver does not know of the transaction around the statement. */
    private @Nullable Object executeAlone(Call call, Statement statement, PartitionSession session)
            throws SQLException {
        int fetchSize = statement.getFetchSize();
        statement.setFetchSize(0); // a cursor would not outlive the transaction
        try {
            return call.on(statement);
        } catch (BatchUpdateException e) {
            throw session.hasFailedTransaction() ? withoutSuccesses(e) : e;
        } finally {
            if (!statement.isClosed()) {
                statement.setFetchSize(fetchSize);
                if (hasSentBegin(statement)) {
                    transactions.keepOpen();
                }
            }
        }
    }

    /** The server's warning shows it, so that no SQL has to be parsed. */
    private static boolean hasSentBegin(Statement statement) throws SQLException {
        for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
            if (ALREADY_IN_TRANSACTION.equals(warning.getSQLState())) {
                return true;
            }
        }
        return false;
    }

    /** The driver believes that it commits a long batch in parts, and counts those as done. Here the whole batch is rolled back. */
    private static BatchUpdateException withoutSuccesses(BatchUpdateException e) {
        long[] counts = new long[e.getLargeUpdateCounts().length];
        Arrays.fill(counts, Statement.EXECUTE_FAILED);
        BatchUpdateException corrected =
                new BatchUpdateException(e.getMessage(), e.getSQLState(), e.getErrorCode(), counts, e.getCause());
        corrected.setNextException(e.getNextException());
        return corrected;
    }

    private @Nullable Object wrapped(@Nullable Object result, PartitionSession session) {
        if (!(result instanceof ResultSet rows)) {
            return CustomerResults.noticeLargeObject(result, session);
        }
        CustomerResults results = latestResults;
        if (results == null || !results.wraps(rows)) {
            results = new CustomerResults(rows, proxy, session, transactions);
            latestResults = results;
        }
        return results.proxy();
    }

    private void cancel() throws SQLException {
        Wait wait = waiting;
        if (wait != null) {
            wait.cancel();
        }
        Placed running = executed;
        if (running != null) {
            running.statement().cancel();
        }
    }

    /** After {@code closeOnCompletion}, the driver closes the statement together with its result. */
    private boolean isClosed() throws SQLException {
        Placed results = executed;
        if (!closed
                && results != null
                && results.statement().isClosed()
                && !results.session().isBroken()) {
            close();
        }
        return closed || sessions.isClosed();
    }

    private void checkOpen() throws SQLException {
        if (isClosed()) {
            throw closed
                    ? new SQLException("the statement is closed", "55000")
                    : new SQLException("the connection is closed", "08003");
        }
    }

    private void close() throws SQLException {
        closed = true;
        Placed results = executed;
        Placed latest = prepared;
        executed = null;
        prepared = null;
        latestResults = null;
        closeIfUnused(latest);
        closeResults(results);
    }
}
