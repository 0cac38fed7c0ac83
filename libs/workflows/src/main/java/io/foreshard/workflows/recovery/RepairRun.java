package io.foreshard.workflows.recovery;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.homes.EvacuationRegister;
import io.foreshard.controlplane.recovery.MapSurvey;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.controlplane.recovery.StoreRollbacks;
import io.foreshard.controlplane.shardmap.EpochFloor;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Topology;
import io.foreshard.core.recovery.Correction;
import io.foreshard.core.recovery.Discrepancy;
import io.foreshard.core.recovery.KnownStores;
import io.foreshard.core.recovery.RepairPlanner;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.core.recovery.StoreVerdict;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.OwnerRecords;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.workflows.evacuation.RuleHandover;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the shard map with all stores, and repairs both. The caller takes the steps in the order in which they stand here. Everything can be repeated after a
 * crash, and the services may run meanwhile. For one thread; calls block.
 *
 * <p>A run holds 500 customers in memory at a time, with the records of all their keys.
 *
 * <p>It reads the stores before and after etcd, and judges a customer only if both readings agree. It may pass over a customer who moves into a store that
 * it has already listed.
 */
public final class RepairRun {

    /** Stores may also have obeyed attempts of which no record is left. */
    private static final long LATER_ATTEMPTS = 1_000_000;

    private static final int THREADS = 8;

    private final EtcdClient etcd;
    private final ShardMap map;
    private final Topology topology;
    private final Map<PartitionId, AsyncPartitionStore> stores;
    private final Map<PartitionId, Examination> examinations = new TreeMap<>();
    private final Set<PartitionId> lost;
    private final DefaultRule rule;
    private final DefaultRule nextRule;
    private long highestEpoch;

    /**
     * Examines the stores, and changes nothing.
     *
     * @param stores all partitions but the lost ones; the caller closes them
     * @param accepted the partitions whose store an operator has replaced on purpose
     * @throws StoreException if a store does not answer, or is not the one that etcd knows
     */
    public RepairRun(
            ForeshardConfiguration configuration,
            EtcdClient etcd,
            Map<PartitionId, AsyncPartitionStore> stores,
            Set<PartitionId> lost,
            Set<PartitionId> accepted) {
        this.etcd = etcd;
        this.map = new ShardMap(etcd);
        this.topology = configuration.toTopology();
        this.stores = new TreeMap<>(stores);
        this.lost = Set.copyOf(lost);
        this.stores.forEach(
                (id, store) -> examine(configuration.partition(id).orElseThrow(), store, accepted.contains(id)));
        this.rule = RuleHandover.newestOpen(Stream.concat(
                                map.rule().stream(),
                                stores.values().stream().flatMap(store -> store.heldRule().stream()))
                        .toList())
                .orElseThrow(map::noRule);
        this.nextRule = withoutLost();
        if (deployments().size() > 1 && accepted.isEmpty()) {
            throw refused("the stores belong to different deployments; correct the addresses");
        }
    }

    private void examine(PartitionConfiguration partition, AsyncPartitionStore store, boolean isAccepted) {
        Examination examination = Examination.of(etcd, partition, store);
        if (!isAccepted || examination.verdict() == StoreVerdict.OTHER_PARTITION) {
            examination.requireUsable();
        }
        if (examination.proof().partition().isEmpty()) {
            throw refused("partition " + partition.id() + " is not initialized; run foreshard init");
        }
        examinations.put(partition.id(), examination);
        Horizon horizon = store.removal().raiseHorizon(Horizon.NONE);
        highestEpoch = Longs.max(highestEpoch, examination.proof().epoch(), horizon.moves(), horizon.homes());
    }

