package io.foreshard.workflows.evacuation;

import com.google.common.collect.Maps;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.homes.EvacuationRegister;
import io.foreshard.controlplane.homes.RetirementRegister;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.homes.RuleChange;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.retirement.RetirementHead;
import io.foreshard.core.store.MoveMarker;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.AsyncPartitionStore.CustomerPage;
import io.foreshard.partitions.TableCustomers;
import io.foreshard.runtime.CurrentTask;
import io.foreshard.workflows.homes.CustomerAssignments;
import io.foreshard.workflows.recovery.RetirementDriver;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Takes a partition out of the default rule, so that no customer starts there any more. No existing item changes its owner.
 *
 * <p>A store that has no record of a customer goes by the rule. So before the rule names an heir, the heir must have a record of every customer that
 * the partition has ever known, or it would create that customer's items a second time. The customers who live in the partition need a record of their
 * own there, and an entry in the map. The list is final only when the partition is closed for new customers, so it is copied twice: once while the
 * partition is open, and again after it has closed. Only customers that are new since the first pass wait meanwhile.
 *
 * <p>A store is closed for items by a rule of its own, which names no real partition. That rule's epoch lies in the future, so the store also refuses
 * to assign a customer that it does not know. The next rule raises all epochs beyond it.
 *
 * <p>Every step may be repeated, also by another process. For one thread; blocks.
 *
 * <p>The target of an aborted move refuses the customer, so the default rule must never send it there. Customers of a table group therefore count as known
 * while they are being migrated, even without rows. Once the partition refuses new customers, it shows nothing to move for a customer that it has not
 * known.
 */
public final class RuleHandover {

    /** The only partition of the rule that a closed store holds. A sidecar that is sent there asks the shard map instead. */
    public static final PartitionId NOWHERE = new PartitionId("closed-for-handover");

    /** How far in the future the closing epoch lies. The handover starts again if etcd uses up half of these revisions meanwhile. */
    private static final long EPOCH_MARGIN = 10_000_000;

    private static final int PAGE = 1_000;

    private final EtcdClient etcd;
    private final ShardMap map;
    private final EvacuationRegister evacuations;
    private final Map<PartitionId, ? extends AsyncPartitionStore> stores;
    private final PartitionId leaving;
    private final BooleanSupplier continues;

    /**
     * @param stores all partitions; the caller closes them
     * @param continues is asked before each page, and stops the handover if it returns false
     */
    public RuleHandover(
            EtcdClient etcd,
            Map<PartitionId, ? extends AsyncPartitionStore> stores,
            PartitionId leaving,
            BooleanSupplier continues) {
        this.etcd = etcd;
        this.map = new ShardMap(etcd);
        this.evacuations = new EvacuationRegister(etcd);
        this.stores = stores;
        this.leaving = leaving;
        this.continues = continues;
    }

    /** Returns the newest of the rules that stores hold, but not one that only closes its own store. */
    public static Optional<DefaultRule> newestOpen(Collection<DefaultRule> held) {
        return held.stream().filter(rule -> !rule.names(NOWHERE)).max(Comparator.comparingLong(DefaultRule::epoch));
    }

    /**
     * Takes all remaining steps of the handover.
     *
     * @param successor returns the rule that is to follow the present one; it may change only the homes that are in the leaving partition
     * @throws StoreException if a store does not take a step, or another change has come in between; call again
     * @throws ControlPlaneException if etcd fails; call again
     */
    public void perform(UnaryOperator<DefaultRule> successor) {
        DefaultRule rule = map.rule().orElseThrow();
        if (rule.names(leaving)) {
            replace(new RuleChange(leaving, rule, successor.apply(rule)));
        }
        if (evacuations.handovers().contains(leaving)) {
            open(map.rule().orElseThrow());
            evacuations.endHandover(leaving);
        }
    }

    private void replace(RuleChange change) {
        DefaultRule rule = change.present();
        DefaultRule next = change.next();
        Map<String, PartitionId> heirs = change.heirsOfGroups();
        requireInstalled(heirs);
        Stream.concat(Stream.of(leaving), next.partitions().stream())
                .forEach(partition -> store(partition).initialize(rule));
        Beginning since = beginning();
        if (!evacuations.handovers().contains(leaving)) {
            // A closed store takes no records, so two partitions that are closed at once would wait for each other.
            require(evacuations.handovers().isEmpty(), "another partition is leaving it");
            copyRecords(change, since);
            evacuations.beginHandover(leaving);
        }
        long closedAt = map.currentEpoch() + EPOCH_MARGIN;
        require(map.rule().equals(Optional.of(rule)), "the default rule was changed meanwhile");
        heirs.forEach((group, heir) -> tables(leaving).close(group, heir));
        if (change.affectsItems()) {
            store(leaving).initialize(new DefaultRule(List.of(NOWHERE), closedAt).withTableGroups(rule.tableGroups()));
        }
        copyRecords(change, since);
        // An assignment that the partition has obeyed must reach its next home before the rule can name that home.
        new CustomerAssignments(etcd, stores).completeAll();
        require(map.currentEpoch() < closedAt - EPOCH_MARGIN / 2, "it has taken too long");
        require(
                evacuations.changeRule(next, 2 * EPOCH_MARGIN, since.head()),
                "the default rule was changed meanwhile, or customers were retired");
    }

