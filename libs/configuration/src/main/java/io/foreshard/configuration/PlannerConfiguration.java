package io.foreshard.configuration;

import io.foreshard.core.Setting;
import io.foreshard.core.placement.PlacementSettings;
import java.io.Serializable;
import java.time.Duration;

/** The MigrationPlanner. Durations are event time unless they say clock time. Immutable. */
public record PlannerConfiguration(
        @Setting.Inline PlacementSettings placement,

        @Setting(value = "act", text = "act: items move; advise: decisions are only published to placement-ledger")
        Mode mode,

        @Setting(value = "256", range = "1..1000000", text = "Concurrent migrations into and out of one partition")
        int creditsPerPartition,

        @Setting(
                value = "0.9",
                range = "0.01..1",
                text = "Share of a partition's capacity above which nothing is moved into it")
        double capacityHeadroom,

        @Setting(value = "1", range = "1..1024", text = "Parallel instances of the planner job")
        int parallelism,

        @Setting(value = "10s", range = "100ms..1h", text = "Clock time between checkpoints of the planner job")
        Duration checkpointInterval)
        implements Serializable {

    /** Whether decisions take effect. */
    public enum Mode {
        ACT,
        ADVISE
    }
}
