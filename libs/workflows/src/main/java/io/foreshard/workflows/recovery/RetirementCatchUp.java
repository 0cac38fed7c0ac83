package io.foreshard.workflows.recovery;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.homes.RetirementRegister;
import io.foreshard.controlplane.recovery.MapSurvey;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ItemId;
import io.foreshard.core.recovery.MapRecords;
import io.foreshard.core.recovery.MissedRetirements;
import io.foreshard.core.recovery.StoreRecords;
import io.foreshard.core.retirement.RetirementHead;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.RecordRemoval;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.OwnerRecords;
import io.foreshard.runtime.CurrentTask;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Has one store obey the retirements that it has missed, because it was restored or is new. Its horizon shows whether there are any, and only then are all its
 * records compared with the map. For one thread; calls block.
 */
public record RetirementCatchUp(EtcdClient etcd, AsyncPartitionStore store) {
    private static final int MAX_PASSES = 10;

    /** For a store that is in use. */
    public void run() {
        obeyEnded(new RetirementRegister(etcd).head(), /* isClosed= */ false);
    }

    /** For a store that is closed for its audit. It may have lost a freeze on which the open retirement relies. */
    void runDuringAudit() {
        RetirementHead before = new RetirementRegister(etcd).head();
        if (before.equals(RetirementHead.NONE)) {
            return;
        }
        obeyEnded(before, /* isClosed= */ true);
        RetirementHead after = new RetirementDriver(etcd, Map.of(store.id(), store)).repeat();
        if (!after.equals(before)) {
            obeyEnded(after, /* isClosed= */ true);
        }
    }

    private void obeyEnded(RetirementHead head, boolean isClosed) {
        if (head.isKnownTo(store.removal().raiseHorizon(new Horizon(0, 0, head.versionFloor())))) {
            return;
        }
        ShardMap map = new ShardMap(etcd);
        MapSurvey survey = new MapSurvey(etcd, map.rule().orElseThrow(map::noRule), Optional.empty());
        OwnerRecords records = store.records(Optional.empty()).orElseThrow();
        records.forEachPage(page -> {
            Set<String> open = Set.copyOf(page);
            for (int pass = 1; !open.isEmpty(); pass++) {
                if (pass > MAX_PASSES) {
                    throw new StoreException(
                            StoreException.Code.OVERLOADED,
                            "the search for retired keys in partition " + store.id()
                                    + " has met changes, and begins again",
                            null);
                }
                open = pass(survey, records, open, head.completedUpTo(), isClosed);
            }
            CurrentTask.reportProgress();
        });
        var _ = store.removal().raiseHorizon(new Horizon(0, head.completedUpTo(), 0));
    }

    /** Returns the customers that have changed meanwhile. */
    private Set<String> pass(
            MapSurvey survey, OwnerRecords records, Set<String> customers, long upTo, boolean isClosed) {
        List<MapRecords> before = survey.read(customers);
        Map<String, StoreRecords> held = records.read(Corrector.named(before));
        Map<MapRecords, MissedRetirements> suspects = new HashMap<>(Maps.toMap(
                before,
                map -> new MissedRetirements(
                        store.id(),
                        survey.rule(),
                        map,
                        held.getOrDefault(map.customerId(), StoreRecords.NONE),
                        upTo,
                        isClosed)));
        suspects.values().removeIf(missed -> missed.items().isEmpty() && !missed.includesCustomer());
        List<MissedRetirements> confirmed = new ArrayList<>();
        for (MapRecords after : survey.read(customersOf(suspects))) {
            Optional.ofNullable(suspects.remove(after)).ifPresent(confirmed::add);
        }
        forget(confirmed, upTo);
        return customersOf(suspects);
    }

    private static Set<String> customersOf(Map<MapRecords, MissedRetirements> suspects) {
        return suspects.keySet().stream().map(MapRecords::customerId).collect(Collectors.toSet());
    }

    /** A customer's record shows which of its items are retired, so it goes last. */
    private void forget(List<MissedRetirements> confirmed, long upTo) {
        Map<Long, List<ItemId>> byEpoch = new TreeMap<>();
        confirmed.forEach(missed -> missed.items()
                .forEach((item, epoch) -> byEpoch.computeIfAbsent(epoch, first -> new ArrayList<>())
                        .add(item)));
        byEpoch.forEach((epoch, items) -> Lists.partition(items, RecordRemoval.MAX_REMOVED)
                .forEach(page -> store.removal().forgetItems(page, epoch)));
        List<String> customers = confirmed.stream()
                .filter(MissedRetirements::includesCustomer)
                .map(missed -> missed.map().customerId())
                .toList();
        Lists.partition(customers, RecordRemoval.MAX_REMOVED)
                .forEach(page -> store.removal().forgetCustomers(page, upTo));
    }
}
