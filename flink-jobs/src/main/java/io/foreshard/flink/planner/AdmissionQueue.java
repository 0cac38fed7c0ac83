package io.foreshard.flink.planner;

import io.foreshard.core.PartitionId;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.moves.OutcomeRules;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Requests that wait for {@link Credits}: confident ones go before those on probation, and then the highest benefit first. Not thread-safe. */
final class AdmissionQueue {

    /** Name of the one limit that holds requests back, in metrics. */
    static final String LIMIT = "credits-per-partition";

    /** Those that are beyond when requests are ranked, by benefit, are refused. */
    static final int MAX_WAITING = 50_000;

    /** Refused since others in the queue have a higher benefit. */
    static final String QUEUE_FULL = "QUEUE_FULL";

    /** Refused since the deadline passed before there was a credit. */
    static final String EXPIRED = "EXPIRED";

    /** Refused since a partition was removed from the configuration after the decision. */
    static final String UNKNOWN_PARTITION = "UNKNOWN_PARTITION";

    private static final Comparator<MigrationRequest> BY_RANK = Comparator.comparing(
                    (MigrationRequest request) -> request.getVerdict() != Verdict.CONFIDENT)
            .thenComparing(Comparator.comparingDouble(MigrationRequest::getBenefitMillis)
                    .reversed())
            .thenComparing(MigrationRequest::getId);

    /**
     * In these states a migration costs nothing that a credit should stand for. A complete shadow may wait for hours for its first access, and a committed
     * migration only waits and cleans up.
     */
    private static final Set<MigrationState> FINISHED = Set.of(
            MigrationState.SHADOWING,
            MigrationState.COMMITTED,
            MigrationState.DONE,
            MigrationState.ABORTED,
            MigrationState.REFUSED);

    private final PlannerSettings settings;
    private final Credits credits;
    private final Set<String> partitions;
    private final Map<String, MigrationRequest> waiting = new HashMap<>();

    /** The waiting requests are also kept in their order, since a full queue would otherwise be sorted five times per second. */
    private final Set<MigrationRequest> ranked = new TreeSet<>(BY_RANK);

    /** What is sent on, and what is refused. */
    record Outcome(List<MigrationRequest> admitted, List<MigrationEvent> refused) {}

    AdmissionQueue(PlannerSettings settings) {
        this.settings = settings;
        this.credits = new Credits(settings.planner().creditsPerPartition());
        this.partitions = settings.topology().partitions().keySet().stream()
                .map(PartitionId::name)
                .collect(Collectors.toSet());
    }

    /** Adds a request, to be ranked by {@link #admit}; returns a refusal if it can never be admitted, or that of the request whose place it takes. */
    List<MigrationEvent> offer(MigrationRequest request, Instant clock) {
        if (!knowsPartitions(request)) {
            return List.of(unknownPartition(request, clock));
        }
        enqueue(request);
        Optional<MigrationRequest> confirmed =
                Optional.ofNullable(request.getConfirms()).map(waiting::remove);
        confirmed.ifPresent(ranked::remove);
        return confirmed.stream()
                .map(first -> refusal(first, OutcomeRules.CONFIRMED_EARLY, request.getId() + " takes its place", clock))
                .toList();
    }

    private void enqueue(MigrationRequest request) {
        MigrationRequest replaced = waiting.put(request.getId(), request);
        if (replaced != null) {
            ranked.remove(replaced);
        }
        ranked.add(request);
    }

    void onEvent(MigrationEvent event) {
        if (FINISHED.contains(event.getState())) {
            credits.giveBack(event.getMigrationId());
        }
    }

    /** Admits requests as far as credits reach, and refuses those that cannot wait. */
    Outcome admit(Instant clock) {
        Instant now = settings.timeScale().toEventTime(clock);
        credits.expire(clock);
        List<MigrationRequest> admitted = new ArrayList<>();
        List<MigrationEvent> refused = new ArrayList<>();
        int kept = 0;
        Instant creditEnd = clock.plus(maxDuration());
        for (Iterator<MigrationRequest> queue = ranked.iterator(); queue.hasNext(); ) {
            MigrationRequest request = queue.next();
            if (!knowsPartitions(request)) {
                refused.add(unknownPartition(request, clock));
            } else if (request.getDeadline() < now.toEpochMilli()) {
                refused.add(refusal(request, EXPIRED, "its deadline passed before there was a credit", clock));
            } else if (credits.take(
                    request.getId(), request.getSourcePartition(), request.getTargetPartition(), creditEnd)) {
                admitted.add(request);
            } else if (kept < MAX_WAITING) {
                kept++;
                continue;
            } else {
                refused.add(refusal(request, QUEUE_FULL, "other moves have a higher benefit", clock));
            }
            queue.remove();
            waiting.remove(request.getId());
        }
        return new Outcome(admitted, refused);
    }

    Collection<MigrationRequest> waiting() {
        return waiting.values();
    }

    byte[] creditBytes() throws IOException {
        return credits.toBytes();
    }

    void restore(Iterable<byte[]> stored, Iterable<MigrationRequest> requests) throws IOException {
        for (byte[] bytes : stored) {
            credits.restore(bytes);
        }
        requests.forEach(this::enqueue);
    }

    private boolean knowsPartitions(MigrationRequest request) {
        return partitions.contains(request.getSourcePartition()) && partitions.contains(request.getTargetPartition());
    }

    private MigrationEvent unknownPartition(MigrationRequest request, Instant clock) {
        return refusal(
                request,
                UNKNOWN_PARTITION,
                "from " + request.getSourcePartition() + " to " + request.getTargetPartition()
                        + ": one of them is no longer in the configuration",
                clock);
    }

    private MigrationEvent refusal(MigrationRequest request, String cause, String detail, Instant clock) {
        return DecisionRecords.refusal(
                request, cause, detail, clock, settings.timeScale().toEventTime(clock));
    }

    /** Returns for how much clock time a credit is held at most. A request may wait for an executor until its deadline, and is then given its time. */
    private Duration maxDuration() {
        Duration queued = settings.timeScale()
                .toClockDuration(settings.placement()
                        .requestDeadline()
                        .plus(settings.placement().leadTime()));
        return settings.migrationTime().plus(queued);
    }
}
