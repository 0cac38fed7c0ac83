package io.foreshard.flink.submission;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.NeededServers;
import io.foreshard.flink.topics.JobWiring;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A job before it is submitted. Immutable.
 *
 * @param name as the web page shows it, e.g. {@code MigrationPlanner}
 * @param id as consumer group and {@code rejectedBy}, e.g. {@code migration-planner}
 * @param purpose one line for the help
 * @param parallelism by the configuration
 * @param checkpointInterval by the configuration, clock time
 * @param graph connects sources, operators and sinks
 * @param servers that the configuration has to name
 */
public record JobDescription(
        String name,
        String id,
        String purpose,
        Function<ForeshardConfiguration, Integer> parallelism,
        Function<ForeshardConfiguration, Duration> checkpointInterval,
        Consumer<JobWiring> graph,
        NeededServers servers) {

    /** Describes a job that needs the configuration of a whole deployment. */
    public JobDescription(
            String name,
            String id,
            String purpose,
            Function<ForeshardConfiguration, Integer> parallelism,
            Function<ForeshardConfiguration, Duration> checkpointInterval,
            Consumer<JobWiring> graph) {
        this(name, id, purpose, parallelism, checkpointInterval, graph, NeededServers.ALL);
    }
}
