package io.foreshard.partitions.tables;

import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresFailures;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.SearchPath;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.partitions.postgres.VersionedSql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Puts the fence of a table group on the tables of one partition, and takes it off. Thread-safe; calls block. */
public final class TableGroupInstallation implements AutoCloseable {

    private static final String LOCK_TIMEOUT = "SET LOCAL lock_timeout = '5s'";

    /** A session of psql lacks the settings that those of the pool have. */
    private static final String SCRIPT_SETTINGS =
            "SET LOCAL standard_conforming_strings = on; SET LOCAL quote_all_identifiers = off;\n"
                    + SearchPath.RESTRICT_TRANSACTION;

    /** All groups of a database share one schema, whose objects two transactions cannot replace at once. */
    private static final String ONE_AT_A_TIME = "DO $$ BEGIN PERFORM pg_advisory_xact_lock(1179861074, -2); END $$;\n";

    /** The copies of large customers hold the tables for long, and may follow each other without a gap. This lets them end, and new ones wait. */
    private static final String AFTER_COPIES =
            "SET LOCAL lock_timeout = '1min';\nDO $$ BEGIN PERFORM pg_advisory_xact_lock(" + RowTransfer.COPIES_LOCK
                    + "); END $$;\n" + LOCK_TIMEOUT + ";\n";

    private static final String NOT_SUPPORTED = "0A000";

    private static final String INSTALLED = "to_regclass('foreshard_tables.table_group') IS NOT NULL";

    /** It asks the catalog for the tables, so that a fence can be removed without being installed again first. */
    private static final String REMOVAL = """
            SELECT foreshard_tables.release_tables(:group);
            DO $$ DECLARE v_table regclass; BEGIN
                FOR v_table IN SELECT c.oid FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid AND a.attname = 'table_group'
                    WHERE c.relnamespace = 'foreshard_tables'::regnamespace AND c.relkind = 'r' ORDER BY c.oid
                LOOP
                    EXECUTE format('DELETE FROM %s WHERE table_group = %L', v_table, :group);
                END LOOP;
            END $$;
            DELETE FROM foreshard_tables.table_group WHERE name = :group;
            """;

    /** The schema stays if a view, a policy or a function of the application uses it, because those would be dropped with it. */
    private static final String DROP_UNUSED = """
            DO $$ BEGIN
                IF NOT EXISTS (SELECT FROM foreshard_tables.table_group) AND NOT EXISTS (
                    SELECT FROM pg_depend d, pg_identify_object(d.classid, d.objid, 0) o
                    WHERE d.deptype = 'n' AND o.identity !~ '(^| on )foreshard_tables[.]' AND (d.refclassid, d.refobjid) IN (
                        SELECT tableoid, oid FROM pg_proc WHERE pronamespace = 'foreshard_tables'::regnamespace
                        UNION ALL SELECT tableoid, oid FROM pg_class
                        WHERE relnamespace = 'foreshard_tables'::regnamespace AND relname IN ('away', 'old_row', 'unpacked_row')))
                THEN DROP SCHEMA foreshard_tables CASCADE; END IF;
            END $$;
            """;

    private static final String AWAY = """
            SELECT count(*) FROM foreshard_tables.owner o JOIN foreshard_tables.table_group g ON g.name = o.table_group
            WHERE g.name = ? AND (o.role IN ('FROZEN', 'SHADOW', 'PREPARED') OR o.role = CASE WHEN g.home = g.partition THEN 'RELEASED' ELSE 'OWNER' END)
            """;

    private static final String FORGET =
            "DELETE FROM foreshard_tables.owner WHERE table_group = ? AND customer NOT IN (SELECT unnest(?))";

    private final PartitionOptions options;
    private final TableGroupConfiguration group;
    private final String mover;
    private final PostgresPool pool;

    /**
     * @param options of the partition, with the user who owns the tables
     * @param mover the role that the executors use there
     */
    public TableGroupInstallation(PartitionOptions options, TableGroupConfiguration group, String mover) {
        this.options = options.withMaximumConnections(1);
        this.group = group;
        this.mover = mover;
        this.pool = new PostgresPool(this.options);
    }

    private String settings(Connection connection) throws SQLException {
        return GroupSettings.of(connection, group, mover);
    }

    public String group() {
        return group.name();
    }

