package io.foreshard.partitions.postgres;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.PartitionOptions;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** What PostgreSQL's errors mean to a caller of the store, by SQLSTATE. */
public final class PostgresFailures {

    /** The server gave up and rolled back: cancelled at its timeout, deadlock, serialization, fail-over, resources. */
    private static final Set<String> ROLLED_BACK =
            Set.of("57014", "55P03", "40P01", "40001", "25006", "53000", "53100", "53200", "53300", "53400");

    /** Of a standby, or of a server that was made read-only: nothing was written, and another connection may do better. */
    private static final String READ_ONLY = "25006";

    /** A server that ends sessions because a transaction took too long or idled. */
    private static final Set<String> SESSION_ENDED = Set.of("25P03", "25P04");

    /** Schema, table or function. */
    private static final Set<String> MISSING = Set.of("3F000", "42P01", "42883");

    /** It does not take connections now: starting, stopping, recovering. */
    static final String CANNOT_CONNECT_NOW = "57P03";

    private static final String UNABLE_TO_CONNECT = "08001";

    private static final String REJECTED = "08004";

    /** A table group cannot show that a move or a deletion is safe. */
    private static final String UNSAFE = "FS006";

    /** The store has a receipt of the batch, or of a later one. It has rolled this call back, which says nothing about the batch. */
    private static final String OLD_BATCH = "FS008";

    static final String NO_PRIVILEGE = "42501";

    /** The class of violated constraints, whose detail names the row. */
    private static final String VIOLATION = "23";

    /** They are for a duplicate value, and for a foreign key. */
    private static final Map<String, String> REMEDIES = Map.of(
            "23505",
            "; change the value in one of the partitions, or if both rows mean the same shared thing, give them the same primary key",
            "23503",
            "; if the referenced row is missing, it has to be in every partition under the same id, so copy it, or list its table under shared:");

    /** The detail may hold a whole row. */
    private static final int MAX_DETAIL_CHARS = 200;

    private PostgresFailures() {}

    /** Before a statement was sent. */
    static StoreException connecting(PartitionOptions options, SQLException failure) {
        String state = rootState(failure);
        if (isPoolFull(failure) || ROLLED_BACK.contains(state)) {
            return exception(Code.OVERLOADED, options, "gives no connection", failure);
        }
        if (state.startsWith("28") || state.startsWith("3D") || state.startsWith("42")) {
            return exception(Code.BROKEN, options, "refuses us; check user, password and database", failure);
        }
        if (REJECTED.equals(state)) {
            return exception(Code.UNREACHABLE, options, "rejects the connection; check the password and TLS", failure);
        }
        return exception(Code.UNREACHABLE, options, "cannot be reached; is it running?", failure);
    }

    /** Returns whether a login has failed because no server takes connections at present, rather than because it was refused. */
    static boolean isServerAway(SQLException failure) {
        String state = rootState(failure);
        return UNABLE_TO_CONNECT.equals(state) || CANNOT_CONNECT_NOW.equals(state);
    }

    /** The pool attaches the failure of its last attempt to connect, if one has ended. */
    public static boolean isPoolFull(Throwable failure) {
        return failure instanceof SQLTransientConnectionException && failure.getCause() == null;
    }

    /** Returns whether this link of a chain of causes is a timeout of the login, or of the wait for the pool. */
    public static boolean isTimeout(Throwable cause) {
        return cause instanceof SQLTimeoutException || isPoolFull(cause);
    }

    /** Returns whether the server has not answered a statement in time. It may still be working on it. */
    static boolean isSocketTimeout(SQLException failure) {
        return failure.getCause() instanceof SocketTimeoutException;
    }

