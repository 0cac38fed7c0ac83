package io.foreshard.workflows.recovery;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.recovery.MapSurvey;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.Discrepancy;
import io.foreshard.core.recovery.MapRecords;
import io.foreshard.core.recovery.RepairEvidence;
import io.foreshard.core.recovery.RepairPlanner;
import io.foreshard.core.recovery.StoreRecords;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.OwnerRecords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Gathers the evidence for a {@link RepairPlanner} while customers move. The stores are read before and after etcd. If both readings agree, all of it held at
 * the moment at which etcd was read. For one thread; calls block.
 */
final class RepairEvidenceReader {

    private final MapSurvey survey;
    private final Map<PartitionId, OwnerRecords> records;
    private final Set<PartitionId> lost;
    private long highestEpoch;

    /** Returns a reader for the keys of all stores, under the present default rule. */
    static RepairEvidenceReader ofKeys(EtcdClient etcd, Map<PartitionId, ? extends AsyncPartitionStore> stores) {
        ShardMap map = new ShardMap(etcd);
        return new RepairEvidenceReader(
                new MapSurvey(etcd, map.rule().orElseThrow(map::noRule), Optional.empty()),
                Maps.transformValues(
                        stores, store -> store.records(Optional.empty()).orElseThrow()),
                Set.of());
    }

    /**
     * @param faulty the evidence of the customers that have a discrepancy
     * @param changing the customers that could not be judged this time
     */
    record Result(List<RepairEvidence> faulty, Set<String> changing) {}

    RepairEvidenceReader(MapSurvey survey, Map<PartitionId, OwnerRecords> records, Set<PartitionId> lost) {
        this.survey = survey;
        this.records = records;
        this.lost = lost;
    }

    /** Returns what is wrong, for a caller that performs none of the corrections. */
    static List<Discrepancy> discrepancies(RepairEvidence evidence) {
        return new RepairPlanner(evidence, Long.MAX_VALUE).discrepancies();
    }

    Result compare(Set<String> customers) {
        // A migration to a lost partition may have left no trace in the other stores.
        Map<String, RepairEvidence> suspects =
                withStores(lost.isEmpty() ? survey.readEntries(customers) : survey.read(customers)).stream()
                        .filter(evidence -> !discrepancies(evidence).isEmpty())
                        .collect(Collectors.toMap(evidence -> evidence.map().customerId(), evidence -> evidence));
        Result result = new Result(new ArrayList<>(), new TreeSet<>());
        for (RepairEvidence evidence : withStores(survey.read(new TreeSet<>(suspects.keySet())))) {
            RepairEvidence before = requireNonNull(suspects.get(evidence.map().customerId()));
            List<Discrepancy> found = discrepancies(evidence);
            if (evidence.map().change() == MapRecords.Change.HANDOVER
                    || evidence.map().change() == MapRecords.Change.RETIREMENT
                    || !found.stream().allMatch(one -> evidence.agreesWith(before, one.subject()))) {
                result.changing().add(evidence.map().customerId());
            } else if (!found.isEmpty()) {
                result.faulty().add(evidence);
            }
        }
        return result;
    }

    /** Reads etcd and then the stores, once. That is enough for customers of whom nothing new can begin. */
    List<RepairEvidence> read(Collection<String> customers) {
        return withStores(survey.read(customers));
    }

    /** Does the same for single keys, whose evidence leaves out the other keys of their customers. */
    Map<ItemId, RepairEvidence> readEach(List<ItemId> keys) {
        Iterator<MapRecords> ofEtcd = survey.readEach(keys).iterator();
        Map<String, Set<ItemId>> named =
                keys.stream().collect(Collectors.groupingBy(ItemId::customerId, Collectors.toSet()));
        Map<PartitionId, Map<String, StoreRecords>> held =
                new TreeMap<>(Maps.transformValues(records, store -> store.readNamed(named)));
        Map<ItemId, RepairEvidence> evidence = new TreeMap<>();
        for (ItemId key : keys) {
            Map<PartitionId, StoreRecords> ofKey = new TreeMap<>(Maps.transformValues(held, store -> {
                StoreRecords all = store.getOrDefault(key.customerId(), StoreRecords.NONE);
                return new StoreRecords(all.customer(), Map.of(key, all.of(key)));
            }));
            evidence.put(key, new RepairEvidence(survey.rule(), ofEtcd.next(), ofKey, lost));
        }
        return evidence;
    }

    private List<RepairEvidence> withStores(List<MapRecords> customers) {
        if (customers.isEmpty()) {
            return List.of();
        }
        Map<PartitionId, Map<String, StoreRecords>> held =
                new TreeMap<>(Maps.transformValues(records, store -> store.read(Corrector.named(customers))));
        highestEpoch = held.values().stream()
                .flatMap(store -> store.values().stream())
                .mapToLong(StoreRecords::highestEpoch)
                .reduce(highestEpoch, Math::max);
        return customers.stream()
                .map(map -> new RepairEvidence(
                        survey.rule(),
                        map,
                        new TreeMap<>(Maps.transformValues(
                                held, store -> store.getOrDefault(map.customerId(), StoreRecords.NONE))),
                        lost))
                .toList();
    }

    /** Returns the highest epoch in the records that were read so far. */
    long highestEpoch() {
        return highestEpoch;
    }
}
