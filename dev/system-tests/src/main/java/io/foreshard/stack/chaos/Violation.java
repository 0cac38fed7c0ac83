package io.foreshard.stack.chaos;

import java.util.Locale;

/** One promise that was not kept. Immutable. */
public record Violation(Kind kind, String key, String story) {

    /** Which promise. */
    public enum Kind {
        /** A write that was acknowledged, or that a client read, is missing. */
        LOST,
        /** Something older was seen after something newer. */
        BACKWARDS,
        /** Two stores own an item, or a store and the map disagree. */
        DOUBLE_OWNER,
        /** Something does not end: a record of a migration, a frozen item, an item without an owner. */
        STUCK,
        /** A write took effect twice, or although it was refused. */
        DOUBLED,
        /** A bounded read was older than its bound. */
        STALE,
        /** A lock had a second holder, or a counter started again, before its time to live was over. */
        EXPIRED_EARLY,
        /** Only some keys of an atomic command were written. */
        TORN,
        /** A value was where a policy forbids it. */
        MISPLACED,
        /** A value was still there, or back, after its customer was erased or its partition was reported empty. */
        LEFT_BEHIND;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
