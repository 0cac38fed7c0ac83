package io.foreshard.partitions.postgres;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Sweep;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Erases expired values, and has the records of ended keys forgotten. It walks the primary key, since an index on the expiry would slow every write that renews
 * one. The cursor is the last key that was seen.
 *
 * @param forgetAfter how long an ended record is kept. A record without a value keeps the time of its end as its expiry
 */
record PostgresSweep(Duration forgetAfter) {

    private static final String EXPIRED = """
            i.kind IS NOT NULL AND i.expires_at <= foreshard.now_millis() AND (i.role = 'OWNER' OR i.role = 'INHERIT'
                AND (SELECT c.home IN ('copying-for-move', 'copying-by-rule', 'frozen-for-move', 'shadow-for-move', 'prepared-for-move')
                    FROM foreshard.customer_owner c WHERE c.customer = i.customer) IS NOT TRUE)""";

    private static final String PAGE = """
            SELECT i.customer, i.item, i.version, %s AS expired, %s AS ended,
                CASE WHEN i.role <> 'RELEASED' THEN i.expires_at - (SELECT foreshard.now_millis()) END AS millis_left, i.kind IS NOT NULL AS has_value
            FROM foreshard.item i WHERE (i.customer, i.item) > (?, ?) ORDER BY i.customer, i.item LIMIT ?""".formatted(EXPIRED, PostgresForgetting.HAS_ENDED);

    /** It never waits: an item that is being written or moved is left for the next pass. Locking a row checks it again in its latest state. */
    static final String CHOSEN = """
             WHERE e.ctid = ANY (ARRAY(SELECT (SELECT i.ctid FROM foreshard.item i WHERE i.customer = k.customer AND i.item = k.item
                AND %s AND pg_try_advisory_xact_lock(k.item_lock) FOR UPDATE SKIP LOCKED)
            FROM unnest(?::bytea[], ?::bytea[], ?::bigint[]) AS k(customer, item, item_lock)))""";

    private static final String ERASE = "UPDATE foreshard.item e"
            + " SET kind = NULL, value = NULL, fields = NULL, size = 0, version = e.version + 1"
            + CHOSEN.formatted(EXPIRED);

    static final String NOTE_END = "UPDATE foreshard.item e SET expires_at = foreshard.now_millis()"
            + CHOSEN.formatted("i.kind IS NULL AND i.expires_at IS NULL");

    /** @param millisLeft until its expiry, and negative for the time since its end */
    private record Seen(
            ItemId item, long version, boolean expired, boolean ended, boolean hasValue, OptionalLong millisLeft) {}

    Sweep page(Connection connection, String cursor, int limit) throws SQLException {
        List<Seen> page = read(connection, cursor, limit);
        List<Seen> expired = page.stream().filter(Seen::expired).toList();
        List<Seen> ended = page.stream().filter(Seen::ended).toList();
        int erased = update(connection, ERASE, expired);
        int forgotten = forget(connection, ended);
        return new Sweep(
                erased,
                forgotten,
                page.size() < limit ? ItemPage.END : page.get(limit - 1).item().key(),
                page.stream().flatMap(seen -> untilDue(seen).stream()).min(Comparator.naturalOrder()));
    }

    private List<Seen> read(Connection connection, String cursor, int limit) throws SQLException {
        boolean first = cursor.equals(ItemPage.START);
        return Statements.list(
                connection,
                PAGE,
                PostgresSweep::seen,
                ItemKeys.bytes(first ? "" : ItemId.parse(cursor).customerId()),
                ItemKeys.bytes(first ? "" : ItemId.parse(cursor).itemId()),
                limit);
    }

    private static Seen seen(ResultSet row) throws SQLException {
        return new Seen(
                PostgresRows.item(row),
                row.getLong("version"),
                row.getBoolean("expired"),
                row.getBoolean("ended"),
                row.getBoolean("has_value"),
                PostgresRows.optionalLong(row, "millis_left"));
    }

    private int forget(Connection connection, List<Seen> ended) throws SQLException {
        var _ = update(
                connection,
                NOTE_END,
                ended.stream().filter(seen -> seen.millisLeft().isEmpty()).toList());
        List<Seen> due = ended.stream()
                .filter(seen -> seen.millisLeft().orElse(0) + forgetAfter.toMillis() <= 0)
                .toList();
        if (due.isEmpty()) {
            return 0;
        }
        PostgresForgetting.raiseFloor(
                connection, due.stream().mapToLong(Seen::version).max().orElseThrow());
        return PostgresForgetting.forget(
                connection, due.stream().map(Seen::item).toList(), forgetAfter);
    }

    /** Records that are due count too, since they may have been skipped. */
    private Optional<Duration> untilDue(Seen seen) {
        if (seen.ended()) {
            return Optional.of(Duration.ofMillis(Math.max(0, seen.millisLeft().orElse(0) + forgetAfter.toMillis())));
        }
        return seen.hasValue() && seen.millisLeft().isPresent()
                ? Optional.of(Duration.ofMillis(Math.max(0, seen.millisLeft().getAsLong())))
                : Optional.empty();
    }

    private static int update(Connection connection, String sql, List<Seen> chosen) throws SQLException {
        return change(connection, sql, chosen.stream().map(Seen::item).toList());
    }

    /** Runs a statement that ends with {@link #CHOSEN}, and returns the number of its rows. */
    static int change(Connection connection, String sql, List<ItemId> chosen) throws SQLException {
        if (chosen.isEmpty()) {
            return 0;
        }
        try (PreparedStatement update = connection.prepareStatement(sql)) {
            Parameters set = new Parameters(update);
            set.items(chosen, item -> item);
            set.numbers(chosen, item -> ItemKeys.of(item).itemLock());
            return update.executeUpdate();
        }
    }
}
