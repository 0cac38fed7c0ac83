package io.foreshard.flink.queries;

import io.foreshard.core.StableHash;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.state.OperatorStateStore;
import org.apache.flink.api.common.typeinfo.PrimitiveArrayTypeInfo;

/**
 * Remembers for a day which customers were erased. Topics overtake each other, so records from before an erasure can arrive after it, and they must not bring
 * the customer back. Only hashes of the ids are kept. Not thread-safe.
 */
public final class Erasures {

    /** Clock time. */
    static final Duration MEMORY = Duration.ofDays(1);

    private final ListState<long[]> state;
    private final Map<Long, Erasure> byHash = new HashMap<>();

    /**
     * @param eventMillis the event time of the erasure
     * @param forgottenAtMillis clock time
     */
    private record Erasure(long eventMillis, long forgottenAtMillis) {}

    /** Every instance restores the erasures of all, since customers are shared out anew when the parallelism changes. */
    public Erasures(OperatorStateStore store) throws Exception {
        state = store.getUnionListState(
                new ListStateDescriptor<>("erasures", PrimitiveArrayTypeInfo.LONG_PRIMITIVE_ARRAY_TYPE_INFO));
        for (long[] numbers : state.get()) {
            for (int i = 0; i < numbers.length; i += 3) {
                put(numbers[i], new Erasure(numbers[i + 1], numbers[i + 2]));
            }
        }
    }

    public void add(String customerId, long eventMillis, long clockMillis) {
        put(StableHash.of(customerId), new Erasure(eventMillis, clockMillis + MEMORY.toMillis()));
    }

    private void put(long hash, Erasure erasure) {
        byHash.merge(hash, erasure, (known, other) -> other.eventMillis() > known.eventMillis() ? other : known);
    }

    /** Returns the event time up to which the customer is erased, or {@link Long#MIN_VALUE} if it is not. */
    public long erasedUpTo(String customerId) {
        Erasure erasure = byHash.isEmpty() ? null : byHash.get(StableHash.of(customerId));
        return erasure == null ? Long.MIN_VALUE : erasure.eventMillis();
    }

    public boolean contains(String customerId) {
        return erasedUpTo(customerId) != Long.MIN_VALUE;
    }

    /** Forgets old erasures and stores the others. They form one element, since each element of such a state takes room in the job manager. */
    public void snapshot(long clockMillis) throws Exception {
        byHash.values().removeIf(erasure -> erasure.forgottenAtMillis() <= clockMillis);
        long[] numbers = byHash.entrySet().stream()
                .flatMapToLong(entry -> LongStream.of(
                        entry.getKey(),
                        entry.getValue().eventMillis(),
                        entry.getValue().forgottenAtMillis()))
                .toArray();
        state.update(numbers.length == 0 ? List.of() : List.of(numbers));
    }
}
