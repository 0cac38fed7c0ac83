package io.foreshard.flink.planner;

import io.foreshard.configuration.JsonTopic;
import io.foreshard.flink.queries.Queries;
import io.foreshard.flink.state.StateCache;
import io.foreshard.flink.topics.JobWiring;
import io.foreshard.flink.topics.RecordSink;
import io.foreshard.flink.topics.RecordSource;
import io.foreshard.flink.wire.MapChanges;
import io.foreshard.flink.wire.Received;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.PrefetchHint;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.codec.Topic;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.api.common.functions.FlatMapFunction;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.SingleOutputStreamOperator;
import org.apache.flink.util.OutputTag;

/** Connects the planner's sources, operators and sinks. */
public final class PlannerGraph {

    /** The admission ranks all candidates under this one key. */
    private static final int EVERYBODY = 0;

    static final OutputTag<PrefetchHint> HINTS =
            new OutputTag<>("prefetch-hints", RecordType.ofRecord(PrefetchHint.class));
    static final OutputTag<LedgerEntry> ENTRIES =
            new OutputTag<>("placement-ledger", RecordType.ofRecord(LedgerEntry.class));
    static final OutputTag<MigrationEvent> REFUSALS =
            new OutputTag<>("refusals", RecordType.ofRecord(MigrationEvent.class));

    private final JobWiring wiring;
    private final PlannerSettings settings;
    private final PlannerTime.Limits time;

    private PlannerGraph(JobWiring wiring) {
        this.wiring = wiring;
        this.settings = PlannerSettings.of(wiring.configuration());
        this.time = new PlannerTime.Limits(
                settings.timeScale(), wiring.configuration().analyzer().idleTimeout(), settings.catchUpBound());
    }

    public static void connect(JobWiring wiring) {
        new PlannerGraph(wiring).connect();
    }

    private void connect() {
        DataStream<MigrationEvent> migrations = wiring.unbuffered(values(PlannerSources.migrations()));
        DataStream<PlannerRecord> policies = wiring.unbuffered(wrapped(values(PlannerSources.policies()), "policies"));
        SingleOutputStreamOperator<MigrationRequest> candidates = wiring.unbuffered(placement(migrations, policies));
        wiring.writeByCustomer(candidates.getSideOutput(HINTS), Topic.PREFETCH_HINTS, PrefetchHint::getCustomerId);
        wiring.writeByCustomer(candidates.getSideOutput(ENTRIES), Topic.PLACEMENT_LEDGER, LedgerEntry::getCustomerId);
        Queries.writeReports(candidates.getSideOutput(Queries.REPORTS), wiring);
        SingleOutputStreamOperator<MigrationRequest> admitted = wiring.unbuffered(admission(candidates, migrations));
        SingleOutputStreamOperator<MigrationRequest> requests = wiring.unbuffered(allowed(admitted, policies));
        wiring.writeByCustomer(
                requests.keyBy(MigrationRequest::getCustomerId),
                Topic.MIGRATION_REQUESTS,
                MigrationRequest::getCustomerId);
        wiring.writeAndCopyTopic(
                admitted.getSideOutput(REFUSALS)
                        .union(requests.getSideOutput(REFUSALS))
                        .keyBy(MigrationEvent::getCustomerId),
                migrations.keyBy(MigrationEvent::getCustomerId),
                RecordSink.byCustomer(MigrationEvent.class, Topic.MIGRATION_EVENTS, MigrationEvent::getCustomerId),
                JsonTopic.MIGRATION_EVENTS);
    }

