package io.foreshard.workflows.homes;

import com.google.common.base.Throwables;
import com.google.common.collect.Lists;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.homes.HomeChange;
import io.foreshard.core.homes.HomePhase;
import io.foreshard.core.homes.HomePhase.Stage;
import io.foreshard.core.homes.HomeProtocol;
import io.foreshard.core.homes.HomeSignal;
import io.foreshard.core.homes.Reservation;
import io.foreshard.core.store.StoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Runs {@link HomeProtocol} for customers that come together. The protocol orders the steps of each customer, and this class only chooses which customers
 * take a step together. All of them share the round trips that read, make and end the reservations. To be run once; blocks.
 *
 * <p>A sidecar passes up to 500 new customers at a time.
 */
final class HomeDriver {

    private static final int MAX_CONCURRENT_GROUPS = 8;
    private static final ThreadFactory THREADS = new ThreadFactoryBuilder()
            .setNameFormat("first-homes-%d")
            .setDaemon(true)
            .build();

    private final HomeEffectRunner effects;
    private final List<Customer> customers;
    private final BiConsumer<String, Home> settled;
    private final Queue<StoreException> failures = new ConcurrentLinkedQueue<>();

    /** One thread at a time advances a customer. */
    private static final class Customer {
        HomeChange change;

        Customer(HomeChange change) {
            this.change = change;
        }
    }

    /** @param settled is called on the caller's thread, at most once per customer, with the home that accepts its writes */
    HomeDriver(HomeEffectRunner effects, List<HomeChange> changes, BiConsumer<String, Home> settled) {
        this.effects = effects;
        this.customers = changes.stream().map(Customer::new).toList();
        this.settled = settled;
    }

    /**
     * Returns the changes when all have ended.
     *
     * @throws ControlPlaneException immediately, since further handovers would close homes and then fail too
     * @throws StoreException if a store did not answer, after all others were tried
     */
    List<HomeChange> run() {
        while (customers.stream().anyMatch(customer -> !customer.change.hasEnded())) {
            for (HomePhase phase : HomePhase.of(Stage.RESERVATION)) {
                advanceAndReport(select(customers, phase::equals));
            }
            changeStores(inStage(customers, Stage.TRANSFER));
            advanceAndReport(inStage(customers, Stage.PUBLICATION));
            if (!failures.isEmpty()) {
                throw failures.element();
            }
        }
        return changesOf(customers);
    }

    /**
     * Customers without items share their calls if they have the same two stores. Such groups run concurrently, so a slow store keeps no customer of another one
     * closed. Handovers run one after the other, so that none stays closed for longer than it would alone.
     */
    private void changeStores(List<Customer> reserved) {
        Map<List<PartitionId>, List<Customer>> byStores = new HashMap<>();
        List<Customer> handovers = new ArrayList<>();
        for (Customer customer : reserved) {
            Reservation reservation = customer.change.reservation();
            if (reservation.handover().isPresent()) {
                handovers.add(customer);
            } else {
                List<PartitionId> stores = List.of(
                        reservation.present().partition(), reservation.next().partition());
                byStores.computeIfAbsent(stores, both -> new ArrayList<>()).add(customer);
            }
        }
        transferConcurrently(byStores.values().stream()
                .flatMap(same -> Lists.partition(same, CustomerAssignments.MAX_CUSTOMERS).stream())
                .toList());
        handovers.forEach(customer -> transfer(List.of(customer)));
    }

    private void transferConcurrently(List<List<Customer>> groups) {
        if (groups.size() <= 1) {
            groups.forEach(this::transfer);
            return;
        }
        List<Callable<Object>> tasks = groups.stream()
                .map(group -> Executors.callable(() -> transfer(group)))
                .toList();
        ExecutorService threads = Executors.newFixedThreadPool(MAX_CONCURRENT_GROUPS, THREADS);
        try {
            for (Future<Object> task : threads.invokeAll(tasks)) {
                task.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(StoreException.Code.OUTCOME_UNKNOWN, "interrupted while assigning customers", e);
        } catch (ExecutionException e) {
            Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
            throw new IllegalStateException(e);
        } finally {
            threads.shutdown();
        }
    }

    private void transfer(List<Customer> group) {
        try {
            effects.requireNextHome(group.get(0).change.reservation());
            for (List<Customer> left = group; !left.isEmpty(); left = inStage(left, Stage.TRANSFER)) {
                advance(select(left, left.get(0).change.phase()::equals));
            }
        } catch (StoreException e) {
            failures.add(e);
        }
    }

    /** A home that has opened accepts writes even if etcd fails before the map names it. */
    private void advanceAndReport(List<Customer> together) {
        try {
            advance(together);
        } finally {
            for (HomeChange change : changesOf(together)) {
                change.home().ifPresent(home -> settled.accept(change.customerId(), home));
            }
        }
    }

    private void advance(List<Customer> together) {
        if (together.isEmpty()) {
            return;
        }
        List<HomeSignal> answers = effects.perform(changesOf(together));
        for (int i = 0; i < together.size(); i++) {
            Customer customer = together.get(i);
            customer.change = HomeProtocol.DEFAULT.step(customer.change, answers.get(i));
        }
    }

    private static List<Customer> inStage(List<Customer> all, Stage stage) {
        return select(all, phase -> phase.stage() == stage);
    }

    private static List<Customer> select(List<Customer> all, Predicate<HomePhase> phases) {
        return all.stream()
                .filter(customer -> phases.test(customer.change.phase()))
                .toList();
    }

    private static List<HomeChange> changesOf(List<Customer> all) {
        return all.stream().map(customer -> customer.change).toList();
    }
}
