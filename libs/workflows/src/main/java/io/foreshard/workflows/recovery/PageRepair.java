package io.foreshard.workflows.recovery;

import com.google.common.util.concurrent.Uninterruptibles;
import io.foreshard.controlplane.recovery.MapRepairs;
import io.foreshard.core.recovery.Correction;
import io.foreshard.core.recovery.Discrepancy;
import io.foreshard.core.recovery.RepairEvidence;
import io.foreshard.core.recovery.RepairPlanner;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Compares one page of customers and repairs them, until nothing is left that it may repair. For one thread; calls block.
 *
 * @param repairs the kinds of discrepancy that are repaired; the others are only reported
 * @param isPaused whether an operator has stopped a deletion
 * @param threads repair different customers side by side
 */
record PageRepair(
        RepairEvidenceReader evidenceReader,
        Supplier<Corrector> correctors,
        Set<Discrepancy.Kind> repairs,
        Predicate<Correction.Delete> isPaused,
        ExecutorService threads) {

    /** A customer needs up to four passes: its erasure, its homes, its copies and a last look. The others are for customers who move meanwhile. */
    private static final int MAX_PASSES = 10;

    private static final Backoff WHILE_CHANGING = Backoff.doubling(Duration.ofMillis(50), Duration.ofSeconds(1));

    /** @param obstacles what has kept a discrepancy from being repaired, which is empty if it was not tried */
    private record Outcome(
            String customerId,
            List<Discrepancy> repaired,
            Map<Discrepancy, Optional<String>> obstacles,
            boolean hasChanged) {}

    /** Returns the customers that never stood still for long enough. */
    Set<String> run(Set<String> customers, RepairListener listener) {
        Set<String> open = customers;
        for (int pass = 1; pass <= MAX_PASSES && !open.isEmpty(); pass++) {
            Corrector corrector = correctors.get();
            RepairEvidenceReader.Result result = evidenceReader.compare(open);
            open = new TreeSet<>(result.changing());
            for (Outcome outcome : repair(result.faulty(), corrector)) {
                outcome.repaired().forEach(listener::repaired);
                if (outcome.hasChanged()) {
                    open.add(outcome.customerId());
                } else {
                    outcome.obstacles().forEach(listener::remains);
                }
            }
            if (!result.changing().isEmpty()) {
                Uninterruptibles.sleepUninterruptibly(WHILE_CHANGING.after(pass));
            }
        }
        return open;
    }

    private List<Outcome> repair(List<RepairEvidence> faulty, Corrector corrector) {
        long epoch =
                faulty.isEmpty() || repairs.isEmpty() ? Long.MAX_VALUE : new MapRepairs(corrector.etcd()).freshEpoch();
        List<CompletableFuture<Outcome>> running = faulty.stream()
                .map(evidence -> CompletableFuture.supplyAsync(() -> repair(evidence, epoch, corrector), threads))
                .toList();
        return running.stream().map(AsyncPartitionStore::join).toList();
    }

    /** Each step may rely on those before it, except on deletions. */
    private Outcome repair(RepairEvidence evidence, long epoch, Corrector corrector) {
        String customerId = evidence.map().customerId();
        List<Discrepancy> repaired = new ArrayList<>();
        Map<Discrepancy, Optional<String>> obstacles = new LinkedHashMap<>();
        for (Discrepancy one : new RepairPlanner(evidence, epoch).discrepancies()) {
            boolean mustWait = one.kind() != Discrepancy.Kind.MAP_BEHIND
                    && obstacles.keySet().stream()
                            .anyMatch(earlier -> !earlier.kind().isSpareCopy());
            try {
                if (mustWait
                        || !repairs.contains(one.kind())
                        || one.corrections().isEmpty()) {
                    obstacles.put(one, Optional.empty());
                } else if (one.corrections().get(0) instanceof Correction.Delete deletion && isPaused.test(deletion)) {
                    obstacles.put(one, Optional.of("an operator has paused migrations"));
                } else if (one.corrections().stream().allMatch(corrector::apply)) {
                    repaired.add(one);
                } else {
                    return new Outcome(customerId, repaired, obstacles, true);
                }
            } catch (StoreException e) {
                obstacles.put(one, Optional.of(String.valueOf(e.getMessage())));
            }
        }
        return new Outcome(customerId, repaired, obstacles, !repaired.isEmpty());
    }
}
