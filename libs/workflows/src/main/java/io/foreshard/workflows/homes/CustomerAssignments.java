package io.foreshard.workflows.homes;

import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.homes.ErasureRegister;
import io.foreshard.controlplane.homes.Reservations;
import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.homes.HomeChange;
import io.foreshard.core.homes.HomeGoal;
import io.foreshard.core.homes.HomePhase;
import io.foreshard.core.homes.HomeProtocol;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Changes where a customer's items are created. Each method stands for one {@link HomeGoal}: {@link HomeProtocol} decides the steps, and {@link HomeDriver}
 * performs them.
 *
 * <p>Every step may be repeated, and by any process: several that do it concurrently end at the same home, and what a crash has left
 * behind is continued. Thread-safe; calls block.
 */
public final class CustomerAssignments {

    /** The most customers of one {@link #assignNew}. */
    public static final int MAX_CUSTOMERS = 500;

    private final Reservations reservations;
    private final HomeEffectRunner effects;
    private final ErasureRegister erasures;

    /** @param stores all partitions; they stay the caller's to close */
    public CustomerAssignments(EtcdClient client, Map<PartitionId, ? extends PartitionStore> stores) {
        this.reservations = new Reservations(client);
        this.erasures = new ErasureRegister(client);
        this.effects = new HomeEffectRunner(reservations, stores);
    }

    /**
     * Gives the customer a home that is allowed, unless the present one is. An assignment that is under way is completed first, whatever its
     * target.
     *
     * @param known the home that has answered for a new item of the customer; the map may know an older one only, if etcd was restored
     * @param wanted the next home, if one is needed
     * @return where the customer's items are created from now on; empty if the customer has data, so that items have to be migrated instead
     * @throws ControlPlaneException if etcd does not do it
     * @throws StoreException if one of the two stores does not answer; call again
     */
    public Optional<Home> assign(String customerId, Home known, PartitionId wanted, Predicate<PartitionId> isAllowed) {
        return reach(customerId, new HomeGoal.AllowedHome(known, wanted, isAllowed));
    }

    /**
     * Makes a partition the home of the customer's future items. The items that exist stay where they are. An assignment that is under way is completed
     * first, whatever its target.
     *
     * @param name of the move, for the customer's entry in the map
     * @return the customer's home from now on
     * @throws ControlPlaneException if etcd does not do it, or names a home that denies it
     * @throws StoreException if one of the two stores does not answer; call again
     */
    public Home handOver(String customerId, PartitionId target, String name) {
        return reach(customerId, new HomeGoal.Handover(target, name)).orElseThrow();
    }

    /**
     * Where a customer is to be handed over to.
     *
     * @param name of the move, for the customer's entry in the map
     */
    public record Destination(PartitionId partition, String name) {}

    /**
     * Does the same as {@link #handOver} for several customers, which share their transactions in etcd. The stores hand them over one after the other, so that
     * none stays closed for longer than it would alone.
     *
     * @param done is called for each customer that has its new home
     * @throws StoreException if a store did not answer
     */
    public void handOverAll(Map<String, Destination> wanted, Consumer<String> done) {
        List<HomeChange> changes = begin(wanted, to -> new HomeGoal.Handover(to.partition(), to.name()));
        List<HomeChange> ended = run(changes, (customerId, home) -> {
            Destination to = Objects.requireNonNull(wanted.get(customerId));
            if (home.partition().equals(to.partition())) {
                done.accept(customerId);
            }
        });
        ended.forEach(CustomerAssignments::requireUncontended);
    }

    /**
     * Gives new customers their first homes, with three round trips to etcd and two to the stores for all of them. A customer that has a home
     * of its own by now, or is getting one from another process, keeps that one.
     *
     * @param wanted by customer, at most {@link #MAX_CUSTOMERS}. The home by the rule must have answered for each of them: a map that was restored from a
     *     backup may have lost a customer that the stores know
     * @param settled is called with a customer and its home once that home accepts writes, even if etcd fails before the map names it
     * @throws ControlPlaneException if etcd does not do it
     * @throws StoreException if a store did not answer, after all others were tried
     */
    public void assignNew(Map<String, PartitionId> wanted, BiConsumer<String, Home> settled) {
        var _ = run(begin(wanted, HomeGoal.FirstHome::new), settled);
    }

    /**
     * Returns customers without data to their homes by the default rule. Those that have data by now, or cannot return at present, stay.
     *
     * @throws StoreException if a store did not answer, after all others were tried
     */
    public void returnToRule(Map<String, HomeGoal.RuleHome> wanted) {
        var _ = run(begin(wanted, goal -> goal), (customerId, home) -> {});
    }

    /**
     * Completes what other processes have begun and not ended. It leaves out customers that are closed for an erasure, which may itself be waiting for
     * the caller.
     *
     * @throws StoreException if a store did not answer, after all others were tried
     */
    public void completeAll() {
        completeAll(reservations.customers());
    }

    void completeAll(List<String> customerIds) {
        Set<String> closed = customerIds.isEmpty() ? Set.of() : erasures.closedCustomers();
        List<HomeChange> changes = customerIds.stream()
                .filter(customerId -> !closed.contains(customerId))
                .map(customerId -> HomeChange.begin(customerId, new HomeGoal.Completion()))
                .toList();
        var _ = run(changes, (customerId, home) -> {});
    }

    private Optional<Home> reach(String customerId, HomeGoal goal) {
        HomeChange ended = run(List.of(HomeChange.begin(customerId, goal)), (id, home) -> {})
                .get(0);
        requireUncontended(ended);
        return ended.home();
    }

    private static <T> List<HomeChange> begin(Map<String, T> wanted, Function<T, HomeGoal> goal) {
        return wanted.entrySet().stream()
                .map(one -> HomeChange.begin(one.getKey(), goal.apply(one.getValue())))
                .toList();
    }

    private List<HomeChange> run(List<HomeChange> changes, BiConsumer<String, Home> settled) {
        return new HomeDriver(effects, changes, settled).run();
    }

    private static void requireUncontended(HomeChange change) {
        if (change.phase() == HomePhase.CONTENDED) {
            throw new ControlPlaneException(
                    ControlPlaneException.Code.OVERLOADED,
                    "the home of customer " + change.customerId() + " was changed by others all the time; try again"
                            + " (if etcd was restored from a backup, run foreshard map restore)");
        }
    }
}
