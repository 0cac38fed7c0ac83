package io.foreshard.partitions.postgres;

import com.google.common.reflect.Reflection;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

/**
 * Makes success mean that the synchronous standby has the commit. PostgreSQL commits locally first, and then waits for the standby. If that wait is cancelled,
 * it reports success with a warning. If the session ends, the commit becomes visible, and a repetition that only reads it would wait for nothing.
 */
public final class SynchronousCommits {

    /**
     * Makes the commit of its transaction wait until the standby has all earlier commits. Only a transaction that has written to the log waits. A message needs
     * no right on any table, and is taken back so that no logical subscriber gets it.
     */
    public static final String AWAIT_STANDBY = "DO $$ BEGIN IF current_setting('synchronous_standby_names') <> '' THEN"
            + " BEGIN PERFORM pg_logical_emit_message(true, 'foreshard', ''); RAISE EXCEPTION 'taken back';"
            + " EXCEPTION WHEN raise_exception THEN NULL; END; END IF; END $$";

    /** The standard's "statement completion unknown". */
    static final String UNCONFIRMED = "40003";

    /** The warning has no SQLSTATE of its own, and its text is in the server's language. */
    private static final String WAITING_ROUTINE = "SyncRepWaitForLSN";

    private SynchronousCommits() {}

    /** Returns once the standby has everything that is committed, or immediately if the server has no synchronous standby. */
    static void awaitStandby(Connection connection) throws SQLException {
        try {
            Statements.run(connection, AWAIT_STANDBY);
        } catch (SQLException e) {
            // Any other code would claim that the caller's work was rolled back too.
            throw PostgresFailures.isConnectionFailure(e) ? e : new SQLException(e.getMessage(), UNCONFIRMED);
        }
    }

    /** Returns a connection whose commits and statements fail with {@link #UNCONFIRMED} if their wait for the standby was cancelled. */
    static Connection checked(Connection connection) {
        return Reflection.newProxy(Connection.class, (proxy, method, arguments) -> {
            Object result = invoke(connection, method, arguments);
            if (result instanceof Statement statement) {
                return checked(method.getReturnType(), statement);
            }
            if (method.getName().equals("commit")) {
                SQLWarning warnings = connection.getWarnings();
                connection.clearWarnings();
                requireConfirmed(warnings);
            }
            return result;
        });
    }

    private static Object checked(Class<?> type, Statement statement) {
        return Reflection.newProxy(type, (proxy, method, arguments) -> {
            Object result = invoke(statement, method, arguments);
            if (method.getName().startsWith("execute")) {
                requireConfirmed(statement.getWarnings());
            }
            return result;
        });
    }

    private static @Nullable Object invoke(Object target, Method method, @Nullable Object[] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private static void requireConfirmed(@Nullable SQLWarning first) throws SQLException {
        for (SQLWarning warning = first; warning != null; warning = warning.getNextWarning()) {
            ServerErrorMessage message = warning instanceof PSQLWarning known ? known.getServerErrorMessage() : null;
            if (message != null && WAITING_ROUTINE.equals(message.getRoutine())) {
                throw new SQLException(message.getMessage(), UNCONFIRMED);
            }
        }
    }
}
