package io.foreshard.workflows.recovery;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import io.foreshard.controlplane.recovery.MapSurvey;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.Discrepancy;
import io.foreshard.core.recovery.MapRecords;
import io.foreshard.core.recovery.RepairEvidence;
import io.foreshard.core.recovery.RepairPlanner;
import io.foreshard.core.recovery.StoreRecords;
import io.foreshard.partitions.OwnerRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
                    || !found.stream().allMatch(one -> evidence.agreesWith(before, one.subject()))) {
                result.changing().add(evidence.map().customerId());
            } else if (!found.isEmpty()) {
                result.faulty().add(evidence);
            }
        }
        return result;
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