    /** A retirement removes the very records that are copied here, so the copying counts only if none has begun since. */
    private record Beginning(RetirementHead head, long epoch) {}

    private Beginning beginning() {
        new RetirementDriver(etcd, stores).finish();
        long epoch = map.currentEpoch();
        RetirementHead head = new RetirementRegister(etcd).head();
        require(!head.isOpen(), "keys are being retired");
        return new Beginning(head, Math.max(epoch, head.epoch() + 1));
    }

    private void requireInstalled(Map<String, PartitionId> heirs) {
        require(!stores.containsKey(NOWHERE), "no partition may have the name " + NOWHERE);
        heirs.forEach((group, heir) -> require(
                tables(heir).home(group).equals(Optional.of(leaving)),
                "run foreshard tables install " + group + " for " + heir));
    }

    private void copyRecords(RuleChange change, Beginning since) {
        DefaultRule rule = change.present();
        change.heirsOfGroups().forEach((group, heir) -> {
            tables(leaving).addRecords(group, migratingCustomers(group));
            tables(leaving).pin(group, rule.epoch(), page -> copyRows(rule, group, heir, page));
        });
        if (!change.affectsItems()) {
            return;
        }
        // Once the store is closed, the closing epoch keeps an assignment that it has refused from succeeding later.
        Home here = new Home(leaving, store(leaving).heldRule().orElseThrow().epoch());
        String cursor = ItemPage.START;
        do {
            require(continues.getAsBoolean(), "this process has stopped");
            CustomerPage page = store(leaving).listCustomers(cursor, PAGE);
            Map<String, Home> byRule = page.customers().stream()
                    .filter(change::affects)
                    .collect(Collectors.toMap(customer -> customer, customer -> here));
            copyHomes(atRest(store(leaving).noteHomes(byRule, here.epoch(), since.epoch())), change, since);
            cursor = page.next();
            CurrentTask.reportProgress();
        } while (!cursor.equals(ItemPage.END));
    }

    /**
     * A customer whose last row was deleted during its migration may have left no trace in the partition. It needs an entry in the map all the same, because
     * an abort leaves the target refusing it, and the target may be the heir.
     */
    private List<String> migratingCustomers(String group) {
        MigrationRecordStore.Listing active = new MigrationRecordStore(etcd).list();
        require(active.unreadable().isEmpty(), String.join("; ", active.unreadable()));
        return active.records().stream()
                .map(StoredRecord::record)
                .filter(migration -> migration.sourceHome().partition().equals(leaving))
                .map(MigrationRecord::item)
                .filter(item -> item.itemId().equals(group))
                .map(ItemId::customerId)
                .toList();
    }

    private void copyHomes(Map<String, Home> homes, RuleChange change, Beginning since) {
        change.redirections(homes)
                .forEach((heir, redirections) -> atRest(
                        store(heir).noteHomes(redirections, change.present().epoch(), since.epoch())));
        evacuations.addCustomers(Maps.filterValues(homes, home -> leaving.equals(home.partition())), since.head());
    }

    /** The abort of a customer's migration restores the record from before it, which may be none. */
    private Map<String, Home> atRest(Map<String, Home> noted) {
        noted.forEach((customerId, home) ->
                require(MoveMarker.of(Optional.of(home)).isEmpty(), "customer " + customerId + " is being moved"));
        return noted;
    }

    private void copyRows(DefaultRule rule, String group, PartitionId heir, Map<String, OptionalLong> customers) {
        require(continues.getAsBoolean(), "this process has stopped");
        CurrentTask.reportProgress();
        tables(heir).disown(group, customers.keySet(), new Home(leaving, rule.epoch()));
        Map<Long, List<ItemId>> byEpoch = new HashMap<>();
        customers.forEach((customer, epoch) -> {
            if (epoch.isPresent() && ItemId.violation(customer, group).isEmpty()) {
                byEpoch.computeIfAbsent(epoch.getAsLong(), first -> new ArrayList<>())
                        .add(new ItemId(customer, group));
            }
        });
        byEpoch.forEach((epoch, items) -> map.add(items, new Home(leaving, epoch)));
    }

    /** A store that does not answer must not keep the heirs closed, so its failure is thrown last. */
    private void open(DefaultRule rule) {
        Optional<StoreException> failure = Optional.empty();
        for (AsyncPartitionStore store : stores.values()) {
            try {
                store.initialize(rule);
                store.tables()
                        .ifPresent(tables ->
                                rule.tableGroups().forEach((group, home) -> tables.redirect(group, leaving, home)));
            } catch (StoreException e) {
                failure = Optional.of(e);
            }
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private AsyncPartitionStore store(PartitionId id) {
        return Optional.<AsyncPartitionStore>ofNullable(stores.get(id))
                .orElseThrow(() -> stopped(id + " is not in the configuration"));
    }

    private TableCustomers tables(PartitionId id) {
        return store(id).tables().orElseThrow(() -> stopped(id + " cannot hold tables"));
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            throw stopped(otherwise);
        }
    }

    private StoreException stopped(String why) {
        return new StoreException(
                StoreException.Code.OVERLOADED, leaving + " is still in the default rule: " + why, null);
    }
}
