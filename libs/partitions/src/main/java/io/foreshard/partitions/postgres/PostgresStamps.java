package io.foreshard.partitions.postgres;

import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.partitions.Durability;
import io.foreshard.partitions.PolicySnapshotSlot;
import io.foreshard.partitions.Stamps;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the stamp in a row of {@code foreshard.item} whose customer and item are empty, as no real ones are. A table or column of its own would need a new grant
 * and would stop logical subscribers. The listings of all releases begin after that row. Its {@code fence_claim} counts the renewals, for {@link PostgresChangeMark},
 * its {@code fence_epoch} is the version floor of {@link PostgresForgetting}, and {@code size} and {@code expires_at} are the horizon of {@link PostgresRemoval}.
 * Thread-safe.
 */
record PostgresStamps(PostgresPool pool, Durability durability) implements Stamps {

    /** The data source asks for the same text. */
    static final String INCARNATION = "concat((extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint, '/',"
            + " (SELECT oid FROM pg_database WHERE datname = current_database()))";

    /** A standby and a base backup keep both numbers, and loading a dump assigns them anew. */
    static final String DATABASE = "(SELECT concat(tableoid, '/', xmin) FROM foreshard.schema_version LIMIT 1)";

    private static final String PROOF = """
            SELECT p.partition_id, %s AS database, %s AS incarnation, s.epoch, s.shadow_as_of, s.fields ->> 'deployment' AS deployment, s.fields ->> 'server' AS server,
                (SELECT max(version) FROM foreshard.schema_version) AS schema_version, %s
            FROM foreshard.partition p LEFT JOIN foreshard.item s ON s.customer = '' AND s.item = '' WHERE p.singleton""".formatted(DATABASE, INCARNATION, PostgresDurability.WEAKNESS);

    private static final String WRITE = """
            INSERT INTO foreshard.item AS i (customer, item, epoch, shadow_as_of, fields)
            SELECT '', '', a.epoch, a.millis, jsonb_build_object('deployment', a.deployment, 'server', a.server)
            FROM (VALUES (?::bigint, ?::bigint, ?::text, ?::text, ?::bigint)) a (epoch, millis, deployment, server, seen)
            WHERE a.server = concat(%s, ' ', %s) AND a.seen <= coalesce((SELECT epoch FROM foreshard.item WHERE customer = '' AND item = ''), 0)
            ON CONFLICT (customer, item) DO UPDATE SET epoch = excluded.epoch, shadow_as_of = excluded.shadow_as_of, fields = excluded.fields,
                fence_claim = i.fence_claim + 1
            WHERE i.epoch <= excluded.epoch""".formatted(INCARNATION, DATABASE);

    private static final String UNDEFINED_TABLE = "42P01";

    @Override
    public StoreProof prove() {
        return pool.read(connection -> proofOf(connection, durability));
    }

    @Override
    public PolicySnapshotSlot snapshot() {
        return new PostgresPolicySnapshotSlot(pool);
    }

    static StoreProof proofOf(Connection connection, Durability durability) throws SQLException {
        try {
            List<StoreProof> found = Statements.list(connection, PROOF, row -> {
                PostgresDurability.note(row, durability);
                return proof(row);
            });
            if (!found.isEmpty()) {
                return found.get(0);
            }
        } catch (SQLException e) {
            if (!UNDEFINED_TABLE.equals(e.getSQLState())) {
                throw e;
            }
        }
        return Statements.one(connection, "SELECT " + INCARNATION + ", " + PostgresDurability.WEAKNESS, row -> {
            PostgresDurability.note(row, durability);
            return new StoreProof(Optional.empty(), "", row.getString(1), Optional.empty());
        });
    }

    private static StoreProof proof(ResultSet row) throws SQLException {
        String deployment = row.getString("deployment");
        Optional<StoreStamp> stamp = deployment == null
                ? Optional.empty()
                : Optional.of(new StoreStamp(
                        deployment,
                        row.getLong("epoch"),
                        Instant.ofEpochMilli(row.getLong("shadow_as_of")),
                        row.getString("server")));
        return new StoreProof(
                Optional.of(new PartitionId(row.getString("partition_id"))),
                row.getString("database"),
                row.getString("incarnation"),
                stamp,
                row.getInt("schema_version") < PostgresSchema.MIN_VERSION);
    }

    @Override
    public boolean write(StoreProof seen, StoreStamp stamp) {
        return pool.writeDirectly(connection -> Statements.call(
                        connection,
                        WRITE,
                        stamp.epoch(),
                        stamp.time().toEpochMilli(),
                        stamp.deployment(),
                        stamp.server(),
                        seen.epoch()))
                == 1;
    }
}
