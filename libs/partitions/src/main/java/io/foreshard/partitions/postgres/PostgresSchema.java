package io.foreshard.partitions.postgres;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.StableHash;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.codec.RuleText;
import io.foreshard.partitions.postgres.VersionedSql.State;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates what the store needs or updates it, and hands over the default rule. Changes happen in one transaction under one lock, so any number of
 * processes may try at the same time. A start that changes nothing only reads, so a process that is cut off meanwhile holds up no other.
 */
record PostgresSchema(PartitionId id) {

    /** A store with a higher version is refused. Revisions of the SQL leave it as it is. */
    static final int VERSION = 5;

    /** Release 0.6 can still use a store of this version. One with a lower version lacks a step of {@code foreshard init}. */
    static final int MIN_VERSION = 4;

    /** Serializes every change of the rule with the writes that were judged by it. */
    static final long RULE_LOCK = StableHash.of("foreshard/rule");

    private static final Logger LOG = LoggerFactory.getLogger(PostgresSchema.class);
    private static final long SCHEMA_LOCK = StableHash.of("foreshard/schema");

    /** Raise this with every change of a function. */
    private static final int REVISION = 11;

    static final VersionedSql SQL = new VersionedSql(
            new VersionedSql.Schema("foreshard", "partition", 1),
            scripts("step-1.sql", "step-2.sql", "step-3.sql", "step-4.sql"),
            REVISION,
            String.join(
                    "\n",
                    scripts(
                            "basics.sql",
                            "elements.sql",
                            "mutation.sql",
                            "command.sql",
                            "batch.sql",
                            "customer.sql",
                            "operation-ids.sql",
                            "grants.sql")));

    /** Returns the rule that the store goes by now. */
    DefaultRule initialize(PostgresPool pool, DefaultRule given) {
        return pool.read(connection -> ruleIfCurrent(connection, given))
                .orElseGet(() -> pool.write(connection -> change(connection, given)));
    }

    private Optional<DefaultRule> ruleIfCurrent(Connection connection, DefaultRule given) throws SQLException {
        return needsNoSql(connection)
                ? Optional.of(checkedRule(connection, given)).filter(held -> given.epoch() <= held.epoch())
                : Optional.empty();
    }

    private boolean needsNoSql(Connection connection) throws SQLException {
        return hasVersionTable(connection) && isSupported(recordedVersion(connection)) && !shouldUpdate(connection);
    }

    private static boolean isSupported(int version) {
        return version > 0 && version <= VERSION;
    }

    private DefaultRule change(Connection connection, DefaultRule given) throws SQLException {
        return PostgresPool.transaction(connection, _ -> {
            lock(connection, SCHEMA_LOCK);
            int version = version(connection);
            if (version == 0) {
                create(connection, given);
            } else if (!isSupported(version)) {
                throw broken("has schema version " + version + "; expected " + VERSION
                        + ": run the release that wrote it, or a newer one");
            }
            if (shouldUpdate(connection)) {
                install(connection);
                LOG.info("partition {} gets revision {} of the functions", id, REVISION);
            }
            return takeOver(connection, given);
        });
    }

    /** The rule that the store goes by. */
    static DefaultRule rule(Connection connection) throws SQLException {
        return Statements.one(
                connection,
                "SELECT rule_epoch, rule_partitions FROM foreshard.partition",
                row -> RuleText.parse(row.getLong(1), row.getString(2)));
    }

    /** Returns empty if the store was never initialized. */
    static Optional<DefaultRule> heldRule(Connection connection) throws SQLException {
        return holds(connection, "to_regclass('foreshard.partition') IS NOT NULL")
                ? Optional.of(rule(connection))
                : Optional.empty();
    }

    /** Returns the rule that the store holds, unless the store or its rule contradicts this process. */
    private DefaultRule checkedRule(Connection connection, DefaultRule given) throws SQLException {
        String owner =
                Statements.one(connection, "SELECT partition_id FROM foreshard.partition", row -> row.getString(1));
        if (!owner.equals(id.name())) {
            throw broken("shares its database with partition " + owner
                    + "; expected a database of its own for each partition");
        }
        DefaultRule held = rule(connection);
        if (given.epoch() == held.epoch() && !given.equals(held)) {
            throw broken("holds another default rule of epoch " + held.epoch() + " (" + RuleText.partitions(held)
                    + "); expected a higher epoch for other partitions");
        }
        return held;
    }

