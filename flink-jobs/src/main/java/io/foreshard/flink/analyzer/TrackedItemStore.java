package io.foreshard.flink.analyzer;

import static java.util.Objects.requireNonNull;

import io.foreshard.analysis.TrackedItem;
import io.foreshard.core.mobility.ItemModels;
import io.foreshard.flink.savepoint.FirstItemStore;
import io.foreshard.flink.state.CachedMapState;
import io.foreshard.flink.state.StateCache;
import java.io.IOException;
import java.util.Optional;
import org.apache.flink.api.common.functions.RuntimeContext;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;

/**
 * The items of Flink's current key. Each has a small record that every access changes, and one with its models, which is read and written only when the analysis
 * asks for them. Not thread-safe.
 */
final class TrackedItemStore {

    private final CachedMapState<String, TrackedItem> items;
    private final CachedMapState<String, ItemModels> models;
    private final FirstItemStore unconverted;

    TrackedItemStore(RuntimeContext context, StateCache cache) {
        items = cache.mapState(new MapStateDescriptor<>(
                "tracked-items", context.createSerializer(Types.STRING), new TrackedItemSerializer()));
        models = cache.mapState(new MapStateDescriptor<>(
                "item-models", context.createSerializer(Types.STRING), new ItemModelsSerializer()));
        unconverted = new FirstItemStore(context);
    }

    /** Returns an item that is known. It has to be {@linkplain #put put} back if it is changed or forecast. */
    TrackedItem get(String itemId) throws Exception {
        TrackedItem item = read(itemId);
        item.state.loadModelsFrom(() -> modelsOf(itemId));
        return item;
    }

    /** The cache and the heap backend return the stored objects themselves, so both parts are copied. */
    TrackedItem copyOf(String itemId) throws Exception {
        TrackedItem copy = TrackedItem.fromBytes(read(itemId).toBytes());
        copy.state.loadModelsFrom(() -> ItemModels.fromBytes(modelsOf(itemId).toBytes()));
        return copy;
    }

    private TrackedItem read(String itemId) throws Exception {
        TrackedItem item = items.get(itemId);
        if (item != null) {
            return item;
        }
        TrackedItem converted =
                unconverted.take(itemId).orElseThrow(() -> new IOException("an item in the agenda has no state"));
        items.put(itemId, converted);
        return converted;
    }

    private ItemModels modelsOf(String itemId) {
        try {
            return requireNonNull(models.get(itemId), "none are stored");
        } catch (Exception e) {
            throw new IllegalStateException("the models of an item could not be read", e);
        }
    }

    void put(String itemId, TrackedItem item) throws Exception {
        Optional<ItemModels> loaded = item.state.detachModels();
        if (loaded.isPresent()) {
            models.put(itemId, loaded.get());
        }
        items.put(itemId, item);
    }

    void remove(String itemId) throws Exception {
        items.remove(itemId);
        models.remove(itemId);
        unconverted.remove(itemId);
    }

    void clear() throws Exception {
        items.clear();
        models.clear();
        unconverted.clear();
    }
}
