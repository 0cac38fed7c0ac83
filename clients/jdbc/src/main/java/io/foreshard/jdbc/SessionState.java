package io.foreshard.jdbc;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientConnectionException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the settings that the application's SQL has made from one session of a connection to the next, and reports what could not be carried. Row-level
 * security depends on such settings, so a connection never continues without them. The server is only asked when the session changes. Not thread-safe.
 */
final class SessionState {

    private static final Logger LOG = LoggerFactory.getLogger(SessionState.class);

    private static final String READ = """
            SELECT name || '=' || value FROM unnest(?::text[]) name, pg_catalog.current_setting(name, true) value WHERE value IS NOT NULL
            ORDER BY name = 'session_authorization'""";

    /** It keeps the order, in which the role comes last, because that may lack the right to change the others. */
    private static final String WRITE = """
            SELECT pg_catalog.set_config(name, value, false)
            FROM unnest(?::text[]) setting, split_part(setting, '=', 1) name, substr(setting, length(name) + 2) value
            WHERE pg_catalog.current_setting(name, true) IS DISTINCT FROM value""";

    /** It returns null if the session has no temporary table. */
    private static final String HAS_TEMPORARY_ROWS = """
            SELECT bool_or(pg_catalog.pg_relation_size(oid) > 0) FROM pg_catalog.pg_class
            WHERE relnamespace = pg_catalog.pg_my_temp_schema() AND relkind NOT IN ('i', 'I', 'S')""";

    private static final String HOLDS_LOCKS =
            "SELECT FROM pg_catalog.pg_locks WHERE locktype = 'advisory' AND pid = pg_catalog.pg_backend_pid()";

    private static final Pattern NAMES_A_TABLE = Pattern.compile("(?i)\\b(?:from|into|update|table)\\b");

    private static final Pattern ROLLS_BACK = Pattern.compile("(?im)(?:^|;|\\*/)\\s*+(?:rollback|abort)\\b");

    private static final Pattern CONTINUES_AFTER_ROLLBACK =
            Pattern.compile(ROLLS_BACK.pattern() + "[^;]*+;[\\s;]*+\\S");

    private enum LostTables {
        NONE,
        EMPTY,
        WITH_ROWS
    }

    private final String customer;
    private final SessionChanges changes = new SessionChanges();
    private final UnseenSettings unseen;
    private final Set<String> lostSettings = new HashSet<>();

    /** The lost settings that the open transaction has made again. */
    private final Set<String> uncommittedSettings = new HashSet<>();

    /** The settings of the session that was left last, each as {@code name=value}. */
    private List<String> saved = List.of();

    private boolean hasWorked;
    private boolean isSaved;
    private boolean hasLostUnknownSettings;
    private boolean hasLostLocks;
    private LostTables lostTables = LostTables.NONE;

    SessionState(String customer, Pools pools) {
        this.customer = customer;
        this.unseen = new UnseenSettings(pools);
    }

    /**
     * The application is about to work on this session, and may rely on its state from now on.
     *
     * @param sql what the work sends, as far as that is known
     * @throws SQLException a transient one if the work may need state that was lost
     */
    void workBegins(PartitionSession session, List<String> sql) throws SQLException {
        requireLocks();
        if (hasLostSettings() || lostTables != LostTables.NONE) {
            SessionChanges next = new SessionChanges();
            sql.forEach(next::add);
            CatalogCode.addCalledFunctions(session, next);
            requireTables(next);
            requireSettings(next, sql);
        }
        if (!uncommittedSettings.isEmpty()
                && (session.hasFailedTransaction() || sql.stream().anyMatch(ROLLS_BACK.asPredicate()))) {
            rolledBack();
            if (CONTINUES_AFTER_ROLLBACK.matcher(String.join(";", sql)).find()) {
                throw cannotContinue("the statements after a rollback would lack them");
            }
        }
        sql.forEach(changes::add);
        hasWorked = true;
        isSaved = false;
    }

    void committed() {
        uncommittedSettings.clear();
    }

    /** A rollback, also one to a savepoint, may have undone what the application has made again. */
    void rolledBack() {
        lostSettings.addAll(uncommittedSettings);
        uncommittedSettings.clear();
    }

    boolean hasWorked() {
        return hasWorked;
    }

    /** A setter of JDBC has changed the current session, so the saved values may be outdated. */
    void setterCalled() {
        isSaved = false;
    }

    /** Reads the state of a session that the connection leaves. If that fails, {@link #restore} decides whether it can do without. */
    void save(PartitionSession former) throws SQLException {
        if (!hasWorked || isSaved || former.isBroken() || !former.isIdle()) {
            return;
        }
        try {
            var _ = former.within(PartitionSession.ANSWER_MILLIS, session -> {
                readSettings(session);
                if (changes.hasTemporaryTables() && lostTables == LostTables.NONE) {
                    lostTables = temporaryTablesOf(session);
                }
                hasLostLocks |= changes.hasSessionLocks() && holdsLocks(session);
                session.end(true);
                return null;
            });
            isSaved = true;
            if (hasLostLocks) {
                // In its pool, the session would keep the locks for ever.
                former.abort();
            }
        } catch (SQLException e) {
            LOG.warn(
                    "the settings of a session at partition {} could not be read",
                    former.location().partition(),
                    e);
            former.abort();
        }
    }

