package io.foreshard.partitions.postgres;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Sweep;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Erases expired values. It walks the primary key, since an index on the expiry would slow every write that renews one. The cursor is the last key that was seen. */
final class PostgresExpiry {

    private static final String EXPIRED =
            "i.kind IS NOT NULL AND i.expires_at <= foreshard.now_millis() AND i.role IN ('INHERIT', 'OWNER')";

    private static final String PAGE = "SELECT i.customer, i.item, " + EXPIRED + " AS expired,"
            + " CASE WHEN i.kind IS NOT NULL AND i.role <> 'RELEASED' THEN i.expires_at - (SELECT foreshard.now_millis()) END AS millis_left FROM foreshard.item i"
            + " WHERE (i.customer, i.item) > (?, ?) ORDER BY i.customer, i.item LIMIT ?";

    /** It never waits: an item that is being written or moved is left for the next pass. Locking a row checks it again in its latest state. */
    private static final String ERASE = "UPDATE foreshard.item e"
            + " SET kind = NULL, value = NULL, fields = NULL, size = 0, expires_at = NULL, version = e.version + 1"
            + " WHERE e.ctid = ANY (ARRAY(SELECT (SELECT i.ctid FROM foreshard.item i WHERE i.customer = k.customer AND i.item = k.item"
            + " AND " + EXPIRED + " AND pg_try_advisory_xact_lock(k.item_lock) FOR UPDATE SKIP LOCKED)"
            + " FROM unnest(?::bytea[], ?::bytea[], ?::bigint[]) AS k(customer, item, item_lock)))";

    private record Seen(ItemId item, boolean expired, OptionalLong millisLeft) {}

    private PostgresExpiry() {}

    static Sweep erase(Connection connection, String cursor, int limit) throws SQLException {
        boolean first = cursor.equals(ItemPage.START);
        List<Seen> page = Statements.list(
                connection,
                PAGE,
                row -> new Seen(
                        PostgresRows.item(row),
                        row.getBoolean("expired"),
                        PostgresRows.optionalLong(row, "millis_left")),
                ItemKeys.bytes(first ? "" : ItemId.parse(cursor).customerId()),
                ItemKeys.bytes(first ? "" : ItemId.parse(cursor).itemId()),
                limit);
        List<Seen> expired = page.stream().filter(Seen::expired).toList();
        return new Sweep(
                expired.isEmpty() ? 0 : erase(connection, expired),
                page.size() < limit ? ItemPage.END : page.get(limit - 1).item().key(),
                untilNextExpiry(page));
    }

    /** Expired values count too, since the erasure may have skipped them. */
    private static Optional<Duration> untilNextExpiry(List<Seen> page) {
        return page.stream()
                .flatMapToLong(seen -> seen.millisLeft().stream())
                .mapToObj(millis -> Duration.ofMillis(Math.max(0, millis)))
                .min(Comparator.naturalOrder());
    }

    private static int erase(Connection connection, List<Seen> expired) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement(ERASE)) {
            Parameters set = new Parameters(update);
            set.items(expired, Seen::item);
            set.numbers(expired, seen -> ItemKeys.of(seen.item()).itemLock());
            return update.executeUpdate();
        }
    }
}
