package io.foreshard.partitions.postgres;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.JointWrites;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.MutationRules;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.Receipt;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.calls.WriteSender;
import io.foreshard.partitions.calls.WriteSender.Envelope;
import io.foreshard.partitions.codec.AnswerLines;
import io.foreshard.partitions.codec.FlatMutation;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends each batch of writes to one call of {@code apply_batch}. Thread-safe; calls block.
 *
 * @param readClock returns the name of the running server too
 */
record PostgresWrites(PartitionOptions options, PostgresPool pool, Supplier<String> readClock)
        implements WriteSender.Calls {
    private static final String APPLY = "SELECT * FROM foreshard.apply_batch(?" + ", ?".repeat(30) + ")";

    /** It always writes, so that its commit waits for the standby: the batch may be committed without being there. */
    private static final String INQUIRE = """
            INSERT INTO foreshard.batch_receipt AS r (sender, number, kept_until) VALUES (?, ?, ?)
            ON CONFLICT (sender) DO UPDATE SET number = greatest(r.number, excluded.number), kept_until = greatest(r.kept_until, excluded.kept_until),
                answers = CASE WHEN r.number >= excluded.number THEN r.answers END, texts = CASE WHEN r.number >= excluded.number THEN r.texts END,
                customers = CASE WHEN r.number >= excluded.number THEN r.customers END
            RETURNING number, answers, texts, foreshard.now_millis() AS now, %s AS server""".formatted(PostgresStamps.INCARNATION);

    /** The sum of two numbers of 18 digits cannot overflow. */
    private static final long MAX_PLAIN_AMOUNT = 999_999_999_999_999_999L;

    @Override
    public Optional<AnswerLines> apply(DefaultRule rule, Envelope envelope, List<Write> writes) {
        for (Write write : writes) {
            if (rule.isOfTables(write.item())) {
                throw new StoreException(
                        StoreException.Code.BROKEN,
                        write.item() + " are rows of the table group "
                                + write.item().itemId() + ": write them with SQL",
                        null);
            }
        }
        return pool.writeOnce(connection -> {
            try (PreparedStatement call = connection.prepareStatement(APPLY)) {
                Parameters set = new Parameters(call);
                set.add(envelope.sender(), envelope.number(), envelope.deadlineMillis(), envelope.keptUntilMillis());
                set.add(options.id().name(), rule.epoch(), PostgresSchema.RULE_LOCK, MutationRules.MAX_VALUE_BYTES);
                setItems(set, rule, writes);
                setMutations(
                        set,
                        writes.stream()
                                .map(write -> FlatMutation.of(write.mutation()))
                                .toList());
                try (ResultSet row = call.executeQuery()) {
                    row.next();
                    String lines = row.getString(1);
                    return lines == null ? Optional.empty() : Optional.of(new AnswerLines(lines, row.getBytes(2)));
                }
            }
        });
    }

    private static void setItems(Parameters set, DefaultRule rule, List<Write> writes) throws SQLException {
        List<ItemKeys> keys =
                writes.stream().map(write -> ItemKeys.of(write.item())).toList();
        Map<ItemId, Long> latest = new HashMap<>();
        @Nullable Long[] previous = new Long[writes.size()];
        List<Long> plain = new ArrayList<>();
        boolean isPlain = true;
        int jointFrom = 0;
        int jointUntil = 0;
        for (int i = 0; i < writes.size(); i++) {
            Write write = writes.get(i);
            previous[i] = latest.put(write.item(), i + 1L);
            isPlain = (isPlain || !write.follows()) && previous[i] == null && isPlain(write.mutation());
            if (isPlain) {
                plain.add(i + 1L);
            }
            if (write.joins() > 0) {
                jointFrom = i + 1;
                jointUntil = jointFrom + write.joins();
            }
            while (!isPlain && i < jointUntil && !plain.isEmpty() && plain.getLast() >= jointFrom) {
                plain.removeLast();
            }
        }
        set.numbers(keys.stream().map(ItemKeys::itemLock).sorted().toList(), lock -> lock);
        set.numbers(plain, place -> place);
        set.bytes(keys, key -> key.customer().array());
        set.bytes(keys, key -> key.item().array());
        set.numbers(keys, ItemKeys::customerLock);
        set.texts(
                writes,
                write -> rule.homeOf(write.item().customerId()).partition().name());
        set.numbers(writes, Write::epoch);
        set.add((Object) previous);
        set.flags(writes, Write::follows);
        set.flags(writes, Write::onlyIfKnown);
        set.flags(writes, Write::isCacheable);
        set.numbers(writes, write -> (long) write.joins());
        set.flags(IntStream.range(0, writes.size()).boxed().toList(), JointWrites.ofSeveralKeys(writes)::get);
    }

    private static boolean isPlain(Mutation mutation) {
        return switch (mutation) {
            case Mutation.Add(long delta) -> -MAX_PLAIN_AMOUNT <= delta && delta <= MAX_PLAIN_AMOUNT;
            case Mutation.Put put ->
                put.condition() == Mutation.Condition.ALWAYS
                        && !put.returnPrevious()
                        && put.value() instanceof ItemValue.StringValue
                        && put.value().size() <= MutationRules.MAX_VALUE_BYTES;
            default -> false;
        };
    }

    private static void setMutations(Parameters set, List<FlatMutation> mutations) throws SQLException {
        set.texts(mutations, mutation -> mutation.kind().name());
        set.texts(mutations, mutation -> mutation.type().map(Enum::name).orElse(null));
        set.bytes(mutations, mutation -> mutation.string().map(Bytes::array).orElse(null));
        set.texts(mutations, PostgresWrites::elements);
        set.texts(mutations, FlatMutation::expiry);
        set.numbers(mutations, FlatMutation::expiryMillis);
        set.texts(mutations, FlatMutation::condition);
        set.flags(mutations, FlatMutation::flag);
        set.numbers(mutations, FlatMutation::amount);
        set.texts(
                mutations,
                mutation ->
                        mutation.guard().map(guard -> "{" + guard.text() + "}").orElse(null));
    }

    private static @Nullable String elements(FlatMutation mutation) {
        return mutation.elements().isEmpty() && mutation.names().isEmpty()
                ? null
                : ElementsJson.format(mutation.elements(), mutation.names());
    }

    @Override
    public Receipt.Found inquire(Envelope envelope) {
        return pool.writeDirectly(connection -> Statements.one(
                connection,
                INQUIRE,
                row -> new Receipt.Found(
                        AnswerLines.receipt(row.getLong("number"), row.getString("answers"), row.getBytes("texts")),
                        row.getLong("now"),
                        row.getString("server")),
                envelope.sender(),
                envelope.number(),
                envelope.keptUntilMillis()));
    }

    @Override
    public String greet() {
        return readClock.get();
    }

    @Override
    public HashFunction digest() {
        return Hashing.sha256();
    }

    @Override
    public StoreException failure(String message) {
        return options.failure(StoreException.Code.BROKEN, message, null);
    }
}
