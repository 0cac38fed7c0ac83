package io.foreshard.flink.queries;

import io.foreshard.core.StableHash;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.state.OperatorStateStore;
import org.apache.flink.api.common.typeinfo.PrimitiveArrayTypeInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers for a day or longer which customers were erased. Topics overtake each other, so records from before an erasure can arrive after it, and they must not bring
 * the customer back. Only hashes of the ids are kept. Not thread-safe.
 */
public final class ErasureMemory {

    /** No customer has this id. Its erasure counts for all of them. */
    public static final String EVERYBODY = "";

    private static final long HASH_OF_EVERYBODY = StableHash.of(EVERYBODY);

    /** The least clock time for which an erasure is remembered. */
    static final Duration MEMORY = Duration.ofDays(1);

    /** These take 2.4 MB in a checkpoint. Beyond that the oldest are forgotten early, since their records are the least likely to be still on their way. */
    static final int MAX_ERASURES = 100_000;

    private static final Logger LOG = LoggerFactory.getLogger(ErasureMemory.class);

    private final ListState<long[]> state;

    /** The oldest come first. */
    private final Map<Long, Erasure> byHash = new LinkedHashMap<>();

    private final long memoryMillis;
    private long forgottenEarly;

    /**
     * @param eventMillis the event time of the erasure
     * @param forgottenAtMillis clock time
     */
    private record Erasure(long eventMillis, long forgottenAtMillis) {}

    /** Creates erasures for a job that reads only what other jobs have written. */
    public ErasureMemory(OperatorStateStore store) throws Exception {
        this(store, MEMORY);
    }

    /**
     * Every instance restores the erasures of all, since customers are shared out anew when the parallelism changes.
     *
     * @param lateness the clock time for which the job still takes a record
     */
    public ErasureMemory(OperatorStateStore store, Duration lateness) throws Exception {
        memoryMillis = Math.max(MEMORY.toMillis(), lateness.toMillis());
        state = store.getUnionListState(
                new ListStateDescriptor<>("erasures", PrimitiveArrayTypeInfo.LONG_PRIMITIVE_ARRAY_TYPE_INFO));
        Map<Long, Erasure> restored = new HashMap<>();
        for (long[] numbers : state.get()) {
            for (int i = 0; i < numbers.length; i += 3) {
                restored.merge(numbers[i], new Erasure(numbers[i + 1], numbers[i + 2]), ErasureMemory::later);
            }
        }
        restored.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(Erasure::forgottenAtMillis)))
                .forEach(entry -> put(entry.getKey(), entry.getValue()));
    }

    public void add(String customerId, long eventMillis, long clockMillis) {
        put(StableHash.of(customerId), new Erasure(eventMillis, clockMillis + memoryMillis));
    }

    private void put(long hash, Erasure erasure) {
        Erasure known = byHash.remove(hash);
        byHash.put(hash, known == null ? erasure : later(known, erasure));
        if (byHash.size() > MAX_ERASURES) {
            byHash.remove(byHash.keySet().iterator().next());
            forgottenEarly++;
        }
    }

    private static Erasure later(Erasure known, Erasure other) {
        return other.eventMillis() > known.eventMillis() ? other : known;
    }

    /** Returns the event time up to which the customer is erased, or {@link Long#MIN_VALUE} if it is not. */
    public long erasedUpTo(String customerId) {
        return byHash.isEmpty()
                ? Long.MIN_VALUE
                : Math.max(erasedUpTo(StableHash.of(customerId)), erasedUpTo(HASH_OF_EVERYBODY));
    }

    private long erasedUpTo(long hash) {
        Erasure erasure = byHash.get(hash);
        return erasure == null ? Long.MIN_VALUE : erasure.eventMillis();
    }

    /** Whether this very customer was erased. */
    public boolean contains(String customerId) {
        return !byHash.isEmpty() && byHash.containsKey(StableHash.of(customerId));
    }

    /** Forgets old erasures and stores the others. They form one element, since each element of such a state takes room in the job manager. */
    public void snapshot(long clockMillis) throws Exception {
        if (forgottenEarly > 0) {
            LOG.warn(
                    "{} erasures were forgotten early, because a task remembers only the latest {}",
                    forgottenEarly,
                    MAX_ERASURES);
            forgottenEarly = 0;
        }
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
