package io.foreshard.flink.planner;

import static java.util.Objects.requireNonNullElse;
import static org.apache.flink.api.common.typeinfo.PrimitiveArrayTypeInfo.BYTE_PRIMITIVE_ARRAY_TYPE_INFO;

import io.foreshard.core.StableHash;
import io.foreshard.flink.state.CachedMapState;
import io.foreshard.flink.state.CachedValueState;
import io.foreshard.flink.state.StateCache;
import java.nio.ByteBuffer;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;

/**
 * Remembers the ids of at least the last {@value #CAPACITY} records of the customer at hand, as 64-bit hashes in keyed state.
 *
 * <p>Adding an id rewrites only a small open page. A full page replaces the oldest one in a ring. Once there is a full page, the open one ends with a
 * further byte, which is its place in the ring. Not thread-safe.
 */
final class RecentIds {

    /** Records of one customer between a record and its repeat, after a restart of a producer, at most. */
    static final int CAPACITY = 64;

    private static final int IDS_PER_PAGE = 16;
    private static final int PAGES = CAPACITY / IDS_PER_PAGE;
    private static final byte[] NO_IDS = {};

    private final CachedValueState<byte[]> openPage;
    private final CachedMapState<Byte, byte[]> fullPages;

    RecentIds(StateCache cache) {
        openPage = cache.valueState(new ValueStateDescriptor<>("recent-ids", BYTE_PRIMITIVE_ARRAY_TYPE_INFO));
        fullPages = cache.mapState(new MapStateDescriptor<>("earlier-ids", Types.BYTE, BYTE_PRIMITIVE_ARRAY_TYPE_INFO));
    }

    boolean contains(String id) throws Exception {
        long hash = StableHash.of(id);
        byte[] open = requireNonNullElse(openPage.value(), NO_IDS);
        return holds(open, hash) || (hasPlace(open) && isInFullPage(hash));
    }

    void add(String id) throws Exception {
        byte[] open = requireNonNullElse(openPage.value(), NO_IDS);
        if (open.length >= IDS_PER_PAGE * Long.BYTES) {
            byte place = hasPlace(open) ? open[open.length - 1] : 0;
            fullPages.put(place, open);
            open = new byte[] {(byte) ((place + 1) % PAGES)};
        }
        openPage.update(ByteBuffer.allocate(Long.BYTES + open.length)
                .putLong(StableHash.of(id))
                .put(open)
                .array());
    }

    void clear() throws Exception {
        openPage.clear();
        fullPages.clear();
    }

    private boolean isInFullPage(long hash) throws Exception {
        for (byte place = 0; place < PAGES; place++) {
            if (holds(requireNonNullElse(fullPages.get(place), NO_IDS), hash)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasPlace(byte[] page) {
        return page.length % Long.BYTES != 0;
    }

    private static boolean holds(byte[] page, long hash) {
        ByteBuffer hashes = ByteBuffer.wrap(page);
        while (hashes.remaining() >= Long.BYTES) {
            if (hashes.getLong() == hash) {
                return true;
            }
        }
        return false;
    }
}
