package io.foreshard.executor.residency;

import io.foreshard.partitions.etcd.ProtocolLevel;
import io.foreshard.partitions.etcd.Membership;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.placement.OperatorPolicy;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.PartitionStore.Listed;
import io.foreshard.core.store.Role;
import io.foreshard.executor.run.StoreStatus;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.etcd.CustomerMoveRecords;
import io.foreshard.partitions.etcd.EtcdClient;
import io.foreshard.partitions.etcd.MigrationRecords;
import io.foreshard.partitions.etcd.ParkedRecords;
import io.foreshard.partitions.etcd.ShardMap;
import io.foreshard.partitions.residency.Relocations;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.runtime.Ticker;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.RequestTrigger;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a partition that is over its capacity hand customers to others of its region, until it is below the share at which it accepts items again. A
 * customer goes only where it fits. Excluded items and the control group stay. For one thread; blocks.
 */
final class Balancing {

    private static final Logger LOG = LoggerFactory.getLogger(Balancing.class);
    private static final String ID_PREFIX = "balance-";
    private static final int PAGE = 1_000;
    private static final int MAX_CUSTOMERS_PER_ROUND = 5_000;

    /** Longer than the sizes of the stores lag behind. */
    private static final Duration PAUSE = Duration.ofSeconds(20);

    private static final Duration PAUSE_WITHOUT_ROOM = Duration.ofMinutes(2);

    private final Destinations destinations;
    private final EtcdClient etcd;
    private final Supplier<DemandedMigrations> migrations;
    private final BooleanSupplier elected;
    private final Ticker ticker;
    private final PartitionConfiguration partition;
    private final AsyncPartitionStore store;
    private final LimitedLog stuck = LimitedLog.oncePerOutage(LOG);
    private boolean awaitsOldCopies;
    private long dueAtNanos;

    Balancing(
            Destinations destinations,
            EtcdClient etcd,
            Supplier<DemandedMigrations> migrations,
            BooleanSupplier elected,
            Ticker ticker,
            PartitionConfiguration partition) {
        this.destinations = destinations;
        this.etcd = etcd;
        this.migrations = migrations;
        this.elected = elected;
        this.ticker = ticker;
        this.partition = partition;
        this.dueAtNanos = ticker.nanos();
        this.store = Objects.requireNonNull(destinations.stores().byPartition().get(partition.id()));
    }

    /** Takes the next round if one is due. */
    void advance() throws InterruptedException {
        StoreStatus status = destinations.stores().status(partition.id());
        if (!status.reachable() || status.bytes() <= partition.capacityBytes() || ticker.nanos() - dueAtNanos < 0) {
            return;
        }
        dueAtNanos = ticker.nanos() + PAUSE.toNanos();
        // The old copies of the last round count in the size until they are deleted, and for a moment longer.
        boolean awaited = awaitsOldCopies;
        awaitsOldCopies = hasOldCopies();
        if (awaited || awaitsOldCopies || !Membership.allSupport(etcd, ProtocolLevel.CUSTOMER_MOVES)) {
            return;
        }
        long excess = status.bytes() - usable(partition);
        Map<ItemId, PartitionId> plan = plan(excess);
        if (plan.isEmpty()) {
            stuck.warn(
                    "{} is over its capacity, and no other partition of {} can take one of its customers",
                    partition.id(),
                    partition.region());
            dueAtNanos = ticker.nanos() + PAUSE_WITHOUT_ROOM.toNanos();
            return;
        }
        stuck.recovered();
        move(plan);
        awaitsOldCopies = true;
    }

    private long usable(PartitionConfiguration one) {
        return (long)
                (one.capacityBytes() * destinations.configuration().planner().capacityHeadroom());
    }

    private boolean hasOldCopies() {
        // A record that is resumed between the first two reads is found by a second look at the active ones.
        return hasActiveMoves()
                || new ParkedRecords(etcd).anyFrom(partition.id(), id -> id.startsWith(ID_PREFIX))
                || hasActiveMoves();
    }

    private boolean hasActiveMoves() {
        return new MigrationRecords(etcd)
                .list().records().stream()
                        .map(StoredRecord::record)
                        .anyMatch(record -> record.migrationId().startsWith(ID_PREFIX)
                                && record.sourceHome().partition().equals(partition.id()));
    }

