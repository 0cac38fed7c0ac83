package io.foreshard.core.access;

import io.foreshard.core.store.ForgettingRules;
import java.util.Optional;

/**
 * Decides whether a key has been written since a client began to {@code WATCH} it. It needs no clock. Immutable.
 *
 * <p>Under one epoch a key never has the same version twice. The same version under another epoch is either the same key after a move, or its next life in a
 * store with a lower version floor. Such a life can begin only after the key's customer has got a later epoch, by a new home or by an erasure. The customer's
 * epoch therefore tells the two apart.
 *
 * @param state what the latest read has found
 * @param isPresent whether the key had a value, which expires without a new version
 * @param provenEpoch the latest epoch under which the key is known to be the watched one
 */
public record KeyWatch(Stage stage, ItemVersion state, boolean isPresent, long provenEpoch) {

    /** What the transaction has to do next. */
    public enum Stage {
        /** It reads the key. */
        WATCHING,
        /** It runs, and reads the key again if its write meets a conflict. */
        HOLDS,
        /** It reads the epoch of the key's customer. */
        IN_DOUBT,
        /** It answers nil. */
        BROKEN
    }

    public static KeyWatch of(ItemVersion state, boolean isPresent) {
        return new KeyWatch(Stage.WATCHING, state, isPresent, state.epoch());
    }

    /** Returns the watch after a strict read of the key, on which its transaction would run. */
    public KeyWatch afterRead(ItemVersion read, boolean hasValue) {
        if (stage == Stage.BROKEN || hasValue != isPresent) {
            return in(Stage.BROKEN);
        }
        if (isAtFirstHome(read)) {
            return of(read, isPresent).in(Stage.HOLDS);
        }
        if (read.version() != state.version()) {
            return in(Stage.BROKEN);
        }
        if (read.epoch() == provenEpoch) {
            return new KeyWatch(Stage.HOLDS, read, isPresent, provenEpoch);
        }
        // An epoch falls by a retirement, which also takes back the customer's epoch that would show a second life.
        boolean mayHaveMoved = hasRecord(read) && read.epoch() > provenEpoch;
        return new KeyWatch(mayHaveMoved ? Stage.IN_DOUBT : Stage.BROKEN, read, isPresent, provenEpoch);
    }

    /**
     * The transaction's own write gives a new customer its first home, and then meets a conflict there. If the key still has no record, there is no life
     * that the write could hit.
     */
    private boolean isAtFirstHome(ItemVersion read) {
        return stage == Stage.HOLDS && read.epoch() != provenEpoch && !hasRecord(state) && !hasRecord(read);
    }

    private boolean hasRecord(ItemVersion read) {
        return isPresent || ForgettingRules.hasRecord(read.version());
    }

    /**
     * Returns what becomes of a watch that is {@link Stage#IN_DOUBT}.
     *
     * @param sibling a strict read of an unused key of the same customer, which has the customer's epoch. It must begin after the read that raised the
     *     doubt, and is empty if it has failed
     */
    public KeyWatch afterReadOfSibling(Optional<ItemVersion> sibling) {
        boolean hasOnlyMoved = sibling.filter(read -> !ForgettingRules.hasRecord(read.version()))
                .filter(read -> read.epoch() <= provenEpoch)
                .isPresent();
        return hasOnlyMoved ? of(state, isPresent) : in(Stage.BROKEN);
    }

    private KeyWatch in(Stage next) {
        return new KeyWatch(next, state, isPresent, provenEpoch);
    }
}
