package io.foreshard.sidecar.items;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ItemCopyTest {

    private static final PartitionId PARTITION = new PartitionId("eu-1");

    /** The expected value is the growth of the heap. A value without fields is a short string. */
    @ParameterizedTest
    @CsvSource({"30000, 0, 8", "10000, 0, 400", "15000, 20, 8", "200, 5000, 8"})
    void copiesWeighWhatTheyTakeOnTheHeap(int count, int fields, int nameLength) {
        Cache<Key, ItemCopy> cache = Caffeine.newBuilder()
                .maximumWeight(Long.MAX_VALUE)
                .weigher((Key key, ItemCopy copy) -> copy.weight())
                .executor(Runnable::run)
                .build();
        Map<Bytes, Bytes> content = new HashMap<>();
        for (int i = 0; i < fields; i++) {
            content.put(Bytes.utf8("f" + i), Bytes.utf8("" + i % 1000));
        }
        long before = usedHeap();
        long weight = 0;
        for (int i = 0; i < count; i++) {
            Key key = Key.of(new ItemId("c" + i, "n".repeat(nameLength)));
            ItemValue value = fields == 0
                    ? new ItemValue.StringValue(Bytes.utf8("v" + i))
                    : ItemValue.CollectionValue.hash(content);
            ItemCopy copy = new ItemCopy(key, value, new Home(PARTITION, 1), 1, ItemCopy.NEVER, 0, Watermark.NONE);
            cache.put(key, copy);
            weight += copy.weight();
        }
        try {
            long taken = usedHeap() - before;
            assertEquals(1, (double) weight / taken, 0.25, weight + " bytes of weight took " + taken);
        } finally {
            Reference.reachabilityFence(cache);
        }
    }

    /** The serial collector leaves some garbage in place except at every fourth full collection. */
    private static long usedHeap() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            ManagementFactory.getMemoryMXBean().gc();
            least = Math.min(
                    least,
                    ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        return least;
    }
}
