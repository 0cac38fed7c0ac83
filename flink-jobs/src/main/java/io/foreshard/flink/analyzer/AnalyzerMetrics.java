package io.foreshard.flink.analyzer;

import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.MetricGroup;

/** What the analysis counts. */
final class AnalyzerMetrics {

    final Counter accesses;

    /** These accesses left their item absent, deleted or about to expire, and are no demand. */
    final Counter deadAccesses;

    final Counter windowsClosed;
    final Counter scores;
    final Counter runs;
    final Counter anomalies;
    /** Something was learned from what lies too far back to be published. */
    final Counter suppressed;
    /** An access was older than everything that is remembered, and changed nothing. */
    final Counter olderThanHistory;

    final Counter newItems;
    final Counter forgottenItems;

    /** Spent at windows' ends: closing them, forecasts, scores. */
    final Counter forecastNanos;

    /** There is no score, since the home is not in the configured topology. */
    final Counter unknownHomes;

    AnalyzerMetrics(MetricGroup group) {
        accesses = group.counter("accesses");
        deadAccesses = group.counter("accessesOfDeadItems");
        windowsClosed = group.counter("windowsClosed");
        scores = group.counter("scores");
        runs = group.counter("runs");
        anomalies = group.counter("anomalies");
        suppressed = group.counter("suppressedWhileCatchingUp");
        olderThanHistory = group.counter("accessesOlderThanHistory");
        newItems = group.counter("newItems");
        forecastNanos = group.counter("forecastNanos");
        forgottenItems = group.counter("forgottenItems");
        unknownHomes = group.counter("scoresWithoutKnownHome");
    }
}
