package io.foreshard.partitions.postgres;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.MutationRules;
import io.foreshard.core.store.OperationId;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.StoreClock;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.calls.WriteSender;
import io.foreshard.partitions.codec.FlatMutation;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * Sends clients' writes to the function that judges and does each. An outcome is empty if the store goes by another rule, or if the write's deadline has
 * passed. Thread-safe.
 */
record PostgresWrites(PartitionId self, StoreClock clock) {

    record Row(int position, Write write, ItemKeys keys) {

        /**
         * Sorts the writes of one transaction. Each keeps the lock of its item until the commit, so in this order two transactions never wait for each other.
         * The writes of one item keep their order.
         */
        static List<Row> inLockOrder(List<Write> given) {
            return IntStream.range(0, given.size())
                    .mapToObj(i ->
                            new Row(i, given.get(i), ItemKeys.of(given.get(i).item())))
                    .sorted(Comparator.comparingLong(row -> row.keys().itemLock()))
                    .toList();
        }
    }

    /** See {@link WriteSender.Call#send}. */
    List<Optional<WriteOutcome>> apply(Connection connection, DefaultRule rule, List<Write> writes)
            throws SQLException {
        Write first = writes.get(0);
        boolean isRemembering = writes.stream().anyMatch(Write::mustBeRemembered);
        if (Write.needNoBatch(writes) && !isRemembering && first.mutation().kind() != Mutation.Kind.IF_VERSION) {
            return List.of(applyOne(connection, rule, first));
        }
        boolean isAlone =
                writes.size() == 1 && !FlatMutation.of(first.mutation()).isConditionalExpiry();
        String sql = isAlone ? PostgresStatements.APPLY_ALONE : PostgresStatements.APPLY_ALL;
        List<Row> rows = Row.inLockOrder(writes);
        try (PreparedStatement call =
                prepare(connection, isRemembering ? PostgresStatements.REMEMBERING.formatted(sql) : sql, rows)) {
            Parameters set = new Parameters(call);
            setAll(set, rule, rows);
            if (isRemembering) {
                set.array(
                        "boolean",
                        rows.stream().map(row -> row.write().mustBeRemembered()).toArray(Boolean[]::new));
            }
            return outcomes(call, "position", rule, rows);
        }
    }

    private Optional<WriteOutcome> applyOne(Connection connection, DefaultRule rule, Write write) throws SQLException {
        FlatMutation flat = FlatMutation.of(write.mutation());
        boolean conditional = flat.isConditionalExpiry();
        String sql = conditional ? PostgresStatements.EXPIRE_IF : PostgresStatements.APPLY;
        try (PreparedStatement call = connection.prepareStatement(sql)) {
            int next = setItem(call, conditional ? setCondition(call, write.item(), flat) : 1, rule, write.item());
            call.setLong(next++, write.epoch());
            call.setObject(next++, uuid(write.operation()));
            call.setLong(next++, MutationRules.MAX_VALUE_BYTES);
            if (conditional) {
                call.setBoolean(next++, flat.flag());
                call.setLong(next++, flat.amount());
            } else {
                next = setMutation(call, next, flat);
            }
            call.setLong(next, deadlineMillis(List.of(write)));
            call.execute();
            if (conditional) {
                var _ = call.getMoreResults(Statement.CLOSE_CURRENT_RESULT);
            }
            try (ResultSet row = call.getResultSet()) {
                return row.next() ? outcome(row, rule, write) : Optional.empty();
            }
        }
    }

    /** Prepares the statement of a batch. */
    static PreparedStatement prepare(Connection connection, String sql, List<Row> rows) throws SQLException {
        return connection.prepareStatement(WriteChains.areIn(rows) ? WriteChains.around(sql) : sql);
    }

    /** Returns the argument of {@link PostgresStatements#IF_IN_TIME} for a statement that is sent now. */
    long deadlineMillis(List<Write> writes) {
        return clock.writeDeadline(writes, System.nanoTime());
    }

    /**
     * Runs the statement of a batch, and returns the outcomes in the caller's order.
     *
     * @param column of the answers that numbers the rows from 1
     */
    List<Optional<WriteOutcome>> outcomes(PreparedStatement call, String column, DefaultRule rule, List<Row> rows)
            throws SQLException {
        List<Optional<WriteOutcome>> outcomes = new ArrayList<>(Collections.nCopies(rows.size(), Optional.empty()));
        call.execute();
        if (WriteChains.areIn(rows)) {
            var _ = call.getMoreResults(Statement.CLOSE_CURRENT_RESULT);
        }
        try (ResultSet answers = call.getResultSet()) {
            while (answers.next()) {
                Row row = rows.get(answers.getInt(column) - 1);
                outcomes.set(row.position(), outcome(answers, rule, row.write()));
            }
        }
        return outcomes;
    }

    /** Sets the seven arrays with which both statements for batches begin, and what {@link WriteChains} adds to them. */
    void setIdentities(Parameters set, DefaultRule rule, List<Row> rows) throws SQLException {
        List<Write> writes = rows.stream().map(Row::write).toList();
        boolean hasChains = WriteChains.areIn(rows);
        if (hasChains) {
            set.numbers(rows, row -> row.keys().itemLock());
        }
        set.items(writes, Write::item);
        set.numbers(rows, row -> row.keys().itemLock());
        set.numbers(rows, row -> row.keys().customerLock());
        set.texts(
                writes,
                write -> rule.homeOf(write.item().customerId()).partition().name());
        if (hasChains) {
            WriteChains.setEpochs(set, self, rule, rows);
        } else {
            set.numbers(writes, Write::epoch);
        }
        set.array("uuid", writes.stream().map(write -> uuid(write.operation())).toArray(UUID[]::new));
    }

