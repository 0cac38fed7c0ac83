package io.foreshard.executor.residency;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.executor.customers.CustomerMover;
import io.foreshard.executor.customers.MoveRound;
import io.foreshard.executor.publish.ExecutorMetrics;
import io.foreshard.executor.run.OldCopySweeper;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.DeferredFailure;
import io.foreshard.runtime.Leadership;
import io.foreshard.runtime.Task;
import io.foreshard.runtime.Ticker;
import io.foreshard.workflows.residency.ResidencyViolation;
import io.foreshard.workflows.residency.ViolationScan;
import io.foreshard.workflows.residency.ViolationScan.Findings;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * While this executor is elected, looks through all stores for items that a policy forbids where they are, and has them migrated: after each change of the
 * policies, when a late sidecar has caught up, when it was elected, and now and then. What it knows is in the stores,
 * so another executor can continue at any time. For one thread; blocks.
 */
public final class PolicyEnforcer {

    private static final Logger LOG = LoggerFactory.getLogger(PolicyEnforcer.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration LOOK_EVERY = Duration.ofMinutes(10);

    /** While something is left, the pause doubles with each look that moves nothing. */
    private static final Backoff REPEATS = Backoff.doubling(Duration.ofSeconds(1), Duration.ofMinutes(1));

    /** Migrated after one look; the next one finds the others. */
    private static final int MAX_VIOLATIONS = 20_000;

    private static final int MAX_OBSTACLES = 10;

    private final AllowedHomes homes;

    private final Policies policies;
    private final Destinations destinations;
    private final CustomerMover mover;
    private final OldCopySweeper sweeper;
    private final ExecutorMetrics metrics;
    private final Leadership election;
    private final Ticker ticker;
    private final LateSidecars lateSidecars;
    private final ViolationLog log = new ViolationLog();
    private final DeferredFailure failure = new DeferredFailure();
    private @Nullable Set<OperatorPolicy> enforced;
    private long dueAtNanos;
    private long futileLooks;
    private List<String> reportedObstacles = List.of();

    /**
     * The policies in force.
     *
     * @param all absent until they are known
     * @param of the one that counts for an item
     */
    public record Policies(
            Supplier<Optional<Set<OperatorPolicy>>> all, Function<ItemId, Optional<OperatorPolicy>> of) {}

    public PolicyEnforcer(
            Destinations destinations,
            CustomerMover mover,
            ExecutorMetrics metrics,
            Leadership election,
            Ticker ticker) {
        this.homes = new AllowedHomes(destinations.configuration().toTopology());
        this.policies = destinations.policies();
        this.destinations = destinations;

        this.mover = mover;
        this.sweeper = mover.homes().sweeper();
        this.metrics = metrics;
        this.election = election;
        this.ticker = ticker;
        this.lateSidecars = new LateSidecars(mover.homes().etcd());
    }

    /** Returns the task that looks for violations and has them migrated. It fails while a store cannot be read, and keeps serving the others. */
    public Task task() {
        return Task.every("policy-enforcer", INTERVAL, this::runRound)
                .backingOff(Backoff.constant(INTERVAL))
                .when(() -> policies.all().get().isPresent())
                .whileLeading(election)
                .otherwise(this::forgetFindings)
                .failureMeans("the placement policies are not enforced at present");
    }

    private void runRound() throws InterruptedException {
        Optional<Set<OperatorPolicy>> inForce = policies.all().get();
        boolean restricts = inForce.orElse(Set.of()).stream().anyMatch(OperatorPolicy::restricts);
        if (restricts && lateSidecars.haveCaughtUp()) {
            dueAtNanos = ticker.nanos();
        }
        if (inForce.isPresent() && isDue(inForce.get())) {
            failure.clear();
            enforce(inForce.get());
        }
        failure.throwIfAny();
    }

    private void forgetFindings() {
        enforced = null;
        failure.clear();
        metrics.violations(Map.of());
    }

    private boolean isDue(Set<OperatorPolicy> inForce) {
        return !inForce.equals(enforced) || ticker.nanos() - dueAtNanos >= 0;
    }

    private void enforce(Set<OperatorPolicy> inForce) throws InterruptedException {
        Findings found = look(inForce);
        if (!goesOn(inForce)) {
            return;
        }
        if (!inForce.equals(enforced)) {
            futileLooks = 0;
        }
        enforced = inForce;
        report(inForce, found);
        if (found.isClean()) {
            futileLooks = 0;
            dueAtNanos = ticker.nanos() + LOOK_EVERY.toNanos();
            return;
        }
        boolean deleted = deleteOldCopies(found.violations());
        boolean moved = migrate(inForce, found.violations()) || deleted;
        futileLooks = moved ? 0 : futileLooks + 1;
        dueAtNanos = ticker.nanos() + REPEATS.after(futileLooks + 1).toNanos();
    }

    private Findings look(Set<OperatorPolicy> inForce) {
        return inForce.stream().anyMatch(OperatorPolicy::restricts)
                ? new ViolationScan(homes, policies.of(), MAX_VIOLATIONS)
                        .run(destinations.stores().byPartition().values(), () -> goesOn(inForce))
                : new Findings(Map.of(), List.of(), List.of());
    }

    /** Whether this is still its task, and still the right one. */
    private boolean goesOn(Set<OperatorPolicy> inForce) {
        return election.term().isPresent()
                && policies.all().get().equals(Optional.of(inForce))
                && !Thread.currentThread().isInterrupted();
    }

    private void report(Set<OperatorPolicy> inForce, Findings found) {
        log.lines(inForce, found).forEach(LOG::info);
        if (!found.unread().isEmpty()) {
            failure.add(new StoreException(
                    StoreException.Code.UNREACHABLE,
                    "items that policies forbid may be left: " + found.unread(),
                    null));
        }
        metrics.violations(ViolationLog.left(inForce, found));
    }

    /** Ends the parked cooldowns of forbidden copies, and returns whether there were any. Each executor ends those that it holds. */
    private boolean deleteOldCopies(List<ResidencyViolation> violations) throws InterruptedException {
        Map<PartitionId, List<ItemId>> copies = violations.stream()
                .filter(violation -> violation.role() == Role.RELEASED)
                .collect(Collectors.groupingBy(
                        ResidencyViolation::at, Collectors.flatMapping(PolicyEnforcer::movedAs, Collectors.toList())));
        int ended = 0;
        for (Map.Entry<PartitionId, List<ItemId>> some : copies.entrySet()) {
            ended += sweeper.endEarly(
                    some.getKey(), some.getValue().stream().distinct().toList());
        }
        return ended > 0;
    }

    /** An old copy is that of the item's own migration, or that of its customer's. */
    private static Stream<ItemId> movedAs(ResidencyViolation violation) {
        return Stream.of(violation.item(), new ItemId(violation.item().customerId(), ItemId.WHOLE_CUSTOMER));
    }

    /** Returns whether anything was moved. */
    private boolean migrate(Set<OperatorPolicy> inForce, List<ResidencyViolation> violations)
            throws InterruptedException {
        Map<String, List<ResidencyViolation>> byCustomer = violations.stream()
                .filter(ResidencyViolation::isHome)
                .collect(
                        Collectors.groupingBy(one -> one.item().customerId(), LinkedHashMap::new, Collectors.toList()));
        List<Compliance> goals = byCustomer.entrySet().stream()
                .map(one -> new Compliance(one.getKey(), one.getValue(), destinations, mover.homes()))
                .toList();
        MoveRound round = mover.newRound(() -> goesOn(inForce));
        round.run(goals, () -> {});
        List<String> obstacles = round.obstacles(MAX_OBSTACLES);
        if (!obstacles.isEmpty() && !obstacles.equals(reportedObstacles)) {
            LOG.warn("items stay where a policy forbids them, so many for each reason: {}", obstacles);
        }
        reportedObstacles = obstacles;
        round.failure().ifPresent(failure::add);
        return round.hasMovedAnything();
    }
}
