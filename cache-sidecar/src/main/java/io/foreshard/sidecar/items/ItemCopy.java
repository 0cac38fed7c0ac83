package io.foreshard.sidecar.items;

import io.foreshard.core.Home;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.sidecar.access.ReadPath;
import org.jspecify.annotations.Nullable;

/**
 * What a home returned for an item at some moment: its value, or that it has none. Immutable but for the watermark, which advances.
 *
 * @param value null if the item does not exist
 * @param home that returned it, and at which epoch
 * @param version the home's version floor if it has no record of the item
 * @param expiresAtMillis by the home's clock, {@link #NEVER} if it does not expire
 * @param asOfMillis clock time before the home was asked
 * @param watermark of the change log that has this item's changes
 * @param keptUntilMillis clock time at which caches drop it, however fresh it is known to be
 * @param call the same for copies that one call of a store has returned to this process, and so show one moment
 */
public record ItemCopy(
        Key key,
        @Nullable ItemValue value,
        Home home,
        long version,
        long expiresAtMillis,
        long asOfMillis,
        Watermark watermark,
        long keptUntilMillis,
        Origin origin,
        long call) {

    /** Expiry of what does not expire. */
    public static final long NEVER = Long.MAX_VALUE;

    /** This record, its home, and its entry in a cache. */
    private static final int OVERHEAD_BYTES = 208;

    /** Why it was fetched. */
    public enum Origin {
        REQUESTED,
        /** Prefetched, and not requested yet. */
        AWAITED,
        /** Prefetched, and requested since. */
        FORESEEN,
        /** Left by a write of this process, and not read yet. */
        WRITTEN,
        /** Its home would not log a change of it, so only its age counts. It stays in this process. */
        UNTRACKED
    }

    /** A copy that a client has requested. */
    public ItemCopy(
            Key key,
            @Nullable ItemValue value,
            Home home,
            long version,
            long expiresAtMillis,
            long asOfMillis,
            Watermark watermark) {
        this(key, value, home, version, expiresAtMillis, asOfMillis, watermark, NEVER, Origin.REQUESTED, 0);
    }

    /** What a store answered. */
    public static ItemCopy of(
            Key key, ReadOutcome.Answered read, Home home, long asOfMillis, Watermark watermark, long call) {
        long expiry = read.expiresAtMillis().orElse(NEVER);
        Origin origin =
                read.isTracked() || !ForgettingRules.hasRecord(read.version()) ? Origin.REQUESTED : Origin.UNTRACKED;
        return new ItemCopy(
                key,
                read.value().orElse(null),
                home,
                read.version(),
                expiry,
                asOfMillis,
                watermark,
                NEVER,
                origin,
                call);
    }

    /** The same copy, to be dropped by caches at another time. */
    public ItemCopy keptUntil(long untilMillis) {
        return with(untilMillis, origin);
    }

    /** Returns what a write at the same home has made of this copy. It is kept no longer, so only reads keep an item in a cache. */
    public ItemCopy after(WriteResult written, ItemValue next, long askedAtMillis) {
        return new ItemCopy(key, next, home, written.version(), written.endMillis(), askedAtMillis, watermark)
                .with(keptUntilMillis, Origin.WRITTEN);
    }

    public ItemCopy with(long untilMillis, Origin other) {
        return new ItemCopy(
                key,
                value,
                home,
                version,
                expiresAtMillis,
                asOfMillis,
                watermark,
                untilMillis,
                isUntracked() ? origin : other,
                call);
    }

    /** What the item holds at this time, null for nothing. */
    public @Nullable ItemValue valueAt(long nowMillis) {
        return expiresAtMillis == NEVER || timeToLiveMillis(nowMillis) > 0 ? value : null;
    }

    /** How long it has until its expiry, which it must have. */
    public long timeToLiveMillis(long nowMillis) {
        return expiresAtMillis - watermark.storeMillis(nowMillis);
    }

    /** Returns when the item ends by the home's clock: 0 if it has no value, and {@link #NEVER} if it does not expire. */
    public long endMillis() {
        return value == null ? 0 : expiresAtMillis;
    }

    /** The string held at this time; null for nothing and for other types. */
    public @Nullable Bytes stringAt(long nowMillis) {
        return valueAt(nowMillis) instanceof ItemValue.StringValue string ? string.bytes() : null;
    }

    public ItemVersion itemVersion() {
        return new ItemVersion(home.epoch(), version);
    }

    /** Returns false if the item was never written, or was forgotten after its end. */
    public boolean hasRecord() {
        return ForgettingRules.hasRecord(version);
    }

    public boolean isUntracked() {
        return origin == Origin.UNTRACKED;
    }

    /** Whether it was prefetched. */
    public boolean isPrefetched() {
        return origin == Origin.AWAITED || origin == Origin.FORESEEN;
    }

    /** Whether it was prefetched and not requested since. */
    public boolean isAwaited() {
        return origin == Origin.AWAITED;
    }

    /** Returns whether no client has read this copy yet. {@link ReadPath} has to answer the first read, because it is logged differently. */
    public boolean isUnread() {
        return origin == Origin.AWAITED || origin == Origin.WRITTEN;
    }

    /** Returns whether its watermark's change log will report its next change. An item without a record may be created at another home. */
    public boolean isFollowed() {
        return hasRecord() && !isUntracked();
    }

    /** Whether this is known to be no older than {@code oldestMillis}. */
    public boolean isAsYoungAs(long oldestMillis) {
        return (isFollowed() ? watermark : Watermark.NONE).vouchesFor(asOfMillis, oldestMillis);
    }

    /** Returns the bytes that it takes on the heap. */
    public int weight() {
        return (int) Math.min(Integer.MAX_VALUE, OVERHEAD_BYTES + key.weight() + valueWeight());
    }

    /** Returns the bytes that its value takes on the heap. */
    public long valueWeight() {
        return value == null ? 0 : value.weight();
    }

    /** Bytes of the value, 0 for none. */
    public long size() {
        return value == null ? 0 : value.size();
    }

    public boolean isSameReadAs(ItemCopy other) {
        return itemVersion().equals(other.itemVersion()) && asOfMillis == other.asOfMillis;
    }

    /** Whether it comes after the other one: a state that may be newer, or the same read later. The caller's floor shows that it is not older. */
    public boolean isNewerThan(ItemCopy other) {
        return other.itemVersion().mayPrecede(itemVersion())
                || (itemVersion().equals(other.itemVersion()) && asOfMillis > other.asOfMillis);
    }
}
