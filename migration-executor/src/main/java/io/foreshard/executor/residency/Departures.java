package io.foreshard.executor.residency;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.etcd.ControlPlaneException;
import io.foreshard.partitions.etcd.CustomerAssignments;
import io.foreshard.partitions.etcd.CustomerItems;
import io.foreshard.partitions.etcd.EtcdClient;
import io.foreshard.partitions.etcd.ShardMap;
import io.foreshard.partitions.etcd.ShardMapChange;
import io.foreshard.runtime.DaemonThreads;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Moves customers out of one partition: first the home of their future items, which gives every existing item an entry in the map, and then these items.
 * What a customer has elsewhere stays there. Thread-safe; calls block.
 */
final class Departures implements AutoCloseable {

    /** Each changes the home of one customer at a time. */
    private static final int THREADS = 8;

    private final Destinations destinations;
    private final EtcdClient etcd;
    private final ShardMap map;
    private final PartitionId source;
    private final DemandedMigrations.Demand demand;
    private final BooleanSupplier continues;
    private final DemandedMigrations migrations;
    private final Map<String, Long> obstacles = new ConcurrentHashMap<>();
    private final AtomicLong departed = new AtomicLong();
    private final AtomicLong handedOver = new AtomicLong();

    /** @param migrations is closed together with this */
    Departures(
            Destinations destinations,
            EtcdClient etcd,
            DemandedMigrations migrations,
            PartitionId source,
            DemandedMigrations.Demand demand,
            BooleanSupplier continues) {
        this.destinations = destinations;
        this.etcd = etcd;
        this.map = new ShardMap(etcd);
        this.source = source;
        this.demand = demand;
        this.continues = continues;
        this.migrations = migrations;
    }

    /**
     * Returns when the migrations have committed or failed.
     *
     * @param targetOf where an item goes, or empty if it stays; the item {@link ItemId#WHOLE_CUSTOMER} stands for the future ones
     * @param meanwhile runs about every second
     */
    void move(List<String> customers, Function<ItemId, Optional<PartitionId>> targetOf, Runnable meanwhile)
            throws InterruptedException {
        if (!migrations.awaitEvents()) {
            note("Kafka does not answer");
            return;
        }
        ExecutorService threads = Executors.newFixedThreadPool(THREADS, DaemonThreads.named("departures"));
        try {
            customers.forEach(customer -> threads.execute(() -> attempt(customer, targetOf)));
            threads.shutdown();
            while (!threads.awaitTermination(1, TimeUnit.SECONDS)) {
                meanwhile.run();
            }
            migrations.awaitAll(continues);
        } finally {
            threads.shutdownNow();
        }
    }

    private void attempt(String customer, Function<ItemId, Optional<PartitionId>> targetOf) {
        try {
            if (migrations.awaitRoom(continues) && move(customer, targetOf)) {
                departed.incrementAndGet();
            }
        } catch (StoreException | ControlPlaneException e) {
            note(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether all of the customer is on its way. */
    private boolean move(String customer, Function<ItemId, Optional<PartitionId>> targetOf)
            throws InterruptedException {
        boolean complete = true;
        if (map.homeOfCustomer(customer).partition().equals(source)) {
            Optional<PartitionId> target = target(new ItemId(customer, ItemId.WHOLE_CUSTOMER), targetOf);
            complete = target.isPresent();
            if (target.isPresent()) {
                Home unused = new CustomerAssignments(
                                etcd, destinations.stores().byPartition())
                        .handOver(customer, target.get(), demand.idPrefix() + source);
                handedOver.incrementAndGet();
            }
        }
        for (ItemId item : itemsAtSource(customer)) {
            Optional<PartitionId> target = target(item, targetOf);
            if (target.isPresent() && migrations.awaitRoom(continues)) {
                migrations.request(item, source, target.get(), demand);
            } else {
                complete = false;
            }
        }
        return complete;
    }

    /** The rows of a table group have no entry while they are in the partition that was adopted. */
    private Set<ItemId> itemsAtSource(String customer) {
        CustomerItems items = new CustomerItems(
                map,
                id -> Objects.requireNonNull(destinations.stores().byPartition().get(id)));
        Set<ItemId> found = new TreeSet<>();
        for (ShardMapChange.OfItem one : items.map().items(customer)) {
            one.entry()
                    .filter(entry -> entry.home().partition().equals(source))
                    .ifPresent(entry -> found.add(one.item()));
        }
        if (items.map().rule().orElseThrow().tableGroups().containsValue(source)) {
            items.rows(customer, (rows, why) -> note(String.valueOf(why.getMessage())))
                    .forEach((rows, home) -> {
                        if (home.partition().equals(source)) {
                            found.add(rows);
                        }
                    });
        }
        return found;
    }

    private Optional<PartitionId> target(ItemId item, Function<ItemId, Optional<PartitionId>> targetOf) {
        Optional<PartitionId> target = targetOf.apply(item);
        if (target.isPresent() && destinations.isBlocked(item, source, target.get())) {
            note("an operator has paused or held migrations");
            return Optional.empty();
        }
        return target;
    }

    /** Counts a reason for which something stays. */
    void note(String obstacle) {
        obstacles.merge(obstacle, 1L, Long::sum);
    }

    /** The customers of which everything was requested. */
    long departed() {
        return departed.get();
    }

    boolean hasMovedAnything() {
        return migrations.moved() + handedOver.get() > 0;
    }

    /** The most frequent reasons for which something has stayed, each with its count. */
    List<String> obstacles(int limit) {
        return Stream.concat(obstacles.entrySet().stream(), migrations.failures().entrySet().stream())
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed().thenComparing(Map.Entry::getKey))
                .limit(limit)
                .map(one -> one.getKey() + " (" + one.getValue() + ")")
                .toList();
    }

    @Override
    public void close() {
        migrations.close();
    }
}
