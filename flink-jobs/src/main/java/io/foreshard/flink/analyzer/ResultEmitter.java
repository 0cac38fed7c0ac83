package io.foreshard.flink.analyzer;

import io.foreshard.analysis.ItemResults;
import io.foreshard.analysis.ItemResults.Omission;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.MobilityScore;
import org.apache.flink.metrics.Counter;
import org.apache.flink.util.Collector;
import org.apache.flink.util.OutputTag;

/** Sends what was found out, and counts it. */
record ResultEmitter(Collector<MobilityScore> scores, SideOutputs others, AnalyzerMetrics metrics)
        implements ItemResults {

    /** Of Flink's contexts, which have no common type. */
    @FunctionalInterface
    interface SideOutputs {

        <T> void output(OutputTag<T> tag, T value);
    }

    @Override
    public void run(AccessRun run) {
        metrics.runs.inc();
        others.output(ItemAnalysis.RUNS, run);
    }

    @Override
    public void anomaly(AccessAnomaly anomaly) {
        metrics.anomalies.inc();
        others.output(ItemAnalysis.ANOMALIES, anomaly);
    }

    @Override
    public void anomalyUpdate(AnomalyUpdate update) {
        others.output(ItemAnalysis.ANOMALY_UPDATES, update);
    }

    @Override
    public void score(MobilityScore score) {
        metrics.scores.inc();
        scores.collect(score);
    }

    @Override
    public void windowsClosed(long count) {
        metrics.windowsClosed.inc(count);
    }

    @Override
    public void omitted(Omission reason) {
        Counter counter = switch (reason) {
            case OLDER_THAN_HISTORY -> metrics.olderThanHistory;
            case CATCHING_UP -> metrics.suppressed;
            case UNKNOWN_HOME -> metrics.unknownHomes;
        };
        counter.inc();
    }
}
