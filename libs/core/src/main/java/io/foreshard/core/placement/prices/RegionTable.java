package io.foreshard.core.placement.prices;

import io.foreshard.core.Region;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The regions one item is asked for from, by a small index. Holds at most {@link #CAPACITY}; beyond that the longest
 * unused one gives up its index. Not thread-safe.
 */
public final class RegionTable {

    /** Most regions followed for one item. */
    public static final int CAPACITY = 8;

    private final Region[] regions = new Region[CAPACITY];
    private final long[] lastUsed = new long[CAPACITY];
    private int size;

    /** Between these regions, once asked for and until one is replaced, and what it was read from. */
    private double @Nullable [][] remoteness;

    private @Nullable RegionPrices remotenessFrom;

    public int size() {
        return size;
    }

    public Region region(int index) {
        if (index < 0 || index >= size) {
            throw new IndexOutOfBoundsException("region " + index + " of " + size);
        }
        return regions[index];
    }

    public OptionalInt indexOf(Region region) {
        for (int i = 0; i < size; i++) {
            if (regions[i].equals(region)) {
                return OptionalInt.of(i);
            }
        }
        return OptionalInt.empty();
    }

    /** The index to use for a region; {@link #size()} or a victim's if it is new, then {@link #put} it. */
    public int slotFor(Region region, int keep) {
        return indexOf(region).orElseGet(() -> size < CAPACITY ? size : leastRecentlyUsed(keep));
    }

    public void put(int index, Region region, long nowMillis) {
        if (index >= size || !regions[index].equals(region)) {
            remoteness = null;
        }
        regions[index] = region;
        lastUsed[index] = nowMillis;
        size = Math.max(size, index + 1);
    }

    /** What an access costs by home and the region that it comes from; not to be changed. */
    double[][] remoteness(RegionPrices table) {
        double[][] known = remoteness;
        if (known == null || remotenessFrom == null || !remotenessFrom.sharesDistancesWith(table)) {
            known = new double[size][size];
            for (int home = 0; home < size; home++) {
                for (int from = 0; from < size; from++) {
                    known[home][from] = table.access(regions[from], regions[home]);
                }
            }
            remoteness = known;
            remotenessFrom = table;
        }
        return known;
    }

    /** Returns the event time with which a region was last {@link #put}. */
    public long lastUsedMillis(int index) {
        return lastUsed[index];
    }

    /** Regions used since the given time. */
    public int usedSince(long millis) {
        int used = 0;
        for (int i = 0; i < size; i++) {
            used += lastUsed[i] >= millis ? 1 : 0;
        }
        return used;
    }

    private int leastRecentlyUsed(int keep) {
        int oldest = keep == 0 ? 1 : 0;
        for (int i = 0; i < size; i++) {
            if (i != keep && lastUsed[i] < lastUsed[oldest]) {
                oldest = i;
            }
        }
        return oldest;
    }

    public void writeTo(DataOutput out) throws IOException {
        out.writeByte(size);
        for (int i = 0; i < size; i++) {
            out.writeUTF(regions[i].name());
            out.writeLong(lastUsed[i]);
        }
    }

    public void readFrom(DataInput in) throws IOException {
        int stored = in.readUnsignedByte();
        for (int i = 0; i < stored; i++) {
            put(i, new Region(in.readUTF()), in.readLong());
        }
    }
}
