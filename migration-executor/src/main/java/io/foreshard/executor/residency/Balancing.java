package io.foreshard.executor.residency;

import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.homes.FollowedGroups;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.migrations.ParkedRecords;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.relocation.CapacityMoves;
import io.foreshard.core.relocation.Targets;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Listed;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.executor.customers.CustomerMover;
import io.foreshard.executor.customers.MoveRound;
import io.foreshard.executor.run.StoreStatus;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.DeferredFailure;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.Ticker;
import io.foreshard.runtime.VisibleText;
import io.foreshard.workflows.residency.RelocationTargets;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches the size of one partition, and has the customers moved that {@link CapacityMoves} selects when it is over its capacity. For one thread; blocks.
 */
final class Balancing {

    private static final Logger LOG = LoggerFactory.getLogger(Balancing.class);
    private static final int PAGE = 1_000;

    private static final Duration PAUSE = Duration.ofSeconds(20);

    private static final Duration PAUSE_WITHOUT_ROOM = Duration.ofMinutes(2);

    private final Destinations destinations;
    private final EtcdClient etcd;
    private final CustomerMover mover;
    private final BooleanSupplier elected;
    private final Ticker ticker;
    private final PartitionConfiguration partition;
    private final AsyncPartitionStore store;
    private final LimitedLog stuck = LimitedLog.oncePerOutage(LOG);
    private final DeferredFailure failure = new DeferredFailure();
    private boolean awaitsOldCopies;
    private long dueAtNanos;

    Balancing(
            Destinations destinations,
            CustomerMover mover,
            BooleanSupplier elected,
            Ticker ticker,
            PartitionConfiguration partition) {
        this.destinations = destinations;
        this.etcd = mover.homes().etcd();
        this.mover = mover;
        this.elected = elected;
        this.ticker = ticker;
        this.partition = partition;
        this.dueAtNanos = ticker.nanos();
        this.store = Objects.requireNonNull(destinations.stores().byPartition().get(partition.id()));
    }

    /** Takes the next round if one is due, and throws the failure of the latest round while the partition needs another. */
    void advance() throws InterruptedException {
        StoreStatus status = destinations.stores().status(partition.id());
        if (!status.reachable() || status.bytes() <= partition.capacityBytes()) {
            failure.clear();
        } else if (ticker.nanos() - dueAtNanos >= 0) {
            failure.clear();
            try {
                relieve();
            } catch (StoreException | KafkaException | ControlPlaneException e) {
                failure.add(e);
            }
        }
        failure.throwIfAny();
    }

    private void relieve() throws InterruptedException {
        dueAtNanos = ticker.nanos() + PAUSE.toNanos();
        // The old copies of the last round count in the size until they are deleted, and for a moment longer.
        boolean awaited = awaitsOldCopies;
        awaitsOldCopies = hasOldCopies();
        if (awaited || awaitsOldCopies) {
            return;
        }
        RelocationTargets measured = measureRegion();
        if (measured.stateOf(partition).bytes() > partition.capacityBytes()) {
            Set<String> unfollowed = new FollowedGroups(etcd)
                    .unfollowedAmong(destinations.configuration().tables().keySet());
            carryOut(plan(measured, unfollowed), unfollowed);
        }
    }

    /** The probes' sizes may be from before the last round, both here and at its targets, so they only say when to look. */
    private RelocationTargets measureRegion() {
        RelocationTargets probed = destinations.relocations();
        Map<PartitionId, RelocationTargets.Space> measured = new HashMap<>();
        destinations.stores().byPartition().forEach((id, other) -> {
            boolean isNear =
                    probed.configuration().partition(id).orElseThrow().region().equals(partition.region());
            if (isNear && probed.spaceIn().apply(id).reachable()) {
                measured.put(
                        id,
                        new RelocationTargets.Space(
                                true,
                                other.measureSize().bytes(),
                                other.lackOfDurability().isPresent()));
            }
        });
        return new RelocationTargets(
                probed.configuration(),
                probed.controls(),
                id -> measured.getOrDefault(id, RelocationTargets.Space.UNREACHABLE));
    }

