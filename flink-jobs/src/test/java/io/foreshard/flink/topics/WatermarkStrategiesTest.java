package io.foreshard.flink.topics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.foreshard.core.TimeScale;
import io.foreshard.flink.wire.Incoming;
import io.foreshard.flink.wire.Received;
import io.foreshard.flink.wire.RecordPosition;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.codec.Topic;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.common.eventtime.WatermarkGenerator;
import org.apache.flink.api.common.eventtime.WatermarkOutput;
import org.apache.flink.api.common.eventtime.WatermarkOutputMultiplexer;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.metrics.groups.UnregisteredMetricsGroup;
import org.apache.flink.util.clock.RelativeClock;
import org.junit.jupiter.api.Test;

class WatermarkStrategiesTest {

    private static final long HOUR = 3_600_000;
    private static final long NOW = 400_000 * HOUR;
    private static final Duration LATENESS = Duration.ofMinutes(5);
    private static final Duration TRAIL = Duration.ofDays(60);
    /** What a partition reports before its first record. */
    private static final long BEGINNING = Long.MIN_VALUE;

    private final RelativeClock relative = new RelativeClock() {
        @Override
        public long relativeTimeMillis() {
            return passedMillis;
        }

        @Override
        public long relativeTimeNanos() {
            return passedMillis * 1_000_000;
        }
    };
    private long passedMillis;

    private final List<String> reported = new ArrayList<>();
    private final Map<WatermarkGenerator<?>, WatermarkOutput> looks = new HashMap<>();
    private final WatermarkOutput output = recording(reported);

    private static WatermarkOutput recording(List<String> reported) {
        return new WatermarkOutput() {
            @Override
            public void emitWatermark(Watermark watermark) {
                reported.add(Long.toString(watermark.getTimestamp()));
            }

            @Override
            public void markIdle() {
                reported.add("idle");
            }

            @Override
            public void markActive() {
                reported.add("active");
            }
        };
    }

    @Test
    void recordsMoveEventTimeBetweenTwoBatches() {
        var generator = generator(hourly(Duration.ofSeconds(10)));
        generator.onEvent(access(NOW), NOW, output);
        generator.onEvent(Incoming.endOfBatch(), Long.MIN_VALUE, output);
        assertEquals(List.of(), reported);
        generator.onPeriodicEmit(output);
        assertEquals(List.of(Long.toString(NOW - LATENESS.toMillis() - 1)), reported);
    }

    @Test
    void whileAllPartitionsAreSilentEventTimeFollowsTheClockBetweenTwoChangesOfStatus() {
        var strategy = hourly(Duration.ofSeconds(10));
        var first = generator(strategy);
        var second = generator(strategy);
        first.onEvent(access(NOW), NOW, output);
        for (int step = 0; step < 30; step++) {
            passedMillis = 1000L * step;
            second.onEvent(access(NOW), NOW, recording(new ArrayList<>()));
            second.onPeriodicEmit(recording(new ArrayList<>()));
            first.onPeriodicEmit(output);
            assertFalse(reported.contains(Long.toString(NOW - TRAIL.toMillis())), "the other one has records");
        }
        for (int later = 30; later < 50; later++) {
            passedMillis = 1000L * later;
            second.onPeriodicEmit(recording(new ArrayList<>()));
            first.onPeriodicEmit(output);
        }
        assertEquals(
                List.of("idle", Long.toString(NOW - TRAIL.toMillis()), "idle"),
                reported.subList(reported.size() - 3, reported.size()));
    }

    @Test
    void aSilentPartitionHoldsNobodyBack() {
        var strategy = hourly(Duration.ofSeconds(10));
        var silent = generator(strategy);
        var busy = generator(strategy);
        for (int second = 0; second < 10; second++) {
            step(second, silent, busy, NOW);
            assertEquals(List.of(), reported, "after " + second + " s");
        }
        step(10, silent, busy, NOW);
        assertEquals(List.of("idle"), reported);
        silent.onEvent(access(NOW), NOW, output);
        assertEquals("active", reported.get(1));
    }

    @Test
    void whileOthersBringOldRecordsItMayHoldOlderOnes() {
        var strategy = hourly(Duration.ofSeconds(10));
        var silent = generator(strategy);
        var busy = generator(strategy);
        long old = NOW - 30 * 24 * HOUR;
        for (int second = 0; second < 100; second++) {
            step(second, silent, busy, second < 60 ? old : second < 65 ? NOW : old);
            assertEquals(List.of(), reported, "after " + second + " s");
        }
        step(100, silent, busy, old);
        assertEquals(List.of("idle"), reported);
    }

