package io.foreshard.executor.residency;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.core.store.StoreException;
import io.foreshard.executor.customers.CustomerHomes;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.DeferredFailure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/**
 * Performs one round of the moves that policies, evacuations and capacities want. It keeps to the operators' holds and pauses and to its share of the executors'
 * limit, and counts the reasons for which something stays. Thread-safe; calls block.
 */
final class RelocationRunner implements AutoCloseable {

    /** Each changes the home of one customer at a time. */
    private static final int THREADS = 8;

    private final UnaryOperator<Relocation> unlessStopped;

    private final BooleanSupplier continues;
    private final Migrations migrations;
    private final DeferredFailure failure = new DeferredFailure();
    private final AtomicLong steps = new AtomicLong();
    private final Map<String, Long> obstacles = new ConcurrentHashMap<>();
    private final AtomicLong departed = new AtomicLong();
    private final AtomicLong handedOver = new AtomicLong();

    /** Where customers and their items are. Thread-safe; calls block. */
    interface Customers {

        /** Returns the partition in which the customer's future items are created. */
        PartitionId homeOf(String customer);

        /** @param unread gets the failure of each table group that its store cannot serve */
        Set<ItemId> itemsAt(PartitionId source, String customer, Consumer<StoreException> unread);

        /** See {@link CustomerHomes#migratesAsOne}. */
        boolean migratesAsOne(Relocation.Wanted move);

        void handOver(Relocation.Wanted move);
    }

    /** The migrations of one round, as {@link MandatoryMigrations} describes them. Thread-safe. */
    interface Migrations extends AutoCloseable {

        boolean awaitEvents() throws InterruptedException;

        boolean awaitRoom(BooleanSupplier continues) throws InterruptedException;

        void request(Relocation.Wanted move);

        /** Requests the one migration of the keys at a customer's home. */
        void requestKeysAtHome(Relocation.Wanted move);

        void awaitAll(BooleanSupplier continues) throws InterruptedException;

        long moved();

        Map<String, Long> failures();

        @Override
        void close();
    }

    /** @param migrations is closed together with this */
    static RelocationRunner of(Destinations destinations, Migrations migrations, BooleanSupplier continues) {
        return new RelocationRunner(destinations::admit, migrations, continues);
    }

    /** @param unlessStopped applies the operators' present holds and pauses */
    RelocationRunner(UnaryOperator<Relocation> unlessStopped, Migrations migrations, BooleanSupplier continues) {
        this.unlessStopped = unlessStopped;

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
            var _ = request(Optional.of(relocationOf.apply(item)));
            CurrentTask.reportProgress();
        }
        migrations.awaitAll(continues);
    }

    /**
     * Moves customers out of one partition: each with the keys at its home, and then the items that have entries. What
     * a customer has elsewhere stays there. It returns when the migrations have committed or failed.
     *
     * @param relocationOf returns empty for an item that need not leave; the item {@link ItemId#WHOLE_CUSTOMER} stands for the future ones
     * @param meanwhile runs about every second
     */
    void moveCustomers(
            Customers customers,
            PartitionId source,
            List<String> leaving,
            Function<ItemId, Optional<Relocation>> relocationOf,
            Runnable meanwhile)
            throws InterruptedException {
        if (!awaitEvents()) {
            return;
        }
        ExecutorService threads = Executors.newFixedThreadPool(THREADS, DaemonThreads.named("reconciler"));
        try {
            leaving.forEach(customer -> threads.execute(() -> attempt(customers, source, customer, relocationOf)));
            threads.shutdown();
            while (!threads.awaitTermination(1, TimeUnit.SECONDS)) {
                if (steps.getAndSet(0) > 0) {
                    CurrentTask.reportProgress();
                }
                meanwhile.run();
            }
            CurrentTask.reportProgress();
            migrations.awaitAll(continues);
        } finally {
            threads.shutdownNow();
        }
    }

    private void attempt(
            Customers customers,
            PartitionId source,
            String customer,
            Function<ItemId, Optional<Relocation>> relocationOf) {
        try {
            if (migrations.awaitRoom(continues) && move(customers, source, customer, relocationOf)) {
                departed.incrementAndGet();
            }
        } catch (StoreException | ControlPlaneException e) {
            fail(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        steps.incrementAndGet();
    }

    /** Returns whether all of the customer is on its way. */
    private boolean move(
            Customers customers,
            PartitionId source,
            String customer,
            Function<ItemId, Optional<Relocation>> relocationOf)
            throws InterruptedException {
        boolean complete = true;
        if (customers.homeOf(customer).equals(source)) {
            Optional<Relocation.Wanted> ofHome = relocationOf
                    .apply(new ItemId(customer, ItemId.WHOLE_CUSTOMER))
                    .flatMap(this::admit);
            complete = ofHome.isPresent() && changeHome(customers, ofHome.get());
        }
        for (ItemId item : customers.itemsAt(source, customer, this::fail)) {
            complete &= request(relocationOf.apply(item));
            steps.incrementAndGet();
        }
        return complete;
    }

    private boolean awaitEvents() throws InterruptedException {
        boolean follows = migrations.awaitEvents();
        if (!follows) {
            fail(new KafkaException("Kafka does not answer"));
        }
        return follows;
    }

    /** Returns whether that is done or requested. A handover gives every existing key an entry. */
    private boolean changeHome(Customers customers, Relocation.Wanted move) throws InterruptedException {
        if (!customers.migratesAsOne(move)) {
            customers.handOver(move);
            handedOver.incrementAndGet();
        } else if (migrations.awaitRoom(continues)) {
            migrations.requestKeysAtHome(move);
        } else {
            return false;
        }
        return true;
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
        Relocation now = unlessStopped.apply(relocation);
        if (now instanceof Relocation.Blocked blocked) {
            note(blocked.obstacle());
            return Optional.empty();
        }
        return Optional.of((Relocation.Wanted) now);
    }

    private void fail(RuntimeException why) {
        note(String.valueOf(why.getMessage()));
        failure.add(why);
    }

    /** Returns the first failure of a server. It has kept no other customer from moving. */
    Optional<RuntimeException> failure() {
        return failure.get();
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
