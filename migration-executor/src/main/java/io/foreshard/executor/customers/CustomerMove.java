package io.foreshard.executor.customers;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.migrations.CleanUpObstacles;
import io.foreshard.controlplane.migrations.CustomerMoveRecords;
import io.foreshard.controlplane.migrations.CustomerMoveRecords.Move;
import io.foreshard.controlplane.migrations.MigrationRecords;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.relocation.CustomerSteps;
import io.foreshard.core.store.StoreException;
import io.foreshard.executor.publish.MigrationReporter;
import io.foreshard.executor.publish.Outbox;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.RecordKeys;
import io.foreshard.schemas.codec.Topic;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves one customer by the steps that {@link CustomerSteps} decides on. Each item is an ordinary migration with
 * its own request, so limits, pauses and policies apply to it. What is left to do is read from the map and the stores, so a successor needs no state.
 *
 * <p>{@link #advance} blocks, and one thread at a time may call it. Any thread may call {@link #onEvent}.
 */
final class CustomerMove {

    private static final Logger LOG = LoggerFactory.getLogger(CustomerMove.class);

    /** The requests of a customer share one partition of the topic, where they would delay those of other customers. */
    private static final int MAX_REQUESTED = 64;

    private static final Duration ITEM_DEADLINE = Duration.ofMinutes(5);

    /** After this time without an answer the items are looked at again, since an event may have been lost. */
    private static final Duration MAX_SILENCE = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(500);

    /** These refusals mean that another migration of the item came first. */
    private static final Set<String> OVERTAKEN = Set.of("MIGRATION_IN_PROGRESS", "MAP_CHANGED");

    private final Move move;
    private final CustomerHomes homes;
    private final Outbox outbox;
    private final MigrationReporter reporter;
    private final CustomerSteps steps;
    private final MoveRequests requests;
    private final RecordCodec<MigrationRequest> codec = RecordCodec.of(MigrationRequest.class);
    private final Deque<Map.Entry<ItemId, Home>> toRequest = new ArrayDeque<>();
    private final Map<String, ItemId> requested = new ConcurrentHashMap<>();

    /** These items were outside the target when this executor first looked. */
    private @Nullable Set<ItemId> firstItems;

    private volatile @Nullable String failure;
    private volatile Instant lastAnswer = Instant.now();
    private volatile Instant notBefore = Instant.MIN;
    private volatile boolean ended;

    CustomerMove(Move move, CustomerHomes homes, Outbox outbox, MigrationReporter reporter) {
        this.move = move;
        this.homes = homes;
        this.outbox = outbox;
        this.reporter = reporter;
        this.steps = new CustomerSteps(
                Trigger.named(move.trigger()), move.source(), move.target(), move.deadline(), homes.targets());
        this.requests = new MoveRequests(homes.configuration().timeScale(), InstantSource.system(), ITEM_DEADLINE);
    }

    String id() {
        return move.id();
    }

    void onEvent(MigrationEvent event) {
        ItemId item = requested.get(event.getMigrationId());
        if (item == null) {
            return;
        }
        lastAnswer = Instant.now();
        switch (event.getState()) {
            case REFUSED, ABORTING, ABORTED -> {
                if (!OVERTAKEN.contains(event.getCause())) {
                    failure = item + " stays in " + event.getSourcePartition() + ": " + event.getCause()
                            + (event.getDetail().isEmpty() ? "" : " (" + event.getDetail() + ")");
                }
                notBefore = Instant.now().plus(PAUSE);
                requested.remove(event.getMigrationId());
            }
            case COOLDOWN, CLEANING, DONE -> requested.remove(event.getMigrationId());
            default -> {}
        }
    }

    boolean isDue() {
        return !ended && !Instant.now().isBefore(notBefore);
    }

    /** Ends the move once the migrations that it has requested are over. */
    void fail(String why) {
        failure = why;
        notBefore = Instant.now().plus(PAUSE);
    }

    /** Takes the next step. A step that a server does not answer is tried again at the next call. */
    void advance() {
        Instant now = Instant.now();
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
            LOG.debug("migration {} waits", VisibleText.of(move.id()), e);
            waitOrFail(String.valueOf(e.getMessage()));
        }
    }

    private void decide() {
        String why = failure;
        if (why != null) {
            end(reporter.customerStopped(move, why));
            return;
        }
        Home home = homes.map().homeOfCustomer(move.customerId());
        List<String> unread = new ArrayList<>();
        Map<ItemId, Home> all = items(unread::add);
        if (steps.isPointless(all.keySet())) {
            end(
                    unread.isEmpty()
                            ? reporter.customerHasNoData(move)
                            : reporter.customerStopped(move, String.join("; ", unread)));
            return;
        }
        Map<ItemId, Home> left = steps.itemsLeft(all);
        Set<ItemId> first = firstItems == null ? Set.copyOf(left.keySet()) : firstItems;
        firstItems = first;
        CustomerSteps.Step step = steps.next(home.partition(), left, first);
        if (step instanceof CustomerSteps.MoveItems due) {
            plan(due.items());
        } else if (step instanceof CustomerSteps.HandOver) {
            homes.obstacle(move.customerId(), home.partition(), move.target())
                    .ifPresentOrElse(
                            this::waitOrFail, () -> homes.handOver(move.customerId(), move.target(), move.id()));
        } else {
            end(reporter.customerMoved(move, home));
        }
    }

    /** @param unread gets the reason for each table group that its store refuses, in which the customer may have rows */
    private Map<ItemId, Home> items(Consumer<String> unread) {
        Map<ItemId, Home> items = homes.items().values(move.customerId());
        items.putAll(homes.items().rows(move.customerId(), (rows, why) -> {
            LOG.warn("{} is left out: {}", VisibleText.of(rows), why.getMessage());
            unread.accept(rows + " could not be read: " + why.getMessage());
        }));
        return items;
    }

    /** An item that has another migration is waited for, without requests that would only be refused. */
    private void plan(Map<ItemId, Home> left) {
        Map<ItemId, MigrationRecord> others = new HashMap<>();
        new MigrationRecords(homes.etcd())
                .ofCustomer(move.customerId())
                .forEach(stored -> others.put(stored.record().item(), stored.record()));
        Optional<String> obstacle = Optional.empty();
        for (Map.Entry<ItemId, Home> one : left.entrySet()) {
            MigrationRecord other = others.get(one.getKey());
            if (other == null || steps.givesWay(other, isCleanUpBlocked(other), Instant.now())) {
                toRequest.add(one);
                continue;
            }
            String why = "migration " + other.migrationId() + " of " + other.item() + " is in state " + other.state();
            if (!steps.isHelpedBy(other)) {
                obstacle = Optional.of(why);
            }
        }
        if (toRequest.isEmpty()) {
            notBefore = Instant.now().plus(PAUSE);
            obstacle.ifPresent(this::waitOrFail);
        }
    }

    private boolean isCleanUpBlocked(MigrationRecord other) {
        return other.state() == MigrationState.COOLDOWN
                && new CleanUpObstacles(homes.etcd()).get(other).isPresent();
    }

    private void waitOrFail(String obstacle) {
        Instant now = Instant.now();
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
            lastAnswer = Instant.now();
            // A request that Kafka does not take is repeated like one without an answer.
            var unused = outbox.send(
                    Topic.MIGRATION_REQUESTS, RecordKeys.ofCustomer(move.customerId()), codec.encode(request));
        }
    }

    private MigrationRequest request(ItemId item, Home home) {
        return requests.of(steps.trigger(), item, home, steps.targetOf(item).orElseThrow(), move.reason())
                .setId(move.id() + "/" + UUID.randomUUID())
                .setGroup(move.id())
                .build();
    }

    /** The end is published first: once the record is gone, no executor would do it. */
    private void end(CompletableFuture<Void> published) {
        try {
            published.join();
        } catch (CompletionException e) {
            LOG.debug("the end of migration {} is not published yet", VisibleText.of(move.id()), e);
            notBefore = Instant.now().plus(PAUSE);
            return;
        }
        new CustomerMoveRecords(homes.etcd()).remove(move);
        ended = true;
    }
}
