package io.foreshard.flink.analyzer;

import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.MobilityScore;
import org.apache.flink.util.Collector;
import org.apache.flink.util.OutputTag;

/** Sends what was found out, and counts it. */
record Results(Collector<MobilityScore> scores, SideOutputs others, AnalyzerMetrics metrics) {

    /** Of Flink's contexts, which have no common type. */
    @FunctionalInterface
    interface SideOutputs {

        <T> void output(OutputTag<T> tag, T value);
    }

    void run(AccessRun run) {
        metrics.runs.inc();
        others.output(ItemAnalysis.RUNS, run);
    }

    void anomaly(AccessAnomaly anomaly) {
        metrics.anomalies.inc();
        others.output(ItemAnalysis.ANOMALIES, anomaly);
    }

    void score(MobilityScore score) {
        metrics.scores.inc();
        scores.collect(score);
    }
}
