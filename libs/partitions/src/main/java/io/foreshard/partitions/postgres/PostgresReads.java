package io.foreshard.partitions.postgres;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.ChangeLogPage;
import io.foreshard.core.store.ItemContent;
import io.foreshard.core.store.MoveMarker;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore.Located;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreClock;
import io.foreshard.partitions.Trimming;
import io.foreshard.partitions.codec.RuleText;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Reads: one statement each, which sees role and data in one snapshot; they are judged here. */
final class PostgresReads {

    private final PartitionId self;
    private final StoreClock clock = new StoreClock();

    PostgresReads(PartitionId self) {
        this.self = self;
    }

    StoreClock clock() {
        return clock;
    }

    List<ReadOutcome> read(Connection connection, List<Located> items, long maxBytes) throws SQLException {
        boolean one = items.size() == 1;
        List<ItemId> tracked =
                items.stream().filter(Located::tracks).map(Located::item).toList();
        String ofOne = items.stream().allMatch(Located::loadsValue)
                ? PostgresStatements.READ_ONE
                : PostgresStatements.OUTLINE_ONE;
        String ofMany = items.stream().anyMatch(item -> item.probes().isPresent())
                ? PostgresStatements.PROBE_MANY
                : PostgresStatements.READ_MANY;
        String sql = one ? ofOne : ofMany;
        try (PreparedStatement query =
                connection.prepareStatement(tracked.isEmpty() ? sql : PostgresStatements.TRACK + sql)) {
            Parameters set = new Parameters(query);
            if (!tracked.isEmpty()) {
                set.items(tracked, item -> item);
                set.numbers(tracked, item -> ItemKeys.of(item).itemLock());
                set.numbers(tracked, item -> ItemKeys.customerLock(item.customerId()));
            }
            if (one) {
                ItemId item = items.get(0).item();
                byte[] customer = ItemKeys.bytes(item.customerId());
                set.add(probesOf(items.get(0)), customer, ItemKeys.bytes(item.itemId()), customer);
            } else {
                set.items(items, Located::item);
                set.flags(items, Located::loadsValue);
                set.texts(items, PostgresReads::probesOf);
                set.add(maxBytes);
            }
            long sentNanos = System.nanoTime();
            query.execute();
            if (!tracked.isEmpty()) {
                var _ = query.getMoreResults(Statement.CLOSE_CURRENT_RESULT);
            }
            try (ResultSet rows = query.getResultSet()) {
                return judged(rows, items, sentNanos);
            }
        }
    }

    private static @Nullable String probesOf(Located item) {
        return item.probes()
                .filter(_ -> item.loadsValue())
                .map(PackedElements::format)
                .orElse(null);
    }

    private List<ReadOutcome> judged(ResultSet rows, List<Located> items, long sentNanos) throws SQLException {
        long receivedNanos = System.nanoTime();
        List<ReadOutcome> outcomes = new ArrayList<>(items.size());
        long nowMillis = 0;
        while (rows.next()) {
            if (outcomes.isEmpty()) {
                nowMillis = rows.getLong("now");
                clock.answered(nowMillis, sentNanos, receivedNanos);
            }
            Located located = items.get(outcomes.size());
            String elementsColumn = items.size() > 1 && located.probes().isPresent() ? "probed" : "elements";
            outcomes.add(judged(rows, located, elementsColumn, nowMillis));
        }
        return outcomes;
    }

