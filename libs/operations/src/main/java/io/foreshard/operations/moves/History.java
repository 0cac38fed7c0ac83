package io.foreshard.operations.moves;

import io.foreshard.core.ItemId;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Past moves, as far as {@code migration-events} still holds them. Immutable.
 *
 * @param moves the oldest first
 * @param truncated whether there are earlier ones, which the limit has left out
 * @param shadowsConfirmed how many of the listed moves have followed a probation
 * @param shadowsDropped how many of the listed entries are shadows on probation that were not needed
 * @param summary counts the moves in words
 * @param groups sums up the listed moves; empty unless they are those of one customer
 */
public record History(
        Instant since,
        Instant until,
        List<PastMove> moves,
        boolean truncated,
        long shadowsConfirmed,
        long shadowsDropped,
        String summary,
        List<MoveGroup> groups) {

    public History {
        moves = List.copyOf(moves);
        groups = List.copyOf(groups);
    }

    /**
     * Which moves are wanted.
     *
     * @param customer absent for all customers
     * @param item absent for all items of the customer
     * @param until absent for now
     * @param limit how many moves at most, the latest ones
     */
    public record Filter(
            @Nullable String customer,
            @Nullable String item,
            Instant since,
            @Nullable Instant until,
            int limit) {

        public static final int MAX_LIMIT = 100_000;

        /** @throws IllegalArgumentException if no customer or item can have that id, the limit is out of range, or the period ends before it begins */
        public Filter {
            if (customer != null) {
                var _ = new ItemId(customer, item == null ? ItemId.WHOLE_CUSTOMER : item);
            }
            if (limit < 1 || limit > MAX_LIMIT) {
                throw new IllegalArgumentException("limit " + limit + ": expected 1 to " + MAX_LIMIT);
            }
            if (until != null && until.isBefore(since)) {
                throw new IllegalArgumentException("the period ends at " + until + ", before it begins at " + since);
            }
        }
    }
}