    /** The SQL that {@link #install} runs, for psql. */
    public String script(Optional<PartitionId> home) {
        return script(installation(home));
    }

    private static String script(List<String> transactions) {
        return transactions.stream()
                .map(sql -> "BEGIN;\n" + LOCK_TIMEOUT + ";\n" + SCRIPT_SETTINGS + ";\n" + sql + "COMMIT;\n")
                .collect(Collectors.joining());
    }

    private List<String> installation(Optional<PartitionId> home) {
        String arguments = String.join(
                ", ",
                Scripts.literal(group.name()),
                Scripts.literal(options.id().name()),
                home.map(PartitionId::name).map(Scripts::literal).orElse("NULL"),
                Scripts.literal(pool.read(this::settings)));
        return List.of(
                ONE_AT_A_TIME + InstallationSteps.firstTransaction(),
                AFTER_COPIES + ONE_AT_A_TIME + InstallationSteps.secondTransaction()
                        + "SELECT foreshard_tables.install(" + arguments + ");\n"
                        + GroupRevision.recording(group.name()));
    }

    /** Installs or updates it, on all tables or on none. They are locked for a moment. */
    public void install(Optional<PartitionId> home) {
        List<String> transactions = installation(home);
        // The wait for copies outlasts the timeouts of the pool's connections.
        try (Connection connection = pool.bulkConnection()) {
            for (String sql : transactions) {
                PostgresPool.transaction(connection, _ -> {
                    Statements.call(connection, "SET LOCAL enable_seqscan = on; " + LOCK_TIMEOUT + "; " + sql);
                    return true;
                });
            }
        } catch (SQLException e) {
            throw PostgresFailures.answering(options, false, e);
        }
    }

    public boolean isInstalled() {
        return pool.read(connection -> number(connection, "SELECT (" + INSTALLED + ")::integer") == 1
                && number(connection, "SELECT count(*) FROM foreshard_tables.table_group WHERE name = ?", group.name())
                        > 0);
    }

    /** Says how an installed fence differs from this release, the tables or the configuration as they are now, which {@link #install} repairs. */
    public Optional<String> fault() {
        return pool.read(connection -> {
            Optional<String> outdated = GroupRevision.fault(connection, group.name());
            if (outdated.isPresent()) {
                return outdated;
            }
            VersionedSql.State state = InstallationSteps.SQL.state(connection);
            if (state != VersionedSql.State.CURRENT && state != VersionedSql.State.LATER) {
                return Optional.of("the functions in foreshard_tables differ from those of this release");
            }
            return Statements.text(
                    connection,
                    "SELECT foreshard_tables.installation_fault(?, ?::jsonb)",
                    group.name(),
                    settings(connection));
        });
    }

    TableSurvey survey() {
        // A table that joins the group is read whole, which can outlast the timeouts of the pool's connections.
        try (Connection connection = pool.bulkConnection()) {
            Statements.run(
                    connection, "SET enable_seqscan = on; SET lock_timeout = '5s'; SET statement_timeout = '10min'");
            return TableSurvey.of(connection, settings(connection));
        } catch (SQLException e) {
            throw PostgresFailures.answering(options, true, e);
        }
    }

    /** Says why no customer of the other partition could move here at present, as far as the definitions of both show it. */
    public Optional<String> differenceFrom(TableGroupInstallation source) {
        String definition = source.pool
                .read(connection -> Statements.text(connection, "SELECT foreshard_tables.definition(?)", group.name()))
                .orElse("[]");
        try {
            pool.read(connection -> Statements.call(
                    connection, "SELECT foreshard_tables.require_definition(?, ?::jsonb)", group.name(), definition));
            return Optional.empty();
        } catch (StoreException e) {
            if (e.code() == Code.BROKEN && e.getCause() instanceof SQLException refusal) {
                return Optional.of(PostgresFailures.reason(refusal));
            }
            throw e;
        }
    }

    /** Creates the indexes that the check asks for, without blocking the application's writes, and announces each statement before it runs. */
    public void createIndexes(Consumer<String> announcement) {
        List<String> statements = survey().findings().stream()
                .filter(Finding::needsIndex)
                .map(Finding::remedy)
                .distinct()
                .toList();
        try (Connection connection = pool.bulkConnection()) {
            Statements.run(connection, "SET lock_timeout = 0");
            for (String statement : statements) {
                announcement.accept(statement);
                createIndex(connection, statement);
            }
        } catch (SQLException e) {
            throw PostgresFailures.answering(options, false, e);
        }
    }

