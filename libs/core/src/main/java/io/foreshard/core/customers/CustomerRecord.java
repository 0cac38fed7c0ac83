package io.foreshard.core.customers;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.store.MoveMarker;
import java.util.Optional;

/**
 * Everything by which a store judges a step of a customer's migration. Immutable.
 *
 * @param home is a {@link MoveMarker} during a migration, and empty if the store goes by the rule
 * @param pass under which the source notes the keys that are written; 0 in any other store
 * @param fence no attempt up to this epoch may begin here. It is at least the store's horizon of moves
 */
public record CustomerRecord(
        Optional<Home> home, Optional<Transfer> transfer, long pass, long fence, DefaultRule rule) {
    Optional<MoveMarker> marker() {
        return MoveMarker.of(home);
    }

    /** Returns the marker if this attempt has set it. */
    Optional<MoveMarker> markerOf(long attempt) {
        return marker().filter(any -> transfer.isPresent() && transfer.get().attempt() == attempt);
    }

    /** Returns the record from before any migration that has marked this one. */
    Optional<Home> unmarked() {
        return marker().isPresent() ? transfer.flatMap(Transfer::former) : home;
    }

    CustomerRecord marked(Home marker, Transfer by, long nextPass) {
        return new CustomerRecord(Optional.of(marker), Optional.of(by), nextPass, Math.max(fence, by.attempt()), rule);
    }

    CustomerRecord settled(Optional<Home> next) {
        return new CustomerRecord(next, Optional.empty(), 0, fence, rule);
    }

    /** A later home needs no fence, which after an erasure would only keep the customer's id. */
    CustomerRecord fenced(long attempt) {
        boolean isOvertaken = marker().isEmpty()
                && home.filter(present -> present.epoch() >= attempt).isPresent();
        return isOvertaken ? this : new CustomerRecord(home, transfer, pass, Math.max(fence, attempt), rule);
    }
}
