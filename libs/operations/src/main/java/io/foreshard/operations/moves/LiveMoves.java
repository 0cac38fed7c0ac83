package io.foreshard.operations.moves;

import java.util.List;

/**
 * The moves that are not cleaned up yet. Immutable.
 *
 * @param underWay how many have not reached their cooldown, the stuck ones included
 * @param coolingDown how many have moved, while the former home still keeps its copy
 * @param moves a limited number of them: first the stuck ones, then those under way with the oldest first, then those that have moved with the latest first
 */
public record LiveMoves(int underWay, int stuck, int coolingDown, List<LiveMove> moves) {

    public LiveMoves {
        moves = List.copyOf(moves);
    }
}
