package io.foreshard.partitions.postgres;

import com.google.common.io.Resources;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.StableHash;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.codec.RuleText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates what the store needs, once, and hands over the default rule. All of it in one transaction under one lock, so
 * any number of processes may try at the same time.
 */
record PostgresSchema(PartitionId id) {

    /** Of this program. A store with a higher one was written by a newer release. */
    static final int VERSION = 3;

    /** Serializes every change of the rule with the writes that were judged by it. */
    static final long RULE_LOCK = StableHash.of("foreshard/rule");

    private static final Logger LOG = LoggerFactory.getLogger(PostgresSchema.class);
    private static final long SCHEMA_LOCK = StableHash.of("foreshard/schema");
    private static final String BATCH_FUNCTIONS = "batch-3.sql";
    private static final List<String> SCRIPTS = List.of("schema-3.sql", "mutation-3.sql", "command-3.sql");

    /** Returns the rule that the store goes by now. */
    DefaultRule initialize(Connection connection, DefaultRule given) throws SQLException {
        return PostgresPool.transaction(connection, unused -> {
            lock(connection, SCHEMA_LOCK);
            int version = version(connection);
            if (version == 0) {
                create(connection, given);
            } else if (version != VERSION) {
                throw broken("has schema version " + version + "; expected " + VERSION
                        + ": run the release that wrote it, or a newer one");
            }
            addBatchFunctions(connection);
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

    private DefaultRule takeOver(Connection connection, DefaultRule given) throws SQLException {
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
        for (String script : SCRIPTS) {
            Statements.run(connection, resource(script));
        }
        Statements.run(connection, "INSERT INTO foreshard.schema_version VALUES (" + VERSION + ")");
        Statements.call(
                connection,
                "INSERT INTO foreshard.partition (partition_id, rule_epoch, rule_partitions) VALUES (?, ?, ?)",
                id.name(),
                given.epoch(),
                RuleText.partitions(given));
    }

    /** To a store that an older release of the same schema has made. */
    private void addBatchFunctions(Connection connection) throws SQLException {
        if (holds(connection, "to_regproc('foreshard.number_change') IS NOT NULL")) {
            return;
        }
        if (holds(
                connection,
                "has_schema_privilege('foreshard', 'CREATE') AND current_setting('transaction_read_only') = 'off'")) {
            Statements.run(connection, resource(BATCH_FUNCTIONS));
        } else {
            LOG.warn(
                    "partition {} takes the writes of a pipeline one at a time: it lacks functions of this release, and"
                            + " its user may not create them; start once with a user who may",
                    id);
        }
    }

    private static boolean holds(Connection connection, String condition) throws SQLException {
        return Statements.one(connection, "SELECT " + condition, row -> row.getBoolean(1));
    }

    /** 0 if there is no schema yet. Creates nothing that is there: that needs rights, and a store that can be written. */
    private static int version(Connection connection) throws SQLException {
        if (!holds(connection, "to_regclass('foreshard.schema_version') IS NOT NULL")) {
            Statements.run(connection, "CREATE SCHEMA IF NOT EXISTS foreshard");
            Statements.run(
                    connection, "CREATE TABLE IF NOT EXISTS foreshard.schema_version (version integer PRIMARY KEY)");
        }
        return Statements.one(connection, "SELECT max(version) FROM foreshard.schema_version", row -> row.getInt(1));
    }

    private static void lock(Connection connection, long key) throws SQLException {
        Statements.call(connection, "SELECT pg_advisory_xact_lock(?)", key);
    }

    private StoreException broken(String what) {
        return new StoreException(Code.BROKEN, "partition " + id + " " + what, null);
    }

    private static String resource(String name) {
        try {
            return Resources.toString(Resources.getResource(PostgresSchema.class, name), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
