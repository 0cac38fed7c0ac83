package io.foreshard.flink.analyzer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.analysis.AnalyzerSettings;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.flink.TestConfiguration;
import io.foreshard.flink.queries.Queries;
import io.foreshard.flink.wire.Received;
import io.foreshard.flink.wire.RecordPosition;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.AnalyzerParameters;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.QueryKind;
import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.codec.CopyHeader;
import io.foreshard.schemas.codec.TimeToLiveHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.apache.avro.specific.SpecificRecord;
import org.apache.flink.api.common.serialization.SerializerConfigImpl;
import org.apache.flink.api.common.typeinfo.BasicTypeInfo;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.state.StateBackend;
import org.apache.flink.runtime.state.hashmap.HashMapStateBackend;
import org.apache.flink.runtime.state.heap.HeapKeyedStateBackend;
import org.apache.flink.state.rocksdb.EmbeddedRocksDBStateBackend;
import org.apache.flink.streaming.api.operators.co.CoBroadcastWithKeyedOperator;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.util.KeyedTwoInputStreamOperatorTestHarness;
import org.apache.flink.util.OutputTag;

/** One parallel instance of {@link ItemAnalysis} whose clock and watermark the test moves together. */
public final class AnalysisHarness implements AutoCloseable {

    static final long HOUR = 3_600_000;
    static final StateLimits NO_CACHE = StateLimits.DEFAULT.caching(0);

    /** The topic of the shard map still has the keys that contain this, and no others. */
    static final String STILL_MAPPED = "kept";

    /** A whole hour, and midnight. */
    public static final long START = 20_000L * 24 * HOUR;

    private final KeyedTwoInputStreamOperatorTestHarness<String, CustomerInput, Directive, MobilityScore> harness;
    private long offset;

    private AnalysisHarness(
            KeyedTwoInputStreamOperatorTestHarness<String, CustomerInput, Directive, MobilityScore> harness,
            long offset) {
        this.harness = harness;
        this.offset = offset;
    }

    public static AnalysisHarness open(Map<String, ?> settings) throws Exception {
        return open(TestConfiguration.with(settings));
    }

    static AnalysisHarness open(ForeshardConfiguration configuration) throws Exception {
        return open(create(configuration, 0, new HashMapStateBackend(), StateLimits.DEFAULT));
    }

    private static AnalysisHarness open(AnalysisHarness created) throws Exception {
        created.harness.open();
        return created.clock(START);
    }

    /** With state in RocksDB, which keeps copies: what is changed and not put back is lost. */
    public static AnalysisHarness openOnDisk(Map<String, ?> settings) throws Exception {
        return open(settings, new EmbeddedRocksDBStateBackend(), NO_CACHE);
    }

    static AnalysisHarness open(Map<String, ?> settings, StateBackend state, StateLimits limits) throws Exception {
        return open(create(TestConfiguration.with(settings), 0, state, limits));
    }

    /** Closes this instance, and returns one that continues from its snapshot. */
    AnalysisHarness restart(Map<String, ?> settings, StateBackend state, StateLimits limits) throws Exception {
        AnalysisHarness next = create(TestConfiguration.with(settings), offset, state, limits);
        next.harness.initializeState(snapshot());
        next.harness.open();
        next.clock(harness.getProcessingTime());
        close();
        return next;
    }

    /** Goes on from a snapshot. */
    static AnalysisHarness restore(Map<String, ?> settings, OperatorSubtaskState state, long offset, long clock)
            throws Exception {
        return restore(TestConfiguration.with(settings), state, offset, clock);
    }

    static AnalysisHarness restore(
            ForeshardConfiguration configuration, OperatorSubtaskState state, long offset, long clock)
            throws Exception {
        AnalysisHarness restored = create(configuration, offset, new HashMapStateBackend(), StateLimits.DEFAULT);
        restored.harness.initializeState(state);
        restored.harness.open();
        restored.clock(clock);
        return restored;
    }

    private static AnalysisHarness create(
            ForeshardConfiguration configuration, long offset, StateBackend state, StateLimits limits)
            throws Exception {
        AnalyzerSettings given = AnalyzerSettings.of(configuration);
        var harness = new KeyedTwoInputStreamOperatorTestHarness<String, CustomerInput, Directive, MobilityScore>(
                new CoBroadcastWithKeyedOperator<>(
                        new ItemAnalysis(
                                given,
                                HomeSource.of(configuration),
                                () -> key -> new String(key, UTF_8).contains(STILL_MAPPED),
                                limits),
                        List.of(DirectiveState.states())),
                CustomerInput::customerId,
                null,
                BasicTypeInfo.STRING_TYPE_INFO,
                1,
                1,
                0);
        harness.setStateBackend(state);
        harness.setup(RecordType.ofRecord(MobilityScore.class).createSerializer(new SerializerConfigImpl()));
        return new AnalysisHarness(harness, offset);
    }

    public AnalysisHarness clock(long millis) throws Exception {
        harness.setProcessingTime(millis);
        return this;
    }

    /** An access at its event time. */
    public AnalysisHarness access(String customer, String item, String region, long time) throws Exception {
        return access(customer, item, region, time, Operation.READ);
    }

    public AnalysisHarness access(String customer, String item, String region, long time, Operation operation)
            throws Exception {
        int write = operation == Operation.WRITE ? 1 : 0;
        return accesses(customer, item, new AccessSegment(region, time, time, 1 - write, write, 0, offset++));
    }

    /** A read that says how long its item has left to live. */
    AnalysisHarness access(String customer, String item, String region, long time, long timeToLiveMillis)
            throws Exception {
        List<AccessSegment> read = List.of(new AccessSegment(region, time, time, 1, 0, 0, offset++));
        harness.processElement1(new StreamRecord<>(new CustomerInput.Accesses(customer, item, read, timeToLiveMillis)));
        return this;
    }

