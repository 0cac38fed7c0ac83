package io.foreshard.analysis;

import io.foreshard.configuration.AnalyzerConfiguration;
import io.foreshard.configuration.AnalyzerModel;
import io.foreshard.configuration.LiveParameters;
import io.foreshard.configuration.document.SettingRecords;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.anomaly.Anomaly;
import io.foreshard.core.mobility.Assessment;
import io.foreshard.core.mobility.ItemAnalyzer;
import io.foreshard.core.mobility.ItemState;
import io.foreshard.core.mobility.PopulationProfile;
import io.foreshard.core.mobility.PopulationProfiles;
import io.foreshard.core.mobility.ScoreTrigger;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/** Generated accesses of one item. Day 0 is Monday, 2 February 2026, so summer time begins on day 34 in New York and on day 55 in Dublin. */
final class HabitTrace {

    static final long HOUR = 3_600_000;
    static final Region DUBLIN = new Region("eu-west");
    static final Region NEW_YORK = new Region("us-east");
    static final Map<Region, ZoneId> ZONES =
            Map.of(DUBLIN, ZoneId.of("Europe/Dublin"), NEW_YORK, ZoneId.of("America/New_York"));

    private static final PartitionId HOME = new PartitionId("eu-west-1");
    private static final Topology BOTH_REGIONS = new Topology(
            List.of(DUBLIN, NEW_YORK), Map.of(DUBLIN, Map.of(NEW_YORK, Duration.ofMillis(80))), Map.of(HOME, DUBLIN));

    private record Request(long millis, Region region) {}

    private final List<Request> requests = new ArrayList<>();
    private final SplittableRandom random;
    private final double officeOpens;

    HabitTrace(long seed) {
        random = new SplittableRandom(seed);
        officeOpens = random.nextDouble(8, 10);
    }

    /** Alice works from Monday to Friday, and on one fixed weekday she does so in New York. */
    static HabitTrace alice(long seed, int tripWeekday, int days) {
        HabitTrace trace = new HabitTrace(seed);
        for (int day = 0; day < days; day++) {
            if (day % 7 < 5) {
                trace.officeDay(day % 7 == tripWeekday ? NEW_YORK : DUBLIN, day);
            }
        }
        return trace;
    }

    static long at(Region region, int day, double localHour) {
        return LocalDateTime.of(2026, 2, 2, 0, 0)
                .plusDays(day)
                .plusSeconds(Math.round(localHour * 3600))
                .atZone(ZONES.get(region))
                .toInstant()
                .toEpochMilli();
    }

    /** Adds about eight hours with one session per hour, each of one to seven requests about ten seconds apart. */
    HabitTrace officeDay(Region region, int day) {
        long begin = at(region, day, officeOpens + random.nextDouble(-0.5, 0.5));
        long end = at(region, day, officeOpens + 8 + random.nextDouble(-0.5, 0.5));
        for (long session = begin + pause(1); session < end; session += pause(1)) {
            long time = session;
            for (int left = random.nextInt(1, 8); left > 0 && time < end; left--) {
                requests.add(new Request(time, region));
                time += pause(360);
            }
        }
        return this;
    }

    /** Adds independent requests between two local hours of a day. */
    HabitTrace steady(Region region, int day, int fromHour, int toHour, double perHour) {
        long end = at(region, day, toHour);
        for (long time = at(region, day, fromHour) + pause(perHour); time < end; time += pause(perHour)) {
            requests.add(new Request(time, region));
        }
        return this;
    }

    private long pause(double perHour) {
        return 1 + (long) (-Math.log(1 - random.nextDouble()) * HOUR / perHour);
    }

    long count(Region region, long fromMillis, long toMillis) {
        return requests.stream()
                .filter(request -> request.region().equals(region))
                .filter(request -> request.millis() >= fromMillis && request.millis() <= toMillis)
                .count();
    }

    List<Anomaly> anomalies() {
        return anomalies(ZONES, state -> state);
    }

    /** Analyzes the trace with the shipped defaults. The state passes through {@code hourly} before each window is closed. */
    List<Anomaly> anomalies(Map<Region, ZoneId> zones, UnaryOperator<ItemState> hourly) {
        ItemAnalyzer analyzer = analyzer(zones);
        Map<Region, PopulationProfile> kept = new HashMap<>();
        PopulationProfiles profiles = region -> kept.computeIfAbsent(region, unseen -> new PopulationProfile());
        ItemState state = new ItemState();
        List<Anomaly> anomalies = new ArrayList<>();
        requests.sort(Comparator.comparingLong(Request::millis));
        long hour = requests.get(0).millis() / HOUR;
        for (Request request : requests) {
            while (hour < request.millis() / HOUR) {
                state = hourly.apply(state);
                anomalies.addAll(analyzer.closeWindows(state, ++hour, profiles));
            }
            Region region = request.region();
            anomalies.addAll(analyzer.onAccess(state, region, request.millis(), 1, 0, profiles.of(region))
                    .anomalies());
        }
        return anomalies;
    }

    /** Returns the share of the forecast that is for a region, as of the beginning of a day in Dublin. */
    double forecastShare(Region region, int day) {
        double all = forecast(DUBLIN, day).mean() + forecast(NEW_YORK, day).mean();
        return forecast(region, day).mean() / all;
    }

    /** The accesses of two days, with their 95 % interval. */
    record Forecast(double mean, double lower, double upper) {}

    /** Returns a region's forecast as of the beginning of a day in Dublin. */
    Forecast forecast(Region region, int day) {
        ItemAnalyzer analyzer = analyzer(ZONES);
        PopulationProfile profile = new PopulationProfile();
        ItemState state = new ItemState();
        long now = at(DUBLIN, day, 0);
        requests.sort(Comparator.comparingLong(Request::millis));
        for (Request request : requests) {
            if (request.millis() < now) {
                var unusedAlarms = analyzer.closeWindows(state, request.millis() / HOUR, any -> profile);
                var _ = analyzer.onAccess(state, request.region(), request.millis(), 1, 0, profile);
            }
        }
        var _ = analyzer.closeWindows(state, now / HOUR, any -> profile);
        Assessment assessment = analyzer.assess(state, new Home(HOME, 1), BOTH_REGIONS, now, ScoreTrigger.SCHEDULED);
        return assessment.forecasts().stream()
                .filter(each -> each.region().equals(region))
                .map(each -> new Forecast(48 * each.mean(), 48 * each.lower(), 48 * each.upper()))
                .findFirst()
                .orElse(new Forecast(0, 0, 0));
    }

    private static ItemAnalyzer analyzer(Map<Region, ZoneId> zones) {
        AnalyzerConfiguration shipped = SettingRecords.defaults(AnalyzerConfiguration.class);
        Topology topology = new Topology(List.of(DUBLIN), Map.of(), Map.of(HOME, DUBLIN));
        LiveParameters parameters =
                new LiveParameters(topology, zones, shipped.readWeight(), shipped.writeWeight(), shipped.demandFloor());
        return new ItemAnalyzer(AnalyzerModel.options(shipped, parameters, 3), zones);
    }
}
