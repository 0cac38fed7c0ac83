package io.foreshard.core.access;

/**
 * Which state of an item something is: the epoch of the home that answered, and its version, compared in this order.
 * Immutable.
 *
 * @param epoch at least 0
 * @param version 0 for an item that was never written
 */
public record ItemVersion(long epoch, long version) implements Comparable<ItemVersion> {

    public ItemVersion {
        if (epoch < 0 || version < 0) {
            throw new IllegalArgumentException("version (" + epoch + ", " + version + "): expected no negative number");
        }
    }

    @Override
    public int compareTo(ItemVersion other) {
        int byEpoch = Long.compare(epoch, other.epoch);
        return byEpoch != 0 ? byEpoch : Long.compare(version, other.version);
    }

    public boolean isBelow(ItemVersion other) {
        return compareTo(other) < 0;
    }

    /**
     * Returns whether this state can be older than the other one. That holds both ways for two lives of a key: a store that forgets lets the version fall
     * while the epoch rises, and a retirement lets the epoch fall while the version rises. A cache must therefore use this, and not the total order.
     */
    public boolean mayPrecede(ItemVersion other) {
        return epoch < other.epoch || version < other.version;
    }

    /** Returns the lowest state that may precede neither of the two. */
    public ItemVersion atLeast(ItemVersion other) {
        return new ItemVersion(Math.max(epoch, other.epoch), Math.max(version, other.version));
    }
}
