package io.foreshard.executor.customers;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.migrations.CustomerMoveRecords.Move;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.TimeScale;
import io.foreshard.core.migration.CompatibleTexts;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.relocation.CustomerSteps;
import io.foreshard.core.relocation.Targets;
import io.foreshard.core.store.StoreException;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.moves.OutcomeRules;
import io.foreshard.workflows.residency.MoveRequests;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves one customer by the steps that {@link CustomerSteps} decides on. The keys at its home take one migration, and
 * each item with a home of its own takes another. What is left to do is read from the map and the stores, so a successor can continue.
 * It does not know which items have arrived before, and may bring one again that the planner has taken back.
 *
 * <p>{@link #advance} blocks, and one thread at a time may call it. Any thread may call {@link #onEvent}.
 */
final class CustomerMove {

    /** The requests of a customer share one partition of the topic, where they would delay those of other customers. */
    private static final int MAX_REQUESTED = 64;

    private static final Duration ITEM_DEADLINE = Duration.ofMinutes(5);

    /** After this time without an answer the items are looked at again, since an event may have been lost. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(500);

    private final Move move;
    private final Servers servers;
    private final InstantSource clock;
    private final CustomerSteps steps;
    private final MoveRequests requests;

    private final Deque<Map.Entry<ItemId, Home>> toRequest = new ArrayDeque<>();
    private final Map<String, ItemId> requested = new ConcurrentHashMap<>();
    private final Set<ItemId> arrived = ConcurrentHashMap.newKeySet();

    /** These items were outside the target when this executor first looked. */
    private @Nullable Set<ItemId> firstItems;

    private boolean requestsKeysAtHome;

    private volatile @Nullable String failure;
    private volatile Instant lastAnswer = Instant.EPOCH;
    private volatile Instant notBefore = Instant.MIN;
    private volatile boolean ended;

    /** What the move of one customer asks of etcd, the stores and Kafka. The results of the reports complete when Kafka has them. */
    interface Servers {

        /** Returns where the customer's future items are created. */
        Home home();

        /**
         * @param withInherited whether the keys are included that have no entry of their own
         * @param unread gets the reason for each table group that its store refuses, in which the customer may have rows
         */
        Map<ItemId, Home> items(boolean withInherited, Consumer<String> unread);

        boolean hasKeys(Home home);

        /** See {@link CustomerHomes#migratesAsOne}. */
        boolean migratesAsOne(Home home);

        List<MigrationRecord> migrations();

        boolean isCleanUpBlocked(MigrationRecord migration);

        /** Returns why the customer must not leave this home now. */
        Optional<String> obstacleToLeaving(Home home);

        void handOver();

        /** Does not block. A request that Kafka does not take is repeated like one without an answer. */
        void request(MigrationRequest request);

        CompletableFuture<Void> reportMoved(Home home);

        CompletableFuture<Void> reportNoData();

        CompletableFuture<Void> reportStopped(String why);

        void removeRecord();
    }

    CustomerMove(Move move, Servers servers, Targets targets, TimeScale timeScale, InstantSource clock) {
        this.move = move;
        this.servers = servers;
        this.clock = clock;
        this.steps = new CustomerSteps(
                Trigger.named(move.trigger()), move.source(), move.target(), move.deadline(), targets);
        this.requests = new MoveRequests(timeScale, clock, ITEM_DEADLINE);
    }

    String id() {
        return move.id();
    }

    void onEvent(MigrationEvent event) {
        if (hasBroughtItem(event)) {
            arrived.add(new ItemId(event.getCustomerId(), event.getItemId()));
        }
        ItemId item = requested.get(event.getMigrationId());
        if (item == null) {
            return;
        }
        lastAnswer = clock.instant();
        switch (event.getOutcome()) {
            case REFUSED, ABORTED, DROPPED -> {
                if (!OutcomeRules.isOvertaken(event.getCause())) {
                    failure = item + " stays in " + event.getSourcePartition() + ": " + event.getCause()
                            + (event.getDetail().isEmpty() ? "" : " (" + event.getDetail() + ")");
                }
                notBefore = clock.instant().plus(PAUSE);
                requested.remove(event.getMigrationId());
            }
            case MOVED, PENDING -> {
                if (OutcomeRules.hasArrived(event)) {
                    requested.remove(event.getMigrationId());
                }
            }
        }
    }

    /** Returns whether the event says that a request of this move has succeeded, including one that was given up after a silence. */
    private boolean hasBroughtItem(MigrationEvent event) {
        return OutcomeRules.hasArrived(event)
                && move.id().equals(event.getGroup())
                && !move.id().equals(event.getMigrationId());
    }

    boolean isDue() {
        return !ended && !clock.instant().isBefore(notBefore);
    }

    /** Ends the move once the migrations that it has requested are over. */
    void fail(String why) {
        failure = why;
        notBefore = clock.instant().plus(PAUSE);
    }

    /** Takes the next step. If a server fails, this throws its exception, and a later call tries again. */
    void advance() {
        Instant now = clock.instant();
        try {
            if (!requested.isEmpty() && now.isAfter(lastAnswer.plus(MAX_SILENCE))) {
                requested.clear();
                toRequest.clear();
            }
            if (requested.isEmpty() && (toRequest.isEmpty() || failure != null)) {
                decide();
            }
            requestItems();
        } catch (StoreException | ControlPlaneException e) {
            waitOrFail(String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private void decide() {
        String why = failure;
        if (why != null) {
            end(servers.reportStopped(why));
            return;
        }
        Home home = servers.home();
        List<String> unread = new ArrayList<>();
        boolean isAsOne = servers.migratesAsOne(home);
        Map<ItemId, Home> all = servers.items(!isAsOne, unread::add);
        if (steps.isPointless(all.keySet()) && !servers.hasKeys(home)) {
            end(unread.isEmpty() ? servers.reportNoData() : servers.reportStopped(String.join("; ", unread)));
            return;
        }
        Map<ItemId, Home> left = steps.withoutArrived(steps.itemsLeft(all), arrived);
        Set<ItemId> first = firstItems == null ? Set.copyOf(left.keySet()) : firstItems;
        firstItems = first;
        CustomerSteps.Step step = steps.next(home.partition(), left, first);
        requestsKeysAtHome = step instanceof CustomerSteps.ChangeHome;
        if (step instanceof CustomerSteps.MoveItems due) {
            plan(due.items());
        } else if (step instanceof CustomerSteps.ChangeHome) {
            Runnable migrate = () -> plan(Map.of(new ItemId(move.customerId(), ItemId.WHOLE_CUSTOMER), home));
            servers.obstacleToLeaving(home).ifPresentOrElse(this::waitOrFail, isAsOne ? migrate : servers::handOver);
        } else {
            end(servers.reportMoved(home));
        }
    }

    /** An item that has another migration is waited for, without requests that would only be refused. */
    private void plan(Map<ItemId, Home> left) {
        Map<ItemId, MigrationRecord> others = new HashMap<>();
        servers.migrations().forEach(other -> others.put(other.item(), other));
        Optional<String> obstacle = Optional.empty();
        for (Map.Entry<ItemId, Home> one : left.entrySet()) {
            MigrationRecord other = others.get(one.getKey());
            if (other == null || steps.givesWay(other, isCleanUpBlocked(other), clock.instant())) {
                toRequest.add(one);
                continue;
            }
            String why = "migration " + other.migrationId() + " of " + other.item() + " is in state " + other.state();
            if (!steps.isHelpedBy(other)) {
                obstacle = Optional.of(why);
            }
        }
        if (toRequest.isEmpty()) {
            notBefore = clock.instant().plus(PAUSE);
            obstacle.ifPresent(this::waitOrFail);
        }
    }

    private boolean isCleanUpBlocked(MigrationRecord other) {
        return other.state() == MigrationState.COOLDOWN && servers.isCleanUpBlocked(other);
    }

    private void waitOrFail(String obstacle) {
        Instant now = clock.instant();
        notBefore = now.plus(PAUSE);
        if (failure == null && now.isAfter(move.deadline())) {
            failure = obstacle;
        }
    }

    private void requestItems() {
        while (failure == null && !toRequest.isEmpty() && requested.size() < MAX_REQUESTED) {
            Map.Entry<ItemId, Home> one = toRequest.remove();
            MigrationRequest request = request(one.getKey(), one.getValue());
            requested.put(request.getId(), one.getKey());
            lastAnswer = clock.instant();
            servers.request(request);
        }
    }

    private MigrationRequest request(ItemId item, Home home) {
        return requests.of(steps.trigger(), item, home, steps.targetOf(item).orElseThrow(), move.reason())
                .setId(move.id() + CompatibleTexts.PART_SEPARATOR + UUID.randomUUID())
                .setGroup(move.id())
                .setPartOfCustomerMove(true)
                .setKeysAtHome(requestsKeysAtHome)
                .build();
    }

    /** The end is published first: once the record is gone, no executor would do it. */
    private void end(CompletableFuture<Void> published) {
        try {
            published.join();
        } catch (CompletionException e) {
            notBefore = clock.instant().plus(PAUSE);
            throw e;
        }
        servers.removeRecord();
        ended = true;
    }
}
