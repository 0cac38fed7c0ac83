package io.foreshard.controlplane.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.foreshard.core.ItemId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The stored items whose customer the conversion of keys could not find, as hashes of eight bytes. A sidecar has the whole key, and asks here whether that
 * key's former item is one of them. Any other key belongs to its customer. Immutable.
 */
public final class UnconvertedItems {

    /** One page is one value in etcd. */
    private static final int HASHES_PER_PAGE = 10_000;

    private final long[] sorted;

    /** @param hashes the {@link #hash} of each item */
    public UnconvertedItems(LongStream hashes) {
        this.sorted = hashes.sorted().toArray();
    }

    public static long hash(ItemId item) {
        return Hashing.sha256().hashString(item.key(), UTF_8).asLong();
    }

    public boolean contains(ItemId item) {
        return Arrays.binarySearch(sorted, hash(item)) >= 0;
    }

    UnconvertedItems without(UnconvertedItems others) {
        return new UnconvertedItems(Arrays.stream(sorted).filter(hash -> Arrays.binarySearch(others.sorted, hash) < 0));
    }

    List<String> pages() {
        return IntStream.iterate(0, first -> first < sorted.length, first -> first + HASHES_PER_PAGE)
                .mapToObj(first -> page(first, Math.min(HASHES_PER_PAGE, sorted.length - first)))
                .toList();
    }

    private String page(int first, int count) {
        ByteBuffer bytes = ByteBuffer.allocate(count * Long.BYTES);
        bytes.asLongBuffer().put(sorted, first, count);
        return Base64.getEncoder().encodeToString(bytes.array());
    }

    static LongStream hashesIn(String page) {
        ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(page));
        return IntStream.range(0, bytes.capacity() / Long.BYTES).mapToLong(n -> bytes.getLong(n * Long.BYTES));
    }
}
