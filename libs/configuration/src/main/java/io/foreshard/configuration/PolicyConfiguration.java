package io.foreshard.configuration;

import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.Region;
import io.foreshard.core.Setting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What placement depends on, from a whole {@code foreshard.yaml} or from one that has nothing else. Immutable. */
public record PolicyConfiguration(
        PlannerConfiguration planner,

        @Setting(text = "All regions") @Nullable List<Region> regionsOrNull,

        @Setting(text = "Round-trip time between two regions; one direction is enough")
        Map<Region, Map<Region, Duration>> roundTrips,

        AccessLogConfiguration accessLogs) {

    public PolicyConfiguration {
        roundTrips = Map.copyOf(roundTrips);
    }

    /** Empty if none are named. */
    public List<Region> regions() {
        return regionsOrNull == null ? List.of() : regionsOrNull;
    }

    /** The shipped defaults, overridden by this process's environment. */
    public static PolicyConfiguration defaults() {
        return ConfigurationDocument.empty(Path.of("")).toPolicyConfiguration(System.getenv());
    }

    /**
     * Reads a file, overridden by this process's environment.
     *
     * @throws ConfigurationException naming everything that is wrong
     */
    public static PolicyConfiguration load(Path file) {
        return ConfigurationDocument.read(file).toPolicyConfiguration(System.getenv());
    }
}
