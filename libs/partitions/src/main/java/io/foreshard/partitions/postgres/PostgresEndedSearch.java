package io.foreshard.partitions.postgres;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.RecordRemoval;
import io.foreshard.core.store.RecordRemoval.Page;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * Performs {@link RecordRemoval#search}. It walks the items first, and then the customers, among which a cursor begins with a colon. Only the rows that matter
 * and the last one of a page leave the server, since the caller may be in another region.
 */
final class PostgresEndedSearch {
    private static final String CUSTOMERS_BEGIN = ":";

    private static final String IS_SPENT =
            "i.role = 'INHERIT' AND i.version = 0 AND i.fence_epoch BETWEEN 1 AND " + PostgresRemoval.MOVES;

    private static final String ITEMS = """
            SELECT p.*, p.has_ended AND coalesce(p.expires_at, foreshard.now_millis()) <= foreshard.now_millis() - ? AS is_due
            FROM (
                SELECT i.customer, i.item, i.expires_at, row_number() OVER (ORDER BY i.customer, i.item) = ? AS is_last, %s AS is_spent,
                    i.kind IS NULL AND i.version > 0 AND (i.role = 'OWNER' OR (i.role = 'INHERIT' AND i.fence_epoch > 0)) AS has_ended
                FROM (SELECT * FROM foreshard.item WHERE (customer, item) > (?, ?) ORDER BY customer, item LIMIT ?) i) p
            WHERE p.has_ended OR p.is_spent OR p.is_last""".formatted(IS_SPENT);

    private static final String REMOVE = "DELETE FROM foreshard.item e" + PostgresSweep.CHOSEN.formatted(IS_SPENT);

    private static final String CUSTOMERS = """
            SELECT * FROM (
                SELECT c.customer, row_number() OVER (ORDER BY c.customer) = ? AS is_last,
                    c.home = (SELECT p.partition_id FROM foreshard.partition p) AND NOT EXISTS (
                        SELECT FROM foreshard.item i WHERE i.customer = c.customer AND (i.version > 0 OR i.role <> 'INHERIT') OFFSET 0) AS is_empty
                FROM (SELECT * FROM foreshard.customer_owner WHERE customer > ? ORDER BY customer LIMIT ?) c) p
            WHERE p.is_empty OR p.is_last""";

    private record Item(ItemId id, boolean isLast, boolean isSpent, boolean lacksEnd, boolean isDue) {}

    private record Customer(String id, boolean isLast, boolean isEmpty) {}

    private PostgresEndedSearch() {}

    static Page page(Connection connection, String cursor, int limit, Duration forgetAfter) throws SQLException {
        return cursor.startsWith(CUSTOMERS_BEGIN)
                ? customers(connection, cursor.substring(CUSTOMERS_BEGIN.length()), limit)
                : items(connection, cursor, limit, forgetAfter);
    }

    private static Page items(Connection connection, String cursor, int limit, Duration forgetAfter)
            throws SQLException {
        boolean first = cursor.equals(ItemPage.START);
        List<Item> seen = Statements.list(
                connection,
                ITEMS,
                row -> new Item(
                        PostgresRows.item(row),
                        row.getBoolean("is_last"),
                        row.getBoolean("is_spent"),
                        row.getBoolean("has_ended") && row.getObject("expires_at") == null,
                        row.getBoolean("is_due")),
                forgetAfter.toMillis(),
                limit,
                ItemKeys.bytes(first ? "" : ItemId.parse(cursor).customerId()),
                ItemKeys.bytes(first ? "" : ItemId.parse(cursor).itemId()),
                limit);
        var _ = PostgresSweep.change(connection, PostgresSweep.NOTE_END, ids(seen, Item::lacksEnd));
        int removed = PostgresSweep.change(connection, REMOVE, ids(seen, Item::isSpent));
        String next =
                ids(seen, Item::isLast).stream().findAny().map(ItemId::key).orElse(CUSTOMERS_BEGIN);
        return new Page(ids(seen, Item::isDue), List.of(), removed, next);
    }

    private static List<ItemId> ids(List<Item> seen, Predicate<Item> wanted) {
        return seen.stream().filter(wanted).map(Item::id).toList();
    }

    private static Page customers(Connection connection, String after, int limit) throws SQLException {
        List<Customer> seen = Statements.list(
                connection,
                CUSTOMERS,
                row -> new Customer(
                        PostgresRows.text(row, "customer"), row.getBoolean("is_last"), row.getBoolean("is_empty")),
                limit,
                ItemKeys.bytes(after),
                limit);
        String next = seen.stream()
                .filter(Customer::isLast)
                .findAny()
                .map(last -> CUSTOMERS_BEGIN + last.id())
                .orElse(ItemPage.END);
        return new Page(
                List.of(),
                seen.stream().filter(Customer::isEmpty).map(Customer::id).toList(),
                0,
                next);
    }
}
