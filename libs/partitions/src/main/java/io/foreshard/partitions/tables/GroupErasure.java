package io.foreshard.partitions.tables;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.partitions.ItemErasure;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.Remnant;
import io.foreshard.partitions.RowErasure;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.SearchPath;
import io.foreshard.partitions.postgres.Statements;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Erases a customer's rows with the functions that delete an old copy: a closed customer is released everywhere, and its rows are declared to be discarded. The
 * deletion therefore has the same proofs, and neither a cascade nor a trigger reaches other rows. Thread-safe.
 */
record GroupErasure(PartitionOptions options, PostgresPool pool) implements RowErasure {

    private static final String KNOWS = "SELECT seen <> 0 OR held_rows > 0 FROM foreshard_tables.state(?, ?, 1)";

    private static final String REQUIRE_UNREFERENCED = """
            SELECT foreshard_tables.require_unreferenced(a.name, a.customer, foreshard_tables.all_rows(a.name, a.customer))
            FROM (VALUES (?::text, ?::text)) AS a(name, customer)""";

    private static final String REQUIRE_SAFE =
            "SELECT foreshard_tables.require_safe(" + GroupRevision.CHECKED_GROUP + ", true)";

    private static final String REQUIRE_LISTED = """
            SELECT foreshard_tables.refuse(min(problem || '; ' || remedy))
            FROM foreshard_tables.obstacles(foreshard_tables.installed(?)) WHERE effect IN ('UNLISTED', 'UNDECIDED')""";

    private static final String ERASE =
            "SELECT cardinality(unlinked), kept::text[] FROM foreshard_tables.erase_rows(?, ?)";

    private static final String CLOSE = """
            INSERT INTO foreshard_tables.owner AS o (table_group, customer, role, epoch, fence_epoch, closed, copied)
            VALUES (?, ?, 'RELEASED', ?, ?, true, '"discarded"')
            ON CONFLICT (table_group, customer) DO UPDATE
            SET role = excluded.role, epoch = excluded.epoch, version = 0, fence_epoch = excluded.fence_epoch, fence_claim = 0, closed = true,
                inherited = false, successor = NULL, left_for = NULL, arrived = NULL, log = NULL, copied = excluded.copied
            WHERE o.epoch <= excluded.epoch AND o.fence_epoch <= excluded.epoch
                AND (o.epoch < excluded.epoch OR o.role = 'RELEASED' AND o.successor IS NULL)""";

    private static final String LOCK_CLOSED = """
            SELECT true FROM foreshard_tables.owner
            WHERE table_group = ? AND customer = ? AND role = 'RELEASED' AND epoch = ? AND fence_epoch = epoch FOR NO KEY UPDATE""";

    /** The version makes a customer without rows exist, so that it can be moved. Each later move or erasure raises the fence, which stops a late attempt. */
    private static final String OPEN = """
            UPDATE foreshard_tables.owner o
            SET role = CASE WHEN a.is_here THEN 'OWNER' ELSE 'RELEASED' END, epoch = a.epoch, version = a.is_here::integer,
                successor = CASE WHEN NOT a.is_here THEN a.home END, arrived = CASE WHEN a.is_here THEN clock_timestamp() END, copied = NULL
            FROM (VALUES (?::boolean, ?::text, ?::bigint, ?::bigint)) AS a(is_here, home, epoch, closed_at)
            WHERE o.table_group = ? AND o.customer = ? AND o.fence_epoch = a.closed_at""";

    @Override
    public boolean isInstalled(String group) {
        return holds("SELECT to_regclass('foreshard_tables.member') IS NOT NULL")
                && holds("SELECT EXISTS (SELECT FROM foreshard_tables.member WHERE table_group = ?)", group);
    }

    @Override
    public Optional<String> spelling(ItemId item) {
        return pool.read(connection -> Statements.text(
                connection, "SELECT foreshard_tables.spelling(?, ?)", item.itemId(), item.customerId()));
    }

    @Override
    public boolean knows(ItemId item) {
        return holds(KNOWS, item.itemId(), item.customerId());
    }

    @Override
    public boolean hasRows(ItemId item) {
        return holds("SELECT held_rows > 0 FROM foreshard_tables.state(?, ?, 1)", item.itemId(), item.customerId());
    }

    private boolean holds(String query, Object... arguments) {
        return pool.read(connection -> Statements.one(connection, query, row -> row.getBoolean(1), arguments));
    }

    @Override
    public void requireErasable(ItemId item) {
        var _ = pool.inLongTransaction(connection -> {
            Statements.call(connection, REQUIRE_SAFE, item.itemId());
            Statements.call(connection, REQUIRE_UNREFERENCED, item.itemId(), item.customerId());
            // The message has to name the table as foreshard.yaml would.
            Statements.run(connection, SearchPath.WIDEN_TRANSACTION + "; " + SearchPath.RESTRICT_TRANSACTION);
            return Statements.call(connection, REQUIRE_LISTED, item.itemId());
        });
    }

    @Override
    public boolean close(ItemId item, long epoch) {
        return pool.write(connection -> PostgresPool.transaction(connection, _ -> {
            Statements.run(connection, "SET LOCAL lock_timeout = '1s'");
            Statements.call(connection, "SELECT foreshard_tables.drain(?)", item.customerId());
            return Statements.call(connection, CLOSE, item.itemId(), item.customerId(), epoch, epoch) == 1;
        }));
    }

    @Override
    public ErasedRows eraseRows(ItemId item, long closedAt) {
        String group = item.itemId();
        String customer = item.customerId();
        return pool.inLongTransaction(connection -> {
            if (Statements.list(connection, LOCK_CLOSED, row -> true, group, customer, closedAt)
                    .isEmpty()) {
                throw ItemErasure.overtaken(options);
            }
            long rows = Statements.one(
                    connection,
                    "SELECT held_rows FROM foreshard_tables.state(?, ?, ?)",
                    row -> row.getLong(1),
                    group,
                    customer,
                    Integer.MAX_VALUE);
            ErasedRows erased = rows == 0
                    ? new ErasedRows(0, 0, List.of())
                    : Statements.one(connection, ERASE, row -> erased(rows, row), group, customer);
            // The copy of a large customer has logged the keys of its rows.
            Statements.run(connection, "SELECT foreshard_tables.sweep_logs()");
            return erased;
        });
    }

    private static ErasedRows erased(long rows, ResultSet objects) throws SQLException {
        List<Remnant> kept = Arrays.stream((String[]) objects.getArray(2).getArray())
                .map(number -> new Remnant(Remnant.Kind.LARGE_OBJECT, number))
                .toList();
        return new ErasedRows(rows, objects.getLong(1), kept);
    }

    @Override
    public boolean open(ItemId item, long closedAt, Home home) {
        boolean isHere = home.partition().equals(options.id());
        long changed = pool.write(connection -> Statements.call(
                connection,
                OPEN,
                isHere,
                home.partition().name(),
                home.epoch(),
                closedAt,
                item.itemId(),
                item.customerId()));
        return changed == 1;
    }
}
