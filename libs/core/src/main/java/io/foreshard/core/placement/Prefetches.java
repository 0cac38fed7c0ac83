package io.foreshard.core.placement;

import io.foreshard.core.Region;
import io.foreshard.core.placement.PlacementDecision.Prefetch;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Decides which region's cache gets a hint about an item that does not move there. */
record Prefetches(DecisionGate gate, HintOutcomes outcomes) {

    /**
     * The lowest probability of an access that {@link io.foreshard.core.prefetch.FetchValue} can find worth a fetch. Independent accesses reach it when 0.63 of
     * them are expected, and bursts only lower it.
     */
    private static final double MIN_PROBABILITY = 0.47;

    /**
     * Hints the region that is likeliest to ask before a copy expires. The home, the target of a move and the region that is using the item need no hint.
     *
     * @param fromMillis the event time from which a copy could be there
     */
    Optional<Prefetch> decide(ItemPlacement item, long fromMillis, long nowMillis) {
        item.hints.settle(outcomes, nowMillis);
        Duration timeToLive = gate.settings().prefetchTimeToLive();
        long until = fromMillis + timeToLive.toMillis();
        Region best = item.homeRegion();
        double most = 0;
        for (int index = 0; index < item.regions.size(); index++) {
            Region region = item.regions.region(index);
            boolean needsHint = index != item.homeIndex()
                    && item.moves.millisUnderWay(region, nowMillis).isEmpty()
                    && !item.run.comesFrom(index);
            double expected = needsHint ? item.demand().between(region, fromMillis, until) : 0;
            if (expected > most) {
                best = region;
                most = expected;
            }
        }
        double ifIndependent = 1 - Math.exp(-most);
        if (ifIndependent < MIN_PROBABILITY || item.moves.hinted(best, nowMillis) || !gate.allowsPrefetch(item, best)) {
            return Optional.empty();
        }
        item.moves.hint(best, until);
        item.hints.watch(best, fromMillis, until);
        double probability = outcomes.probability(item.hints.group(), ifIndependent);
        String reason = "accesses from " + best + " are expected with probability " + Numbers.percent(probability);
        return Optional.of(
                new Prefetch(item.item(), best, Instant.ofEpochMilli(fromMillis), probability, timeToLive, reason));
    }
}
