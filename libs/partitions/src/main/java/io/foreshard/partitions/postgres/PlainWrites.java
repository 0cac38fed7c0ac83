package io.foreshard.partitions.postgres;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.MutationRules;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.calls.WriteSender;
import io.foreshard.partitions.codec.FlatMutation;
import io.foreshard.partitions.postgres.PostgresWrites.Row;
import io.foreshard.runtime.Ticker;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Sends unconditional SETs and INCRs to the functions of {@code plain.sql}, and leaves every other batch to {@link PostgresWrites}. Outcomes are as
 * there. Thread-safe.
 *
 * <p>A batch goes to {@code apply_plain}, which takes the items' locks in the usual order and then writes all rows in one statement. A single SET goes to
 * {@code apply_set}, which has less to set up. Both pass what may fail to {@code apply_mutation} in the same transaction, such as a repeated operation, a
 * frozen item or the second write of one item.
 *
 * <p>A store whose owner has not granted these functions takes its writes row by row, and they are tried again every five minutes.
 */
final class PlainWrites {

    private static final String APPLY_SET =
            "SELECT * FROM foreshard.apply_set(?, ?, ?, ?, ?, ?, ?, ?, nullif(?, 0), ?, ?, ?, ?, ?)"
                    + PostgresStatements.IF_IN_TIME;
    private static final String APPLY_PLAIN = "SELECT * FROM foreshard.apply_plain(?, ?, ?, ?, ?, " + WriteChains.EPOCHS
            + ", ?, ?, ?, ?, ?, ?, ?, ?, ?)" + PostgresStatements.IF_IN_TIME;

    /** The sum of two numbers of 18 digits cannot overflow. */
    private static final long MAX_AMOUNT = 999_999_999_999_999_999L;

    /** A database may withhold functions from the services' role. Each attempt costs a round trip and a line in the server's log. */
    static final Duration PAUSE_WITHOUT_FUNCTIONS = Duration.ofMinutes(5);

    private final PostgresWrites rowByRow;
    private final Ticker ticker;
    private volatile long usableFromNanos;

    PlainWrites(PostgresWrites rowByRow, Ticker ticker) {
        this.rowByRow = rowByRow;
        this.ticker = ticker;
        this.usableFromNanos = ticker.nanos();
    }

    /** See {@link WriteSender.Call#send}. A plain write may be without an effect too, so one that must be remembered does not count as plain. */
    List<Optional<WriteOutcome>> apply(Connection connection, DefaultRule rule, List<Write> writes)
            throws SQLException {
        if (isUsable() && writes.stream().allMatch(write -> isPlain(write.mutation()) && !write.mustBeRemembered())) {
            try {
                return applyPlain(connection, rule, writes);
            } catch (SQLException e) {
                pauseOrThrow(e);
            }
        }
        return rowByRow.apply(connection, rule, writes);
    }

    private boolean isUsable() {
        return ticker.nanos() - usableFromNanos >= 0;
    }

    private void pauseOrThrow(SQLException failure) throws SQLException {
        if (!PostgresFailures.NO_PRIVILEGE.equals(failure.getSQLState())) {
            throw failure;
        }
        usableFromNanos = ticker.nanos() + PAUSE_WITHOUT_FUNCTIONS.toNanos();
    }

    private static boolean isPlain(Mutation mutation) {
        if (mutation instanceof Mutation.Add add) {
            return -MAX_AMOUNT <= add.delta() && add.delta() <= MAX_AMOUNT;
        }
        return mutation instanceof Mutation.Put put
                && put.condition() == Mutation.Condition.ALWAYS
                && !put.returnPrevious()
                && put.value() instanceof ItemValue.StringValue
                && put.value().size() <= MutationRules.MAX_VALUE_BYTES;
    }

    private List<Optional<WriteOutcome>> applyPlain(Connection connection, DefaultRule rule, List<Write> writes)
            throws SQLException {
        if (writes.size() == 1
                && writes.get(0).mutation() instanceof Mutation.Put put
                && (put.expiry() instanceof Expiry.Never || put.expiry() instanceof Expiry.After)) {
            return List.of(applySet(connection, rule, writes.get(0), put));
        }
        List<Row> rows = Row.inLockOrder(writes);
        try (PreparedStatement call = PostgresWrites.prepare(connection, APPLY_PLAIN, rows)) {
            setArrays(new Parameters(call), rule, rows);
            return rowByRow.outcomes(call, "place", rule, rows);
        }
    }

    private Optional<WriteOutcome> applySet(Connection connection, DefaultRule rule, Write write, Mutation.Put put)
            throws SQLException {
        ItemKeys keys = ItemKeys.of(write.item());
        try (PreparedStatement call = connection.prepareStatement(APPLY_SET)) {
            Parameters set = new Parameters(call);
            set.add(keys.customer().array(), keys.item().array(), keys.itemLock(), keys.customerLock());
            set.add(rule.homeOf(write.item().customerId()).partition().name(), write.epoch());
            set.add(PostgresWrites.uuid(write.operation()), PostgresRows.bytes(put.value()));
            set.add(FlatMutation.of(put).expiryMillis(), write.onlyIfKnown());
            setConstants(set, rule, List.of(write));
            try (ResultSet answer = call.executeQuery()) {
                return answer.next() ? rowByRow.outcome(answer, rule, write) : Optional.empty();
            }
        }
    }

    private void setArrays(Parameters set, DefaultRule rule, List<Row> rows) throws SQLException {
        List<FlatMutation> mutations = rows.stream()
                .map(row -> FlatMutation.of(row.write().mutation()))
                .toList();
        rowByRow.setIdentities(set, rule, rows);
        set.bytes(mutations, mutation -> PostgresRows.bytes(mutation.value().orElse(null)));
        set.texts(mutations, FlatMutation::expiry);
        set.numbers(mutations, mutation -> mutation.value().isPresent() ? mutation.expiryMillis() : mutation.amount());
        set.array("boolean", rows.stream().map(row -> row.write().onlyIfKnown()).toArray(Boolean[]::new));
        setConstants(set, rule, rows.stream().map(Row::write).toList());
    }

    private void setConstants(Parameters set, DefaultRule rule, List<Write> writes) throws SQLException {
        set.add(
                PostgresSchema.RULE_LOCK,
                rowByRow.self().name(),
                rule.epoch(),
                MutationRules.MAX_VALUE_BYTES,
                rowByRow.deadlineMillis(writes));
    }
}
