package io.foreshard.flink.analyzer;

import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.RegionAlarm;
import org.apache.flink.streaming.api.datastream.DataStream;

/** What the analysis publishes, before the sinks. Immutable. */
record AnalyzerStreams(
        DataStream<MobilityScore> scores,
        DataStream<AccessRun> runs,
        DataStream<AccessAnomaly> anomalies,
        DataStream<AnomalyUpdate> anomalyUpdates,
        DataStream<RegionAlarm> alarms,
        DataStream<CustomerReport> reports) {}
