package io.foreshard.flink;

import io.foreshard.core.ItemId;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.Benefit;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.PreviousRun;
import io.foreshard.schemas.RegionForecast;
import io.foreshard.schemas.ScoreTrigger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** What the analyzer publishes of an item that is asked for from three regions by turns of eight hours, three times an hour. */
public final class Turns {

    public static final Duration TURN = Duration.ofHours(8);

    /** From midnight on. */
    private static final List<String> REGIONS =
            List.of(TestConfiguration.EUROPE, TestConfiguration.AMERICA, TestConfiguration.ASIA);

    private static final Duration BETWEEN_ACCESSES = Duration.ofMinutes(20);
    private static final List<Integer> PUBLISHED_AT = List.of(1, 2, 3, 5, 8, 13, 21);

    private static final int FORECAST_HOURS = 48;

    private Turns() {}

    /** Each turn between two times is a run, published at its first access and at lengths 2, 3, 5, 8, 13 and 21. */
    public static List<AccessRun> of(ItemId item, String home, long epoch, Instant from, Instant to) {
        List<AccessRun> runs = new ArrayList<>();
        PreviousRun previous = null;
        for (Instant start = from; start.isBefore(to); start = start.plus(TURN)) {
            Instant end = start.plus(TURN).isBefore(to) ? start.plus(TURN) : to;
            long length = Duration.between(start, end).toMillis() / BETWEEN_ACCESSES.toMillis();
            for (int published : PUBLISHED_AT) {
                if (published <= length) {
                    runs.add(run(item, start, published, previous, home, epoch));
                }
            }
            previous = new PreviousRun(
                    regionAt(start),
                    start.toEpochMilli(),
                    lastAccess(start, length).toEpochMilli(),
                    length);
        }
        return runs;
    }

    /** The score at a window's end of an item whose turns the analyzer knows: each region is expected in its turns of the next two days. */
    public static MobilityScore score(ItemId item, String home, long epoch, Instant windowEnd) {
        Duration hour = Duration.ofHours(1);
        double perHour = (double) hour.toMillis() / BETWEEN_ACCESSES.toMillis();
        List<RegionForecast> forecasts = REGIONS.stream()
                .map(region -> {
                    List<Float> means = IntStream.range(0, FORECAST_HOURS)
                            .mapToObj(i -> regionAt(windowEnd.plus(hour.multipliedBy(i))))
                            .map(turn -> turn.equals(region) ? (float) perHour : 0)
                            .toList();
                    double mean = perHour / REGIONS.size();
                    return new RegionForecast(region, mean, 0.8 * mean, 1.2 * mean, "profile", means, 1.0, List.of());
                })
                .toList();
        return MobilityScore.newBuilder()
                .setId("score/" + item + "/" + epoch + "/" + windowEnd.toEpochMilli())
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setWindowEnd(windowEnd.toEpochMilli())
                .setTrigger(ScoreTrigger.SCHEDULED)
                .setHomePartition(home)
                .setHomeRegion(home.substring(0, home.length() - 2))
                .setHomeEpoch(epoch)
                .setScore(2.0 / 3)
                .setScoreLower(0.6)
                .setScoreUpper(0.7)
                .setHorizonMillis(FORECAST_HOURS * hour.toMillis())
                .setDemandPerHour(perHour)
                .setForecasts(forecasts)
                .setWindowMillis(hour.toMillis())
                .setBestRegion(home.substring(0, home.length() - 2))
                .setBenefit(new Benefit(0.0, 0.0, 0.0))
                .setModel("profile")
                .setAccesses(100)
                .build();
    }

    public static String regionAt(Instant time) {
        long turn = time.toEpochMilli() / TURN.toMillis();
        return REGIONS.get((int) (turn % REGIONS.size()));
    }

    private static Instant lastAccess(Instant start, long length) {
        return start.plus(BETWEEN_ACCESSES.multipliedBy(length - 1));
    }

    private static AccessRun run(
            ItemId item, Instant start, long length, PreviousRun previous, String home, long epoch) {
        return AccessRun.newBuilder()
                .setId("run/" + item + "/" + start.toEpochMilli() + "/" + length)
                .setCustomerId(item.customerId())
                .setItemId(item.itemId())
                .setRegion(regionAt(start))
                .setStart(start.toEpochMilli())
                .setLastAccess(lastAccess(start, length).toEpochMilli())
                .setLength(length)
                .setPrevious(previous)
                .setHomePartition(home)
                .setHomeEpoch(epoch)
                .build();
    }
}
