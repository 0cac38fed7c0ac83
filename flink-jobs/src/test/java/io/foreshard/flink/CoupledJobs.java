package io.foreshard.flink;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.flink.analyzer.AnalysisHarness;
import io.foreshard.flink.planner.PlacementHarness;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.Verdict;
import io.foreshard.whatif.Access;
import io.foreshard.whatif.Replay;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import org.apache.avro.specific.SpecificRecord;

/**
 * The analyzer's and the planner's operator on one clock, with the planner reading what the analyzer publishes. This class plays Kafka, which takes no time,
 * and the executor, which needs the same time for every move. Not thread-safe.
 */
final class CoupledJobs implements AutoCloseable {

    /** Time passes in steps, so that a move that a timer has requested is carried out before later timers fire. */
    private static final long STEP_MILLIS = 60_000;

    private final ForeshardConfiguration configuration;
    private final AnalysisHarness analyzer;
    private final PlacementHarness planner;
    private final long moveMillis;
    private final Replay.Moves moves;
    private final Set<String> customers = new HashSet<>();
    private final Map<ItemId, MigrationRequest> onProbation = new HashMap<>();
    private final Map<ItemId, String> entries = new HashMap<>();
    private final Queue<Transition> transitions = new PriorityQueue<>(Comparator.comparingLong(Transition::millis));
    private long nowMillis = AnalysisHarness.START;
    private long epoch = 1;

    /** What the executor is going to publish. */
    private record Transition(long millis, MigrationRequest request, MigrationState state) {}

    CoupledJobs(Map<String, ?> settings, Duration moveDuration, Replay.Moves moves) throws Exception {
        this.configuration = TestConfiguration.with(settings);
        this.analyzer = AnalysisHarness.open(settings);
        this.planner = PlacementHarness.open(settings);
        this.moveMillis = moveDuration.toMillis();
        this.moves = moves;
    }

    /** Takes the next access. A new customer is at home in the region of its first one. */
    void accept(Access access) throws Exception {
        ItemId item = access.item();
        while (nowMillis < access.timestampMillis()) {
            stepTowards(access.timestampMillis());
        }
        if (customers.add(item.customerId())) {
            analyzer.map(MapScope.CUSTOMER, item.customerId(), null, access.region() + "-1", epoch);
        }
        MigrationRequest waiting = onProbation.get(item);
        if (waiting != null && targetOf(waiting).equals(access.region())) {
            carryOut(waiting, nowMillis);
        }
        Operation operation = access.isWrite() ? Operation.WRITE : Operation.READ;
        analyzer.access(item.customerId(), item.itemId(), access.region().name(), nowMillis, operation);
        forward();
    }

    private void stepTowards(long endMillis) throws Exception {
        long next = untilTransition(Math.min(endMillis, (nowMillis / STEP_MILLIS + 1) * STEP_MILLIS));
        planner.reach(Instant.ofEpochMilli(next - 1));
        takeRequests();
        nowMillis = untilTransition(next);
        analyzer.clock(nowMillis)
                .watermark(nowMillis - configuration.analyzer().lateness().toMillis() - 1);
        forward();
        while (!transitions.isEmpty() && transitions.element().millis() <= nowMillis) {
            publish(transitions.remove());
        }
    }

    private long untilTransition(long millis) {
        return transitions.isEmpty()
                ? millis
                : Math.min(millis, transitions.element().millis());
    }

    private void forward() throws Exception {
        for (SpecificRecord published : analyzer.takeRunsAndScores()) {
            planner.read(published);
        }
        takeRequests();
    }

    private void takeRequests() {
        for (MigrationRequest request : planner.takeRequests()) {
            if (isMoving(itemOf(request))) {
                continue; // the access that ends a probation may also cause a request for the same move
            }
            if (request.getVerdict() == Verdict.PROBATION) {
                onProbation.put(itemOf(request), request);
                transitions.add(new Transition(request.getDeadline(), request, MigrationState.ABORTED));
            } else {
                carryOut(request, request.getCreatedAt());
            }
        }
    }

    private boolean isMoving(ItemId item) {
        return transitions.stream()
                .anyMatch(next -> next.state() == MigrationState.COMMITTED
                        && itemOf(next.request()).equals(item));
    }

    private void carryOut(MigrationRequest request, long beginMillis) {
        MigrationRequest waiting = onProbation.remove(itemOf(request));
        transitions.removeIf(transition -> transition.request().equals(waiting));
        long commit = beginMillis + moveMillis;
        long done = commit + configuration.executor().cooldown().toMillis();
        transitions.add(new Transition(commit, request, MigrationState.COMMITTED));
        transitions.add(new Transition(done, request, MigrationState.DONE));
        moves.moved(commit, itemOf(request), targetOf(request));
    }

    private void publish(Transition transition) throws Exception {
        MigrationRequest request = transition.request();
        onProbation.remove(itemOf(request), request);
        planner.read(
                TestCustomers.event(request, transition.state(), ++epoch, Instant.ofEpochMilli(transition.millis())));
        if (transition.state() == MigrationState.COMMITTED
                && request.getItemId().equals(ItemId.WHOLE_CUSTOMER)) {
            commitCustomer(request);
        } else if (transition.state() == MigrationState.COMMITTED) {
            entries.put(itemOf(request), request.getTargetPartition());
            analyzer.map(
                    MapScope.ITEM, request.getCustomerId(), request.getItemId(), request.getTargetPartition(), epoch);
        }
        forward();
    }

    /** The keys at the source and at the target lose their entries. */
    private void commitCustomer(MigrationRequest request) throws Exception {
        analyzer.map(MapScope.CUSTOMER, request.getCustomerId(), null, request.getTargetPartition(), epoch);
        Set<String> partitions = Set.of(request.getSourcePartition(), request.getTargetPartition());
        for (ItemId key : List.copyOf(entries.keySet())) {
            if (key.customerId().equals(request.getCustomerId()) && partitions.contains(entries.get(key))) {
                entries.remove(key);
                analyzer.map(MapScope.ITEM, key.customerId(), key.itemId(), null, 0);
            }
        }
    }

    private static ItemId itemOf(MigrationRequest request) {
        return new ItemId(request.getCustomerId(), request.getItemId());
    }

    private Region targetOf(MigrationRequest request) {
        return configuration
                .toTopology()
                .regionOf(new PartitionId(request.getTargetPartition()))
                .orElseThrow();
    }

    @Override
    public void close() {
        analyzer.close();
        planner.close();
    }
}
