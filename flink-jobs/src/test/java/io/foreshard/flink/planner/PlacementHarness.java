package io.foreshard.flink.planner;

import io.foreshard.core.ItemId;
import io.foreshard.flink.TestConfiguration;
import io.foreshard.flink.Turns;
import io.foreshard.flink.queries.Queries;
import io.foreshard.flink.state.StateCache;
import io.foreshard.flink.wire.RecordType;
import io.foreshard.schemas.CustomerQuery;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.PrefetchHint;
import io.foreshard.schemas.QueryKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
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
import org.apache.flink.streaming.api.operators.co.CoBroadcastWithKeyedOperator;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.util.KeyedBroadcastOperatorTestHarness;
import org.apache.flink.util.OutputTag;

/** One parallel instance of {@link PlacementFunction}, whose clock and event time the test moves together. */
public final class PlacementHarness implements AutoCloseable {

    static final Instant MIDNIGHT = Instant.parse("2026-01-12T00:00:00Z");
    private static final Duration DAY = Duration.ofDays(1);

    private final KeyedBroadcastOperatorTestHarness<String, PlannerRecord, PlannerRecord, MigrationRequest> harness;

    private PlacementHarness(Map<String, ?> settings, Instant submitted) throws Exception {
        this(settings, submitted, new HashMapStateBackend(), StateCache.CAPACITY);
    }

    private PlacementHarness(Map<String, ?> settings, Instant submitted, StateBackend backend, int cacheCapacity)
            throws Exception {
        Map<String, Object> all = new HashMap<>(settings);
        all.putIfAbsent("controlGroup.share", 0.2);
        all.putIfAbsent("planner.leadTime", "2h");
        PlannerSettings given = PlannerSettings.of(TestConfiguration.with(all));
        var operator = new CoBroadcastWithKeyedOperator<>(
                new PlacementFunction(given, submitted.toEpochMilli(), cacheCapacity),
                List.of(PlacementConstraintsState.POLICIES, PlacementConstraintsState.STATUSES));
        harness = new KeyedBroadcastOperatorTestHarness<>(
                operator, PlannerRecord::customerId, BasicTypeInfo.STRING_TYPE_INFO, 1, 1, 0);
        harness.setStateBackend(backend);
        harness.setup(RecordType.ofRecord(MigrationRequest.class).createSerializer(new SerializerConfigImpl()));
    }

    public static PlacementHarness open(Map<String, ?> settings) throws Exception {
        PlacementHarness opened = new PlacementHarness(settings, Instant.EPOCH);
        opened.harness.open();
        return opened;
    }

    static PlacementHarness openOn(StateBackend backend, int cacheCapacity) throws Exception {
        PlacementHarness opened = new PlacementHarness(Map.of(), Instant.EPOCH, backend, cacheCapacity);
        opened.harness.open();
        return opened;
    }

    /** Starts without state at a time of the clock. */
    static PlacementHarness openAt(Map<String, ?> settings, Instant time) throws Exception {
        PlacementHarness opened = new PlacementHarness(settings, time).clock(time);
        opened.harness.open();
        return opened;
    }

    /** Goes on from a snapshot. */
    static PlacementHarness restore(Map<String, ?> settings, OperatorSubtaskState state) throws Exception {
        PlacementHarness restored = new PlacementHarness(settings, Instant.EPOCH);
        restored.harness.initializeState(state);
        restored.harness.open();
        return restored;
    }

    OperatorSubtaskState snapshot() throws Exception {
        return harness.snapshot(1, harness.getProcessingTime());
    }

    /** Event time and the clock reach a time. */
    public PlacementHarness reach(Instant time) throws Exception {
        harness.setProcessingTime(time.toEpochMilli());
        return watermark(time);
    }

    PlacementHarness clock(Instant time) throws Exception {
        harness.setProcessingTime(time.toEpochMilli());
        return this;
    }

    PlacementHarness watermark(Instant time) throws Exception {
        harness.processWatermark(time.toEpochMilli());
        harness.processBroadcastWatermark(new Watermark(time.toEpochMilli()));
        return this;
    }

    PlacementHarness give(PlannerRecord record) throws Exception {
        harness.processElement(
                new StreamRecord<>(record, record.eventTimeMillis().orElse(0)));
        return this;
    }

    PlacementHarness demand(PlannerRecord record) throws Exception {
        harness.processBroadcastElement(new StreamRecord<>(record));
        return this;
    }

    /** These items' turns, published as they happen, with a score after each day. */
    PlacementHarness turns(List<ItemId> items, String home, long epoch, Instant from, Instant to) throws Exception {
        List<PlannerRecord> records = new ArrayList<>();
        for (ItemId item : items) {
            Turns.of(item, home, epoch, from, to).forEach(run -> records.add(PlannerRecord.of(run)));
            for (Instant day = from.plus(DAY); day.isBefore(to); day = day.plus(DAY)) {
                records.add(PlannerRecord.of(Turns.score(item, home, epoch, day)));
            }
        }
        records.sort(Comparator.comparingLong(record -> record.eventTimeMillis().orElseThrow()));
        for (PlannerRecord record : records) {
            reach(Instant.ofEpochMilli(record.eventTimeMillis().orElseThrow()));
            give(record);
        }
        return reach(to.minus(Duration.ofMillis(1)));
    }

    List<MigrationRequest> requests() {
        return harness.extractOutputValues();
    }

    /** Takes a record of one of the planner's topics. */
    public PlacementHarness read(SpecificRecord record) throws Exception {
        return give(PlannerRecord.of(record));
    }

    /** Returns the requests since the last call, and forgets them. */
    public List<MigrationRequest> takeRequests() {
        List<MigrationRequest> requests = requests();
        harness.getOutput().clear();
        return requests;
    }

    List<PrefetchHint> hints() {
        return side(PlannerGraph.HINTS);
    }

    List<LedgerEntry> ledger() {
        return side(PlannerGraph.ENTRIES);
    }

    /** Asks about a customer at the present time of the clock, and returns the answer. */
    CustomerReport ask(QueryKind kind, String customer) throws Exception {
        return ask(new CustomerQuery("query", kind, customer, null, harness.getProcessingTime()))
                .orElseThrow();
    }

    Optional<CustomerReport> ask(CustomerQuery query) throws Exception {
        int before = side(Queries.REPORTS).size();
        give(PlannerRecord.of(query));
        return side(Queries.REPORTS).stream().skip(before).findFirst();
    }

    private <T> List<T> side(OutputTag<T> tag) {
        Queue<StreamRecord<T>> output = harness.getSideOutput(tag);
        return output == null
                ? List.of()
                : output.stream().map(StreamRecord::getValue).toList();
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