    /** An access as a sidecar logs it. */
    public AnalysisHarness access(AccessEvent event, CopyHeader copy) throws Exception {
        var received = new Received<>(
                new RecordPosition("access-logs", 0, offset++, 0), null, event, TimeToLiveHeader.UNLIMITED, copy);
        harness.processElement1(new StreamRecord<>(new ItemAccesses(received, Long.MAX_VALUE).take()));
        return this;
    }

    /** Accesses that were counted together. */
    AnalysisHarness accesses(String customer, String item, AccessSegment... segments) throws Exception {
        harness.processElement1(new StreamRecord<>(new CustomerInput.Accesses(customer, item, List.of(segments))));
        return this;
    }

    public AnalysisHarness map(MapScope scope, String customer, String item, String partition, long epoch)
            throws Exception {
        ShardMapChange change = ShardMapChange.newBuilder()
                .setScope(scope)
                .setCustomerId(customer)
                .setItemId(item)
                .setPartition(partition)
                .setEpoch(epoch)
                .setRevision(epoch)
                .build();
        harness.processElement1(new StreamRecord<>(new CustomerInput.MapChange(customer, change)));
        return this;
    }

    AnalysisHarness rule(long epoch, String... partitions) throws Exception {
        return rule(Map.of(), epoch, partitions);
    }

    AnalysisHarness rule(Map<String, String> tableGroups, long epoch, String... partitions) throws Exception {
        harness.processElement2(new StreamRecord<>(new Directive.Rule(ShardMapChange.newBuilder()
                .setScope(MapScope.RULE)
                .setEpoch(epoch)
                .setPartitions(List.of(partitions))
                .setTableGroups(tableGroups)
                .setRevision(epoch)
                .build())));
        return this;
    }

    AnalysisHarness parameters(AnalyzerParameters given) throws Exception {
        harness.processElement2(new StreamRecord<>(new Directive.Parameters(given)));
        return this;
    }

    /** Event time and the clock reach a time. */
    AnalysisHarness reach(long time) throws Exception {
        clock(time);
        return watermark(time - 1);
    }

    public AnalysisHarness watermark(long watermark) throws Exception {
        harness.processBothWatermarks(new Watermark(watermark));
        return this;
    }

    /** The source's sign that time passes. */
    AnalysisHarness tick() throws Exception {
        harness.processElement2(new StreamRecord<>(new Directive.Tick()));
        return this;
    }

    AnalysisHarness direct(Directive directive) throws Exception {
        harness.processElement2(new StreamRecord<>(directive));
        return this;
    }

    OperatorSubtaskState snapshot() throws Exception {
        return harness.snapshot(1, harness.getProcessingTime());
    }

    long offset() {
        return offset;
    }

    public List<MobilityScore> scores() {

        return harness.extractOutputValues();
    }

    /** Returns the runs and then the scores that were published since the last call, and forgets them. */
    public List<SpecificRecord> takeRunsAndScores() {
        List<SpecificRecord> published = new ArrayList<>(runs());
        if (!published.isEmpty()) {
            harness.getSideOutput(ItemAnalysis.RUNS).clear();
        }
        published.addAll(scores());
        harness.getOutput().clear();
        return published;
    }

    /** Returns the records of all outputs since the last call and forgets them. */
    List<Object> takeAll() {
        List<Object> published = new ArrayList<>(scores());
        harness.getOutput().clear();
        for (OutputTag<?> tag :
                List.of(ItemAnalysis.RUNS, ItemAnalysis.ANOMALIES, ItemAnalysis.ANOMALY_UPDATES, Queries.REPORTS)) {
            if (published.addAll(side(tag))) {
                harness.getSideOutput(tag).clear();
            }
        }
        return published;
    }

    List<String> scoreIds() {
        return scores().stream().map(MobilityScore::getId).toList();
    }

    public List<AccessRun> runs() {
        return side(ItemAnalysis.RUNS);
    }

    /** The answers in a record are those of its whole batch, so they depend on how the accesses were counted together. */
    List<AccessRun> runsWithoutAnswers() {
        return runs().stream()
                .map(run -> AccessRun.newBuilder(run).setAnswers(null).build())
                .toList();
    }

    List<AccessAnomaly> anomalies() {
        return side(ItemAnalysis.ANOMALIES);
    }

    /** Asks about a customer at the present time of the clock, and returns the answer. */
    public CustomerReport ask(QueryKind kind, String customer) throws Exception {
        return ask(new CustomerQuery("query", kind, customer, null, harness.getProcessingTime()))
                .orElseThrow();
    }

    Optional<CustomerReport> ask(CustomerQuery query) throws Exception {
        int before = side(Queries.REPORTS).size();
        harness.processElement1(new StreamRecord<>(new CustomerInput.Query(query)));
        return side(Queries.REPORTS).stream().skip(before).findFirst();
    }

    private <T> List<T> side(OutputTag<T> tag) {
        Queue<StreamRecord<T>> output = harness.getSideOutput(tag);
        List<T> values = new ArrayList<>();
        if (output != null) {
            output.forEach(record -> values.add(record.getValue()));
        }
        return values;
    }

    int timers() {
        return harness.numEventTimeTimers();
    }

    int stateEntries() {
        var operator = (CoBroadcastWithKeyedOperator<?, ?, ?, ?>) harness.getOperator();
        return ((HeapKeyedStateBackend<?>) operator.getKeyedStateBackend()).numKeyValueStateEntries();
    }

    @Override
    public void close() {
        try {
            harness.close();
        } catch (Exception e) {
            throw new IllegalStateException("the operator did not close", e);
        }
    }
}