    /** After a statement was sent. A read has no effect, so one that got no answer just did not reach it. */
    public static StoreException answering(PartitionOptions options, boolean reads, SQLException failure) {
        String state = rootState(failure);
        if (ROLLED_BACK.contains(state)) {
            return exception(Code.OVERLOADED, options, "gave up", failure);
        }
        if (SynchronousCommits.UNCONFIRMED.equals(state)) {
            return exception(Code.OUTCOME_UNKNOWN, options, "has no confirmation from its standby", failure);
        }
        if (OLD_BATCH.equals(state)) {
            return exception(Code.OUTCOME_UNKNOWN, options, "refuses", failure);
        }
        if (CANNOT_CONNECT_NOW.equals(state) || neverConnected(failure)) {
            return exception(Code.UNREACHABLE, options, "cannot be reached; is it running?", failure);
        }
        if (isConnectionFailure(state)) {
            return exception(reads ? Code.UNREACHABLE : Code.OUTCOME_UNKNOWN, options, "did not answer", failure);
        }
        if (UNSAFE.equals(state)) {
            return exception(Code.BROKEN, options, "refuses", failure);
        }
        if (NO_PRIVILEGE.equals(state)) {
            return exception(Code.BROKEN, options, missingRight(options, failure), failure);
        }
        String what = !MISSING.contains(state)
                ? "failed"
                : reason(failure).contains("foreshard_tables")
                        ? "has no fence for its tables, or an earlier one; run foreshard tables install"
                        : String.valueOf(failure.getMessage()).contains("foreshard_tables")
                                ? "cannot run a function of the application; give it a SET search_path"
                                : "lacks its tables; run foreshard init";
        return exception(Code.BROKEN, options, what, failure);
    }

    /** After the login, the only right on a database that Foreshard needs is that to create its schemas. */
    private static String missingRight(PartitionOptions options, SQLException failure) {
        if (String.valueOf(failure.getMessage()).contains("permission denied for database")) {
            return "lacks a right, which the database's owner gives with GRANT CREATE ON DATABASE \"%s\" TO \"%s\""
                    .formatted(options.database(), options.user().orElse("USER"));
        }
        return "lacks a right, which a GRANT to its user gives";
    }

    /** Whether the connection is no good any more, so that another one may do better. */
    public static boolean isConnectionFailure(SQLException failure) {
        return isConnectionFailure(rootState(failure));
    }

    /** Returns whether the store has failed because its server takes no writes. */
    public static boolean isReadOnly(StoreException failure) {
        return failure.getCause() instanceof SQLException cause && isReadOnly(cause);
    }

    static boolean isReadOnly(SQLException failure) {
        return READ_ONLY.equals(rootState(failure));
    }

    private static boolean isConnectionFailure(String state) {
        return state.isEmpty() || state.startsWith("08") || state.startsWith("57P") || SESSION_ENDED.contains(state);
    }

    private static boolean neverConnected(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(cause -> cause instanceof ConnectException
                        || cause instanceof UnknownHostException
                        || cause instanceof NoRouteToHostException);
    }

    private static String rootState(SQLException failure) {
        String state = failure.getSQLState();
        Throwable cause = failure.getCause();
        while (cause instanceof SQLException inner) {
            state = inner.getSQLState() == null ? state : inner.getSQLState();
            cause = inner.getCause();
        }
        return state == null ? "" : state;
    }

    private static StoreException exception(Code code, PartitionOptions options, String what, SQLException failure) {
        return options.failure(code, what + ": " + reason(failure), failure);
    }

    /** What went wrong, in one line. */
    public static String reason(SQLException failure) {
        Throwable innermost = failure;
        while (innermost.getCause() instanceof SQLException inner) {
            innermost = inner;
        }
        ServerErrorMessage server = innermost instanceof PSQLException answer ? answer.getServerErrorMessage() : null;
        String state = rootState(failure);
        if (server != null && UNSAFE.equals(state)) {
            return oneLine(server.getMessage());
        }
        if (server != null && state.startsWith(VIOLATION) && server.getDetail() != null) {
            String violation =
                    oneLine(server.getMessage() + ": " + Ascii.truncate(server.getDetail(), MAX_DETAIL_CHARS, "…"));
            if ("ExecFindPartition".equals(server.getRoutine())) {
                return violation + " Create that partition here, or a DEFAULT one.";
            }
            return REMEDIES.containsKey(state) ? violation.replaceFirst("\\.$", "") + REMEDIES.get(state) : violation;
        }
        Throwable cause = innermost.getCause();
        return String.valueOf(innermost.getMessage()).lines().findFirst().orElse("no reason given")
                + (cause == null || cause instanceof ConnectException ? "" : " " + cause.getMessage());
    }

    private static String oneLine(@Nullable String text) {
        return String.valueOf(text).replaceAll("\\p{Cntrl}", " ");
    }
}
