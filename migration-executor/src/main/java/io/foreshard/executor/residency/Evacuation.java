package io.foreshard.executor.residency;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.homes.EvacuationRegister;
import io.foreshard.controlplane.homes.EvacuationRegister.Progress;
import io.foreshard.controlplane.homes.EvacuationRegister.Residents;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.relocation.EvacuationMoves;
import io.foreshard.core.store.StoreException;
import io.foreshard.executor.customers.CustomerMover;
import io.foreshard.executor.customers.MoveRound;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.DeferredFailure;
import io.foreshard.runtime.Ticker;
import io.foreshard.runtime.VisibleText;
import io.foreshard.workflows.evacuation.RuleHandover;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Empties one partition, in rounds. Once it has left the default rule, everything that lives there has an entry in the shard map, so the map says what is
 * left, and another executor can continue at any time. For one thread; blocks.
 */
final class Evacuation {

    private static final Logger LOG = LoggerFactory.getLogger(Evacuation.class);
    private static final int MAX_CUSTOMERS_PER_ROUND = 20_000;
    private static final int MAX_OBSTACLES = 5;

    /** After a round that has moved nothing, the pause doubles. */
    private static final Duration MIN_PAUSE = Duration.ofSeconds(1);

    private static final Backoff PAUSES = Backoff.doubling(MIN_PAUSE, Duration.ofSeconds(30));

    /** A round reads the whole map, and an empty partition may stay in the configuration for weeks. */
    private static final Backoff PAUSES_WHEN_EMPTY = Backoff.doubling(MIN_PAUSE, Duration.ofHours(1));

    private final Destinations destinations;
    private final RetirementRounds retirements;
    private final EtcdClient etcd;
    private final CustomerMover mover;
    private final BooleanSupplier elected;
    private final Ticker ticker;
    private final PartitionId partition;
    private final EvacuationRegister evacuations;
    private final DeferredFailure failure = new DeferredFailure();
    private long futileRounds;
    private long dueAtNanos;
    private boolean hasBegun;
    private boolean isEmpty;
    private long startedNanos;
    private long leftAtStart;
    private List<String> lastObstacles = List.of();

    Evacuation(
            Destinations destinations,
            RetirementRounds retirements,
            CustomerMover mover,
            BooleanSupplier elected,
            Ticker ticker,
            PartitionId partition) {
        this.destinations = destinations;
        this.retirements = retirements;
        this.etcd = mover.homes().etcd();
        this.mover = mover;
        this.elected = elected;
        this.ticker = ticker;
        this.partition = partition;
        this.dueAtNanos = ticker.nanos();
        this.evacuations = new EvacuationRegister(etcd);
    }

    /** Takes the next round if it is due, and throws the failure of the latest round. */
    void advance() throws InterruptedException {
        if (ticker.nanos() - dueAtNanos >= 0) {
            failure.clear();
            takeRound();
        }
        failure.throwIfAny();
    }

    private void takeRound() throws InterruptedException {
        boolean moved = false;
        boolean wasEmpty = isEmpty;
        isEmpty = false;
        try {

            forgetEndedKeysOnce();
            new RuleHandover(etcd, destinations.stores().byPartition(), partition, elected).perform(this::ruleWithout);
            moved = isWanted() && moveResidents();

        } catch (StoreException e) {
            failure.add(e);
            waitFor(String.valueOf(e.getMessage()));
        }
        futileRounds = moved || (isEmpty && !wasEmpty) ? 0 : futileRounds + 1;
        Duration pause = (isEmpty ? PAUSES_WHEN_EMPTY : PAUSES).after(futileRounds + 1);
        // New customers may be waiting for a handover that has stopped halfway.
        dueAtNanos = ticker.nanos() + (evacuations.handovers().contains(partition) ? MIN_PAUSE : pause).toNanos();
    }

    /** It needs all stores, and the evacuation must not wait for one that is down. */
    private void forgetEndedKeysOnce() throws InterruptedException {
        if (hasBegun) {
            return;
        }
        hasBegun = true;
        try {
            retirements.forgetEndedKeysOf(partition);
        } catch (StoreException e) {
            LOG.warn("the evacuation of {} also moves keys that have ended: {}", partition, e.getMessage());
        }
    }

    private boolean isWanted() {
        return elected.getAsBoolean() && destinations.evacuating().contains(partition);
    }

    private EvacuationMoves moves() {
        return new EvacuationMoves(partition, destinations.targets());
    }

    private DefaultRule ruleWithout(DefaultRule rule) {
        return moves().ruleWithout(rule)
                .orElseThrow(() -> new StoreException(
                        StoreException.Code.OVERLOADED,
                        "no other partition can take the new customers of " + partition,
                        null));
    }

    /** Returns whether anything was moved. */
    private boolean moveResidents() throws InterruptedException {
        Residents residents = evacuations.residents(partition, MAX_CUSTOMERS_PER_ROUND);
        publish(residents.count(), residents.count() == 0 ? List.of() : lastObstacles);
        isEmpty = residents.count() == 0;
        if (isEmpty) {
            return false;
        }
        MoveRound round = mover.newRound(this::isWanted);
        Departure.Plan plan = (item, customersHome) -> Optional.of(moves().of(item, customersHome));
        List<Departure> goals = residents.first().stream()
                .map(customer -> new Departure(customer, partition, plan, destinations, mover.homes(), round::fail))
                .toList();
        Runnable report =
                () -> publish(Math.max(1, residents.count() - round.departed()), round.obstacles(MAX_OBSTACLES));
        round.run(goals, report);
        report.run();
        round.failure().ifPresent(failure::add);
        return round.hasMovedAnything();
    }

    private void waitFor(String obstacle) {
        publish(evacuations.progress(partition).map(Progress::left).orElse(0L), List.of(obstacle));
    }

    /** The time left follows from the pace since this executor has begun, or since the number has last grown beyond that of then. */
    private void publish(long left, List<String> obstacles) {
        if (left > leftAtStart) {
            leftAtStart = left;
            startedNanos = ticker.nanos();
        }
        Optional<Progress> published = evacuations.progress(partition);
        if (!isWanted()
                || published
                        .filter(last -> last.left() == left && last.obstacles().equals(obstacles))
                        .isPresent()) {
            return;
        }
        Optional<Duration> timeLeft = left == leftAtStart || left == 0
                ? Optional.empty()
                : Optional.of(Duration.ofNanos(ticker.nanos() - startedNanos)
                        .dividedBy(leftAtStart - left)
                        .multipliedBy(left));
        long total = Math.max(left, published.map(Progress::total).orElse(0L));
        if (!obstacles.isEmpty() && !obstacles.equals(lastObstacles)) {
            LOG.warn("the evacuation of {} waits: {}", partition, VisibleText.of(obstacles.toString()));
        } else if (left == 0 && obstacles.isEmpty()) {
            LOG.info("no customer lives in {} any more", partition);
        }
        evacuations.publish(partition, new Progress(left, total, timeLeft, obstacles));
        lastObstacles = obstacles;
    }
}
