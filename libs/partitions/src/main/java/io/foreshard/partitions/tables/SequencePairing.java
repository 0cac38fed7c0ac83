package io.foreshard.partitions.tables;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import io.foreshard.core.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The sequences of a group in all partitions, joined into families by the pairs that {@code sequence-rule.sql} finds. For one thread.
 *
 * @param families in the order of their names
 * @param unreadable the sequences that are in no family, because this role cannot see their positions
 */
record SequencePairing(List<SequenceFamily> families, List<Sequence> unreadable) {

    private static final Comparator<Sequence> LEADER_FIRST = Comparator.comparingLong(Sequence::last)
            .thenComparing(Sequence::isUsed)
            .reversed();

    static SequencePairing read(Map<PartitionId, TableGroupInstallation> partitions) {
        Map<PartitionId, Map<String, Sequence>> readable = new LinkedHashMap<>();
        List<Sequence> unreadable = new ArrayList<>();
        partitions.forEach((id, installation) -> {
            Map<String, Sequence> here = installation.sequences();
            readable.put(id, Maps.filterValues(here, Sequence::isReadable));
            here.values().stream().filter(one -> !one.isReadable()).forEach(unreadable::add);
        });
        ListMultimap<Sequence, SequenceRelation> relations = relate(readable, partitions);
        List<Sequence> all = readable.values().stream()
                .flatMap(here -> here.values().stream())
                .toList();
        List<SequenceFamily> families = Multimaps.index(all, one -> relatives(one, relations)).asMap().values().stream()
                .map(members -> family(members, relations, partitions))
                .sorted(Comparator.comparing(SequenceFamily::name))
                .toList();
        return new SequencePairing(families, unreadable);
    }

    private static ListMultimap<Sequence, SequenceRelation> relate(
            Map<PartitionId, Map<String, Sequence>> all, Map<PartitionId, TableGroupInstallation> partitions) {
        ListMultimap<Sequence, SequenceRelation> relations = ArrayListMultimap.create();
        all.forEach((id, here) -> all.forEach((other, there) -> {
            if (!id.equals(other) && !here.isEmpty()) {
                Objects.requireNonNull(partitions.get(id))
                        .read(connection -> SequenceQueries.relate(connection, here, there))
                        .forEach(relation -> relations.put(relation.here(), relation));
            }
        }));
        return relations;
    }

    /** A plan changes one sequence per partition. If the pairs lead to several, only namesakes stay together, and their family is incomplete. */
    private static Set<Sequence> relatives(Sequence one, ListMultimap<Sequence, SequenceRelation> relations) {
        Set<Sequence> found = new HashSet<>();
        collect(one, relations, found);
        if (found.stream().map(Sequence::partition).distinct().count() < found.size()) {
            found.removeIf(other -> !other.name().equals(one.name()));
        }
        return found;
    }

    private static void collect(Sequence one, ListMultimap<Sequence, SequenceRelation> relations, Set<Sequence> found) {
        if (found.add(one)) {
            relations.get(one).forEach(pair -> collect(pair.there(), relations, found));
        }
    }

    private static SequenceFamily family(
            Collection<Sequence> members,
            ListMultimap<Sequence, SequenceRelation> relations,
            Map<PartitionId, TableGroupInstallation> partitions) {
        return new SequenceFamily(
                members.stream().sorted(LEADER_FIRST).toList(),
                members.stream()
                        .flatMap(one -> relations.get(one).stream())
                        .filter(pair -> members.contains(pair.there()))
                        .toList(),
                partitions);
    }
}
