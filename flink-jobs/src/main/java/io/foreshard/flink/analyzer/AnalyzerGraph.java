package io.foreshard.flink.analyzer;

import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.JsonTopic;
import io.foreshard.configuration.Secret;
import io.foreshard.flink.queries.Queries;
import io.foreshard.flink.submission.JobRefusedException;
import io.foreshard.flink.topics.JobWiring;
import io.foreshard.flink.topics.LocalSecrets;
import io.foreshard.flink.topics.RecordSink;
import io.foreshard.flink.topics.RecordSource;
import io.foreshard.flink.topics.TopicProbe;
import io.foreshard.flink.wire.LogCounts;
import io.foreshard.flink.wire.MapChanges;
import io.foreshard.flink.wire.Received;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.logs.AccessRecords;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.AnalyzerParameters;
import io.foreshard.schemas.AnomalyUpdate;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.RegionAlarm;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
import java.time.Clock;
import java.util.List;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.SingleOutputStreamOperator;

/** Connects the analyzer's sources, operators and sinks. */
public final class AnalyzerGraph {

    private AnalyzerGraph() {}

    /** Builds the job. */
    public static void connect(JobWiring wiring) {
        AnalyzerSettings settings = settings(wiring.configuration());
        SingleOutputStreamOperator<Received<ShardMapChange>> map = wiring.readWithGaps(
                RecordSource.of(ShardMapChange.class, Topic.SHARD_MAP).checkedBy(new MapCheck()));
        SingleOutputStreamOperator<Received<AnalyzerParameters>> parameters =
                wiring.read(RecordSource.of(AnalyzerParameters.class, Topic.ANALYZER_PARAMETERS)
                        .checkedBy(new ParametersCheck(settings.topology().regions())));
        write(
                analyze(
                        wiring.read(accessLogs(wiring.configuration(), wiring.secrets())),
                        map,
                        parameters,
                        wiring,
                        settings),
                wiring);
    }

    /** Builds the part of the job between its sources and its sinks. */
    private static AnalyzerStreams analyze(
            SingleOutputStreamOperator<Received<AccessEvent>> received,
            SingleOutputStreamOperator<Received<ShardMapChange>> map,
            SingleOutputStreamOperator<Received<AnalyzerParameters>> parameters,
            JobWiring wiring,
            AnalyzerSettings settings) {
        Queries.Streams queries = Queries.read(wiring);
        TopicProbe mapTopic = wiring.probe(Topic.SHARD_MAP);
        SingleOutputStreamOperator<CustomerInput> accesses = received.process(new AccessCounting(settings.windowSize()))
                .returns(CustomerInputCodec.TYPE)
                .name("accesses")
                .setParallelism(received.getParallelism())
                .uid("accesses");
        wiring.unbuffered(accesses);
        DataStream<Directive> ticks = accesses.getSideOutput(AccessCounting.TICKS);
        SingleOutputStreamOperator<MobilityScore> scores = accesses.union(
                        wiring.unbuffered(entries(map)), wiring.unbuffered(signals(queries.ofCustomers())))
                .keyBy(CustomerInput::customerId, Types.STRING)
                .connect(ticks.union(
                                wiring.unbuffered(rules(map)),
                                wiring.unbuffered(published(parameters)),
                                wiring.unbuffered(losses(queries.ofAll())))
                        .broadcast(DirectiveState.states()))
                .process(
                        new ItemAnalysis(
                                settings, HomeSource.of(wiring.configuration()), mapTopic::keys, StateLimits.DEFAULT),
                        RecordType.ofRecord(MobilityScore.class))
                .name("item analysis")
                .uid("item-analysis");
        SingleOutputStreamOperator<AccessAnomaly> anomalies = scores.getSideOutput(ItemAnalysis.ANOMALIES)
                .connect(ticks)
                .process(new RegionWatch(settings))
                .name("region watch")
                .uid("region-watch");
        wiring.runOnce(anomalies);
        SingleOutputStreamOperator<CustomerReport> reports = scores.getSideOutput(Queries.REPORTS)
                .connect(received.getSideOutput(LogCounts.OUTPUT))
                .process(new LogWatch(settings.topology().regions(), Clock.systemUTC()))
                .name("log watch")
                .uid("log-watch");
        wiring.runOnce(reports);
        // Only anomalies, alarms and reports travel on. The rest is written in the task that computes it.
        List.of(scores, anomalies, reports).forEach(wiring::unbuffered);
        return new AnalyzerStreams(
                scores,
                scores.getSideOutput(ItemAnalysis.RUNS),
                anomalies,
                scores.getSideOutput(ItemAnalysis.ANOMALY_UPDATES),
                anomalies.getSideOutput(RegionWatch.ALARMS),
                reports);
    }

