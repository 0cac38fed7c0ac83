package io.foreshard.core.placement;

import io.foreshard.core.Region;
import io.foreshard.core.StableHash;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tests whether a customer's demand as a whole has changed its region. It is a sequential test (Wald 1945) on the different keys that each region uses, and
 * begins when a key at the customer's home is used from afar.
 *
 * <p>A region wins when it has waited for {@link #MIN_KEYS} keys, and for four more for each key that another region has used. Of two equally busy regions, one
 * wins by chance with a probability of about 0.5 %. Keys are counted in 1,024 bits per region (linear counting; Whang et al. 1990), with a standard error of
 * about 3 % up to 2,000 keys. Times are those of the accesses. Not thread-safe.
 */
final class DemandShift {

    static final int MIN_KEYS = 8;
    static final int ODDS = 4;

    /** One page can use many keys, and the other regions need time to show that they are still there. */
    static final long MIN_MILLIS = 2_000;

    static final long MAX_MILLIS = 15 * 60_000;

    /** A region no longer counts once it has been silent for this long, and for this many runs that have waited. */
    private static final long SILENT_MILLIS = 10_000;

    private static final int SILENT_RUNS = 16;
    private static final int BITS = 1024;

    private final Map<Region, Use> regions = new TreeMap<>();
    private long startMillis = PlacementTime.NEVER;

    /** What one region has used since the test began. */
    private static final class Use {
        private final BitSet keys = new BitSet();
        private final BitSet awaitedKeys = new BitSet();
        private double waitedRoundTrips;
        private long lastMillis;
        private int runsOfOthers;
    }

    /** Books a run from afar of a key at the customer's home. */
    void bookRemote(String itemId, Region region, double roundTrips, long accessMillis) {
        if (!isOpen(accessMillis)) {
            clear();
            startMillis = accessMillis;
        }
        regions.values().forEach(other -> other.runsOfOthers++);
        Use use = book(itemId, region, accessMillis);
        use.awaitedKeys.set(StableHash.bucket(itemId, BITS));
        use.waitedRoundTrips += roundTrips;
        regions.values()
                .removeIf(
                        other -> other.runsOfOthers >= SILENT_RUNS && accessMillis - other.lastMillis >= SILENT_MILLIS);
    }

    /** Books a run that a move of the customer would not help. */
    void bookOther(String itemId, Region region, long accessMillis) {
        if (!isOpen(accessMillis)) {
            clear();
        } else if (accessMillis >= startMillis) {
            var unused = book(itemId, region, accessMillis);
            if (regions.keySet().stream().allMatch(this::hasLost)) {
                clear();
            }
        }
    }

    private Use book(String itemId, Region region, long accessMillis) {
        Use use = regions.computeIfAbsent(region, first -> new Use());
        use.keys.set(StableHash.bucket(itemId, BITS));
        use.lastMillis = Math.max(use.lastMillis, accessMillis);
        use.runsOfOthers = 0;
        return use;
    }

    boolean hasWon(Region region) {
        Use use = regions.get(region);
        return use != null && use.lastMillis - startMillis >= MIN_MILLIS && awaitedKeys(region) >= neededKeys(region);
    }

    long neededKeys(Region region) {
        return MIN_KEYS + ODDS * keysOfOthers(region);
    }

    /** Returns the region that has waited for the most keys, or empty if no test is open. */
    Optional<Region> leader(long nowMillis) {
        return regions.keySet().stream()
                .filter(region -> isOpen(nowMillis) && awaitedKeys(region) > 0)
                .max(Comparator.comparingLong(this::awaitedKeys));
    }

    /** After a stray access, the test has to begin again, or the keys that the home has used since would outweigh a real change. */
    private boolean hasLost(Region region) {
        long awaited = awaitedKeys(region);
        return awaited == 0 || keysOfOthers(region) >= MIN_KEYS + ODDS * awaited;
    }

    long awaitedKeys(Region region) {
        Use use = regions.get(region);
        return use == null ? 0 : count(use.awaitedKeys);
    }

    long keysOfOthers(Region region) {
        return regions.entrySet().stream()
                .filter(other -> !other.getKey().equals(region))
                .mapToLong(other -> count(other.getValue().keys))
                .sum();
    }

    /** Returns a lower bound of the mean round trips that a region has waited, since a run is not reported at every access. */
    double waitedRoundTrips(Region region) {
        Use use = regions.get(region);
        return use == null ? 0 : use.waitedRoundTrips;
    }

    long startMillis() {
        return startMillis;
    }

    boolean isIdle() {
        return regions.isEmpty();
    }

    void clear() {
        regions.clear();
        startMillis = PlacementTime.NEVER;
    }

    private boolean isOpen(long accessMillis) {
        return accessMillis - startMillis < MAX_MILLIS;
    }

    private static long count(BitSet keys) {
        return Math.round(-BITS * Math.log1p(-Math.min(keys.cardinality(), BITS - 1.0) / BITS));
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeLong(startMillis);
        out.writeShort(regions.size());
        for (Map.Entry<Region, Use> region : regions.entrySet()) {
            Use use = region.getValue();
            out.writeUTF(region.getKey().name());
            write(use.keys, out);
            write(use.awaitedKeys, out);
            out.writeDouble(use.waitedRoundTrips);
            out.writeLong(use.lastMillis);
            out.writeInt(use.runsOfOthers);
        }
    }

    private static void write(BitSet keys, DataOutput out) throws IOException {
        byte[] bytes = keys.toByteArray();
        out.writeByte(bytes.length);
        out.write(bytes);
    }

    void readFrom(DataInput in) throws IOException {
        startMillis = in.readLong();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            Use use = new Use();
            regions.put(new Region(in.readUTF()), use);
            use.keys.or(read(in));
            use.awaitedKeys.or(read(in));
            use.waitedRoundTrips = in.readDouble();
            use.lastMillis = in.readLong();
            use.runsOfOthers = in.readInt();
        }
    }

    private static BitSet read(DataInput in) throws IOException {
        byte[] bytes = new byte[in.readUnsignedByte()];
        in.readFully(bytes);
        return BitSet.valueOf(bytes);
    }
}
