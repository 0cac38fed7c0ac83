package io.foreshard.analysis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.AnalyzerConfiguration;
import io.foreshard.configuration.LiveParameters;
import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.TimeScale;
import io.foreshard.core.Topology;
import io.foreshard.core.mobility.PopulationProfile;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.MobilityScore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An item has had 60 accesses per hour for three days. Its state is stored and read again after every batch. */
class AnomalyFollowerTest {

    private static final int BATCHES = 20;
    private static final Home HOME = new Home(new PartitionId("eu-west-1"), 1);

    private final List<AccessAnomaly> alarms = new ArrayList<>();
    private final List<AnomalyUpdate> updates = new ArrayList<>();
    private final PopulationProfile profile = new PopulationProfile();
    private final ItemEvaluation evaluation = new ItemEvaluation(settings(), region -> profile);
    private TrackedItem item = new TrackedItem();
    private long now = HabitTrace.at(HabitTrace.DUBLIN, 0, 0);

    @BeforeEach
    void learn() throws IOException {
        play(72, 60);
        alarms.clear();
        updates.clear();
    }

    @Test
    void aBurstIsOneAlarmWhoseFiguresGrowWithinItsWindowAndThenEnd() throws IOException {
        play(1, 20_000);
        assertEquals(3000, alarms.get(0).getObserved(), "the window before closes with the third batch");
        assertEquals(20_000, latest().getObserved(), 2000);
        assertFalse(latest().getEnded());

        play(2, 60);
        assertEquals(1, alarms.size());
        assertEquals(20_000, latest().getObserved());
        assertTrue(latest().getEnded());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 600})
    void aLongAnomalyIsMeasuredAgainstWhatWasUsualBeforeIt(int perHour) throws IOException {
        play(10, perHour);
        long end = now;
        play(2, 60);

        assertEquals(10 * perHour, latest().getObserved());
        assertEquals(600, latest().getExpected(), 30);
        assertEquals(end, latest().getUntil());
        assertTrue(latest().getEnded());
    }

    @Test
    void aRelapseThatRaisesNoAlarmReopensTheSpike() throws IOException {
        play(1, 400);
        play(2, 60);
        assertTrue(latest().getEnded());

        play(1, 20_000);
        play(2, 60);
        assertEquals(1, alarms.size());
        assertEquals(400 + 120 + 20_000, latest().getObserved());
    }

    @Test
    void aRelapseCountsEvenIfItIsFarSmallerThanTheFirstBurst() throws IOException {
        play(1, 20_000);
        play(2, 60);
        play(1, 2000);
        play(2, 60);

        assertEquals(1, alarms.size());
        assertEquals(20_000 + 120 + 2000, latest().getObserved());
    }

    /** The detector becomes ready again at some hour between the two bursts, and every such hour is tried. */
    @ParameterizedTest
    @MethodSource("pauses")
    void twoBurstsAreCountedOnceAndBothEnd(int pauseHours) throws IOException {
        play(1, 400);
        play(pauseHours, 60);
        play(1, 20_000);
        play(3, 60);

        Map<String, AnomalyUpdate> latest = new HashMap<>();
        updates.forEach(update -> latest.put(update.getId(), update));
        double excess = latest.values().stream()
                .mapToDouble(update -> update.getObserved() - update.getExpected())
                .sum();
        assertEquals(340 + 19_940, excess, 200);
        assertTrue(latest.values().stream().allMatch(AnomalyUpdate::getEnded));
    }

    static IntStream pauses() {
        return IntStream.rangeClosed(1, 40);
    }

    @Test
    void aNewLevelEndsAfterTwoDaysAndLeavesNoState() throws IOException {
        play(52, 600);

        assertEquals(49 * 600, latest().getObserved());
        assertTrue(latest().getEnded());
        assertEquals(List.of(), item.followed);
    }

    @Test
    void anItemThatIsForgottenDuringABurstEndsWithTheAccessesOfItsOpenWindow() throws IOException {
        play(1, 600);
        play(1, 20_000);

        evaluation.endAnomalies(context());

        assertEquals(20_600, latest().getObserved());
        assertTrue(latest().getEnded());
    }

    private ItemContext context() {
        return new ItemContext(new ItemId("bob", "*"), item, HOME, new OperatorTime(now - 300_000, now), new Results());
    }

    private AnomalyUpdate latest() {
        return updates.stream()
                .filter(update -> update.getId().equals(alarms.get(0).getId()))
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    private void play(int hours, int perHour) throws IOException {
        for (int batch = 0; batch < hours * BATCHES; batch++) {
            evaluation.onAccesses(
                    context(),
                    perHour == 0
                            ? List.of()
                            : List.of(new AccessSegment("eu-west", now, now, perHour / BATCHES, 0, 0, now)));
            item = TrackedItem.fromBytes(item.toBytes());
            now += HabitTrace.HOUR / BATCHES;
        }
    }

    private static AnalyzerSettings settings() {
        Topology topology =
                new Topology(List.of(HabitTrace.DUBLIN), Map.of(), Map.of(HOME.partition(), HabitTrace.DUBLIN));
        return new AnalyzerSettings(
                SettingRecords.defaults(AnalyzerConfiguration.class),
                new LiveParameters(topology, Map.of(), 1, 1, 0),
                TimeScale.REAL,
                new DefaultRule(topology.partitions().keySet(), 1),
                3,
                /* assumesHomes= */ false);
    }

    private final class Results implements ItemResults {
        @Override
        public void anomaly(AccessAnomaly anomaly) {
            alarms.add(anomaly);
        }

        @Override
        public void anomalyUpdate(AnomalyUpdate update) {
            updates.add(update);
        }

        @Override
        public void run(AccessRun run) {}

        @Override
        public void score(MobilityScore score) {}

        @Override
        public void windowsClosed(long count) {}

        @Override
        public void omitted(Omission reason) {}
    }
}
