package io.foreshard.partitions.postgres;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The statements that change the home of a customer, by the rules of {@link io.foreshard.core.store.OwnerRules}. They need no new stored function, so they
 * work in the stores of all releases. Each is one round trip and one transaction. Where that has two statements, the first takes the locks, and the second sees
 * what their last holders have committed.
 *
 * <p>The pool may repeat each of them. Their comparisons of epochs stop a late attempt, and a home that is there already counts as success.
 */
final class PostgresCustomers {

    /**
     * A batch of writes takes the locks of its customers in any order, so a statement for several customers must not wait for a lock: it answers null instead.
     * The stored function does not see items that have moved away once their copies are deleted, since only their roles are left.
     */
    private static final String ASSIGN = """
            SELECT CASE
                WHEN NOT (? OR pg_try_advisory_xact_lock(a.customer_lock)) THEN NULL
                WHEN (SELECT true FROM foreshard.item i WHERE i.customer = a.customer AND i.role <> 'INHERIT' LIMIT 1)
                    AND (SELECT (c.home, c.epoch) = (a.home, a.epoch) FROM foreshard.customer_owner c
                        WHERE c.customer = a.customer) IS NOT TRUE THEN false
                ELSE foreshard.assign_customer(a.customer, a.customer_lock, ?, a.home, a.epoch) END
            FROM unnest(?::bytea[], ?::bigint[], ?::text[], ?::bigint[])
                WITH ORDINALITY AS a(customer, customer_lock, home, epoch, position)
            ORDER BY a.position;""" + SynchronousCommits.AWAIT_STANDBY;

    /** Waits for the writes in flight that were judged by the customer's present home. */
    private static final String HAND_OVER = """
            SELECT pg_advisory_xact_lock(?), pg_advisory_xact_lock_shared(?);
            INSERT INTO foreshard.customer_owner
            SELECT a.customer, a.home, a.epoch
            FROM (VALUES (?::bytea, ?::text, ?::bigint, ?::text)) AS a(customer, home, epoch, rule_home)
            CROSS JOIN foreshard.partition p LEFT JOIN foreshard.customer_owner c ON c.customer = a.customer
            WHERE (c.home = a.home AND c.epoch = a.epoch)
                OR a.epoch > %s AND CASE WHEN a.home = p.partition_id THEN a.epoch > coalesce(c.epoch, 0)
                    ELSE coalesce(c.home, a.rule_home) = p.partition_id AND a.epoch > coalesce(c.epoch, p.rule_epoch) END
            ON CONFLICT (customer) DO UPDATE SET home = excluded.home, epoch = excluded.epoch""".formatted(PostgresRemoval.HOMES);

    /** Commands read an item's record and write it back under its lock, so they would undo a change that is made without it. */
    static final String LOCK_ITEMS = "SELECT pg_advisory_xact_lock(l) FROM unnest(?::bigint[]) AS l;";

    /** The locks keep the rows where they are. A join that was planned for an empty table would read all of it. */
    private static final String KEEP = LOCK_ITEMS + """
            UPDATE foreshard.item i
            SET role = CASE i.role WHEN 'INHERIT' THEN 'OWNER' ELSE i.role END, epoch = ?, inherited = false
            WHERE i.ctid = ANY (ARRAY(
                    SELECT (SELECT h.ctid FROM foreshard.item h WHERE h.customer = k.customer AND h.item = k.item)
                    FROM unnest(?::bytea[], ?::bytea[]) AS k(customer, item)
                    WHERE (SELECT c.home = ? AND c.epoch = ? FROM foreshard.customer_owner c WHERE c.customer = k.customer)))
                AND ((i.role = 'INHERIT' AND i.version > 0) OR (i.role = 'FROZEN' AND i.inherited))""";

