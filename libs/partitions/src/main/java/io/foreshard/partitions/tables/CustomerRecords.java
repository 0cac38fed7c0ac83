package io.foreshard.partitions.tables;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.CommandRules;
import io.foreshard.core.store.CommandRules.Decision;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue.RowsValue;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore.Held;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreCommand.Kind;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.PostgresRows;
import io.foreshard.partitions.postgres.Statements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The owner records of the customers in one partition, and what a command does to them and to the rows. Writes go past Foreshard, so it cannot number them: a
 * customer's version grows with each freeze. Partitions may be far away, so a command takes one round trip: it goes by the record that the last one has left, and
 * the server refuses if that was changed. Thread-safe.
 */
final class CustomerRecords {

    /** How far a customer's size is counted. */
    private static final int MAX_MEASURED_ROWS = 100_000;

    private static final String STATE = "SELECT * FROM foreshard_tables.state(?, ?, ?)";

    /** A column for {@link #isLeftOver}, whose parameter is the group. */
    static final String STARTS_ELSEWHERE =
            "EXISTS (SELECT FROM foreshard_tables.table_group g WHERE g.name = ? AND g.home <> g.partition) AS starts_elsewhere";

    private static final String STATE_AND_START =
            "SELECT *, " + STARTS_ELSEWHERE + " FROM foreshard_tables.state(?, ?, ?)";

    /** Those after the group. */
    private static final String ARGUMENTS = ", ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?::json, ?, ?)";

    /** Every installation has this function, so a frozen customer does not wait for {@code tables install}. */
    private static final String CHANGE_RECORD = "SELECT * FROM foreshard_tables.change(?" + ARGUMENTS;

    /** Only an installation that proves what it does to rows has this one. */
    private static final String DELETE_ROWS = "SELECT * FROM foreshard_tables.step(?" + ARGUMENTS;

    private static final String TAKE_ROWS =
            "SELECT * FROM foreshard_tables.step(" + GroupRevision.CHECKED_GROUP + ARGUMENTS;

    private static final String KEEP = "KEEP";
    private static final String DELETE = "DELETE";
    private static final String UNDEFINED_FUNCTION = "42883";

    /** Others change a record at most as often as attempts follow each other. */
    private static final int MAX_RACES = 5;

    /** Records that are remembered; all are forgotten at once, which costs a round trip each. */
    private static final int MAX_SEEN = 10_000;

    private final PartitionOptions options;
    private final PostgresPool pool;
    private final Map<ItemId, Customer> seen = new ConcurrentHashMap<>();

    record Call(DefaultRule rule, ItemId item, StoreCommand command) {}

    /** @param seen number of the record's change, 0 without one */
    private record Customer(OwnerRecord own, long version, long seen) {}

    /** What a command is to do to a customer. */
    private record Change(Call call, Customer before, long held, Decision decision) {}

    CustomerRecords(PartitionOptions options, PostgresPool pool) {
        this.options = options;
        this.pool = pool;
    }

    /** An aborted move can leave a version without a role, which stands for an empty customer only in the partition where customers start. */
    static boolean isLeftOver(OwnerRecord own, ResultSet row) throws SQLException {
        return own.role() == Role.INHERIT && row.getBoolean("starts_elsewhere");
    }

    /**
     * A left-over version is nothing to move: an evacuation may not have seen it, and be about to give the customer to the move's target. A sign-up from just
     * before the closing looks the same until the evacuation has pinned it. {@link #holding} counts both, so that an abort can still drop its shadow.
     */
    Held inspect(DefaultRule rule, ItemId item) {
        return pool.read(connection -> Statements.one(
                connection,
                STATE_AND_START,
                row -> {
                    Held held = held(rule, item, row);
                    return isLeftOver(held.own(), row) && row.getLong("held_rows") == 0
                            ? new Held(held.own(), held.effective(), Optional.empty(), 0)
                            : held;
                },
                item.itemId(),
                item.itemId(),
                item.customerId(),
                MAX_MEASURED_ROWS));
    }

