package io.foreshard.core.savepoint;

/** The sizes in bytes of the parts of an item's stored {@code VirtualPlacements}. */
final class VirtualLayout {

    /** The rules since release 0.4. */
    static final int RULES = 8;

    /** Where the item is under one rule. */
    static final int TRACK = 23;

    /** One figure for each of the regions that an item can track. */
    static final int BY_REGION = 8 * Float.BYTES;

    static final int WORK_FUNCTION_AND_GUARD = 1 + BY_REGION + Double.BYTES + 1;

    /** The changes of region in all and in the present hour, and a byte of flags. */
    static final int CHANGES = Long.BYTES + Integer.BYTES + 1;

    /** The tracks of the rules and the item, costs and reserves, visits and missed savings, and at last the elected rule, the booked time and the changes. */
    static final int BYTES = (RULES + 1) * TRACK
            + 2 * RULES * Float.BYTES
            + 2 * BY_REGION
            + WORK_FUNCTION_AND_GUARD
            + 1
            + Long.BYTES
            + CHANGES;

    private VirtualLayout() {}
}
