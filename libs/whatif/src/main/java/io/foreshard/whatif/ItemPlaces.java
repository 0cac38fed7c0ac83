package io.foreshard.whatif;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Where items are under one placement: each starts where the assumptions say. An access that causes a move comes before it. Not thread-safe.
 */
public abstract class ItemPlaces {

    private final Map<ItemId, Region> places = new HashMap<>();
    private final Assumptions assumptions;

    protected ItemPlaces() {
        this(Assumptions.DEFAULT);
    }

    protected ItemPlaces(Assumptions assumptions) {
        this.assumptions = assumptions;
    }

    /** @param home the region that the item was in when the access came */
    protected abstract void countAccess(Access access, Region home);

    protected abstract void countMove(long timeMillis, ItemId item, Region from, Region target);

    /** Counts an access. @return where the item is */
    public Region serve(Access access) {
        Region place = places.computeIfAbsent(access.item(), unseen -> assumptions.startOf(access));
        countAccess(access, place);
        return place;
    }

    public void move(long timeMillis, ItemId item, Region target) {
        Region from = places.put(item, target);
        if (from != null && !from.equals(target)) {
            countMove(timeMillis, item, from, target);
        }
    }

    /**
     * Counts a whole log.
     *
     * @param moves in the order of their times
     */
    public void replay(List<Access> accesses, List<StrategyCosts.Move> moves) {
        int made = 0;
        for (Access access : accesses) {
            for (; made < moves.size() && moves.get(made).timeMillis() < access.timestampMillis(); made++) {
                move(moves.get(made));
            }
            var _ = serve(access);
        }
        moves.subList(made, moves.size()).forEach(this::move);
        places.clear();
    }

    private void move(StrategyCosts.Move move) {
        if (move.sharesMigration() && countsMigrations()) {
            places.put(move.item(), move.target());
        } else {
            move(move.timeMillis(), move.item(), move.target());
        }
    }

    /** Returns whether the keys of a customer that move together count as one move, as they do for the planner. */
    protected boolean countsMigrations() {
        return false;
    }
}