    /** The lock of the customer makes an erasure wait, which would otherwise miss the records that this statement adds. */
    private static final String DISOWN = """
            SELECT pg_advisory_xact_lock(l) FROM unnest(?::bigint[]) AS l
            UNION ALL SELECT pg_advisory_xact_lock_shared(l) FROM unnest(?::bigint[]) AS l;
            INSERT INTO foreshard.item AS i (customer, item, role)
            SELECT k.customer, k.item, 'RELEASED' FROM unnest(?::bytea[], ?::bytea[]) AS k(customer, item)
            WHERE NOT EXISTS (SELECT FROM foreshard.customer_owner c WHERE c.customer = k.customer AND c.epoch >= ? OFFSET 0)
                AND ? > %s
            ON CONFLICT (customer, item) DO UPDATE SET role = 'RELEASED' WHERE i.role = 'INHERIT' AND i.version = 0""".formatted(PostgresRemoval.HOMES);

    private static final String LIST_KNOWN = """
            SELECT item FROM foreshard.item
            WHERE customer = ? AND item > ? AND (version > 0 OR role <> 'INHERIT') ORDER BY item LIMIT ?""";

    private PostgresCustomers() {}

    /** Returns for each customer whether it is so now. Among several customers, those that are being written to are left out. */
    static Map<String, Boolean> assign(Connection connection, Map<String, Home> homes) throws SQLException {
        List<Map.Entry<String, Home>> rows = List.copyOf(homes.entrySet());
        try (PreparedStatement statement = connection.prepareStatement(ASSIGN)) {
            Parameters set = new Parameters(statement);
            set.add(rows.size() == 1, PostgresSchema.RULE_LOCK);
            set.bytes(rows, row -> ItemKeys.bytes(row.getKey()));
            set.numbers(rows, row -> ItemKeys.customerLock(row.getKey()));
            set.texts(rows, row -> row.getValue().partition().name());
            set.numbers(rows, row -> row.getValue().epoch());
            Map<String, Boolean> answers = new HashMap<>();
            statement.execute();
            try (ResultSet answer = statement.getResultSet()) {
                for (Map.Entry<String, Home> row : rows) {
                    answer.next();
                    boolean done = answer.getBoolean(1);
                    if (!answer.wasNull()) {
                        answers.put(row.getKey(), done);
                    }
                }
            }
            return answers;
        }
    }

    /** @param byRule the customer's home by the default rule that the store holds */
    static boolean handOver(Connection connection, String customerId, PartitionId byRule, Home next)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(HAND_OVER)) {
            Parameters set = new Parameters(statement);
            set.add(ItemKeys.customerLock(customerId), PostgresSchema.RULE_LOCK);
            set.add(ItemKeys.bytes(customerId), next.partition().name(), next.epoch(), byRule.name());
            return changedRows(statement) == 1;
        }
    }

    /** Returns how many records have changed. */
    static int keep(Connection connection, List<ItemId> items, long epoch, Home next) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(KEEP)) {
            Parameters set = locking(statement, items);
            set.add(epoch);
            set.items(items, item -> item);
            set.add(next.partition().name(), next.epoch());
            return changedRows(statement);
        }
    }

    /** Returns how many records have changed. */
    static int disown(Connection connection, List<ItemId> items, Home next) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(DISOWN)) {
            Parameters set = locking(statement, items);
            set.numbers(items.stream().map(ItemId::customerId).distinct().toList(), ItemKeys::customerLock);
            set.items(items, item -> item);
            set.add(next.epoch(), next.epoch());
            return changedRows(statement);
        }
    }

    static List<ItemId> listKnown(Connection connection, String customerId, Optional<String> afterItemId, int limit)
            throws SQLException {
        return Statements.list(
                connection,
                LIST_KNOWN,
                row -> new ItemId(customerId, PostgresRows.text(row, "item")),
                ItemKeys.bytes(customerId),
                ItemKeys.bytes(afterItemId.orElse("")),
                limit);
    }

    /** Everything takes the locks of items in ascending order, so that two transactions never wait for each other. */
    static Parameters locking(PreparedStatement statement, List<ItemId> items) throws SQLException {
        Parameters set = new Parameters(statement);
        set.numbers(
                items.stream()
                        .map(item -> ItemKeys.of(item).itemLock())
                        .sorted()
                        .toList(),
                lock -> lock);
        return set;
    }

    private static int changedRows(PreparedStatement statement) throws SQLException {
        statement.execute();
        var _ = statement.getMoreResults();
        return statement.getUpdateCount();
    }
}