    private SingleOutputStreamOperator<MigrationRequest> placement(
            DataStream<MigrationEvent> migrations, DataStream<PlannerRecord> policies) {
        Queries.Streams queries = Queries.read(wiring);
        DataStream<PlannerRecord> demands = policies.union(
                wiring.unbuffered(wrapped(values(PlannerSources.statuses()), "statuses")),
                wiring.unbuffered(wrapped(queries.ofAll(), "lost queries")));
        DataStream<PlannerRecord> records = wiring.unbuffered(timed(values(PlannerSources.runs()), "runs"))
                .union(
                        wiring.unbuffered(timed(values(PlannerSources.scores()), "scores")),
                        wiring.unbuffered(timed(values(PlannerSources.anomalies()), "anomalies")),
                        wiring.unbuffered(timed(itemChanges(), "shard map")),
                        wiring.unbuffered(timed(migrations, "migrations")),
                        wiring.unbuffered(wrapped(queries.ofCustomers(), "queries")));
        return records.keyBy(PlannerRecord::customerId, Types.STRING)
                .connect(demands.broadcast(PlacementConstraintsState.POLICIES, PlacementConstraintsState.STATUSES))
                .process(
                        new PlacementFunction(settings, System.currentTimeMillis(), StateCache.CAPACITY),
                        RecordType.ofRecord(MigrationRequest.class))
                .name("placement")
                .uid("placement");
    }

    private SingleOutputStreamOperator<MigrationRequest> admission(
            DataStream<MigrationRequest> candidates, DataStream<MigrationEvent> migrations) {
        return candidates
                .keyBy(request -> EVERYBODY, Types.INT)
                .connect(migrations.keyBy(event -> EVERYBODY, Types.INT))
                .process(new AdmissionFunction(settings))
                .name("admission")
                .uid("admission")
                .setParallelism(1)
                .setMaxParallelism(1);
    }

    private SingleOutputStreamOperator<MigrationRequest> allowed(
            DataStream<MigrationRequest> admitted, DataStream<PlannerRecord> policies) {
        return admitted.connect(
                        policies.broadcast(PlacementConstraintsState.POLICIES, PlacementConstraintsState.STATUSES))
                .process(new LatePolicyFunction(settings), RecordType.ofRecord(MigrationRequest.class))
                .name("late policies")
                .uid("late-policies")
                .setParallelism(1)
                .setMaxParallelism(1);
    }

    private DataStream<ShardMapChange> itemChanges() {
        SingleOutputStreamOperator<ShardMapChange> all =
                unpacked(PlannerSources.shardMap(), new MapChanges(), RecordType.ofRecord(ShardMapChange.class));
        return all.filter(change -> change.getScope() == MapScope.ITEM)
                .name("entries of items")
                .setParallelism(all.getParallelism())
                .uid("shard-map-items");
    }

    /** The records of a topic; tombstones add nothing to the records before them. */
    private <T extends SpecificRecord> SingleOutputStreamOperator<T> values(RecordSource<T> source) {
        FlatMapFunction<Received<T>, T> value = (record, out) -> {
            if (!record.tombstone()) {
                out.collect(record.value());
            }
        };
        return unpacked(source, value, RecordType.ofRecord(source.type()));
    }

    private <T extends SpecificRecord, V> SingleOutputStreamOperator<V> unpacked(
            RecordSource<T> source, FlatMapFunction<Received<T>, V> unpacking, TypeInformation<V> type) {
        SingleOutputStreamOperator<Received<T>> received = wiring.read(source);
        return received.flatMap(unpacking, type)
                .name(source.topic().topicName() + ": values")
                .setParallelism(received.getParallelism())
                .uid("values-" + source.topic().topicName());
    }

    /** Parallelism stays the source's everywhere before the key, so that a customer's records stay in order. */
    private static <T extends SpecificRecord> SingleOutputStreamOperator<PlannerRecord> wrapped(
            DataStream<T> records, String name) {
        MapFunction<T, PlannerRecord> wrapping = PlannerRecord::of;
        return records.map(wrapping, PlannerRecordCodec.TYPE)
                .name(name)
                .setParallelism(records.getParallelism())
                .uid("planner-" + name.replace(' ', '-'));
    }

    private SingleOutputStreamOperator<PlannerRecord> timed(DataStream<? extends SpecificRecord> records, String name) {
        return wrapped(records, name)
                .assignTimestampsAndWatermarks(PlannerTime.strategy(time))
                .name(name + ": event time")
                .setParallelism(records.getParallelism())
                .uid("time-" + name.replace(' ', '-'));
    }
}