    /** The rule's hash moves only the customers of the partitions that leave it. */
    private DefaultRule withoutLost() {
        Set<PartitionId> named = new TreeSet<>(rule.partitions());
        named.addAll(rule.tableGroups().values());
        named.removeIf(partition -> stores.containsKey(partition) || lost.contains(partition));
        if (!named.isEmpty()) {
            throw refused("the default rule names " + named
                    + ", which the configuration lacks; add it, or give it up with --lost");
        }
        List<PartitionId> left =
                rule.partitions().stream().filter(stores::containsKey).toList();
        return new DefaultRule(left.isEmpty() ? stores.keySet() : left, rule.epoch())
                .withTableGroups(Maps.transformEntries(
                        rule.tableGroups(), (group, home) -> homeOfGroup(requireNonNull(group), requireNonNull(home))));
    }

    private PartitionId homeOfGroup(String group, PartitionId present) {
        Set<PartitionId> installed = records(Optional.of(group)).keySet();
        return installed.stream()
                .filter(partition -> partition.equals(present) || lost.contains(present))
                .findFirst()
                .orElseThrow(() -> refused("the table group " + group
                        + " is missing where its customers start; run foreshard tables install " + group));
    }

    public Set<String> tableGroups() {
        return rule.tableGroups().keySet();
    }

    /** Returns whether etcd is older than the stores. */
    public boolean isEtcdBehind() {
        return map.rule().filter(held -> held.epoch() >= rule.epoch()).isEmpty()
                || examinations.values().stream().anyMatch(one -> one.verdict() == StoreVerdict.AHEAD_OF_ETCD);
    }

    /** Returns the stores that are known to have gone back, whether a service has noticed that or not. */
    public Map<PartitionId, StoreRollbacks.Rollback> rollbacks() {
        Map<PartitionId, StoreRollbacks.Rollback> all = new TreeMap<>();
        examinations.forEach((id, examination) -> new StoreRollbacks(etcd)
                .of(id)
                .or(() -> Optional.of(examination.rollback(Instant.now(), false))
                        .filter(own -> examination.verdict() == StoreVerdict.BEHIND
                                || examination.refusal().isPresent()))
                .ifPresent(rollback -> all.put(id, rollback)));
        return all;
    }

    /** Reports every discrepancy, and changes nothing. */
    public void compare(RepairListener listener) {
        walk(Set.of(), listener);
    }

    /** Repairs these kinds of discrepancy, and reports the others. It must follow {@link #compare}, which has found the highest epoch of the stores. */
    public void repair(Set<Discrepancy.Kind> kinds, RepairListener listener) {
        if (isEtcdBehind() || highestEpoch >= new EpochFloor(etcd).next()) {
            raiseEpochs();
        }
        var _ = map.restoreRule(rule);
        for (PartitionId partition : lost) {
            var unusedRegister = new StoreRegister(etcd).update(known -> known.givingUp(partition));
            new EvacuationRegister(etcd).abandon(partition);
        }
        new RetirementDriver(etcd, stores, lost).finish();
        // The comparison would take a record that was retired for one whose entry the map has lost.
        stores.values().forEach(store -> new RetirementCatchUp(etcd, store).run());
        walk(kinds, listener);
    }

    /** Makes all epochs to come higher than those that the stores have obeyed. */
    public void raiseEpochs() {
        EpochFloor floor = new EpochFloor(etcd);
        var _ = floor.raise(Math.max(highestEpoch, floor.next()) + LATER_ATTEMPTS);
    }

