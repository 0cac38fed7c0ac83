package io.foreshard.core.prefetch;

import io.foreshard.core.PartitionId;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Which of a customer's items are used together in one region: for each pair (a, b) how often b was read while a copy of it
 * fetched at a's use would still have been held.
 *
 * <p>A <em>use</em> is a read that no copy kept from an earlier one could answer: a miss, or the first hit of a prefetched copy. So
 * what is learned does not depend on what was prefetched. A use of a at time t is one chance for every other item that is not held
 * at t, that is, was not used in the {@code hold} before t or was written since. b follows if it is used before t + hold and is not
 * written before that. With f followed out of c chances
 *
 * <pre>p(b | a) = (f + 2 u) / (c + 2)</pre>
 *
 * where u is that share for the same names among all customers ({@link CoAccessByName}). Both counts are halved when c
 * would pass {@value #MAX_CHANCES}: the memory is about twice as many uses.
 *
 * <p>At most {@value #ITEMS} items; beyond that, the least recently used or written one is evicted. Takes {@link #weight()} bytes,
 * about 0.7 KB and as much again once used, and the names. Times are milliseconds of any one clock. Not thread-safe.
 */
final class CoAccessCounts {

    /** Items remembered of one customer. */
    static final int ITEMS = 16;

    static final int MAX_CHANCES = 32;

    private static final int FIXED_BYTES = 800;
    private static final int COUNTS_BYTES = 2 * (ITEMS * ITEMS + 16);
    private static final int NAME_BYTES = 56;
    private static final long NEVER = Long.MIN_VALUE;
    private static final byte[] NONE = {};

    private final String[] names = new String[ITEMS];
    private final int[] sizes = new int[ITEMS];
    private final long[] touchedAt = new long[ITEMS];
    private final long[] usedAt = new long[ITEMS];
    private final long[] heldFrom = new long[ITEMS];
    /** Bit b of row a: the latest use of a still waits for b. */
    private final int[] waitsFor = new int[ITEMS];

    private byte[] chances = NONE;
    private byte[] followed = NONE;
    private int count;
    /** Until when the latest hint of each item may come true. */
    private final long[] hintedUntil = new long[ITEMS];

    private int hints;
    private int hintsThatCameTrue;
    /** The partition that was last asked for the customer's items, and when. */
    private @Nullable PartitionId listedFrom;

    private long listedAt;

    private final CoAccessByName usualPairs;
    private final Outcomes usualHints;

    /** Both are shared by all customers. */
    CoAccessCounts(CoAccessByName usualPairs, Outcomes usualHints) {
        this.usualPairs = usualPairs;
        this.usualHints = usualHints;
    }

    /**
     * An item that may be used next.
     *
     * @param probability that it is asked for while a copy fetched now would be held
     * @param bytes of its value when last seen, 0 if never
     */
    record Companion(String name, double probability, int bytes) {}

    /** The item is used; what is likely to be used with it and is not held, the likeliest first. */
    List<Companion> used(String name, long now, long hold) {
        if (chances.length == 0) {
            chances = new byte[ITEMS * ITEMS];
            followed = new byte[ITEMS * ITEMS];
        }
        int used = slot(name, now);
        settle(used, now, hold);
        waitsFor[used] = 0;
        usedAt[used] = now;
        heldFrom[used] = now;
        return companions(used, 0, now, hold);
    }

    /** Adds items that the customer has or is expected to have, as far as there is room, and returns the new ones as companions of one that was just used. */
    List<Companion> add(String usedName, List<String> others, long now, long hold) {
        int used = find(usedName);
        if (used < 0 || usedAt[used] == NEVER) {
            return List.of();
        }
        creditEarlyFollowers(used, hold);
        int known = count;
        for (String other : others) {
            if (count < ITEMS && find(other) < 0) {
                int unused = slot(other, usedAt[used] - 1);
            }
        }
        return companions(used, known, now, hold);
    }

    /** A listing takes as long as the first read, so the second read often overtakes it. That item has followed, although it was unknown and had no chance. */
    private void creditEarlyFollowers(int used, long hold) {
        for (int other = 0; other < count; other++) {
            if (chances[used * ITEMS + other] == 0
                    && usedAt[other] > usedAt[used]
                    && usedAt[other] < usedAt[used] + hold) {
                chance(used, other);
                waitsFor[used] &= ~(1 << other);
                follow(used, other);
            }
        }
    }

    private void follow(int a, int b) {
        followed[a * ITEMS + b]++;
        usualPairs.followed(names[a], names[b]);
    }

    /** Gives each item from a slot on that is not held its chance to follow. */
    private List<Companion> companions(int used, int fromSlot, long now, long hold) {
        int[] others = IntStream.range(fromSlot, count)
                .filter(other -> other != used && !isHeld(other, now, hold))
                .toArray();
        List<Companion> companions = IntStream.of(others)
                .mapToObj(other -> new Companion(names[other], probability(used, other), sizes[other]))
                .sorted(Comparator.comparingDouble(Companion::probability).reversed())
                .toList();
        IntStream.of(others).forEach(other -> chance(used, other));
        return companions;
    }

    /** Returns whether that partition may know of items that this habit lacks and has room for. */
    boolean lacksListing(PartitionId home, long sinceMillis) {
        return count < ITEMS && !(home.equals(listedFrom) && listedAt >= sinceMillis);
    }

    void listing(PartitionId home, long now) {
        listedFrom = home;
        listedAt = now;
    }

    int items() {
        return count;
    }

    /** The item was written, here or elsewhere: no copy of before is held any more. */
    void written(String name, long now) {
        int written = slot(name, now);
        heldFrom[written] = NEVER;
        endHint(written, false);
        for (int a = 0; a < count; a++) {
            waitsFor[a] &= ~(1 << written);
        }
    }

    /**
     * The item is expected to be used.
     *
     * @param until when a copy fetched now would be dropped
     * @return the share of the customer's hints so far after which the item was used in time, by the formula for pairs
     */
    double hinted(String name, long now, long until) {
        int slot = slot(name, now);
        endHint(slot, false);
        hintedUntil[slot] = until;
        return Outcomes.share(hintsThatCameTrue, hints, usualHints.share());
    }

    private void endHint(int slot, boolean cameTrue) {
        if (hintedUntil[slot] == NEVER) {
            return;
        }
        hintedUntil[slot] = NEVER;
        if (hints == MAX_CHANCES) {
            hints /= 2;
            hintsThatCameTrue /= 2;
        }
        hints++;
        usualHints.chance();
        if (cameTrue) {
            hintsThatCameTrue++;
            usualHints.cameTrue();
        }
    }

    /** What the item's value takes. */
    void sized(String name, int bytes) {
        int slot = find(name);
        if (slot >= 0) {
            sizes[slot] = bytes;
        }
    }

    /** Bytes of memory, about. */
    int weight() {
        int bytes = FIXED_BYTES + (chances.length == 0 ? 0 : COUNTS_BYTES);
        for (int i = 0; i < count; i++) {
            bytes += NAME_BYTES + 2 * names[i].length();
        }
        return bytes;
    }

    private boolean isHeld(int slot, long now, long hold) {
        return heldFrom[slot] != NEVER && now < heldFrom[slot] + hold;
    }

    private double probability(int a, int b) {
        int pair = a * ITEMS + b;
        return Outcomes.share(followed[pair], chances[pair], usualPairs.share(names[a], names[b]));
    }

    private void settle(int used, long now, long hold) {
        endHint(used, now < hintedUntil[used]);
        int bit = 1 << used;
        for (int a = 0; a < count; a++) {
            if ((waitsFor[a] & bit) != 0) {
                waitsFor[a] &= ~bit;
                if (now < usedAt[a] + hold) {
                    follow(a, used);
                }
            }
        }
    }

    private void chance(int a, int b) {
        int pair = a * ITEMS + b;
        if (chances[pair] == MAX_CHANCES) {
            chances[pair] = (byte) (chances[pair] / 2);
            followed[pair] = (byte) (followed[pair] / 2);
        }
        chances[pair]++;
        usualPairs.chance(names[a], names[b]);
        waitsFor[a] |= 1 << b;
    }

    private int find(String name) {
        for (int i = 0; i < count; i++) {
            if (names[i].equals(name)) {
                return i;
            }
        }
        return -1;
    }

    private int slot(String name, long now) {
        int slot = find(name);
        if (slot < 0) {
            slot = count < ITEMS ? count++ : oldest();
            clear(slot);
            names[slot] = name;
        }
        touchedAt[slot] = now;
        return slot;
    }

    private int oldest() {
        int oldest = 0;
        for (int i = 1; i < ITEMS; i++) {
            if (touchedAt[i] < touchedAt[oldest]) {
                oldest = i;
            }
        }
        return oldest;
    }

    private void clear(int slot) {
        sizes[slot] = 0;
        usedAt[slot] = NEVER;
        heldFrom[slot] = NEVER;
        hintedUntil[slot] = NEVER;
        waitsFor[slot] = 0;
        for (int other = 0; other < ITEMS; other++) {
            waitsFor[other] &= ~(1 << slot);
        }
        if (chances.length > 0) {
            for (byte[] counts : List.of(chances, followed)) {
                Arrays.fill(counts, slot * ITEMS, (slot + 1) * ITEMS, (byte) 0);
                for (int other = 0; other < ITEMS; other++) {
                    counts[other * ITEMS + slot] = 0;
                }
            }
        }
    }
}