    private void setAll(Parameters set, DefaultRule rule, List<Row> rows) throws SQLException {
        List<Write> writes = rows.stream().map(Row::write).toList();
        List<FlatMutation> mutations =
                writes.stream().map(Write::mutation).map(FlatMutation::of).toList();
        setIdentities(set, rule, rows);
        set.texts(mutations, mutation -> mutation.kind().name());
        set.values(mutations, FlatMutation::value);
        set.texts(mutations, FlatMutation::expiry);
        set.numbers(mutations, FlatMutation::expiryMillis);
        set.texts(mutations, mutation -> mutation.isConditionalExpiry() ? mutation.condition() : null);
        set.texts(mutations, mutation -> mutation.isConditionalExpiry() ? FlatMutation.ALWAYS : mutation.condition());
        set.array("boolean", mutations.stream().map(FlatMutation::flag).toArray(Boolean[]::new));
        set.numbers(mutations, FlatMutation::amount);
        set.texts(mutations, mutation -> String.join(",", names(mutation)));
        set.array("boolean", writes.stream().map(Write::onlyIfKnown).toArray(Boolean[]::new));
        set.array(
                "bigint",
                mutations.stream()
                        .map(mutation -> mutation.ifVersion().isPresent()
                                ? mutation.ifVersion().getAsLong()
                                : null)
                        .toArray(Long[]::new));
        set.add(
                PostgresSchema.RULE_LOCK,
                self.name(),
                rule.epoch(),
                MutationRules.MAX_VALUE_BYTES,
                deadlineMillis(writes));
    }

    /** Empty if the store goes by another rule. */
    Optional<WriteOutcome> outcome(ResultSet row, DefaultRule rule, Write write) throws SQLException {
        return switch (row.getString("outcome")) {
            case "ACCEPTED" -> Optional.of(accepted(row));
            case "REFUSED" -> Optional.of(refused(row, rule, write));
            default -> Optional.empty();
        };
    }

    private static int setCondition(PreparedStatement call, ItemId item, FlatMutation expire) throws SQLException {
        ItemKeys keys = ItemKeys.of(item);
        call.setLong(1, keys.itemLock());
        call.setString(2, expire.condition());
        call.setLong(3, expire.expiryMillis());
        call.setBoolean(4, isRelative(expire));
        call.setBytes(5, keys.customer().array());
        call.setBytes(6, keys.item().array());
        return 7;
    }

    private static boolean isRelative(FlatMutation mutation) {
        return mutation.expiry().equals("AFTER");
    }

    private int setItem(PreparedStatement call, int first, DefaultRule rule, ItemId item) throws SQLException {
        int next = first;
        ItemKeys keys = ItemKeys.of(item);
        Home byRule = rule.homeOf(item.customerId());
        call.setBytes(next++, keys.customer().array());
        call.setBytes(next++, keys.item().array());
        call.setLong(next++, keys.itemLock());
        call.setLong(next++, keys.customerLock());
        call.setLong(next++, PostgresSchema.RULE_LOCK);
        call.setString(next++, self.name());
        call.setLong(next++, rule.epoch());
        call.setString(next++, byRule.partition().name());
        return next;
    }

    private static int setMutation(PreparedStatement call, int first, FlatMutation mutation) throws SQLException {
        int next = first;
        ItemValue value = mutation.value().orElse(null);
        call.setString(next++, mutation.kind().name());
        call.setString(next++, value == null ? null : value.type().name());
        call.setBytes(next++, PostgresRows.bytes(value));
        call.setString(next++, PostgresRows.json(value));
        call.setString(next++, isRelative(mutation) ? "AT" : mutation.expiry());
        call.setLong(next++, mutation.expiryMillis());
        call.setBoolean(next++, isRelative(mutation));
        call.setString(next++, mutation.condition());
        call.setBoolean(next++, mutation.flag());
        call.setLong(next++, mutation.amount());
        String[] names = names(mutation);
        call.setString(next++, names.length == 0 ? null : names[0]);
        call.setArray(next++, call.getConnection().createArrayOf("text", names));
        return next;
    }

    private static WriteOutcome accepted(ResultSet row) throws SQLException {
        return new WriteOutcome.Accepted(
                PostgresRows.reply(row).reply(),
                row.getLong("version"),
                PostgresRows.optionalLong(row, "expires_at"),
                row.getBoolean("repeated"));
    }

    private WriteOutcome refused(ResultSet row, DefaultRule rule, Write write) throws SQLException {
        ItemId item = write.item();
        long epoch = write.epoch();
        OwnerRecord own = PostgresRows.owner(row);
        OwnerRecord effective =
                OwnerRules.effective(self, item.customerId(), own, PostgresReads.customerHome(row), rule);
        return OwnerRules.refusal(self, effective, epoch)
                .or(() -> write.onlyIfKnown() ? Optional.of(new Refusal.UnknownCustomer()) : Optional.empty())
                .<WriteOutcome>map(WriteOutcome.Refused::new)
                .orElseGet(() -> new WriteOutcome.Failed(new StoreException(
                        StoreException.Code.BROKEN,
                        "partition " + self + " refused what its rules allow: " + effective + " at epoch " + epoch,
                        null)));
    }

    static UUID uuid(OperationId operation) {
        return new UUID(operation.high(), operation.low());
    }

    /** Hexadecimal, so that a comma can be between them. */
    private static String[] names(FlatMutation mutation) {
        return mutation.names().stream().map(PostgresRows::name).toArray(String[]::new);
    }
}
