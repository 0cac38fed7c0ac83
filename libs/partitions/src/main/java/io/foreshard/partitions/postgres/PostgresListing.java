package io.foreshard.partitions.postgres;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Listed;
import io.foreshard.core.store.Role;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Pages through all items of a partition, in the order of its primary key. The cursor is the last key that was looked at. */
final class PostgresListing {

    static final String CUSTOMERS_HOME =
            "coalesce((SELECT c.home FROM foreshard.customer_owner c WHERE c.customer = i.customer), '') AS home";

    /** Rows without a value count towards the limit: a store may hold millions of them in a row, and a page has to end. */
    private static final String PAGE = "SELECT customer, item, role, version, size, kind, " + CUSTOMERS_HOME
            + " FROM foreshard.item i WHERE (customer, item) > (?, ?) ORDER BY customer, item LIMIT ?";

    private PostgresListing() {}

    static ItemPage page(Connection connection, PartitionId self, String cursor, int limit) throws SQLException {
        boolean first = cursor.equals(ItemPage.START);
        byte[] customer = ItemKeys.bytes(first ? "" : ItemId.parse(cursor).customerId());
        byte[] item = ItemKeys.bytes(first ? "" : ItemId.parse(cursor).itemId());
        try (PreparedStatement query = connection.prepareStatement(PAGE);
                ResultSet rows = Statements.bind(query, customer, item, limit).executeQuery()) {
            List<Listed> items = new ArrayList<>();
            String next = ItemPage.END;
            while (rows.next()) {
                ItemId seen = PostgresRows.item(rows);
                next = rows.getRow() < limit ? ItemPage.END : seen.key();
                if (rows.getString("kind") != null) {
                    items.add(listed(self, seen, rows));
                }
            }
            return new ItemPage(items, next);
        }
    }

    static Listed listed(PartitionId self, ItemId item, ResultSet row) throws SQLException {
        Role role = OwnerRules.listed(self, Role.valueOf(row.getString("role")), row.getString("home"));
        return new Listed(item, role, row.getLong("version"), row.getLong("size"));
    }
}
