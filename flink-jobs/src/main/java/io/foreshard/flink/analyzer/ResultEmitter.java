package io.foreshard.flink.analyzer;

import io.foreshard.analysis.AnalyzerRecords;
import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.analysis.ItemResults;
import io.foreshard.analysis.ItemResults.Omission;
import io.foreshard.flink.topics.ReasonHeader;
import io.foreshard.flink.wire.Outgoing;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.codec.AlignedMeansHeader;
import io.foreshard.schemas.codec.AnomalyUpdate;
import io.foreshard.schemas.codec.EvidenceHeader;
import java.util.List;
import org.apache.flink.metrics.Counter;
import org.apache.flink.util.Collector;
import org.apache.flink.util.OutputTag;

/** Sends what was found out, and counts it. */
record ResultEmitter(
        Collector<Outgoing<MobilityScore>> scores,
        SideOutputs others,
        AnalyzerMetrics metrics,
        long clockMillis,
        AnalyzerSettings settings)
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
    public void anomaly(AccessAnomaly anomaly, long sinceMillis) {
        metrics.anomalies.inc();
        others.output(
                ItemAnalysis.ANOMALIES,
                Outgoing.of(anomaly).withHeader(EvidenceHeader.NAME, EvidenceHeader.format(sinceMillis)));
    }

    @Override
    public void anomalyUpdate(AnomalyUpdate update) {
        CustomerReport carrier =
                update.carrier(clockMillis, settings.timeScale().toEventMillis(clockMillis));
        others.output(
                ItemAnalysis.ANOMALY_UPDATES, Outgoing.of(carrier).withHeader(AnomalyUpdate.HEADER, update.format()));
    }

    @Override
    public void score(MobilityScore score, List<Float> alignedMeans) {
        metrics.scores.inc();
        Outgoing<MobilityScore> bare = settings.analyzer().jsonTopics() ? withReason(score) : Outgoing.of(score);
        scores.collect(AlignedMeansHeader.format(alignedMeans)
                .map(text -> bare.withHeader(AlignedMeansHeader.NAME, text))
                .orElse(bare));
    }

    /** The reason depends on the round trips, and only this operator knows them as a reload has left them. */
    private Outgoing<MobilityScore> withReason(MobilityScore score) {
        Outgoing<MobilityScore> bare = Outgoing.of(score);
        return AnalyzerRecords.reasonOf(score, settings.topology())
                .map(reason -> bare.withHeader(ReasonHeader.NAME, reason))
                .orElse(bare);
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