    private static void write(AnalyzerStreams results, JobWiring wiring) {
        wiring.writeResults(
                results.scores(),
                RecordSink.byCustomer(MobilityScore.class, Topic.MOBILITY_SCORES, MobilityScore::getCustomerId),
                JsonTopic.SCORES);
        Queries.writeReports(results.reports(), wiring);
        wiring.writeByCustomer(results.runs(), Topic.ACCESS_RUNS, AccessRun::getCustomerId);
        RecordSink.Keying<RegionAlarm> byRegion = alarm -> RecordKeys.ofRegion(alarm.getRegion());
        wiring.write(results.alarms(), new RecordSink<>(RegionAlarm.class, Topic.REGION_ALARMS, byRegion));
        wiring.writeResults(
                results.anomalies(),
                RecordSink.byCustomer(AccessAnomaly.class, Topic.ACCESS_ANOMALIES, AccessAnomaly::getCustomerId),
                JsonTopic.ANOMALIES);
        wiring.writeResults(
                results.anomalyUpdates(),
                RecordSink.byCustomer(AnomalyUpdate.class, Topic.ANOMALY_UPDATES, AnomalyUpdate::getCustomerId),
                JsonTopic.ANOMALY_UPDATES);
    }

    /** Describes how the job reads the topic of accesses. */
    public static RecordSource<AccessEvent> accessLogs(ForeshardConfiguration configuration) {
        return accessLogs(configuration, LocalSecrets.NONE);
    }

    private static RecordSource<AccessEvent> accessLogs(ForeshardConfiguration configuration, LocalSecrets secrets) {
        Secret registry = configuration.kafka().schemaRegistryOrNull();
        AnalyzerSettings settings = settings(configuration);
        AccessLogConfiguration mapping = mapping(configuration);
        return RecordSource.of(AccessEvent.class, Topic.ACCESS_LOGS)
                .alongWith(mapping.allTopics())
                .decodedBy(new AccessDecoding(settings, mapping, registry == null ? null : secrets.registry(registry)))
                .timedBy(
                        AccessEvent::getTimestamp,
                        settings.analyzer().lateness(),
                        settings.analyzer().window(),
                        settings.correctableFor(),
                        "the history, which analyzer.historyWindows limits to "
                                + settings.options().historyWindows() + " windows of "
                                + DurationText.format(settings.analyzer().window()));
    }

    private static AnalyzerSettings settings(ForeshardConfiguration configuration) {
        if (configuration.analyzer().readWeight() + configuration.analyzer().writeWeight() <= 0) {
            throw new JobRefusedException(
                    "analyzer.readWeight and analyzer.writeWeight are both 0; expected one of them above");
        }
        return AnalyzerSettings.of(configuration);
    }

    private static AccessLogConfiguration mapping(ForeshardConfiguration configuration) {
        try {
            return AccessRecords.mappingOf(configuration);
        } catch (IllegalArgumentException malformed) {
            throw new JobRefusedException(String.valueOf(malformed.getMessage()));
        }
    }

    /** Returns the map entries of items and customers. */
    private static SingleOutputStreamOperator<CustomerInput> entries(
            SingleOutputStreamOperator<Received<ShardMapChange>> map) {
        return map.flatMap(new MapChanges(), RecordType.ofRecord(ShardMapChange.class))
                .name("map values")
                .setParallelism(map.getParallelism())
                .uid("map-values")
                .filter(AnalyzerGraph::isEntry)
                .name("map entries")
                .setParallelism(map.getParallelism())
                .uid("map-entries")
                .map(
                        change -> (CustomerInput) new CustomerInput.MapChange(change.getCustomerId(), change),
                        CustomerInputCodec.TYPE)
                .name("map changes")
                .setParallelism(map.getParallelism())
                .uid("map-changes");
    }

    private static SingleOutputStreamOperator<CustomerInput> signals(
            SingleOutputStreamOperator<CustomerQuery> queries) {
        return queries.map(query -> (CustomerInput) new CustomerInput.Query(query), CustomerInputCodec.TYPE)
                .name("query signals")
                .setParallelism(queries.getParallelism())
                .uid("query-signals");
    }

    private static SingleOutputStreamOperator<Directive> losses(SingleOutputStreamOperator<CustomerQuery> ofAll) {
        return ofAll.map(query -> (Directive) new Directive.LostQueries(query.getTimestamp()), DirectiveCodec.TYPE)
                .name("query losses")
                .setParallelism(ofAll.getParallelism())
                .uid("query-losses");
    }

    private static boolean isEntry(ShardMapChange change) {
        return change.getScope() == MapScope.ITEM || change.getScope() == MapScope.CUSTOMER;
    }

    private static SingleOutputStreamOperator<Directive> rules(
            SingleOutputStreamOperator<Received<ShardMapChange>> map) {
        return map.filter(change ->
                        change.isGap() || (!change.tombstone() && change.value().getScope() == MapScope.RULE))
                .name("map rules")
                .setParallelism(map.getParallelism())
                .uid("map-rules")
                .map(
                        change -> change.isGap()
                                ? new Directive.LostMapChanges()
                                : (Directive) new Directive.Rule(change.value()),
                        DirectiveCodec.TYPE)
                .name("rules")
                .setParallelism(map.getParallelism())
                .uid("rules");
    }

    private static SingleOutputStreamOperator<Directive> published(
            SingleOutputStreamOperator<Received<AnalyzerParameters>> parameters) {
        return parameters
                .filter(change -> !change.tombstone())
                .name("published parameters")
                .setParallelism(parameters.getParallelism())
                .uid("published-parameters")
                .map(change -> (Directive) new Directive.Parameters(change.value()), DirectiveCodec.TYPE)
                .name("parameters")
                .setParallelism(parameters.getParallelism())
                .uid("parameters");
    }
}
