package io.foreshard.whatif;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.placement.PlacementSettings;
import io.foreshard.whatif.HabitWorkload.Habit;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks the promise of the demo without a server: six days of habits, of which the last three are measured. No cache answers a read. */
class PlacementQualityTest {

    private static final List<Region> REGIONS =
            List.of(new Region("us-east"), new Region("eu-west"), new Region("ap-northeast"));
    private static final Region FIRST_HOME = REGIONS.get(0);
    private static final long SEED = 1;
    private static final long MEASURED_FROM_MILLIS = Duration.ofDays(3).toMillis();

    /** An item has about twenty accesses per day, so a move has to be as cheap as in the demo. */
    private static final PlacementSettings SETTINGS = new PlacementSettings(
            PlacementSettings.Rules.ADAPTIVE,
            0.02,
            0.8,
            1,
            4,
            Duration.ofMinutes(72),
            Duration.ofHours(2),
            Duration.ofHours(8),
            Duration.ofMinutes(192),
            Duration.ofMinutes(29));

    @Test
    void customers_ask_remotely_less_than_half_as_often_and_their_data_is_there_first() {
        Tally all = replay(Habit.values());
        assertTrue(all.remote <= 0.4 * all.remoteWithoutMoves, all.toString());
        assertTrue(all.arrivalsAfterData >= 50, all.toString());
    }

    @Test
    void who_stays_at_home_is_not_moved_about() {
        Tally residents = replay(Habit.RESIDENT);
        assertTrue(residents.moves * 40 <= residents.accesses, residents.toString());
        assertTrue(residents.remote < 0.06 * residents.accesses, residents.toString());
    }

    /** Replays all customers, since the planner learns from the whole population, and counts those with these habits. */
    private static Tally replay(Habit... counted) {
        Tally tally = new Tally(Arrays.asList(counted));
        Replay replay = new Replay(
                RoundTrips.alike(REGIONS),
                SETTINGS,
                forecast -> forecast,
                tally,
                new Assumptions(FIRST_HOME, Duration.ZERO));
        for (Access access : HabitWorkload.generate(REGIONS, 100, 6, 9.4, SEED)) {
            tally.pending = access;
            replay.accept(access);
            tally.servePending();
        }
        return tally;
    }

    /** Follows the homes of the items, and counts what happens in the measured days. */
    private static final class Tally implements Replay.Moves {
        private final List<Habit> counted;
        private final Map<ItemId, Region> homes = new HashMap<>();
        private final Map<ItemId, Region> lastUsedFrom = new HashMap<>();
        private final Set<ItemId> movedSinceUse = new HashSet<>();

        /** The access that the replay is working on, as long as it has not been served. */
        private @Nullable Access pending;

        private int accesses;
        private int remote;
        private int remoteWithoutMoves;
        private int moves;
        private int arrivalsAfterData;

        Tally(List<Habit> counted) {
            this.counted = counted;
        }

        /** An access is served before the moves that it causes, and after those that were due earlier. */
        @Override
        public void moved(long timestampMillis, ItemId item, Region target) {
            if (pending != null && timestampMillis >= pending.timestampMillis()) {
                servePending();
            }
            homes.put(item, target);
            movedSinceUse.add(item);
            moves += counts(timestampMillis, item) ? 1 : 0;
        }

        void servePending() {
            Access access = pending;
            pending = null;
            if (access == null) {
                return;
            }
            Region from = access.region();
            boolean isLocal = homes.getOrDefault(access.item(), FIRST_HOME).equals(from);
            boolean arrives = !from.equals(lastUsedFrom.put(access.item(), from));
            boolean hasMovedUnused = movedSinceUse.remove(access.item());
            if (counts(access.timestampMillis(), access.item())) {
                accesses++;
                remote += isLocal ? 0 : 1;
                remoteWithoutMoves += FIRST_HOME.equals(from) ? 0 : 1;
                arrivalsAfterData += arrives && isLocal && hasMovedUnused ? 1 : 0;
            }
        }

        private boolean counts(long millis, ItemId item) {
            return millis >= MEASURED_FROM_MILLIS && counted.contains(HabitWorkload.habitOf(item.customerId()));
        }

        @Override
        public String toString() {
            return "seed " + SEED + ": " + remote + " of " + accesses + " accesses were remote, and "
                    + remoteWithoutMoves + " without moves; " + moves + " moves, of which " + arrivalsAfterData
                    + " came before an arrival";
        }
    }
}
