package io.foreshard.executor.residency;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.controlplane.shardmap.ShardMapChange;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.workflows.homes.CustomerAssignments;
import io.foreshard.workflows.homes.CustomerItems;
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
 * Performs one round of the moves that policies, evacuations and capacities want. It keeps to the operators' holds and pauses and to its share of the executors'
 * limit, and counts the reasons for which something stays. Thread-safe; calls block.
 */
final class Reconciler implements AutoCloseable {

    /** Each changes the home of one customer at a time. */
    private static final int THREADS = 8;

    private final Destinations destinations;
    private final EtcdClient etcd;
    private final ShardMap map;
    private final BooleanSupplier continues;
    private final DemandedMigrations migrations;
    private final Map<String, Long> obstacles = new ConcurrentHashMap<>();
    private final AtomicLong departed = new AtomicLong();
    private final AtomicLong handedOver = new AtomicLong();

    /** @param migrations is closed together with this */
    Reconciler(Destinations destinations, EtcdClient etcd, DemandedMigrations migrations, BooleanSupplier continues) {
        this.destinations = destinations;
        this.etcd = etcd;
        this.map = new ShardMap(etcd);
        this.continues = continues;
        this.migrations = migrations;
    }

    /**
     * Moves single items, and returns when their migrations have committed or failed.
     *
     * @param relocationOf is asked just before each request, because a round can take minutes
     */
    <T> void moveItems(List<T> items, Function<T, Relocation> relocationOf) throws InterruptedException {
        if (!awaitEvents()) {
            return;
        }
        for (T item : items) {
            boolean unused = request(Optional.of(relocationOf.apply(item)));
        }
        migrations.awaitAll(continues);
    }

    /**
     * Moves customers out of one partition: first the home of their future items, which gives every existing item an entry in the map, and then these items. What
     * a customer has elsewhere stays there. It returns when the migrations have committed or failed.
     *
     * @param relocationOf returns empty for an item that need not leave; the item {@link ItemId#WHOLE_CUSTOMER} stands for the future ones
     * @param meanwhile runs about every second
     */
    void moveCustomers(
            PartitionId source,
            List<String> customers,
            Function<ItemId, Optional<Relocation>> relocationOf,
            Runnable meanwhile)
            throws InterruptedException {
        if (!awaitEvents()) {
            return;
        }
        ExecutorService threads = Executors.newFixedThreadPool(THREADS, DaemonThreads.named("reconciler"));
        try {
            customers.forEach(customer -> threads.execute(() -> attempt(source, customer, relocationOf)));
            threads.shutdown();
            while (!threads.awaitTermination(1, TimeUnit.SECONDS)) {
                meanwhile.run();
            }
            migrations.awaitAll(continues);
        } finally {
            threads.shutdownNow();
        }
    }

    private void attempt(PartitionId source, String customer, Function<ItemId, Optional<Relocation>> relocationOf) {
        try {
            if (migrations.awaitRoom(continues) && move(source, customer, relocationOf)) {
                departed.incrementAndGet();
            }
        } catch (StoreException | ControlPlaneException e) {
            note(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether all of the customer is on its way. */
    private boolean move(PartitionId source, String customer, Function<ItemId, Optional<Relocation>> relocationOf)
            throws InterruptedException {
        boolean complete = true;
        if (map.homeOfCustomer(customer).partition().equals(source)) {
            Optional<Relocation.Wanted> handover = relocationOf
                    .apply(new ItemId(customer, ItemId.WHOLE_CUSTOMER))
                    .flatMap(this::admit);
            handover.ifPresent(this::handOver);
            complete = handover.isPresent();
        }
        for (ItemId item : itemsAt(source, customer)) {
            complete &= request(relocationOf.apply(item));
        }
        return complete;
    }

    /** The rows of a table group have no entry while they are in the partition that was adopted. */
    private Set<ItemId> itemsAt(PartitionId source, String customer) {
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

    private boolean awaitEvents() throws InterruptedException {
        boolean follows = migrations.awaitEvents();
        if (!follows) {
            note("Kafka does not answer");
        }
        return follows;
    }

    private void handOver(Relocation.Wanted move) {
        String id = move.trigger().idPrefix() + move.source();
        Home unused = new CustomerAssignments(etcd, destinations.stores().byPartition())
                .handOver(move.item().customerId(), move.target(), id);
        handedOver.incrementAndGet();
    }

    /** Returns whether a migration was requested. */
    private boolean request(Optional<Relocation> relocation) throws InterruptedException {
        Optional<Relocation.Wanted> move = relocation.flatMap(this::admit);
        if (move.isEmpty() || !migrations.awaitRoom(continues)) {
            return false;
        }
        migrations.request(move.get());
        return true;
    }

    /** Returns the move if it can be made now, and otherwise counts its obstacle. */
    private Optional<Relocation.Wanted> admit(Relocation relocation) {
        Relocation now = destinations.relocations().unlessStopped(relocation);
        if (now instanceof Relocation.Blocked blocked) {
            note(blocked.obstacle());
            return Optional.empty();
        }
        return Optional.of((Relocation.Wanted) now);
    }

    /** Counts a reason for which something stays. */
    private void note(String obstacle) {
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