    /** The answer of a partition that has no version of the customer does not depend on its rows. So an abort also ends at a target that cannot read them. */
    Holding holding(DefaultRule rule, ItemId item) {
        try {
            return Holding.of(read(rule, item, 1));
        } catch (StoreException e) {
            if (e.code() == StoreException.Code.BROKEN) {
                Held recorded = read(rule, item, 0);
                if (recorded.snapshot().isEmpty() && recorded.effective().role() != Role.OWNER) {
                    return Holding.of(recorded);
                }
            }
            throw e;
        }
    }

    private Held read(DefaultRule rule, ItemId item, int maxRows) {
        return pool.read(connection -> Statements.one(
                connection, STATE, row -> held(rule, item, row), item.itemId(), item.customerId(), maxRows));
    }

    private Held held(DefaultRule rule, ItemId item, ResultSet row) throws SQLException {
        Optional<Customer> customer = customer(item, row);
        if (customer.isEmpty()) {
            return new Held(OwnerRecord.NONE, OwnerRecord.NONE, Optional.empty(), 0);
        }
        OwnerRecord effective = effective(rule, item, customer.get());
        long version = version(customer.get(), effective);
        // Without rows, a customer exists only if it has signed up or was moved before, which has stored a version.
        boolean holds =
                version > 0 && (row.getLong("held_rows") > 0 || customer.get().version() > 0);
        Optional<ItemSnapshot> copy =
                holds ? Optional.of(copy(Optional.empty(), row.getLong("held_bytes"), version)) : Optional.empty();
        return new Held(customer.get().own(), effective, copy, 0);
    }

    /** Remembers it. Empty if the key column can hold no such customer. */
    private Optional<Customer> customer(ItemId item, ResultSet row) throws SQLException {
        return row.getBoolean("known")
                ? Optional.of(remember(
                        item, new Customer(PostgresRows.owner(row), row.getLong("version"), row.getLong("seen"))))
                : Optional.empty();
    }

    private Customer remember(ItemId item, Customer customer) {
        if (seen.size() >= MAX_SEEN) {
            seen.clear();
        }
        seen.put(item, customer);
        return customer;
    }

    private OwnerRecord effective(DefaultRule rule, ItemId item, Customer customer) {
        return OwnerRules.effective(
                options.id(), item.customerId(), customer.own(), Optional.of(rule.homeOf(item)), rule);
    }

    /** As CommandRules see it: rows that were adopted are a first version. */
    private static long version(Customer customer, OwnerRecord effective) {
        boolean adopted = customer.own().role() == Role.INHERIT && effective.role() == Role.OWNER;
        return adopted ? Math.max(1, customer.version()) : customer.version();
    }

    private ItemSnapshot copy(Optional<String> rows, long bytes, long version) {
        RowsValue value = new RowsValue(new RowSource(options, pool, rows), bytes);
        return new ItemSnapshot(Optional.of(value), version, OptionalLong.empty());
    }

    /**
     * @param rows asked only if the command replaces the rows here; empty if they come in another way
     * @param maxRows that a freeze returns, or that are deleted; 0 to delete any number
     */
    CommandOutcome execute(Connection connection, Call call, Supplier<Optional<String>> rows, int maxRows)
            throws SQLException {
        ItemId item = call.item();
        for (int race = 0; race < MAX_RACES; race++) {
            Optional<Customer> remembered = Optional.ofNullable(seen.remove(item));
            Optional<Customer> known = remembered.isPresent()
                    ? remembered
                    : Statements.one(
                            connection, STATE, row -> customer(item, row), item.itemId(), item.customerId(), 0);
            if (known.isEmpty()) {
                // No command can have touched such a customer, so an abort has nothing to undo.
                return new CommandOutcome(call.command().kind().closes(), OwnerRecord.NONE, 0);
            }
            Customer customer = known.get();
            OwnerRecord effective = effective(call.rule(), item, customer);
            long held = version(customer, effective);
            Decision decision = CommandRules.decide(customer.own(), effective, held, call.command());
            if (decision.done()) {
                Optional<CommandOutcome> outcome =
                        write(connection, new Change(call, customer, held, decision), rows, maxRows);
                if (outcome.isPresent()) {
                    return outcome.get();
                }
            } else if (remembered.isEmpty()) {
                return new CommandOutcome(false, customer.own(), held);
            }
            seen.remove(item);
        }
        throw options.overloaded();
    }

