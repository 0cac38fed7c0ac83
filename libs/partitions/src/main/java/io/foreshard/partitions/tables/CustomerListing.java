package io.foreshard.partitions.tables;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Listed;
import io.foreshard.core.store.Role;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Pages through the customers of all table groups. The cursor is {@code :GROUP:CUSTOMER}, the last one that was looked at. */
final class CustomerListing {

    private static final String INSTALLED = "SELECT to_regclass('foreshard_tables.member') IS NOT NULL";

    /** The default rule still names a group that was removed, which has no customers here. */
    private static final String PAGE =
            "SELECT * FROM foreshard_tables.customers(?, ?, ?) WHERE EXISTS (SELECT FROM foreshard_tables.key_values(?))";

    private CustomerListing() {}

    /** @param self the partition; a customer without a role is at home in that of the rule */
    static ItemPage page(Connection connection, PartitionId self, DefaultRule rule, String cursor, int limit)
            throws SQLException {
        String[] reached = cursor.split(":", 3);
        Iterator<String> groups =
                rule.tableGroups().tailMap(reached[1]).keySet().iterator();
        if (!groups.hasNext() || !isInstalled(connection)) {
            return new ItemPage(List.of(), ItemPage.END);
        }
        String group = groups.next();
        Role byDefault = self.equals(rule.tableGroups().get(group)) ? Role.INHERIT : Role.RELEASED;
        List<Listed> customers = new ArrayList<>();
        String last = "";
        int seen = 0;
        try (PreparedStatement query = connection.prepareStatement(PAGE)) {
            query.setString(1, group);
            query.setString(2, group.equals(reached[1]) ? reached[2] : "");
            query.setInt(3, limit);
            query.setString(4, group);
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    last = row.getString("customer");
                    seen++;
                    String role = row.getString("role");
                    boolean inherits = role == null || role.equals(Role.INHERIT.name());
                    // Others have no identity, so they never move.
                    if (ItemId.violation(last, group).isEmpty()) {
                        customers.add(
                                new Listed(new ItemId(last, group), inherits ? byDefault : Role.valueOf(role), 1, 0));
                    }
                }
            }
        }
        if (seen == limit) {
            return new ItemPage(customers, ":" + group + ":" + last);
        }
        return new ItemPage(customers, groups.hasNext() ? ":" + groups.next() + ":" : ItemPage.END);
    }

    private static boolean isInstalled(Connection connection) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(INSTALLED);
                ResultSet row = query.executeQuery()) {
            row.next();
            return row.getBoolean(1);
        }
    }
}