    @Test
    void timeInWhichNobodyLookedIsNotSilence() {
        var alone = generator(hourly(Duration.ofSeconds(10)));
        for (int second = 0; second < 20; second++) {
            passedMillis = 1000L * second;
            alone.onEvent(access(NOW), NOW, output);
            alone.onPeriodicEmit(output);
        }
        passedMillis = 60_000;
        alone.onPeriodicEmit(output);
        assertFalse(reported.contains("idle"), reported.toString());
        passedMillis = 70_000;
        alone.onPeriodicEmit(output);
        assertEquals("idle", reported.getLast());
    }

    @Test
    void whereReadingStoppedAmongOldRecordsMoreMayCome() {
        var alone = generator(hourly(Duration.ofSeconds(10)));
        alone.onEvent(access(NOW - HOUR), NOW - HOUR, output);
        for (int second = 0; second <= 100; second++) {
            passedMillis = 1000L * second;
            alone.onPeriodicEmit(output);
            assertFalse(reported.contains("idle"), "after " + second + " s");
        }
        passedMillis = 101_000;
        alone.onPeriodicEmit(output);
        assertEquals("idle", reported.getLast());
    }

    @Test
    void aSourceThatHasJustStartedIsGivenTime() {
        var alone = generator(hourly(Duration.ofSeconds(10)));
        for (int second = 0; second < 100; second++) {
            passedMillis = 1000L * second;
            alone.onPeriodicEmit(output);
            assertEquals(
                    second,
                    reported.stream().filter(Long.toString(BEGINNING)::equals).count() - 1);
        }
        reported.clear();
        passedMillis = 100_000;
        alone.onPeriodicEmit(output);
        assertEquals("idle", reported.get(0));
    }

    @Test
    void eventTimeWaitsForTheFirstRecordSoThatOldLogsAreNotTooLate() {
        var alone = generator(hourly(Duration.ofSeconds(10)));
        for (int second = 0; second < 1000; second++) {
            passedMillis = 1000L * second;
            alone.onPeriodicEmit(output);
        }
        assertEquals(
                List.of(Long.toString(BEGINNING), "idle"),
                reported.stream().distinct().toList());
    }

    @Test
    void whenTheOthersHaveCaughtUpItIsSilent() {
        var strategy = hourly(Duration.ofSeconds(10));
        var silent = generator(strategy);
        var busy = generator(strategy);
        for (int second = 0; second < 70; second++) {
            step(second, silent, busy, second < 60 ? NOW - HOUR : NOW);
            assertEquals(second < 69 ? List.of() : List.of("idle"), reported, "after " + second + " s");
        }
    }

    /** A burst comes by partitions, not by time: event time would be at its end before the second partition is read. */
    @Test
    void whenOldRecordsComeAfterASilenceThoseOfAllPartitionsAreWaitedFor() {
        long old = NOW - 30 * 24 * HOUR;
        var strategy = hourly(Duration.ofSeconds(10));
        WatermarkOutputMultiplexer source = new WatermarkOutputMultiplexer(output);
        var first = partition(source, "0", strategy);
        var second = partition(source, "1", strategy);
        var third = partition(source, "2", strategy);
        for (int waited = 0; waited <= 100; waited++) {
            pass(waited, source, first, second, third);
        }
        assertEquals("idle", reported.getLast());
        reported.clear();
        first.onEvent(access(old), old, source.getImmediateOutput("0"));
        first.onEvent(access(old + 9 * HOUR), old + 9 * HOUR, source.getImmediateOutput("0"));
        second.onEvent(access(old + 2 * HOUR), old + 2 * HOUR, source.getImmediateOutput("1"));
        pass(101, source, first, second, third);
        assertEquals(List.of(), marks(), "the third may hold older ones");
        for (int later = 102; later < 201; later++) {
            first.onEvent(access(old + 9 * HOUR), old + 9 * HOUR, source.getImmediateOutput("0"));
            second.onEvent(access(old + 2 * HOUR), old + 2 * HOUR, source.getImmediateOutput("1"));
            pass(later, source, first, second, third);
            assertEquals(List.of(), marks(), "after " + (later - 101) + " s");
        }
        pass(202, source, first, second, third);
        long slowest = old + 2 * HOUR - LATENESS.toMillis() - 1;
        assertEquals(List.of(Long.toString(slowest)), marks());
    }

