package io.foreshard.benchmarks.cost;

import static java.util.Objects.requireNonNull;

import java.util.Map;

/**
 * What one release has used for a day of the workload.
 *
 * @param processes by the parts of {@link StackMeter}
 * @param records what the day has added to each topic
 * @param stateBytesPerItem the size of each job's savepoint, over all items
 */
record SystemCost(
        long requests,
        Map<String, Use> processes,
        double kafkaBytesPerRequest,
        Map<String, Long> records,
        Map<String, Double> stateBytesPerItem,
        double maxLagSeconds,
        JobWitness.Sample sample) {
    static final String ANALYZER = "analyzer";
    static final String PLANNER = "planner";

    /** What all processes of one kind have used together. Only the figure that says so includes the JIT compiler. */
    record Use(
            double microsPerRequest, double microsWithCompiler, double idleMillisPerSecond, double memoryMegabytes) {}

    Use of(String part) {
        return requireNonNull(processes.get(part), part);
    }
}
