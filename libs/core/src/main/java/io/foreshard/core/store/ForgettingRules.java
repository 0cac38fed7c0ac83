package io.foreshard.core.store;

import java.time.Duration;
import java.util.Optional;

/**
 * Decides when a store may remove the record of a key that has ended, and how its versions go on without one. Pure.
 *
 * <p>A record is more than its value. It stops late commands, redirects clients, and shows a handover that the key exists. So only one that has never had a
 * role or a fence is removed, and whatever comes to rely on such a record gives it a fence first: the {@link #PIN}.
 *
 * <p>A key without a record has its store's <em>version floor</em> as its version, which is above every version that the store has forgotten. Versions thus
 * keep growing under each epoch, for caches and conditional writes. Floors are multiples of a large step, so a version also shows whether the key has a record.
 *
 * <p>All other records go by a retirement, see {@link io.foreshard.core.retirement.Retirement}.
 */
public final class ForgettingRules {

    /** The stores' scripts have the same number. A floor can rise nine billion times. */
    public static final long FLOOR_STEP = 1_000_000_000;

    /** No configuration forgets a key sooner, because the retry window is longer. */
    public static final Duration MIN_KEPT = Duration.ofSeconds(30);

    /** Keeps a record from being forgotten, and changes nothing else. Its fence is below that of every migration, so a late one does no harm. */
    public static final StoreCommand PIN = new StoreCommand.Thaw(new Fence(1, 0));

    private ForgettingRules() {}

    /**
     * Returns whether nothing needs this record any more.
     *
     * @param isCustomersHome false once the store has closed for the customer, whose handover then goes by the records that are there
     */
    public static boolean hasEnded(OwnerRecord own, boolean isCustomersHome, long heldVersion, ItemContent held) {
        return own.role() == Role.INHERIT
                && own.fence().equals(Fence.NONE)
                && isCustomersHome
                && heldVersion > 0
                && held.value().isEmpty();
    }

    /** Returns whether a key has ended at this store, and cannot be forgotten by the store alone. */
    public static boolean needsRetirement(OwnerRecord own, long heldVersion, ItemContent held) {
        boolean isBound = own.role() == Role.OWNER
                || (own.role() == Role.INHERIT && !own.fence().equals(Fence.NONE));
        return isBound && heldVersion > 0 && held.value().isEmpty();
    }

    /** Returns the fence of all commands of a retirement. */
    public static Fence fenceOf(long retirement) {
        return new Fence(retirement, 1);
    }

    /**
     * Returns what a retirement leaves of a record, or empty if it leaves the record alone. The fence shows a repetition that a copy belongs to the key's
     * next life.
     */
    public static Optional<OwnerRecord> retired(OwnerRecord own, long heldVersion, long retirement) {
        long fence = own.fence().epoch();
        boolean exists = heldVersion > 0 || !own.equals(OwnerRecord.NONE);
        return exists && (fence < retirement || (fence == retirement && !own.closed()))
                ? Optional.of(new OwnerRecord(Role.INHERIT, 0, fenceOf(retirement), true, false, Optional.empty()))
                : Optional.empty();
    }

    public static long floorAfter(long floor, long forgottenVersion) {
        return Math.max(floor, (forgottenVersion / FLOOR_STEP + 1) * FLOOR_STEP);
    }

    /** Returns false if a client was answered a floor, which is 0 in a store that has forgotten nothing. A key's billionth version passes for one. */
    public static boolean hasRecord(long answeredVersion) {
        return answeredVersion % FLOOR_STEP != 0;
    }

    /** Returns whether this is the version of a write that has created its record. */
    public static boolean isFirst(long version) {
        return version % FLOOR_STEP == 1;
    }

    /** Returns whether the {@link #PIN} has found an item that exists or has existed. If not, it was forgotten before. */
    public static boolean isKnown(CommandOutcome ofPin) {
        return ofPin.version() > 0 || ofPin.record().role() != Role.INHERIT;
    }
}