    @Test
    void youngRecordsAfterASilenceAreNotABurst() {
        var strategy = hourly(Duration.ofSeconds(10));
        WatermarkOutputMultiplexer source = new WatermarkOutputMultiplexer(output);
        var first = partition(source, "0", strategy);
        var second = partition(source, "1", strategy);
        for (int waited = 0; waited <= 100; waited++) {
            pass(waited, source, first, second);
        }
        reported.clear();
        first.onEvent(access(NOW), NOW, source.getImmediateOutput("0"));
        pass(101, source, first, second);
        assertEquals(List.of(Long.toString(NOW - LATENESS.toMillis() - 1)), marks());
    }

    private List<String> marks() {
        return reported.stream().filter(text -> !text.equals("active")).toList();
    }

    private WatermarkGenerator<Incoming<AccessEvent>> partition(
            WatermarkOutputMultiplexer source, String name, WatermarkStrategy<Incoming<AccessEvent>> strategy) {
        source.registerNewOutput(name, new WatermarkOutputMultiplexer.WatermarkUpdateListener() {
            @Override
            public void onWatermarkUpdate(long watermark) {}

            @Override
            public void onIdleUpdate(boolean idle) {}
        });
        var generator = generator(strategy);
        looks.put(generator, source.getDeferredOutput(name));
        return generator;
    }

    @SafeVarargs
    private void pass(
            int second, WatermarkOutputMultiplexer source, WatermarkGenerator<Incoming<AccessEvent>>... partitions) {
        passedMillis = 1000L * second;
        for (var partition : partitions) {
            partition.onPeriodicEmit(looks.get(partition));
        }
        source.onPeriodicEmit();
    }

    /** A second passes, in which one partition says nothing and the other brings a record. */
    private void step(
            int second,
            WatermarkGenerator<Incoming<AccessEvent>> silent,
            WatermarkGenerator<Incoming<AccessEvent>> busy,
            long timestamp) {
        passedMillis = 1000L * second;
        WatermarkOutput other = recording(new ArrayList<>());
        busy.onEvent(access(timestamp), timestamp, other);
        busy.onPeriodicEmit(other);
        silent.onPeriodicEmit(output);
        reported.removeIf(Long.toString(BEGINNING)::equals);
    }

    private static WatermarkStrategy<Incoming<AccessEvent>> hourly(Duration idleTimeout) {
        return WatermarkStrategies.following(
                RecordSource.of(AccessEvent.class, Topic.ACCESS_LOGS)
                        .timedBy(AccessEvent::getTimestamp, LATENESS, Duration.ofHours(1), Duration.ZERO, "its window")
                        .timingOrNull(),
                idleTimeout,
                TimeScale.REAL,
                Clock.fixed(Instant.ofEpochMilli(NOW), ZoneOffset.UTC),
                TRAIL);
    }

    @Test
    void aSourceWithoutEventTimeIsIdleFromTheStart() {
        WatermarkStrategy<Incoming<AccessEvent>> strategy = WatermarkStrategies.none();
        var generator = generator(strategy);
        generator.onPeriodicEmit(output);
        assertEquals(List.of("idle"), reported);
    }

    private WatermarkGenerator<Incoming<AccessEvent>> generator(WatermarkStrategy<Incoming<AccessEvent>> strategy) {
        return strategy.createWatermarkGenerator(
                new org.apache.flink.api.common.eventtime.WatermarkGeneratorSupplier.Context() {
                    @Override
                    public org.apache.flink.metrics.MetricGroup getMetricGroup() {
                        return new UnregisteredMetricsGroup();
                    }

                    @Override
                    public RelativeClock getInputActivityClock() {
                        return relative;
                    }
                });
    }

    private static Incoming<AccessEvent> access(long timestamp) {
        AccessEvent event = AccessEvent.newBuilder()
                .setCustomerId("anna")
                .setItemId("cart")
                .setRegion("eu-west")
                .setTimestamp(timestamp)
                .build();
        return new Incoming<>(new Received<>(new RecordPosition("t", 0, 0, 0), null, event), null, null, null);
    }
}
