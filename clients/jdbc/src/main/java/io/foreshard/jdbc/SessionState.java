package io.foreshard.jdbc;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientConnectionException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the settings that the application's SQL has made from one session of a connection to the next, and reports what could not be carried. Row-level
 * security depends on such settings, so a connection never continues without them. The server is only asked when the session changes. Not thread-safe.
 */
final class SessionState {

    private static final Logger LOG = LoggerFactory.getLogger(SessionState.class);

    /** If there were too many names to keep, every function may have been called. */
    private static final String FUNCTION_BODIES = """
            SELECT CASE WHEN p.prosrc = '' THEN pg_catalog.pg_get_functiondef(p.oid) ELSE p.prosrc END
            FROM pg_catalog.pg_proc p, CAST(? AS text[]) called
            WHERE (lower(p.proname) = ANY (called) OR cardinality(called) >= %s)
                AND p.pronamespace::regnamespace::text NOT IN ('pg_catalog', 'information_schema', 'foreshard', 'foreshard_tables')""".formatted(SessionChanges.MAX_NAMES);

    private static final String READ = """
            SELECT name || '=' || value FROM unnest(?::text[]) name, pg_catalog.current_setting(name, true) value WHERE value IS NOT NULL
            ORDER BY name = 'role', name = 'session_authorization'""";

    /** It keeps the order of {@link #READ}, in which the role comes last, because that may lack the right to change the others. */
    private static final String WRITE = """
            SELECT pg_catalog.set_config(name, value, false)
            FROM unnest(?::text[]) setting, split_part(setting, '=', 1) name, substr(setting, length(name) + 2) value
            WHERE pg_catalog.current_setting(name, true) IS DISTINCT FROM value""";

    private static final String TEMPORARY_TABLE =
            "SELECT relname FROM pg_catalog.pg_class WHERE relnamespace = pg_catalog.pg_my_temp_schema() LIMIT 1";

    private final String customer;
    private final SessionChanges changes = new SessionChanges();

    /** The settings of the session that was left last, each as {@code name=value}. */
    private List<String> saved = List.of();

    private boolean hasWorked;
    private boolean isSaved;
    private boolean hasLostSettings;
    private boolean hasLostTables;

    SessionState(String customer) {
        this.customer = customer;
    }

    /** The application is about to work on the current session, and may rely on its state from now on. */
    void workBegins() {
        hasWorked = true;
        isSaved = false;
    }

    boolean hasWorked() {
        return hasWorked;
    }

    /** A setter of JDBC has changed the current session, so the saved values may be outdated. */
    void setterCalled() {
        isSaved = false;
    }

    /** Takes note of SQL that the application is about to send. */
    void note(String sql) {
        changes.add(sql);
    }

    /** Reads the state of a session that the connection leaves. If that fails, {@link #restore} decides whether it can do without. */
    void save(PartitionSession former) throws SQLException {
        if (!hasWorked || isSaved || former.isBroken() || !former.isIdle()) {
            return;
        }
        try {
            var unused = former.within(PartitionSession.ANSWER_MILLIS, session -> {
                addCalledFunctions(session);
                saved = ArrayQuery.run(session.driver(), READ, changes.settings());
                hasLostTables = changes.hasTemporaryTables() && hasTemporaryTable(session);
                session.end(true);
                return null;
            });
            isSaved = true;
        } catch (SQLException e) {
            LOG.warn(
                    "the settings of a session at partition {} could not be read",
                    former.location().partition(),
                    e);
            former.abort();
        }
    }

    /** Brings the connection's next session into the saved state. No other connection may have used that session. */
    void restore(PartitionSession next) throws SQLException {
        if (!hasWorked) {
            return;
        }
        if (!isSaved) {
            addCalledFunctions(next);
            hasLostSettings = !changes.settings().isEmpty();
            hasLostTables = changes.hasTemporaryTables();
            isSaved = true;
        }
        hasLostSettings |= changes.hasUnknownSettings();
        var unused = ArrayQuery.run(next.driver(), WRITE, saved);
        next.end(true);
    }

    boolean hasLoss() {
        return hasLostSettings || hasLostTables;
    }

    /** Reports lost settings at every call. Lost tables are reported once, so that the application can create them again. */
    void reportLoss() throws SQLException {
        if (hasLostSettings) {
            String cause = changes.hasUnknownSettings()
                    ? "the name of a setting was not a literal in its SQL"
                    : "its former session is lost";
            throw new SQLTransientConnectionException(
                    "the connection of customer '" + customer + "' cannot continue with its settings, because " + cause
                            + "; nothing was done, so try again on a new connection",
                    "08006");
        }
        if (hasLostTables) {
            hasLostTables = false;
            throw new SQLTransactionRollbackException(
                    "the connection of customer '" + customer + "' continues on another session, without its temporary"
                            + " tables; nothing was done, so create them and try again",
                    "40001");
        }
    }

    /** Reads the functions that were called, then those that they call, and so on. It ends, since the number of names is limited. */
    private void addCalledFunctions(PartitionSession session) throws SQLException {
        Set<String> read = new HashSet<>();
        while (read.addAll(changes.calls())) {
            ArrayQuery.run(session.driver(), FUNCTION_BODIES, read).forEach(changes::add);
        }
    }

    private static boolean hasTemporaryTable(PartitionSession session) throws SQLException {
        try (PreparedStatement query = session.driver().prepareStatement(TEMPORARY_TABLE);
                ResultSet tables = query.executeQuery()) {
            return tables.next();
        }
    }
}
