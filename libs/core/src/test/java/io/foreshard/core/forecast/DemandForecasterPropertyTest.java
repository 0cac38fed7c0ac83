package io.foreshard.core.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.window.LocalSlots;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import io.foreshard.core.window.WindowSize;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class DemandForecasterPropertyTest {

    private static final long START = 480_000;

    private final DemandForecaster forecaster =
            new DemandForecaster(ForecastOptions.hourly(), LocalSlots.utc(WindowSize.HOURLY));

    enum Shape {
        EMPTY,
        ONE_POINT,
        CONSTANT,
        HUGE,
        ALTERNATING,
        SPARSE,
        DAILY,
        STEP,
        GROWING;

        /** Bytes; a week of counts that need 32 bits each takes 672 in the history alone. */
        int budget() {
            return switch (this) {
                case SPARSE, ONE_POINT, EMPTY -> 150;
                case HUGE -> 1400;
                default -> 900;
            };
        }

        int count(int hour, SplittableRandom random) {
            return switch (this) {
                case EMPTY -> 0;
                case ONE_POINT -> hour == 0 ? 1 : 0;
                case CONSTANT -> 7;
                case HUGE -> Integer.MAX_VALUE - random.nextInt(3);
                case ALTERNATING -> hour % 2 == 0 ? 0 : 14;
                case SPARSE -> random.nextInt(40) == 0 ? 1 + random.nextInt(3) : 0;
                case DAILY -> hour % 24 < 9 ? random.nextInt(20) : 0;
                case STEP -> hour < 150 ? random.nextInt(3) : 100 + random.nextInt(30);
                case GROWING -> hour * hour / 50 + random.nextInt(5);
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void nothingIsEverNaNOrNegativeAndQuantilesAreOrdered(Shape shape) {
        SplittableRandom random = new SplittableRandom(11);
        DemandSeries series = forecaster.start(START, Prior.VAGUE);
        for (int hour = 0; hour < 400; hour++) {
            step(series, START + hour, shape.count(hour, random));
            if (hour % 7 == 0) {
                checkForecast(forecaster.forecast(series, START + hour + 1.3, START));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void storedSeriesGoesOnWithTheSameNumbersWithinItsBudget(Shape shape) {
        SplittableRandom random = new SplittableRandom(12);
        DemandSeries kept = forecaster.start(START, Prior.VAGUE);
        for (int hour = 0; hour < 300; hour++) {
            step(kept, START + hour, shape.count(hour, random));
        }
        DemandSeries stored = stored(kept);
        assertTrue(bytes(kept).length <= shape.budget(), shape + " takes " + bytes(kept).length + " bytes");
        for (int hour = 300; hour < 340; hour++) {
            int count = shape.count(hour, random);
            step(kept, START + hour, count);
            step(stored, START + hour, count);
            assertEquals(kept.chosen, stored.chosen);
            double expected = forecaster.next(kept).mean();
            assertEquals(expected, forecaster.next(stored).mean(), 0);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 23, 48, 49, 168, 1000, 100_000})
    void manyEmptyWindowsAtOnceEqualSingleOnes(int empty) {
        SplittableRandom random = new SplittableRandom(empty);
        DemandSeries atOnce = forecaster.start(START, Prior.VAGUE);
        DemandSeries singly = forecaster.start(START, Prior.VAGUE);
        for (int hour = 0; hour < 60; hour++) {
            int count = Shape.DAILY.count(hour, random);
            step(atOnce, START + hour, count);
            step(singly, START + hour, count);
        }
        forecaster.close(atOnce, START + 60 + empty, closed -> false);
        for (int hour = 0; hour < empty; hour++) {
            forecaster.close(singly, START + 60 + hour + 1, closed -> false);
        }
        assertEquals(singly.next, atOnce.next);
        assertEquals(singly.closedWindows, atOnce.closedWindows);
        assertEquals(singly.slow.mean(), atOnce.slow.mean(), 1e-5);
        assertEquals(singly.fast.mean(), atOnce.fast.mean(), 1e-5);
        double horizonSingly =
                forecaster.forecast(singly, (double) singly.next, START).sum().mean();
        double horizonAtOnce =
                forecaster.forecast(atOnce, (double) atOnce.next, START).sum().mean();
        assertEquals(horizonSingly, horizonAtOnce, 0.02 + 0.1 * horizonSingly);
    }

    /** A rare item's silence is judged in stretches if it is closed at once: nearly the same is expected of it, and nothing is left out. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 10, 47, 48, 60, 300})
    void aSilenceAtOnceSaysWhatItsWindowsSay(int empty) {
        for (int seed = 0; seed < 50; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            DemandSeries atOnce = forecaster.start(START, Prior.VAGUE);
            DemandSeries singly = forecaster.start(START, Prior.VAGUE);
            for (int hour = 0; hour < 300; hour++) {
                int count = hour == 299 ? 1 : Shape.SPARSE.count(hour, random);
                step(atOnce, START + hour, count);
                step(singly, START + hour, count);
            }
            Heard heardAtOnce = new Heard();
            Heard heardSingly = new Heard();
            forecaster.close(atOnce, START + 300 + empty, heardAtOnce);
            for (int hour = 0; hour < empty; hour++) {
                forecaster.close(singly, START + 300 + hour + 1, heardSingly);
            }
            assertEquals(Math.min(48, empty), heardAtOnce.windows);
            assertEquals(heardSingly.windows, heardAtOnce.windows);
            assertEquals(heardSingly.expected, heardAtOnce.expected, 0.08 * heardSingly.expected + 0.005);
            assertEquals(singly.windowsSinceFit, atOnce.windowsSinceFit);
            for (DemandModel model : DemandModel.ALL) {
                ModelTrack expected = singly.tracks[model.code()];
                ModelTrack track = atOnce.tracks[model.code()];
                assertEquals(expected.score(), track.score(), 0.04 * Math.abs(expected.score()) + 1e-3, model.name());
                assertEquals(
                        expected.overdispersion(),
                        track.overdispersion(),
                        0.1 * expected.overdispersion() + 0.15,
                        model.name());
            }
        }
    }

    /** Also where the history ends with the day that the profile still needs. */
    @Test
    void aWindowIsJudgedByWhatWasToldOfIt() {
        DemandSeries series = forecaster.start(START, Prior.VAGUE);
        for (int hour = 0; hour < 400; hour++) {
            if (hour < 340 && hour % 24 == 9) {
                series.add(START + hour, 1, 0);
            }
            double reported = forecaster.next(series).mean();
            forecaster.close(series, START + hour + 1, closed -> {
                assertEquals(reported, closed.predicted().mean(), 0);
                return false;
            });
        }
    }

    /** Used at three in the morning, when the clocks are put forward in the silence. */
    @Test
    void aSilenceAtOnceExpectsWhatItsWindowsDoWhereClocksChange() {
        LocalSlots berlin = new LocalSlots(ZoneId.of("Europe/Berlin"), WindowSize.HOURLY);
        long change = Instant.parse("2026-03-29T01:00:00Z").toEpochMilli() / 3_600_000;
        assertSameSilence(new DemandForecaster(ForecastOptions.hourly(), berlin), change - 23 - 5 * 24, 24, 6, 40);
    }

    /** A stretch is no longer than a day. */
    @Test
    void aSilenceAtOnceExpectsWhatItsWindowsDoWhereADayHasFourOfThem() {
        ForecastOptions options = new ForecastOptions(4, 168, 4, FitOptions.DEFAULT);
        WindowSize quarters = new WindowSize(Duration.ofHours(6).toMillis());
        assertSameSilence(new DemandForecaster(options, LocalSlots.utc(quarters)), START, 81, 2, 48);
    }

    /** An access every so many windows, then nothing. */
    private static void assertSameSilence(
            DemandForecaster forecaster, long first, int period, int accesses, int empty) {
        DemandSeries atOnce = forecaster.start(first, Prior.VAGUE);
        DemandSeries singly = forecaster.start(first, Prior.VAGUE);
        long silence = first + (accesses - 1L) * period + 1;
        for (long window = first; window < silence; window++) {
            int count = (window - first) % period == 0 ? 1 : 0;
            for (DemandSeries series : new DemandSeries[] {atOnce, singly}) {
                if (count > 0) {
                    series.add(window, count, 0);
                }
                forecaster.close(series, window + 1, closed -> false);
            }
        }
        Heard heardAtOnce = new Heard();
        Heard heardSingly = new Heard();
        forecaster.close(atOnce, silence + empty, heardAtOnce);
        for (int i = 1; i <= empty; i++) {
            forecaster.close(singly, silence + i, heardSingly);
        }
        assertEquals(heardSingly.expected, heardAtOnce.expected, 0.05 * heardSingly.expected);
        ModelTrack profile = singly.tracks[DemandModel.PROFILE.code()];
        assertEquals(
                profile.score(), atOnce.tracks[DemandModel.PROFILE.code()].score(), 0.03 * Math.abs(profile.score()));
    }

    /** What a judge hears of a silence. */
    private static final class Heard implements WindowJudge {
        private int windows;
        private double expected;

        @Override
        public boolean isOutlier(ClosedWindow closed) {
            windows += closed.windows();
            expected += closed.windows() * closed.predicted().mean();
            return false;
        }
    }

    /** Of an item with fitted models, which live as long as the history holds enough to fit them to. */
    @ParameterizedTest
    @ValueSource(ints = {60, 100, 167, 168, 500, 5000})
    void fittedModelsSurviveAGapOrAreGone(int empty) {
        SplittableRandom random = new SplittableRandom(empty);
        DemandSeries atOnce = forecaster.start(START, Prior.VAGUE);
        DemandSeries singly = forecaster.start(START, Prior.VAGUE);
        for (int hour = 0; hour < 240; hour++) {
            int count = 20 + (hour % 24 < 12 ? 15 : 0) + random.nextInt(5);
            step(atOnce, START + hour, count);
            step(singly, START + hour, count);
        }
        assertTrue(atOnce.fitted != null);
        forecaster.close(atOnce, START + 240 + empty, closed -> false);
        for (int hour = 0; hour < empty; hour++) {
            forecaster.close(singly, START + 240 + hour + 1, closed -> false);
        }
        double horizonSingly =
                forecaster.forecast(singly, (double) singly.next, START).sum().mean();
        double horizonAtOnce =
                forecaster.forecast(atOnce, (double) atOnce.next, START).sum().mean();
        // A day of it was 24 times 30.
        assertEquals(horizonSingly, horizonAtOnce, 0.02 * 24 * 30, singly.chosen + ", " + atOnce.chosen);
        assertEquals(empty >= 168, atOnce.fitted == null);
    }

    private void step(DemandSeries series, long window, int count) {
        if (count > 0) {
            series.add(window, count, 0);
        }
        forecaster.close(series, window + 1, closed -> closed.predicted().upperTail(closed.observed()) < 1e-5);
    }

    private static void checkForecast(DemandForecast forecast) {
        for (double mean : forecast.means()) {
            assertTrue(mean >= 0 && Double.isFinite(mean), "" + mean);
        }
        check(forecast.sum());
    }

    private static void check(PredictiveDistribution distribution) {
        double lower = distribution.quantile(0.025);
        double upper = distribution.quantile(0.975);
        assertTrue(distribution.mean() >= 0 && Double.isFinite(distribution.mean()), distribution::toString);
        assertTrue(distribution.variance() >= 0 && Double.isFinite(distribution.variance()), distribution::toString);
        assertTrue(lower >= 0 && lower <= upper && Double.isFinite(upper), distribution::toString);
        for (double observed : new double[] {0, 1, distribution.mean(), 1e6}) {
            double above = distribution.upperTail(observed);
            double below = distribution.lowerTail(observed);
            assertTrue(above >= 0 && above <= 1 && below >= 0 && below <= 1, distribution::toString);
            assertTrue(distribution.logProbability(observed) >= -745.0001, distribution::toString);
        }
    }

    private static byte[] bytes(DemandSeries series) {
        PackedOutput out = new PackedOutput();
        series.writeTo(out);
        return out.toByteArray();
    }

    private static DemandSeries stored(DemandSeries series) {
        return DemandSeries.readFrom(new PackedInput(bytes(series)));
    }
}
