package io.foreshard.flink.planner;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.migration.Verdict;
import io.foreshard.core.placement.CustomerPlacement;
import io.foreshard.core.placement.PlacementConstraints;
import io.foreshard.core.placement.PlacementDecision;
import io.foreshard.core.placement.PlacementDecision.Move;
import io.foreshard.core.placement.PlacementDecision.Prefetch;
import io.foreshard.core.placement.PlacementDecision.Stay;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.PrefetchHint;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the decisions of one call into requests, hints, or log lines. Not thread-safe. */
final class DecisionEmitter {

    /** Whether decisions take effect. */
    enum Mode {
        ACT,
        /** They are logged and written to the ledger only. */
        ADVISE,
        /** Event time lags the clock: they are withdrawn, as if nothing had been decided. */
        LEARN
    }

    private static final Logger LOG = LoggerFactory.getLogger(DecisionEmitter.class);

    private final PlacementConstraintsState demands;
    private final PlacementConstraints constraints;
    private final PlannerMetrics metrics;
    private final Mode mode;
    private final Instant now;
    private final List<MigrationRequest> requests = new ArrayList<>();
    private final Map<Region, List<Prefetch>> prefetches = new TreeMap<>();
    private final List<LedgerEntry> entries = new ArrayList<>();
    private boolean advised;
    private boolean awaitsApplication;

    DecisionEmitter(PlacementConstraintsState demands, PlannerMetrics metrics, Mode mode, Instant now) {
        this.demands = demands;
        this.constraints = demands.constraints();
        this.metrics = metrics;
        this.mode = mode;
        this.now = now;
    }

    /** Takes the decisions about one item. */
    void take(PlannedItem item, List<PlacementDecision> decisions) {
        for (PlacementDecision decision : decisions) {
            if (decision instanceof Move move) {
                move(item, move);
            } else if (decision instanceof Prefetch prefetch) {
                prefetch(item, prefetch);
            } else if (decision instanceof Stay stay) {
                stay(item, stay);
            }
        }
    }

    /** Returns whether a move of this item would become a request. */
    boolean mayRequest(ItemId item) {
        return mode == Mode.ACT && demands.unfollowedGroupsOf(item).isEmpty();
    }

    /** Takes the move of a whole customer that {@link #mayRequest may be requested}. */
    void request(CustomerPlacement customer, Move move) {
        metrics.movesDecided.inc();
        PartitionId target =
                constraints.partitionFor(move.item(), move.target()).orElseThrow();
        MigrationRequest request = DecisionRecords.of(move, Optional.empty(), target, now);
        customer.requested(request.getId());
        requests.add(request);
    }

    /** Returns whether a move or a hint has become advice because of the mode. */
    boolean hasAdvised() {
        return advised;
    }

    /** Returns whether a move has become advice because no application follows its rows. */
    boolean awaitsApplication() {
        return awaitsApplication;
    }

    private void move(PlannedItem item, Move move) {
        Optional<PartitionId> target = constraints.partitionFor(move.item(), move.target());
        if (mode == Mode.LEARN || target.isEmpty()) {
            metrics.decisionsWithheld.inc();
            item.placement().withdrawMove();
            return;
        }
        if (!mayRequest(move.item())) {
            advised |= mode == Mode.ADVISE;
            awaitsApplication |= mode == Mode.ACT;
            advise(item, move, target.get());
            return;
        }
        metrics.movesDecided.inc();
        MigrationRequest request = DecisionRecords.of(move, item.soleRequest(), target.get(), now);

        item.requested(OpenRequests.after(request), move.benefit().meanMillis());
        requests.add(request);
    }

    private void advise(PlannedItem item, Move move, PartitionId target) {
        if (move.verdict() == Verdict.PROBATION
                && move.predictedArrival().isEmpty()
                && item.placement().run.endsWithSingleRead()) {
            // It would be a shadow that may well be dropped. Further use brings advice of its own.
            item.placement().withdrawMove();
        } else if (item.advise(move.target(), move.deadline())) {
            metrics.movesDecided.inc();
            LOG.debug("advice: {} should move to {}: {}", move.item(), target, move.reason());
            entries.add(Ledger.advice(move, now));
        }
    }

    private void stay(PlannedItem item, Stay stay) {
        if (mode == Mode.LEARN) {
            item.placement().withdrawReason();
        } else {
            metrics.staysDecided.inc();
            entries.add(Ledger.reason(stay, constraints.isInControlGroup(stay.item()), now));
        }
    }

    private void prefetch(PlannedItem item, Prefetch prefetch) {
        if (mode == Mode.LEARN) {
            metrics.decisionsWithheld.inc();
            item.placement().withdrawHint();
        } else if (mode == Mode.ADVISE) {
            advised = true;
            LOG.debug(
                    "advice: {} should be in the cache of {}: {}",
                    prefetch.item(),
                    prefetch.region(),
                    prefetch.reason());
        } else {
            prefetches
                    .computeIfAbsent(prefetch.region(), region -> new ArrayList<>())
                    .add(prefetch);
        }
    }

    /** Adds the ledger's entries. */
    void book(List<LedgerEntry> booked) {
        if (mode != Mode.LEARN) {
            entries.addAll(booked);
        }
    }

    List<LedgerEntry> entries() {
        return entries;
    }

    List<MigrationRequest> requests() {
        return requests;
    }

    /** One hint for each region, with all items that were decided for it. */
    List<PrefetchHint> hints() {
        metrics.hintsEmitted.inc(prefetches.size());
        return prefetches.values().stream()
                .map(items -> DecisionRecords.of(items, now))
                .toList();
    }
}