    /** PostgreSQL cannot index a partitioned table concurrently. That finding stays, and the check prints it. */
    private static void createIndex(Connection connection, String statement) throws SQLException {
        try {
            Statements.run(connection, statement);
        } catch (SQLException e) {
            if (!NOT_SUPPORTED.equals(e.getSQLState())) {
                throw e;
            }
        }
    }

    Map<String, Sequence> sequences() {
        return read(connection -> SequenceQueries.read(connection, options.id(), settings(connection)));
    }

    SharedSession sharedSession() {
        return new SharedSession(options, pool.bulkConnection(), group.name());
    }

    <T> T read(PostgresPool.Work<T> work) {
        return pool.read(work);
    }

    /** From now on, customers without a role of their own are at home there. Waits for the transactions in flight. */
    public void settle(PartitionId home) {
        write("SELECT foreshard_tables.settle(?, ?)", group.name(), home.name());
    }

    /** Which customers have rows here. */
    public Set<String> holders() {
        return holders(null);
    }

    /** Which of these customers have rows here. */
    public Set<String> holdersOf(Collection<String> customers) {
        return customers.isEmpty() ? Set.of() : holders(customers);
    }

    private Set<String> holders(@Nullable Collection<String> of) {
        return new TreeSet<>(pool.<List<String>>read(connection -> Statements.list(
                connection,
                "SELECT foreshard_tables.holders(?, ?::text[])",
                row -> row.getString(1),
                group.name(),
                of == null ? null : of.toArray(String[]::new))));
    }

    /** Takes the roles away that an adoption which did not end has given to others than these. */
    public void forgetAllBut(Collection<String> customers) {
        write(FORGET, group.name(), customers.toArray(String[]::new));
    }

    /**
     * Gives customers a role of their own here, unless they have one.
     *
     * @param home where they are from this epoch on
     */
    public void place(Collection<String> customers, Home home) {
        String successor =
                home.partition().equals(options.id()) ? null : home.partition().name();
        write(
                "SELECT foreshard_tables.place(?, ?::text[], ?, ?)",
                group.name(),
                customers.toArray(String[]::new),
                home.epoch(),
                successor);
    }

    /** The pool may repeat the statements, so they must be idempotent. The transaction keeps a late attempt from being committed. */
    void write(String sql, @Nullable Object... arguments) {
        pool.write(connection -> PostgresPool.transaction(connection, _ -> {
            Statements.run(connection, LOCK_TIMEOUT);
            Statements.call(connection, sql, arguments);
            return true;
        }));
    }

    /** @throws StoreException if the partition does not answer, or is not the known store */
    public void requireUsable() {
        long _ = pool.read(connection -> number(connection, "SELECT 1"));
    }

    /** @throws StoreException BROKEN if customers are elsewhere than by default */
    public void requireRemovable() {
        long away = isInstalled() ? pool.read(connection -> number(connection, AWAY, group.name())) : 0;
        if (away > 0) {
            throw refused("knows " + away + " customers of " + group.name()
                    + " who have moved; migrate them back first, or both partitions would accept their writes");
        }
    }

    /** The SQL that {@link #remove} runs, for psql. */
    public String removalScript() {
        return script(removal());
    }

    private List<String> removal() {
        return isInstalled()
                ? List.of(REMOVAL.replace(":group", Scripts.literal(group.name())), DROP_UNUSED)
                : List.of();
    }

    /** Takes the fence off, after {@link #requireRemovable}. The tables stay as they are. */
    public void remove() {
        requireRemovable();
        removal().forEach(this::write);
    }

    List<Leftover> leftoversInCatalog() {
        return read(connection -> Statements.list(
                connection,
                Scripts.query("leftovers.sql", settings(connection)),
                row -> new Leftover(
                        row.getString(1), List.of((String[]) row.getArray(2).getArray()))));
    }

    @Override
    public void close() {
        pool.close();
    }

    private StoreException refused(String why) {
        return new StoreException(Code.BROKEN, "partition " + options.id() + " " + why, null);
    }

    private static long number(Connection connection, String sql, Object... arguments) throws SQLException {
        return Statements.one(connection, sql, row -> row.getLong(1), arguments);
    }
}