    private void readSettings(PartitionSession session) throws SQLException {
        CatalogCode.addCalledFunctions(session, changes);
        SessionChanges implicit = CatalogCode.implicitChanges(session);
        Set<String> names = new HashSet<>(changes.settings());
        names.addAll(implicit.settings());
        saved = ArrayQuery.run(session.driver(), READ, names);
        if (session.isExposed() || implicit.hasUnreadableCode() || implicit.hasUnknownSettings()) {
            changes.addUnreadableCode();
        }
        if (changes.hasUnreadableCode()) {
            unseen.readFrom(session, changes.settingsThatAreRead());
        }
    }

    /** The connection has borrowed its next session, and has not changed it yet. */
    void borrowed(PartitionSession next) throws SQLException {
        unseen.noteUnused(next);
    }

    /** Brings the connection's next session into the saved state. No other connection may have used that session. */
    void restore(PartitionSession next) throws SQLException {
        if (!hasWorked) {
            return;
        }
        if (!isSaved) {
            CatalogCode.addCalledFunctions(next, changes);
            lostSettings.addAll(changes.settings());
            lostTables = changes.hasTemporaryTables() ? LostTables.WITH_ROWS : LostTables.NONE;
            hasLostLocks |= changes.hasSessionLocks();
            saved = List.of();
            unseen.forget();
            isSaved = true;
        }
        hasLostUnknownSettings |= changes.hasUnknownSettings();
        List<String> settings = Stream.concat(unseen.prepare(next).stream(), saved.stream())
                .sorted(Comparator.comparing(setting -> setting.startsWith("role=")))
                .toList();
        var _ = ArrayQuery.run(next.driver(), WRITE, settings);
        next.end(true);
    }

    boolean hasLostSettings() {
        return hasLostUnknownSettings || !lostSettings.isEmpty();
    }

    /** An application may make its settings anew in each transaction, with one statement or with several. Nothing else runs until all are made. */
    private void requireSettings(SessionChanges next, List<String> sql) throws SQLException {
        boolean makesAll = next.settings().containsAll(lostSettings);
        boolean onlyMakesSome = !next.settings().isEmpty() && sql.stream().noneMatch(NAMES_A_TABLE.asPredicate());
        if (hasLostUnknownSettings || !(makesAll || onlyMakesSome)) {
            throw cannotContinue(
                    hasLostUnknownSettings ? "the name of one was computed" : "its former session is lost");
        }
        next.settings().stream().filter(lostSettings::contains).forEach(uncommittedSettings::add);
        lostSettings.removeAll(next.settings());
    }

    private SQLException cannotContinue(String cause) {
        return new SQLTransientConnectionException(
                "the connection of customer '" + customer + "' cannot continue with its settings, because " + cause
                        + "; nothing was done, so try again on a new connection",
                "08006");
    }

    /** The loss is reported once, so that the application can take the locks again. */
    private void requireLocks() throws SQLException {
        if (hasLostLocks) {
            hasLostLocks = false;
            throw new SQLTransactionRollbackException(
                    "the connection of customer '" + customer + "' continues on another session, without its advisory"
                            + " locks; nothing was done, so take them again, or use pg_advisory_xact_lock",
                    "40001");
        }
    }

    private static boolean holdsLocks(PartitionSession session) throws SQLException {
        try (PreparedStatement query = session.driver().prepareStatement(HOLDS_LOCKS);
                ResultSet locks = query.executeQuery()) {
            return locks.next();
        }
    }

    /** The loss is reported once, so that the application can create the tables again. */
    private void requireTables(SessionChanges next) throws SQLException {
        LostTables lost = lostTables;
        lostTables = LostTables.NONE;
        if (lost == LostTables.WITH_ROWS || (lost == LostTables.EMPTY && !next.hasTemporaryTables())) {
            throw new SQLTransactionRollbackException(
                    "the connection of customer '" + customer + "' continues on another session, without its temporary"
                            + " tables; nothing was done, so create them and try again",
                    "40001");
        }
    }

    private static LostTables temporaryTablesOf(PartitionSession session) throws SQLException {
        try (PreparedStatement query = session.driver().prepareStatement(HAS_TEMPORARY_ROWS);
                ResultSet tables = query.executeQuery()) {
            if (!tables.next() || tables.getObject(1) == null) {
                return LostTables.NONE;
            }
            return tables.getBoolean(1) ? LostTables.WITH_ROWS : LostTables.EMPTY;
        }
    }
}