    ReadOutcome readShadow(Connection connection, ItemId item) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(PostgresStatements.READ_SHADOW)) {
            query.setBytes(1, ItemKeys.bytes(item.customerId()));
            query.setBytes(2, ItemKeys.bytes(item.itemId()));
            try (ResultSet row = query.executeQuery()) {
                return row.next()
                        ? answered(
                                row,
                                PostgresRows.content(row).at(row.getLong("now")),
                                OptionalLong.of(row.getLong("shadow_as_of")),
                                false)
                        : new ReadOutcome.Refused(new Refusal.AskMap());
            }
        }
    }

    ChangeLogPage changesSince(Connection connection, long sequence, int limit) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement(PostgresStatements.CHANGES);
                ResultSet rows = Statements.bind(query, sequence, limit + 1).executeQuery()) {
            return page(rows, sequence, limit);
        }
    }

    /** The customer's entry, if the row brings one. */
    static Optional<Home> customerHome(ResultSet row) throws SQLException {
        String partition = row.getString("customer_home");
        return partition == null
                ? Optional.empty()
                : Optional.of(new Home(new PartitionId(partition), row.getLong("customer_epoch")));
    }

    private ReadOutcome judged(ResultSet row, Located located, String elementsColumn, long nowMillis)
            throws SQLException {
        OwnerRecord effective = effective(row, located.item(), PostgresRows.owner(row));
        Optional<Refusal> refusal = OwnerRules.refusal(self, effective, located.epoch());
        return refusal.isPresent()
                ? new ReadOutcome.Refused(refusal.get())
                : answered(
                        row,
                        (located.loadsValue()
                                        ? PostgresRows.content(
                                                row, located.probes().orElse(List.of()), elementsColumn)
                                        : PostgresRows.outline(row))
                                .at(nowMillis),
                        OptionalLong.empty(),
                        located.tracks() && row.getInt("tracked") > 0 && row.getLong("version") > 0 && !isCopied(row));
    }

    /** The log of a customer's source vouches for no copy, because the freeze leaves no entry for each key. */
    private static boolean isCopied(ResultSet row) throws SQLException {
        return PostgresRows.owner(row).role() == Role.INHERIT
                && MoveMarker.of(customerHome(row)).isPresent();
    }

    private static ReadOutcome answered(ResultSet row, ItemContent current, OptionalLong asOfMillis, boolean isTracked)
            throws SQLException {
        return new ReadOutcome.Answered(
                current.value(), row.getLong("version_or_floor"), current.expiresAtMillis(), asOfMillis, isTracked);
    }

    OwnerRecord effective(ResultSet row, ItemId item, OwnerRecord own) throws SQLException {
        DefaultRule rule = RuleText.parse(row.getLong("rule_epoch"), row.getString("rule_partitions"));
        return OwnerRules.effective(self, item.customerId(), own, customerHome(row), rule);
    }

    private static ChangeLogPage page(ResultSet rows, long sequence, int limit) throws SQLException {
        List<ChangeLogPage.Entry> entries = new ArrayList<>();
        long horizon = 0;
        long floor = 0;
        long asOfMillis = 0;
        boolean full = false;
        String server = "";
        while (rows.next()) {
            server = rows.getString("server");
            horizon = rows.getLong("horizon");
            floor = rows.getLong("floor");
            asOfMillis = rows.getLong("as_of");
            full = entries.size() == limit;
            if (!full && rows.getString("kind") != null) {
                entries.add(entry(rows));
            }
        }
        if (horizon < sequence) {
            // Restored or replaced by a copy that lags: its numbers go back, so the reader begins anew before it
            // vouches for anything.
            return new ChangeLogPage(List.of(), 0, asOfMillis, true, floor, server);
        }
        // Not the horizon: when a backend has crashed, the same server gives out again the ids that had not reached
        // its log. Those of entries and of the floor have.
        long next = entries.isEmpty()
                ? Math.max(sequence, floor)
                : entries.getLast().sequence() + 1;
        return new ChangeLogPage(entries, next, asOfMillis, full, floor, server);
    }

    private static ChangeLogPage.Entry entry(ResultSet row) throws SQLException {
        return new ChangeLogPage.Entry(
                row.getLong("sequence"),
                Trimming.kindOfEntry(row.getString("kind")),
                PostgresRows.item(row),
                row.getLong("epoch"),
                row.getLong("version"));
    }
}
