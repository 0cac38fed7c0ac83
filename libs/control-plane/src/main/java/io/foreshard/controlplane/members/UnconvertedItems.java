package io.foreshard.controlplane.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import com.google.common.hash.Hashing;
import io.foreshard.core.ItemId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;

/**
 * The stored items whose customer the conversion of keys could not find. A sidecar has the whole key, and asks here whether that key's former item is one of
 * them. Any other key belongs to its customer. Immutable.
 *
 * <p>It is a Bloom filter, so that it fits into one value of etcd. It never misses an item. It takes another for one of them less than once in a million times,
 * and more often beyond 100,000 items.
 */
public final class UnconvertedItems {

    private static final double ERROR_RATE = 1e-9;
    private static final double MAX_BITS = 4_000_000;

    /** The hashes of a smaller filter repeat their positions, so it errs far more often than its size promises. */
    private static final int MIN_CAPACITY = 2000;

    private final BloomFilter<Long> hashes;

    private UnconvertedItems(BloomFilter<Long> hashes) {
        this.hashes = hashes;
    }

    /** @param hashes the {@link #hash} of each item */
    public static UnconvertedItems of(long[] hashes) {
        int capacity = Math.max(hashes.length, MIN_CAPACITY);
        double rateAtMaxBits = Math.exp(-MAX_BITS * Math.log(2) * Math.log(2) / capacity);
        BloomFilter<Long> filter =
                BloomFilter.create(Funnels.longFunnel(), capacity, Math.max(ERROR_RATE, rateAtMaxBits));
        for (long hash : hashes) {
            filter.put(hash);
        }
        return new UnconvertedItems(filter);
    }

    public static long hash(ItemId item) {
        return Hashing.sha256().hashString(item.key(), UTF_8).asLong();
    }

    public boolean mayContain(ItemId item) {
        return hashes.mightContain(hash(item));
    }

    String encode() {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            hashes.writeTo(bytes);
            return Base64.getEncoder().encodeToString(bytes.toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static UnconvertedItems decode(String text) {
        try {
            return new UnconvertedItems(BloomFilter.readFrom(
                    new ByteArrayInputStream(Base64.getDecoder().decode(text)), Funnels.longFunnel()));
        } catch (IOException e) {
            throw new IllegalArgumentException("the unconverted items are no Bloom filter", e);
        }
    }
}
