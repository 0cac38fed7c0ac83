package io.foreshard.flink.planner;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PlannerConfiguration;
import io.foreshard.core.ControlGroup;
import io.foreshard.core.TimeScale;
import io.foreshard.core.Topology;
import io.foreshard.core.placement.PlacementSettings;
import java.io.Serializable;
import java.time.Duration;
import java.util.Set;

/**
 * What the planner's operators need of the configuration. Durations are event time unless noted. Immutable.
 *
 * @param catchUpBound lag of event time behind the clock above which nothing is emitted
 * @param itemTimeToLive after which an item without news is forgotten
 * @param maximumItems of one customer; beyond it new ones are ignored
 * @param migrationTime clock time after which a migration that is not on probation has ended in any case
 * @param countsRecordsWithoutItem whether the accesses of a whole customer are records in which the mapping has found no item
 */
record PlannerSettings(
        Topology topology,
        ControlGroup controlGroup,
        PlannerConfiguration planner,
        TimeScale timeScale,
        Duration catchUpBound,
        Duration itemTimeToLive,
        int maximumItems,
        Duration migrationTime,
        Set<String> tableGroups,
        boolean countsRecordsWithoutItem)
        implements Serializable {

    static PlannerSettings of(ForeshardConfiguration configuration) {
        return new PlannerSettings(
                configuration.toTopology(),
                configuration.controlGroup(),
                configuration.planner(),
                configuration.timeScale(),
                configuration.analyzer().catchUpBound(),
                configuration.analyzer().stateTimeToLive(),
                configuration.analyzer().maximumItemsPerCustomer(),
                configuration.executor().migrationDeadline(),
                Set.copyOf(configuration.tables().keySet()),
                configuration.accessLogs().countsRecordsWithoutItem());
    }

    PlacementSettings placement() {
        return planner.placement();
    }
}
