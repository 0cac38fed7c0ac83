package io.foreshard.configuration;

import io.foreshard.core.Region;
import io.foreshard.core.Setting;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the replay of a log depends on, from a whole {@code foreshard.yaml} or from one that has nothing else. Immutable. */
public record PolicyConfiguration(
        PlannerConfiguration planner,

        @Setting(text = "All regions") @Nullable List<Region> regionsOrNull,

        @Setting(text = "Round-trip time between two regions; one direction is enough")
        Map<Region, Map<Region, Duration>> roundTrips,

        @Setting(text = "Time zone by which the days of a region are forecast; UTC by default")
        Map<Region, ZoneId> timeZones,

        AnalyzerConfiguration analyzer,
        AccessLogConfiguration accessLogs) {

    public PolicyConfiguration {
        roundTrips = Map.copyOf(roundTrips);
        timeZones = Map.copyOf(timeZones);
    }

    /** Empty if none are named. */
    public List<Region> regions() {
        return regionsOrNull == null ? List.of() : regionsOrNull;
    }
}