    private DefaultRule takeOver(Connection connection, DefaultRule given) throws SQLException {
        DefaultRule held = checkedRule(connection, given);
        if (given.epoch() <= held.epoch()) {
            return held;
        }
        lock(connection, RULE_LOCK);
        Statements.call(
                connection,
                "UPDATE foreshard.partition SET rule_epoch = ?, rule_partitions = ?",
                given.epoch(),
                RuleText.partitions(given));
        return given;
    }

    private void create(Connection connection, DefaultRule given) throws SQLException {
        install(connection);
        dropOperationIds(connection);
        Statements.call(
                connection,
                "INSERT INTO foreshard.partition (partition_id, rule_epoch, rule_partitions) VALUES (?, ?, ?)",
                id.name(),
                given.epoch(),
                RuleText.partitions(given));
    }

    /** Also raises the schema version. The caller runs this in a transaction. */
    static void dropOperationIds(Connection connection) throws SQLException {
        Statements.run(connection, VersionedSql.resource(PostgresSchema.class, "drop-operation-ids.sql"));
        Statements.run(
                connection, "INSERT INTO foreshard.schema_version VALUES (" + VERSION + ") ON CONFLICT DO NOTHING");
    }

    /** The services' role may own nothing, and then has to work with what is there. */
    private boolean shouldUpdate(Connection connection) throws SQLException {
        State state = SQL.state(connection);
        if (state == State.CURRENT || state == State.LATER) {
            return false;
        }
        boolean mayUpdate = SQL.mayUpdate(connection);
        if (!mayUpdate) {
            warning(state).ifPresent(warning -> LOG.warn("partition {} {}", id, warning));
        }
        return mayUpdate;
    }

    private static void install(Connection connection) throws SQLException {
        Statements.run(connection, SQL.stepsScript() + SQL.functionsScript());
    }

    /** Reports a store that was initialized and lacks SQL of this release. */
    static List<String> warnings(Connection connection) throws SQLException {
        return holds(connection, "to_regnamespace('foreshard') IS NOT NULL")
                ? warning(SQL.state(connection)).stream().toList()
                : List.of();
    }

    private static Optional<String> warning(State state) {
        String remedy = "; run foreshard init as the role that owns the tables and functions of the schema foreshard";
        return switch (state) {
            case EARLIER -> Optional.of("lacks SQL of this release" + remedy);
            case CHANGED -> Optional.of("has functions that differ from those of this release" + remedy);
            case CURRENT, LATER -> Optional.empty();
        };
    }

    private static boolean holds(Connection connection, String condition) throws SQLException {
        return Statements.one(connection, "SELECT " + condition, row -> row.getBoolean(1));
    }

    /** 0 if there is no schema yet. Creates nothing that is there: that needs rights, and a store that can be written. */
    private static int version(Connection connection) throws SQLException {
        if (!hasVersionTable(connection)) {
            Statements.run(connection, "CREATE SCHEMA IF NOT EXISTS foreshard");
            Statements.run(
                    connection, "CREATE TABLE IF NOT EXISTS foreshard.schema_version (version integer PRIMARY KEY)");
        }
        return recordedVersion(connection);
    }

    private static boolean hasVersionTable(Connection connection) throws SQLException {
        // Unlike to_regclass, this uses no cache of the session, which could miss a table that was created during the
        // wait for the lock.
        return holds(
                connection,
                "EXISTS (SELECT FROM pg_tables WHERE schemaname = 'foreshard' AND tablename = 'schema_version')");
    }

    static int recordedVersion(Connection connection) throws SQLException {
        return Statements.one(connection, "SELECT max(version) FROM foreshard.schema_version", row -> row.getInt(1));
    }

    private static void lock(Connection connection, long key) throws SQLException {
        Statements.call(connection, "SELECT pg_advisory_xact_lock(?)", key);
    }

    private StoreException broken(String what) {
        return new StoreException(Code.BROKEN, "partition " + id + " " + what, null);
    }

    private static List<String> scripts(String... names) {
        return Stream.of(names)
                .map(name -> VersionedSql.resource(PostgresSchema.class, name))
                .toList();
    }
}