    private void walk(Set<Discrepancy.Kind> repairs, RepairListener listener) {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS, DaemonThreads.named("reconcile"));
        try {
            for (MapSurvey survey : MapSurvey.all(etcd, nextRule)) {
                Map<PartitionId, OwnerRecords> records = records(survey.group());
                RepairEvidenceReader evidenceReader = new RepairEvidenceReader(survey, records, lost);
                PageRepair pages = new PageRepair(
                        evidenceReader, () -> Corrector.of(etcd, stores, records), repairs, this::isPaused, threads);
                walk(new CustomerWalk(survey, records), pages, listener);
                highestEpoch = Math.max(highestEpoch, evidenceReader.highestEpoch());
            }
        } finally {
            var _ = threads.shutdownNow();
        }
    }

    private void walk(CustomerWalk customers, PageRepair repair, RepairListener listener) {
        String subject = customers.survey().group().orElse(ItemId.WHOLE_CUSTOMER);
        Consumer<Set<String>> visit = page -> {
            repair.run(page, listener)
                    .forEach(customer -> listener.remains(
                            RepairPlanner.changing(new ItemId(customer, subject), nextRule), Optional.empty()));
            listener.compared(customers.survey().group(), page.size());
        };
        // The next rule would give a second home to any customer that this repair has left out.
        if (!lost.isEmpty() && !repair.repairs().isEmpty()) {
            customers.forEachPageWithRepeats(visit);
        } else {
            customers.forEachPage(visit);
        }
    }

    private boolean isPaused(Correction.Delete deletion) {
        return new ControlKeys(etcd)
                .read()
                .isPaused(
                        deletion.item(),
                        topology.regionOf(deletion.store()).orElseThrow(),
                        topology.regionOf(deletion.home().partition()).orElseThrow());
    }

    private Map<PartitionId, OwnerRecords> records(Optional<String> group) {
        Map<PartitionId, OwnerRecords> records = new TreeMap<>();
        stores.forEach((id, store) -> store.records(group).ifPresent(found -> records.put(id, found)));
        return records;
    }

    /** Takes the lost partitions out of the default rule, and gives every store that rule. Every customer must have one home by now. */
    public void spreadRule() {
        DefaultRule present = map.rule().orElseThrow(map::noRule);
        if (lost.stream().anyMatch(present::names)) {
            if (!present.partitions().equals(rule.partitions())
                    || !present.tableGroups().equals(rule.tableGroups())) {
                throw changedMeanwhile("the default rule");
            }
            present = map.changeRule(new DefaultRule(nextRule.partitions(), present.epoch(), nextRule.tableGroups()))
                    .orElseThrow(() -> changedMeanwhile("the default rule"));
        }
        for (AsyncPartitionStore store : stores.values()) {
            store.initialize(present);
            present.tableGroups()
                    .forEach((group, home) -> store.tables()
                            .ifPresent(tables -> lost.forEach(former -> tables.redirect(group, former, home))));
        }
    }

    /** Records in etcd that its map is as recent as the stores, so that executors renew the stamps again. */
    public KnownStores confirmEtcd() {
        String ofStores = deployments().stream()
                .findFirst()
                .orElseGet(() -> UUID.randomUUID().toString());
        return new StoreRegister(etcd)
                .update(known ->
                        known.issuing(known.issued() == 0 ? ofStores : known.deployment(), map.currentEpoch()));
    }

    /** Declares that the stores, as they were examined, agree with the map. */
    public void confirmStores() {
        KnownStores issuer = confirmEtcd();
        examinations.forEach((id, examination) -> {
            AsyncPartitionStore store = requireNonNull(stores.get(id));
            if (examination.stamp(store, issuer, Instant.now())) {
                var _ = new StoreRegister(etcd).update(known -> known.with(id, examination.entryAt(issuer.issued())));
            } else if (!hasLaterStamp(store, examination, issuer)) {
                throw changedMeanwhile("the server of partition " + id);
            }
            new StoreRollbacks(etcd).forget(id);
        });
        lost.forEach(new StoreRollbacks(etcd)::forget);
    }

    /** An executor may have been faster. */
    private static boolean hasLaterStamp(AsyncPartitionStore store, Examination examination, KnownStores issuer) {
        StoreProof now = store.stamps().prove();
        return now.server().equals(examination.proof().server()) && now.epoch() >= issuer.issued();
    }

    private Set<String> deployments() {
        return examinations.values().stream()
                .flatMap(one -> one.proof().stamp().stream())
                .map(StoreStamp::deployment)
                .collect(Collectors.toSet());
    }

    private static StoreException changedMeanwhile(String what) {
        return refused(what + " has changed meanwhile; run the command again");
    }

    private static StoreException refused(String why) {
        return new StoreException(StoreException.Code.BROKEN, why, null);
    }
}
