package io.foreshard.flink.state;

import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueStateDescriptor;

/**
 * Opens the keyed states of one operator behind a write-through cache. RocksDB has to find and unpack an entry for every read, which costs more than the work
 * that is then done with it. Every write still goes to Flink, so checkpoints and savepoints do not depend on the cache.
 *
 * <p>A read may return the very object that was written, as Flink's heap backend does. Not thread-safe.
 */
public final class StateCache {

    /** The jobs keep this many entries of each state. */
    public static final int CAPACITY = 10_000;

    private final RuntimeContext context;
    private final int capacity;
    private String customerId = "";

    /** @param capacity the entries of each state; with 0, every read goes to Flink */
    public StateCache(RuntimeContext context, int capacity) {
        this.context = context;
        this.capacity = capacity;
    }

    /** A state does not know its current key, so every call of the operator has to name it before it uses one. */
    public void setCurrentKey(String key) {
        customerId = key;
    }

    public <V> CachedValueState<V> valueState(ValueStateDescriptor<V> descriptor) {
        return new CachedValueState<>(context.getState(descriptor), new UnpackedEntries<>(capacity), () -> customerId);
    }

    public <K, V> CachedMapState<K, V> mapState(MapStateDescriptor<K, V> descriptor) {
        return new CachedMapState<>(context.getMapState(descriptor), new UnpackedEntries<>(capacity), () -> customerId);
    }
}