    /** The target of each item that is to leave, and of the future items of its customer. */
    private Map<ItemId, PartitionId> plan(long excess) {
        Map<ItemId, PartitionId> plan = new HashMap<>();
        Map<PartitionId, Long> arriving = new HashMap<>();
        Set<String> chosen = new HashSet<>();
        long left = excess;
        String cursor = ItemPage.START;
        do {
            ItemPage page = store.listAll(cursor, PAGE);
            for (String customer : page.items().stream()
                    .filter(Balancing::isOwned)
                    .map(listed -> listed.item().customerId())
                    .distinct()
                    .toList()) {
                if (left <= 0
                        || chosen.size() == MAX_CUSTOMERS_PER_ROUND
                        || !elected.getAsBoolean()
                        || !hasRoom(arriving)) {
                    return plan;
                }
                Map<ItemId, Long> sizes = chosen.contains(customer) ? Map.of() : movable(customer);
                long bytes = sizes.values().stream().mapToLong(Long::longValue).sum();
                Optional<PartitionId> target =
                        sizes.isEmpty() ? Optional.empty() : target(sizes.keySet(), bytes, arriving);
                if (target.isPresent()) {
                    sizes.keySet().forEach(item -> plan.put(item, target.get()));
                    arriving.merge(target.get(), bytes, Long::sum);
                    chosen.add(customer);
                    left -= bytes;
                }
            }
            cursor = page.next();
        } while (!cursor.equals(ItemPage.END));
        return plan;
    }

    private static boolean isOwned(Listed listed) {
        return listed.role() == Role.INHERIT || listed.role() == Role.OWNER;
    }

    /** The bytes of each item that the customer has here; empty if the customer has to stay. */
    private Map<ItemId, Long> movable(String customer) {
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
        boolean stays = destinations.configuration().controlGroup().contains(customer)
                || sizes.keySet().stream()
                        .anyMatch(item -> destinations
                                .policyOf(item)
                                .filter(OperatorPolicy::excluded)
                                .isPresent());
        return stays ? Map.of() : sizes;
    }

    private boolean hasRoom(Map<PartitionId, Long> arriving) {
        return target(Set.of(), 0, arriving).isPresent();
    }

    /** The emptiest partition of the region that accepts all of these items, and would still accept others once they have arrived. */
    private Optional<PartitionId> target(Set<ItemId> items, long bytes, Map<PartitionId, Long> arriving) {
        Relocations now = destinations.relocations();
        Relocations afterwards = new Relocations(now.configuration(), now.controls(), id -> {
            Relocations.Space space = now.spaceIn().apply(id);
            return new Relocations.Space(space.reachable(), space.bytes() + arriving.getOrDefault(id, 0L) + bytes);
        });
        List<PartitionId> able = destinations.configuration().toTopology().partitionsIn(partition.region()).stream()
                .filter(other -> !other.equals(partition.id()))
                .filter(other ->
                        items.stream().allMatch(item -> afterwards.accepts(other, item, destinations.policyOf(item))))
                .toList();
        return afterwards.emptiest(able, new ItemId("any", ItemId.WHOLE_CUSTOMER), Optional.empty());
    }

    private void move(Map<ItemId, PartitionId> plan) throws InterruptedException {
        List<String> customers =
                plan.keySet().stream().map(ItemId::customerId).distinct().toList();
        LOG.info(
                "{} is over its capacity and hands {} customers to other partitions of {}",
                partition.id(),
                customers.size(),
                partition.region());
        var demand = new DemandedMigrations.Demand(
                ID_PREFIX, RequestTrigger.OPERATOR, partition.id() + " is over its capacity");
        try (Departures departures =
                new Departures(destinations, etcd, migrations.get(), partition.id(), demand, elected)) {
            departures.move(customers, item -> Optional.ofNullable(plan.get(item)), () -> {});
            List<String> obstacles = departures.obstacles(1);
            if (!obstacles.isEmpty()) {
                LOG.warn("some customers stay in {}: {}", partition.id(), VisibleText.of(obstacles.get(0)));
            }
        }
    }
}
