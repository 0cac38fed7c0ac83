package io.foreshard.flink.analyzer;

import static io.foreshard.flink.TestConfiguration.EUROPE;
import static io.foreshard.flink.analyzer.AnalysisHarness.HOUR;
import static io.foreshard.flink.analyzer.AnalysisHarness.START;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AnomalyKind;
import io.foreshard.schemas.QueryKind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.apache.flink.runtime.state.StateBackend;
import org.apache.flink.runtime.state.hashmap.HashMapStateBackend;
import org.apache.flink.state.rocksdb.EmbeddedRocksDBStateBackend;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Indexed and cached state gives the same records, in the same order and hour, as plain lists that every access reads and writes. */
class StateLimitsPropertyTest {

    private static final StateLimits PLAIN = new StateLimits(Integer.MAX_VALUE, 0);

    /** The cache is so small that entries come and go. */
    private static final StateLimits TIGHT = StateLimits.DEFAULT.caching(24);

    private static final int HOURS = 240;
    private static final int HOURS_PER_START = 80;

    /** The seed chooses which of these the last start changes. */
    private static final List<Map<String, String>> CHANGED_SETTINGS = List.of(
            Map.of("analyzer.window", "30m"),
            Map.of("analyzer.historyWindows", "72"),
            Map.of("analyzer.window", "2h"),
            Map.of("analyzer.historyWindows", "200"));

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2})
    void onDisk(long seed) throws Exception {
        compare(seed, EmbeddedRocksDBStateBackend::new);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {3, 4})
    void onTheHeap(long seed) throws Exception {
        compare(seed, HashMapStateBackend::new);
    }

    @ParameterizedTest
    @ValueSource(strings = {"erased", "expired"})
    void aLargeCustomerLeavesNothingBehind(String end) throws Exception {
        try (AnalysisHarness analysis = AnalysisHarness.open(MixedTraffic.SETTINGS)) {
            SplittableRandom random = new SplittableRandom(5);
            for (long time = START; time < START + 10 * HOUR; time += HOUR / 20) {
                analysis.reach(time).access("large", "item" + random.nextInt(50), EUROPE, time);
            }
            analysis.access("large", "latest", EUROPE, START + 10 * HOUR - 1);
            if (end.equals("erased")) {
                analysis.ask(QueryKind.ERASE, "large");
            } else {
                analysis.reach(START + 200 * HOUR);
            }
            assertEquals(0, analysis.stateEntries());
            assertEquals(0, analysis.timers());
        }
    }

    /** With an even seed, the first snapshot has all due times in the agendas, as those of releases up to 0.4 have. */
    private static void compare(long seed, Supplier<StateBackend> backend) throws Exception {
        List<Object> plain = run(seed, backend, PLAIN, PLAIN);
        List<Object> limited = run(seed, backend, seed % 2 == 0 ? PLAIN : TIGHT, TIGHT);
        assertIterableEquals(plain, limited, "seed " + seed);
        Set<AnomalyKind> kinds = EnumSet.noneOf(AnomalyKind.class);
        for (Object output : plain) {
            if (output instanceof AccessAnomaly anomaly) {
                kinds.add(anomaly.getKind());
            }
        }
        assertTrue(
                kinds.containsAll(
                        List.of(AnomalyKind.SPIKE, AnomalyKind.DROP, AnomalyKind.NEW_REGION, AnomalyKind.REGION_SHIFT)),
                "only " + kinds);
    }

    private static Map<String, String> settingsFrom(int hour, long seed) {
        Map<String, String> settings = new HashMap<>(MixedTraffic.SETTINGS);
        if (hour == HOURS - HOURS_PER_START) {
            settings.putAll(CHANGED_SETTINGS.get(Math.floorMod(seed, CHANGED_SETTINGS.size())));
        }
        return settings;
    }

    private static List<Object> run(long seed, Supplier<StateBackend> backend, StateLimits first, StateLimits later)
            throws Exception {
        MixedTraffic traffic = new MixedTraffic(seed);
        List<Object> outputs = new ArrayList<>();
        AnalysisHarness analysis = AnalysisHarness.open(MixedTraffic.SETTINGS, backend.get(), first);
        try {
            for (int hour = 0; hour < HOURS; hour++) {
                if (hour > 0 && hour % HOURS_PER_START == 0) {
                    analysis = analysis.restart(settingsFrom(hour, seed), backend.get(), later);
                }
                traffic.sendHour(analysis, hour);
                outputs.addAll(analysis.takeAll());
                outputs.add(analysis.timers());
            }
            return outputs;
        } finally {
            analysis.close();
        }
    }
}