    /** Empty, and without effect, if the record was changed since it was seen. */
    private Optional<CommandOutcome> write(
            Connection connection, Change change, Supplier<Optional<String>> arriving, int maxRows)
            throws SQLException {
        Call call = change.call();
        Role before = change.before().own().role();
        OwnerRecord after = change.decision().record();
        // Also where an earlier stay has left the rows of this version: they will be replaced.
        boolean takes = (after.role() == Role.SHADOW && before != Role.SHADOW)
                || change.decision().copy() == CommandRules.Copy.TAKE;
        String rows = takes ? arriving.get().orElse(null) : null;
        String work = work(change.decision(), call.command().kind(), rows);
        try {
            return send(connection, change, work, rows, maxRows);
        } catch (SQLException e) {
            // The abort of a move that was refused for its installation has to end, if there is nothing to delete.
            if (work.equals(DELETE)
                    && UNDEFINED_FUNCTION.equals(e.getSQLState())
                    && !hasRows(connection, call.item())) {
                return send(connection, change, KEEP, null, maxRows);
            }
            throw e;
        }
    }

    private static boolean hasRows(Connection connection, ItemId item) throws SQLException {
        return Statements.one(
                connection, STATE, row -> row.getLong("held_rows") > 0, item.itemId(), item.customerId(), 1);
    }

    private Optional<CommandOutcome> send(
            Connection connection, Change change, String work, @Nullable String rows, int maxRows) throws SQLException {
        Call call = change.call();
        Role before = change.before().own().role();
        OwnerRecord after = change.decision().record();
        long version = version(change.before(), change.held(), change.decision(), call.command());
        return Statements.one(
                connection,
                switch (work) {
                    case KEEP -> CHANGE_RECORD;
                    case DELETE -> DELETE_ROWS;
                    default -> TAKE_ROWS;
                },
                row -> outcome(call, after, version, row),
                call.item().itemId(),
                call.item().customerId(),
                change.before().seen(),
                after.role().name(),
                after.epoch(),
                version,
                after.fence().epoch(),
                after.fence().claim(),
                after.closed(),
                after.inherited(),
                after.successor().map(Object::toString).orElse(null),
                before == Role.PREPARED && after.role() == Role.OWNER,
                call.command().kind() == Kind.FREEZE,
                work,
                rows,
                maxRows,
                2 * TableGroupStore.FEW_BYTES);
    }

    private Optional<CommandOutcome> outcome(Call call, OwnerRecord after, long version, ResultSet row)
            throws SQLException {
        long seenNow = row.getLong("seen");
        if (row.wasNull()) {
            return Optional.empty();
        }
        remember(call.item(), new Customer(after, version, seenNow));
        Optional<ItemSnapshot> finalCopy = call.command().kind() == Kind.FREEZE && version > 0
                ? Optional.of(copy(Optional.ofNullable(row.getString("copied")), 0, version))
                : Optional.empty();
        return Optional.of(new CommandOutcome(true, after, version, finalCopy));
    }

    private static String work(Decision decision, Kind command, @Nullable String rows) {
        if (rows != null) {
            return command == Kind.INSTALL_SHADOW ? "REHEARSE" : "TAKE";
        }
        // A return takes the place of the earlier move's clean-up, also if its rows were refused before there was a
        // shadow.
        boolean leftOver = command == Kind.DROP && decision.record().role() == Role.RELEASED;
        return leftOver || decision.copy() == CommandRules.Copy.DELETE ? DELETE : KEEP;
    }

    private static long version(Customer before, long held, Decision decision, StoreCommand command) {
        boolean freezesNow =
                decision.record().role() == Role.FROZEN && before.own().role() != Role.FROZEN;
        return switch (decision.copy()) {
            case KEEP -> held + (freezesNow ? 1 : 0);
            case TAKE -> command.carried().orElseThrow().version();
            case DELETE -> 0;
        };
    }
}
