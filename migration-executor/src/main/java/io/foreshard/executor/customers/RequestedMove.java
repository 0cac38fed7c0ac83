package io.foreshard.executor.customers;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.migrations.CustomerMoveRecords.Move;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.CompatibleTexts;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.relocation.CustomerSteps;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.core.relocation.Targets;
import io.foreshard.core.store.StoreException;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.workflows.residency.MoveRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the recorded request to move a whole customer, by the rules of {@link CustomerSteps}. It repeats a {@link CustomerMove} until nothing is left, a
 * migration fails, or an obstacle outlasts the deadline. A successor does not know which items have arrived before, and may bring one again that the planner
 * has taken back. One thread at a time may call {@link #advance}.
 */
final class RequestedMove implements Goal, CustomerMove.Requester {

    /** The requests of a customer share one partition of the topic, where they would delay those of other customers. */
    private static final int MAX_REQUESTED = 64;

    private static final Duration PAUSE = Duration.ofMillis(500);

    /** This is waited for beyond the deadline. */
    private static final String ON_ITS_WAY = "another migration has the same target";

    private final Move move;
    private final Servers servers;
    private final CustomerSteps steps;
    private final MoveRequests requests;
    private final Window window;
    private final Set<ItemId> arrived = ConcurrentHashMap.newKeySet();
    private final Map<ItemId, MigrationRecord> otherMigrations = new HashMap<>();

    /** Later items do not delay the change of the home, or a busy customer would never get it. */
    private @Nullable Set<ItemId> firstItems;

    private Attempt attempt = new Attempt();
    private volatile @Nullable String failure;

    /** What one {@link CustomerMove} has met. */
    private static final class Attempt {
        boolean hasActed;
        boolean hasNoData;
        volatile boolean hasToWait;
        Optional<String> obstacle = Optional.empty();
    }

    /** What the move asks of etcd, the stores and Kafka. The reports return when Kafka has them. */
    interface Servers {

        CustomerMove.Homes homes();

        /** Returns whether the move is still recorded, and this executor still leads. */
        boolean isWanted();

        /**
         * @param withInherited whether the keys are included that have no entry of their own
         * @param unread gets the reason for each table group that its store refuses, in which the customer may have rows
         */
        Map<ItemId, Home> items(boolean withInherited, Consumer<String> unread);

        boolean hasKeys(Home home);

        List<MigrationRecord> migrations();

        boolean isCleanUpBlocked(MigrationRecord migration);

        /** Returns why the customer must not leave this home now. */
        Optional<String> obstacleToLeaving(Home home);

        CompletableFuture<MoveTracker.Outcome> request(MigrationRequest request);

        void reportMoved(Home home);

        void reportNoData();

        void reportStopped(String why);

        void removeRecord();
    }

    RequestedMove(Move move, Servers servers, Targets targets, MoveRequests requests) {
        this.move = move;
        this.servers = servers;
        this.steps = new CustomerSteps(
                Trigger.named(move.trigger()), move.source(), move.target(), move.deadline(), targets);
        this.requests = requests;
        this.window = new Window(() -> MAX_REQUESTED, servers::isWanted);
    }

    /**
     * Does all that can be done now. If a server fails, this throws its exception, and a later call tries again.
     *
     * @return the pause before the next call, or empty if the move is over
     */
    Optional<Duration> advance() throws InterruptedException {
        attempt = new Attempt();
        try {
            if (failure == null) {
                var _ = new CustomerMove(this, this, servers.homes()).run();
            }
            return servers.isWanted() ? conclude() : Optional.empty();
        } catch (StoreException | ControlPlaneException e) {
            failAfterDeadline(String.valueOf(e.getMessage()));
            throw e;
        }
    }

    /** The end is published first: once the record is gone, no executor would do it. */
    private Optional<Duration> conclude() {
        if (!attempt.hasActed) {
            attempt.obstacle.ifPresent(this::failAfterDeadline);
        }
        String why = failure;
        if (why != null) {
            servers.reportStopped(why);
        } else if (attempt.hasNoData) {
            servers.reportNoData();
        } else if (attempt.hasToWait || attempt.hasActed) {
            return Optional.of(attempt.hasToWait ? PAUSE : Duration.ZERO);
        } else {
            servers.reportMoved(servers.homes().homeOf(move.customerId()));
        }
        servers.removeRecord();
        return Optional.empty();
    }

    /** Lets the next call end the move. */
    void fail(String why) {
        failure = why;
    }

    private void failAfterDeadline(String obstacle) {
        if (failure == null && requests.clock().instant().isAfter(move.deadline())) {
            failure = obstacle;
        }
    }

    @Override
    public String customerId() {
        return move.customerId();
    }

    @Override
    public Optional<Relocation> ofHome(Home home) {
        otherMigrations.clear();
        servers.migrations().forEach(other -> otherMigrations.put(other.item(), other));
        if (!steps.changesHome(home.partition())) {
            return Optional.empty();
        }
        ItemId all = new ItemId(move.customerId(), ItemId.WHOLE_CUSTOMER);
        return servers.obstacleToLeaving(home)
                .<Relocation>map(Relocation.Blocked::new)
                .or(() -> Optional.of(relocationOf(all, home.partition())));
    }

    @Override
    public Map<ItemId, Home> items(Home customersHome, boolean keysGoWithHome) {
        boolean changesHome = steps.changesHome(customersHome.partition());
        List<String> unread = new ArrayList<>();
        Map<ItemId, Home> all = servers.items(changesHome && !keysGoWithHome, unread::add);
        if (steps.isPointless(all.keySet()) && !servers.hasKeys(customersHome)) {
            attempt.hasNoData = true;
            if (!unread.isEmpty()) {
                failure = String.join("; ", unread);
            }
        }
        Map<ItemId, Home> left = steps.withoutArrived(steps.itemsLeft(all), arrived);
        Set<ItemId> first = firstItems == null ? Set.copyOf(left.keySet()) : firstItems;
        firstItems = first;
        if (changesHome) {
            left.keySet().retainAll(first);
        }
        return left;
    }

    @Override
    public Optional<Relocation> ofItem(ItemId item, PartitionId home, PartitionId customersTarget) {
        return Optional.of(relocationOf(item, home));
    }

    /** What has another migration is waited for, without requests that would only be refused. */
    private Relocation relocationOf(ItemId item, PartitionId home) {
        MigrationRecord other = otherMigrations.get(item);
        if (other == null
                || steps.givesWay(
                        other, isCleanUpBlocked(other), requests.clock().instant())) {
            return new Relocation.Wanted(
                    item, home, steps.targetOf(item).orElseThrow(), steps.trigger(), move.reason());
        }
        return new Relocation.Blocked(
                steps.isHelpedBy(other)
                        ? ON_ITS_WAY
                        : "migration " + other.migrationId() + " of " + other.item() + " is in state " + other.state());
    }

    private boolean isCleanUpBlocked(MigrationRecord other) {
        return other.state() == MigrationState.COOLDOWN && servers.isCleanUpBlocked(other);
    }

    @Override
    public Window window() {
        return window;
    }

    @Override
    public boolean mayRequest() {
        return failure == null;
    }

    @Override
    public CompletableFuture<MoveTracker.Outcome> request(Relocation.Wanted wanted, Home home, boolean keysAtHome) {
        Attempt present = attempt;
        present.hasActed = true;
        MigrationRequest request = requests.of(wanted.trigger(), wanted.item(), home, wanted.target(), wanted.reason())
                .setId(move.id() + CompatibleTexts.PART_SEPARATOR + UUID.randomUUID())
                .setGroup(move.id())
                .setPartOfCustomerMove(true)
                .setKeysAtHome(keysAtHome)
                .build();
        return servers.request(request).thenApply(outcome -> {
            switch (outcome.result()) {
                case ARRIVED -> arrived.add(wanted.item());
                case NOT_STARTED -> present.hasToWait = true;
                case TOO_BUSY -> {
                    // After a few attempts the keys move one by one, which the planner does by itself.
                    if (keysAtHome && !wanted.trigger().followsDemand()) {
                        present.hasToWait = true;
                    } else {
                        failBy(wanted, outcome);
                    }
                }
                case FAILED -> failBy(wanted, outcome);
            }
            return outcome;
        });
    }

    private void failBy(Relocation.Wanted wanted, MoveTracker.Outcome outcome) {
        failure = wanted.item() + " stays in " + wanted.source() + ": " + outcome.cause();
    }

    @Override
    public void onBlocked(String obstacle) {
        attempt.hasToWait = true;
        if (!obstacle.equals(ON_ITS_WAY)) {
            attempt.obstacle = Optional.of(obstacle);
        }
    }

    @Override
    public boolean mayChangeHome() {
        return !attempt.hasToWait && !attempt.hasNoData;
    }

    @Override
    public void handOver(Relocation.Wanted wanted, Consumer<String> underName) {
        underName.accept(move.id());
        attempt.hasActed = true;
    }
}
