package io.foreshard.partitions.postgres;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.partitions.AsyncPartitionStore.CustomerPage;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The statements that make a store independent of the default rule for the customers that it knows. */
final class PostgresCustomerHomes {

    private static final String PAGE = """
            (SELECT DISTINCT customer FROM foreshard.item WHERE customer > ? ORDER BY 1 LIMIT ?)
            UNION (SELECT customer FROM foreshard.customer_owner WHERE customer > ? ORDER BY 1 LIMIT ?) ORDER BY 1 LIMIT ?""";

    private static final String NOTE =
            "INSERT INTO foreshard.customer_owner SELECT * FROM unnest(?::bytea[], ?::text[], ?::bigint[]) ON CONFLICT DO NOTHING";
    private static final String HOMES =
            "SELECT customer, home, epoch FROM foreshard.customer_owner WHERE customer = ANY (?::bytea[])";

    private PostgresCustomerHomes() {}

    /** The cursor is the last customer of the page before. */
    static CustomerPage page(Connection connection, String cursor, int limit) throws SQLException {
        byte[] after = ItemKeys.bytes(cursor);
        List<String> customers = Statements.list(
                connection, PAGE, row -> PostgresRows.text(row, "customer"), after, limit, after, limit, limit);
        return new CustomerPage(customers, customers.size() < limit ? ItemPage.END : customers.get(limit - 1));
    }

    /** Empty if the store holds another rule, or has obeyed a later retirement. Must run in a transaction. */
    static Optional<Map<String, Home>> note(Connection connection, Map<String, Home> homes, long ruleEpoch, long since)
            throws SQLException {
        Statements.call(connection, "SELECT pg_advisory_xact_lock_shared(?)", PostgresSchema.RULE_LOCK);
        if (PostgresSchema.rule(connection).epoch() != ruleEpoch
                || PostgresRemoval.lockedHorizon(connection).refusesChange(since)) {
            return Optional.empty();
        }
        Map<String, Home> ordered = new TreeMap<>(homes);
        Object customers = ordered.keySet().stream().map(ItemKeys::bytes).toArray(byte[][]::new);
        Statements.call(
                connection,
                NOTE,
                customers,
                ordered.values().stream().map(home -> home.partition().name()).toArray(String[]::new),
                ordered.values().stream().mapToLong(Home::epoch).toArray());
        return Optional.of(homes(connection, customers));
    }

    /** @param customers an array of their ids' bytes */
    static Map<String, Home> homes(Connection connection, Object customers) throws SQLException {
        return Statements.list(
                        connection,
                        HOMES,
                        row -> Map.entry(
                                PostgresRows.text(row, "customer"),
                                new Home(new PartitionId(row.getString("home")), row.getLong("epoch"))),
                        customers)
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
