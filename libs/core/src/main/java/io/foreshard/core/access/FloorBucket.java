package io.foreshard.core.access;

import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The items of {@link Floors} that share a place, and what is left of those that had to go. Immutable. */
final class FloorBucket {

    static final FloorBucket EMPTY = new FloorBucket(new Floor[0], 0, 0, Long.MIN_VALUE);

    private final Floor[] floors;
    private final long changes;
    private final long forgottenAtChange;
    private final long forgottenUntilMillis;

    private FloorBucket(Floor[] floors, long changes, long forgottenAtChange, long forgottenUntilMillis) {
        this.floors = floors;
        this.changes = changes;
        this.forgottenAtChange = forgottenAtChange;
        this.forgottenUntilMillis = forgottenUntilMillis;
    }

    /** So many there were. */
    long changes() {
        return changes;
    }

    /** Of an item that is not here nothing is known that happened later. */
    long forgottenUntilMillis() {
        return forgottenUntilMillis;
    }

    /** Then an item that is not here has not changed since, as far as was ever known. */
    boolean hasForgottenNothingSince(long token) {
        return forgottenAtChange <= token;
    }

    @Nullable
    Floor find(long item) {
        for (Floor floor : floors) {
            if (floor.item() == item) {
                return floor;
            }
        }
        return null;
    }

    /** @return this if nothing is new */
    FloorBucket changed(long item, ItemVersion itemVersion, long nowMillis, boolean closed, long token, int room) {
        for (int i = 0; i < floors.length; i++) {
            if (floors[i].item() == item) {
                return replaced(i, floors[i].raised(itemVersion, nowMillis, closed, token, changes + 1));
            }
        }
        // What is above all that may have been known makes up for what was forgotten.
        long forgotten = hasForgottenNothingSince(token) ? Long.MIN_VALUE : forgottenUntilMillis;
        Floor added = new Floor(item, itemVersion, nowMillis, closed, changes + 1, forgottenAtChange, forgotten);
        return floors.length < room ? with(added) : insteadOfOldest(added);
    }

    /** Returns the bucket without the floors that match, as if they had been evicted, or this one if none does. */
    FloorBucket without(Predicate<Floor> dispensable) {
        FloorBucket rest = this;
        for (Floor floor : floors) {
            if (dispensable.test(floor)) {
                Floor[] others = Arrays.stream(rest.floors)
                        .filter(other -> other.item() != floor.item())
                        .toArray(Floor[]::new);
                rest = rest.evicting(floor, others.length == 0 ? EMPTY.floors : others);
            }
        }
        return rest;
    }

    private FloorBucket replaced(int at, Floor next) {
        if (next.equals(floors[at])) {
            return this;
        }
        Floor[] all = floors.clone();
        all[at] = next;
        return new FloorBucket(all, Math.max(changes, next.change()), forgottenAtChange, forgottenUntilMillis);
    }

    private FloorBucket with(Floor added) {
        Floor[] all = Arrays.copyOf(floors, floors.length + 1);
        all[floors.length] = added;
        return new FloorBucket(all, changes + 1, forgottenAtChange, forgottenUntilMillis);
    }

    private FloorBucket insteadOfOldest(Floor added) {
        int oldest = 0;
        for (int i = 1; i < floors.length; i++) {
            oldest = floors[i].atMillis() < floors[oldest].atMillis() ? i : oldest;
        }
        Floor[] all = floors.clone();
        all[oldest] = added;
        return evicting(floors[oldest], all);
    }

    private FloorBucket evicting(Floor evicted, Floor[] remaining) {
        long until = Math.max(forgottenUntilMillis, evicted.atMillis());
        return new FloorBucket(remaining, changes + 1, changes + 1, until);
    }
}
