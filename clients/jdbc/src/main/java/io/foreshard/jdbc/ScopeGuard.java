package io.foreshard.jdbc;

import static io.foreshard.jdbc.ScopeMismatches.INVALID_TRANSACTION_STATE;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.TransactionState;

/**
 * Watches one connection for statements inside the scope of another customer. A scope that has obtained no connection can only send its customer's work
 * through this one. If a write then changes no row of a table with the fence, the rows are presumably in another partition, and the rest of the transaction must not be committed
 * without them. Not thread-safe.
 */
final class ScopeGuard {

    private static final String FAIL = "DO $$BEGIN RAISE invalid_transaction_state"
            + " USING MESSAGE = 'a write inside the scope of another customer has missed its rows'; END$$";
    private static final String CHANGED_ROWS = """
            SELECT coalesce(sum(changed), 0)::bigint, coalesce(sum(changed) FILTER (WHERE relid IN (
                SELECT tgrelid FROM pg_catalog.pg_trigger WHERE tgname = 'zz_foreshard_row')), 0)::bigint
            FROM (SELECT relid, n_tup_ins + n_tup_upd + n_tup_del AS changed FROM pg_catalog.pg_stat_xact_user_tables) tables
            HAVING pg_catalog.current_setting('track_counts')::boolean""";

    /** A view, or a name that is not found, may lead to a table with the fence, and so counts as one. */
    private static final String FENCED_TABLES = """
            SELECT name FROM unnest(?::text[]) name WHERE NOT EXISTS (
                SELECT FROM pg_catalog.pg_class c WHERE c.oid = pg_catalog.to_regclass(name) AND NOT c.relhasrules
                    AND NOT EXISTS (SELECT FROM pg_catalog.pg_trigger WHERE tgrelid = c.oid AND tgname = 'zz_foreshard_row'))""";

    private final @Nullable String customer;
    private final ScopeMismatches mismatches;
    private final Supplier<@Nullable CustomerScope> scopes;

    /** Why the open transaction was made to fail. */
    private @Nullable SQLException refusal;

    private record ChangedRows(long inAllTables, long inFencedTables) {}

    /** One call of a method {@code execute...}. */
    @FunctionalInterface
    interface Execution {
        @Nullable
        Object run() throws SQLException;
    }

    /**
     * @param customer null for a connection that was obtained without one
     * @param scopes returns the calling thread's scope, or null if it has none or that does not matter
     */
    ScopeGuard(@Nullable String customer, ScopeMismatches mismatches, Supplier<@Nullable CustomerScope> scopes) {
        this.customer = customer;
        this.mismatches = mismatches;
        this.scopes = scopes;
    }

    private @Nullable CustomerScope foreignScope() {
        CustomerScope scope = scopes.get();
        return scope == null || scope.customer().equals(customer) ? null : scope;
    }

    private String mismatch(CustomerScope scope) {
        return "this thread works for customer '" + scope.customer() + "', but the connection "
                + (customer == null
                        ? "was obtained without a customer: open the scope before the transaction begins"
                        : "for customer '" + customer
                                + "': a transaction serves one customer, so begin a new one inside the scope");
    }

    /** Refuses or logs a statement that is about to run inside the scope of another customer. */
    void reportMismatch() throws SQLException {
        CustomerScope scope = foreignScope();
        if (scope != null) {
            mismatches.report(mismatch(scope));
        }
    }

    /** Whether a write that the thread executes now has to change a row. */
    boolean checksWrites() {
        return checkedScope() != null;
    }

    private @Nullable CustomerScope checkedScope() {
        CustomerScope scope = foreignScope();
        return scope != null && !scope.hasConnection() && mismatches.refusesMissedWrites() ? scope : null;
    }

    /**
     * Executes a statement, and makes its transaction fail if it is a write that has missed its rows.
     *
     * @param texts the statement's SQL, or that of each entry of a plain statement's batch
     */
    @Nullable
    Object execute(BaseConnection connection, Statement statement, List<String> texts, Execution execution)
            throws SQLException {
        CustomerScope scope = checkedScope();
        if (scope == null || texts.isEmpty()) {
            return execution.run();
        }
        List<SqlWrites> writes = texts.stream()
                .map(text -> SqlWrites.of(text, connection.getStandardConformingStrings()))
                .toList();
        List<String> committedUnseen = writes.stream()
                .filter(SqlWrites::isCommittedUnseen)
                .flatMap(write -> write.tables().stream())
                .toList();
        if (countFenced(connection, committedUnseen) > 0) {
            throw refuse(connection, scope, "the statement would commit its write before that can be checked");
        }
        SqlWrites first = writes.get(0);
        Optional<ChangedRows> before = first.tables().isEmpty() || first.isInResult() || first.isCommittedUnseen()
                ? Optional.empty()
                : changedRows(connection);
        Object result = run(execution, scope);
        boolean missed = before.isPresent() && hasChangedTooFew(connection, before.get(), first.tables());
        if (missed || countFenced(connection, missedTables(result, statement, writes)) > 0) {
            throw refuse(connection, scope, "a write has changed no row");
        }
        return result;
    }

