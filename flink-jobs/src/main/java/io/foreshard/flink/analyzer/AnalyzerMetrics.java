package io.foreshard.flink.analyzer;

import java.util.List;
import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.MetricGroup;

/** What the analysis counts. */
final class AnalyzerMetrics {

    private final Counter accesses;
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
        // For dashboards of release 0.1, which kept customers and accesses outside Flink's state.
        group.gauge("liveCustomers", () -> 0);
        group.gauge("waitingSignals", () -> 0);
    }

    void count(List<AccessSegment> segments) {
        for (AccessSegment segment : segments) {
            accesses.inc((long) segment.reads() + segment.writes());
        }
    }
}
