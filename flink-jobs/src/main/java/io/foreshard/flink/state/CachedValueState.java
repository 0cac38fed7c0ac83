package io.foreshard.flink.state;

import java.util.function.Supplier;
import org.apache.flink.api.common.state.ValueState;
import org.jspecify.annotations.Nullable;

/** A {@link ValueState} behind the {@link StateCache}. Not thread-safe. */
public final class CachedValueState<V> {

    private final ValueState<V> state;
    private final UnpackedEntries<String, V> cached;
    private final Supplier<String> currentKey;

    CachedValueState(ValueState<V> state, UnpackedEntries<String, V> cached, Supplier<String> currentKey) {
        this.state = state;
        this.cached = cached;
        this.currentKey = currentKey;
    }

    public @Nullable V value() throws Exception {
        return cached.get(currentKey.get(), state::value);
    }

    public void update(V value) throws Exception {
        state.update(value);
        cached.put(currentKey.get(), value);
    }

    public void clear() {
        state.clear();
        cached.remove(currentKey.get());
    }
}
