package io.foreshard.benchmarks.placement;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.AccessLog;
import io.foreshard.whatif.ItemPlaces;
import io.foreshard.whatif.StrategyCosts;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How many arrivals found their data there. An arrival is an item's first access after a change of region. It is served ahead if the data was moved there
 * before it, so a return to data that has never left does not count. Immutable.
 *
 * @param fromFourthWeek leaves out the three weeks in which a habit is learned, counted from the day (UTC) of each item's first access
 */
public record ServedArrivals(AheadCount all, AheadCount fromFourthWeek) {

    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final int LEARNING_DAYS = 21;

    public record AheadCount(long arrivals, long ahead) {

        /** Returns null if there was no arrival. */
        @JsonProperty
        public @Nullable Double share() {
            return arrivals == 0 ? null : ahead / (double) arrivals;
        }

        private AheadCount plus(AheadCount other) {
            return new AheadCount(arrivals + other.arrivals, ahead + other.ahead);
        }
    }

    /** @param moves in the order of their times; each item starts in the region of its first access */
    public static ServedArrivals of(AccessLog log, List<StrategyCosts.Move> moves) {
        ArrivalCounter counter = new ArrivalCounter();
        counter.replay(log.accesses(), moves);
        return new ServedArrivals(counter.all, counter.fromFourthWeek);
    }

    private static final class ArrivalCounter extends ItemPlaces {

        private final Map<ItemId, Region> latestRegions = new HashMap<>();
        private final Map<ItemId, Long> firstDays = new HashMap<>();

        /** These items have not been used at their home since they moved there. */
        private final Set<ItemId> moved = new HashSet<>();

        private AheadCount all = new AheadCount(0, 0);
        private AheadCount fromFourthWeek = all;

        @Override
        protected void countAccess(Access access, Region home) {
            long day = Math.floorDiv(access.timestampMillis(), DAY_MILLIS);
            long firstDay = firstDays.computeIfAbsent(access.item(), unseen -> day);
            boolean brought = home.equals(access.region()) && moved.remove(access.item());
            Region before = latestRegions.put(access.item(), access.region());
            if (before != null && !before.equals(access.region())) {
                AheadCount arrival = new AheadCount(1, brought ? 1 : 0);
                all = all.plus(arrival);
                if (day - firstDay >= LEARNING_DAYS) {
                    fromFourthWeek = fromFourthWeek.plus(arrival);
                }
            }
        }

        @Override
        protected void countMove(long timeMillis, ItemId item, Region from, Region target) {
            moved.add(item);
        }
    }
}
