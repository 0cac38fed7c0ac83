package io.foreshard.partitions.postgres;

import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.store.Bytes;
import io.foreshard.partitions.PolicySnapshotSlot;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the snapshot in those columns of the stamp's row that no release writes there: the head in {@code successor}, the body in {@code value}, and the end of
 * the read lease in {@code shadow_reads}. The listings would show a second row. A large body is stored out of line, so a stamp does not copy it.
 * Thread-safe.
 */
record PostgresPolicySnapshotSlot(PostgresPool pool) implements PolicySnapshotSlot {
    private static final String ROW = " WHERE customer = '' AND item = ''";
    private static final String NOW = "(extract(epoch FROM clock_timestamp()) * 1000)::bigint";
    private static final String HEAD = "SELECT (SELECT successor FROM foreshard.item" + ROW + ")";
    private static final String BODY = "SELECT value FROM foreshard.item" + ROW + " AND successor = ?";
    private static final String EXTEND_LEASE =
            "INSERT INTO foreshard.item AS i (customer, item, shadow_reads) VALUES ('', '', " + NOW + " + ?)"
                    + " ON CONFLICT (customer, item) DO UPDATE SET shadow_reads = greatest(i.shadow_reads, excluded.shadow_reads), fence_claim = i.fence_claim + 1";
    private static final String READ_LEASE =
            "SELECT greatest(0, max(shadow_reads) - " + NOW + ") FROM foreshard.item" + ROW;

    private static final String REPLACE = """
            INSERT INTO foreshard.item AS i (customer, item, successor, value) SELECT '', '', ?::text, ?::bytea WHERE ?::text = concat(%s, ' ', %s)
            ON CONFLICT (customer, item) DO UPDATE SET successor = excluded.successor, value = excluded.value
            WHERE coalesce(i.successor, '') = ?""".formatted(PostgresStamps.INCARNATION, PostgresStamps.DATABASE);

    @Override
    public Optional<PolicySnapshotHead> head() {
        return pool.read(connection -> Statements.text(connection, HEAD)).flatMap(PolicySnapshotHead::parse);
    }

    @Override
    public Optional<Bytes> body(PolicySnapshotHead head) {
        List<Bytes> found = pool.read(
                connection -> Statements.list(connection, BODY, row -> Bytes.wrap(row.getBytes(1)), head.text()));
        return found.stream().findFirst();
    }

    @Override
    public boolean replace(Optional<PolicySnapshotHead> seen, PolicySnapshotHead next, Bytes body) {
        String expected = seen.map(PolicySnapshotHead::text).orElse("");
        long rows = pool.writeDirectly(
                connection -> Statements.call(connection, REPLACE, next.text(), body.array(), next.server(), expected));
        return rows == 1;
    }

    @Override
    public void extendLease(Duration period) {
        long _ = pool.writeDirectly(connection -> Statements.call(connection, EXTEND_LEASE, period.toMillis()));
    }

    @Override
    public Duration remainingLease() {
        return pool.read(
                connection -> Statements.one(connection, READ_LEASE, row -> Duration.ofMillis(row.getLong(1))));
    }
}
