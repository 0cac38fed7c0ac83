package io.foreshard.benchmarks.placement;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.AccessLog;
import io.foreshard.whatif.StrategyCosts.Move;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts the moves that were ahead of demand: the next access came from their target, and the one before did not. */
final class MovesAhead {

    private MovesAhead() {}

    /** @param moves in the order of their times */
    static long count(AccessLog log, List<Move> moves) {
        Map<ItemId, Region> latest = new HashMap<>();
        Map<ItemId, Region> movedTo = new HashMap<>();
        long ahead = 0;
        int made = 0;
        for (Access access : log.accesses()) {
            for (; made < moves.size() && moves.get(made).timeMillis() < access.timestampMillis(); made++) {
                movedTo.put(moves.get(made).item(), moves.get(made).target());
            }
            boolean awaited = access.region().equals(movedTo.remove(access.item()));
            boolean changed = !access.region().equals(latest.put(access.item(), access.region()));
            ahead += awaited && changed ? 1 : 0;
        }
        return ahead;
    }
}