    /** The fence refuses the scope's new rows here. Its error asks the application to try again, which would not help. */
    private @Nullable Object run(Execution execution, CustomerScope scope) throws SQLException {
        try {
            return execution.run();
        } catch (SQLException e) {
            if (!FenceFunction.isElsewhere(e)) {
                throw e;
            }
            refusal = new SQLException(mismatch(scope), INVALID_TRANSACTION_STATE, e);
            throw refusal;
        }
    }

    private static boolean hasChangedTooFew(BaseConnection connection, ChangedRows before, List<String> tables)
            throws SQLException {
        Optional<ChangedRows> after = changedRows(connection);
        return after.isPresent()
                && after.get().inAllTables() - before.inAllTables() < tables.size()
                && after.get().inFencedTables() - before.inFencedTables() < countFenced(connection, tables);
    }

    private static int countFenced(BaseConnection connection, List<String> tables) throws SQLException {
        return ArrayQuery.run(connection, FENCED_TABLES, tables).size();
    }

    /** The server's count for the open transaction. It is empty if the server keeps none, or if each statement is committed by itself. */
    private static Optional<ChangedRows> changedRows(BaseConnection connection) throws SQLException {
        if (connection.getAutoCommit() && connection.getTransactionState() == TransactionState.IDLE) {
            return Optional.empty();
        }
        try (Statement query = connection.createStatement();
                ResultSet sum = query.executeQuery(CHANGED_ROWS)) {
            return sum.next() ? Optional.of(new ChangedRows(sum.getLong(1), sum.getLong(2))) : Optional.empty();
        }
    }

    /** Returns the tables in which the result shows no change, without consuming it. The entries of a prepared statement's batch share one text. */
    private static List<String> missedTables(@Nullable Object result, Statement statement, List<SqlWrites> writes)
            throws SQLException {
        long[] counts = counts(result, statement);
        List<String> missed = new ArrayList<>();
        for (int i = 0; i < counts.length; i++) {
            SqlWrites entry = writes.get(Math.min(i, writes.size() - 1));
            if (counts[i] == 0 && entry.isInResult()) {
                missed.addAll(entry.tables());
            }
        }
        return missed;
    }

    private static long[] counts(@Nullable Object result, Statement statement) throws SQLException {
        if (result instanceof long[] batch) {
            return batch;
        } else if (result instanceof int[] batch) {
            return Arrays.stream(batch).asLongStream().toArray();
        } else if (result instanceof Number count) {
            return new long[] {count.longValue()};
        } else if (Boolean.FALSE.equals(result)) {
            return new long[] {statement.getUpdateCount()};
        }
        ResultSet returned = result instanceof ResultSet rows ? rows : statement.getResultSet();
        return new long[] {returned.isBeforeFirst() ? 1 : 0};
    }

    /** The transaction fails in the server, so that no way of committing it is left. */
    private SQLException refuse(BaseConnection connection, CustomerScope scope, String why) throws SQLException {
        SQLException refused = new SQLException(mismatch(scope) + " (" + why + ")", INVALID_TRANSACTION_STATE);
        if (connection.getTransactionState() == TransactionState.OPEN) {
            refusal = refused;
            try {
                connection.execSQLUpdate(FAIL);
            } catch (SQLException expected) {
                refused.setNextException(expected);
            }
            // With the option autosave, the driver has undone the failure.
            if (connection.getTransactionState() != TransactionState.FAILED) {
                connection.abort(Runnable::run);
            }
        }
        return refused;
    }

    /**
     * Call it when a transaction is about to end. The driver rolls a failed transaction back in silence, even if it is asked to commit.
     *
     * @return the error for a commit, or null if no refusal has made the transaction fail
     */
    @Nullable
    SQLException takeRefusal(boolean hasFailed) {
        SQLException cause = refusal;
        refusal = null;
        return cause == null || !hasFailed
                ? null
                : new SQLException(
                        "the transaction was rolled back: " + cause.getMessage(), INVALID_TRANSACTION_STATE, cause);
    }
}