    private void carryOut(CapacityMoves plan, Set<String> unfollowed) throws InterruptedException {
        if (plan.customers().isEmpty()) {
            stuck.warn(
                    "{} is over its capacity, and no other partition of {} can take one of its customers{}",
                    partition.id(),
                    partition.region(),
                    unfollowed.isEmpty()
                            ? ""
                            : "; those with rows in " + unfollowed + " stay until an application asks for their homes");
            dueAtNanos = ticker.nanos() + PAUSE_WITHOUT_ROOM.toNanos();
            return;
        }
        stuck.recovered();
        move(plan);
        awaitsOldCopies = true;
    }

    private boolean hasOldCopies() {
        // A record that is resumed between the first two reads is found by a second look at the active ones.
        return hasActiveMoves()
                || new ParkedRecords(etcd).anyFrom(partition.id(), Trigger.CAPACITY)
                || hasActiveMoves();
    }

    private boolean hasActiveMoves() {
        return new MigrationRecordStore(etcd)
                .list().records().stream()
                        .map(StoredRecord::record)
                        .anyMatch(record -> Trigger.named(record.origin().trigger()) == Trigger.CAPACITY
                                && record.sourceHome().partition().equals(partition.id()));
    }

    private CapacityMoves plan(RelocationTargets measured, Set<String> unfollowed) {
        CapacityMoves plan = new CapacityMoves(
                measured.stateOf(partition),
                new Targets(measured.chooser(), destinations.policies().of()),
                destinations.configuration().controlGroup(),
                unfollowed);
        String cursor = ItemPage.START;
        do {
            ItemPage page = store.listAll(cursor, PAGE);
            for (String customer : page.items().stream()
                    .filter(Balancing::isOwned)
                    .map(listed -> listed.item().customerId())
                    .distinct()
                    .toList()) {
                if (plan.isComplete() || !elected.getAsBoolean()) {
                    return plan;
                }
                plan.offer(customer, sizesOf(customer));
                CurrentTask.reportProgress();
            }
            cursor = page.next();
        } while (!cursor.equals(ItemPage.END));
        return plan;
    }

    private static boolean isOwned(Listed listed) {
        return listed.role() == Role.INHERIT || listed.role() == Role.OWNER;
    }

    /** Returns the bytes of each item that the customer has here, or nothing if they are too many to be listed. */
    private Map<ItemId, Long> sizesOf(String customer) {
        Map<ItemId, Long> sizes = new HashMap<>();
        for (Listed listed : store.list(customer, Optional.empty(), PartitionStore.MAX_PAGE)) {
            if (isOwned(listed)) {
                sizes.put(listed.item(), listed.bytes());
            }
        }
        if (sizes.size() == PartitionStore.MAX_PAGE) {
            return Map.of();
        }
        if (!sizes.isEmpty()) {
            sizes.put(new ItemId(customer, ItemId.WHOLE_CUSTOMER), 0L);
        }
        Set<String> groups = store.tables().isEmpty()
                ? Set.of()
                : new ShardMap(etcd).rule().orElseThrow().tableGroups().keySet();
        for (String group : groups) {
            ItemId rows = new ItemId(customer, group);
            PartitionStore.Held held = store.inspect(rows);
            if (held.effective().role() == Role.OWNER) {
                held.snapshot()
                        .ifPresent(copy -> sizes.put(
                                rows, copy.value().map(ItemValue::size).orElse(0L)));
            }
        }
        return Collections.unmodifiableMap(sizes);
    }

    private void move(CapacityMoves plan) throws InterruptedException {
        List<String> leaving = plan.customers();
        LOG.info(
                "{} is over its capacity and hands {} customers to other partitions of {}",
                partition.id(),
                leaving.size(),
                partition.region());
        MoveRound round = mover.newRound(elected);
        Departure.Plan planned = (item, customersHome) -> plan.of(item);
        List<Departure> goals = leaving.stream()
                .map(customer ->
                        new Departure(customer, partition.id(), planned, destinations, mover.homes(), round::fail))
                .toList();
        round.run(goals, () -> {});
        round.failure().ifPresent(failure::add);
        for (String obstacle : round.obstacles(1)) {
            LOG.warn("some customers stay in {}: {}", partition.id(), VisibleText.of(obstacle));
        }
    }
}
