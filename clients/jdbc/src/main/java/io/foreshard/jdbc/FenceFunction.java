package io.foreshard.jdbc;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.Set;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** The function {@code foreshard_tables.enter} of a partition, which admits a transaction to a customer, and its errors. */
final class FenceFunction {

    /** Changes with every start of the server, and differs between its databases. The sidecars ask for the same text. */
    private static final String INCARNATION =
            "concat((extract(epoch FROM pg_catalog.pg_postmaster_start_time()) * 1000000)::bigint, '/',"
                    + " (SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database()))";

    private static final String ENTER =
            "SELECT pg_catalog.pg_is_in_recovery(), " + INCARNATION + ", foreshard_tables.enter(?, ?)";
    private static final Set<String> TEMPORARY = Set.of("FS002", "40001", "40P01", "55P03");
    private static final Set<String> NOT_INSTALLED = Set.of("3F000", "42704", "42883");

    private FenceFunction() {}

    /** What a refused transaction can do. */
    enum Refusal {
        /** Begin at the customer's present home, or on another connection. */
        ELSEWHERE,
        /** Begin again here: the customer is being moved. */
        WAIT,
        FINAL
    }

    /**
     * Begins a transaction and admits it, in one round trip. With autocommit it begins by SQL, so that the driver stays in the mode that the
     * application has chosen.
     */
    static void enter(PartitionSession session, HomeCache homes, String customer, Wait wait) throws SQLException {
        boolean begin = session.driver().getAutoCommit() && session.isIdle();
        try (PreparedStatement enter = session.driver().prepareStatement(begin ? "BEGIN; " + ENTER : ENTER)) {
            enter.setString(1, homes.group());
            enter.setString(2, customer);
            wait.running(enter);
            if (!enter.execute()) {
                var _ = enter.getMoreResults();
            }
            ResultSet entered = enter.getResultSet();
            requirePrimary(session, entered);
            homes.verdicts().admit(session, entered.getString(2));
        } catch (SQLException e) {
            throw explained(e, session);
        } finally {
            wait.running(null);
        }
    }

    /**
     * A standby may not know yet that the customer has left, and no move waits for its transactions. The driver's {@code targetServerType}
     * would not do: it does not see past a pooler, and it takes a primary for a standby if the role is read-only by default.
     */
    private static void requirePrimary(PartitionSession session, ResultSet entered) throws SQLException {
        if (entered.next() && entered.getBoolean(1)) {
            session.abort();
            throw new SQLException(
                    "the server of partition " + session.location().partition() + " is a standby; expected the primary",
                    "57P03");
        }
    }

    private static SQLException explained(SQLException e, PartitionSession session) {
        if (!NOT_INSTALLED.contains(String.valueOf(e.getSQLState()))) {
            return e;
        }
        return new SQLException(
                "partition " + session.location().partition()
                        + " has no fence for its tables: run foreshard tables install",
                e.getSQLState(),
                e);
    }

    static Refusal refusal(SQLException e) {
        if (TEMPORARY.contains(String.valueOf(e.getSQLState()))) {
            return Refusal.WAIT;
        }
        return isElsewhere(e) || isUnreachable(e) ? Refusal.ELSEWHERE : Refusal.FINAL;
    }

    /** Whether the fence has refused a customer who lives in another partition. */
    private static boolean isElsewhere(SQLException e) {
        return "FS001".equals(e.getSQLState());
    }

    /** Whether the partition, or the sidecar that names it, could not be reached. */
    static boolean isUnreachable(SQLException e) {
        String state = String.valueOf(e.getSQLState());
        return state.startsWith("08") || state.startsWith("57P") || e instanceof SQLTransientConnectionException;
    }

    /** The partition that a refusal names, or empty. */
    static String successor(SQLException e) {
        ServerErrorMessage message = e instanceof PSQLException refused ? refused.getServerErrorMessage() : null;
        String detail = message == null ? null : message.getDetail();
        return detail == null ? "" : detail;
    }
}
