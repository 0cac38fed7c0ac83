package io.foreshard.flink.savepoint;

import io.foreshard.analysis.TrackedItem;
import io.foreshard.analysis.savepoint.OldTrackedItems;
import java.util.Optional;
import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.typeinfo.PrimitiveArrayTypeInfo;
import org.apache.flink.api.common.typeinfo.Types;

/** The state in which the analyzer of release 0.1 kept the items of Flink's current key. Each is taken out of it when it is needed. Not thread-safe. */
public final class FirstItemStore {

    private final MapState<String, byte[]> items;

    public FirstItemStore(RuntimeContext context) {
        items = context.getMapState(
                new MapStateDescriptor<>("items", Types.STRING, PrimitiveArrayTypeInfo.BYTE_PRIMITIVE_ARRAY_TYPE_INFO));
    }

    /** Removes an item and returns it. */
    public Optional<TrackedItem> take(String itemId) throws Exception {
        byte[] bytes = items.get(itemId);
        if (bytes == null) {
            return Optional.empty();
        }
        items.remove(itemId);
        return Optional.of(TrackedItem.fromBytes(OldTrackedItems.toPresent(bytes)));
    }

    public void remove(String itemId) throws Exception {
        items.remove(itemId);
    }

    public void clear() {
        items.clear();
    }
}
