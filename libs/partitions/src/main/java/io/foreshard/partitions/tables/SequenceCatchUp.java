package io.foreshard.partitions.tables;

import com.google.common.collect.Maps;
import io.foreshard.core.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Moves sequences past the numbers that rows in any partition have, after a restore has set a sequence back or an import has brought rows. */
public final class SequenceCatchUp {

    /** It keeps the remainder that sets the partition apart. The ALTER keeps other sessions from drawing a number until the transaction ends. */
    private static final String ADVANCE =
            "ALTER SEQUENCE %1$s INCREMENT BY %3$s; SELECT setval(%2$s, n + greatest(0, (%4$s - n) / %3$s + 1) * %3$s) FROM nextval(%2$s) n";

    private SequenceCatchUp() {}

    /** @param above the number above which it continues; empty if it has a range of its own or counts down, so that an operator has to set it */
    public record Outcome(PartitionId partition, String sequence, OptionalLong above) {}

    /**
     * @param behind the partitions whose sequences are advanced
     * @param headroom how many further numbers are skipped
     */
    public static List<Outcome> advance(
            Map<PartitionId, TableGroupInstallation> partitions, Set<PartitionId> behind, long headroom) {
        Map<PartitionId, List<Sequence>> sequences =
                new TreeMap<>(Maps.transformValues(partitions, TableGroupInstallation::sequences));
        Map<String, Long> highest = sequences.values().stream()
                .flatMap(List::stream)
                .collect(Collectors.toMap(Sequence::name, Sequence::highest, Math::max));
        List<Outcome> outcomes = new ArrayList<>();
        Maps.filterKeys(partitions, behind::contains).forEach((id, installation) -> {
            for (Sequence one : sequences.getOrDefault(id, List.of())) {
                OptionalLong above = floor(one, highest.getOrDefault(one.name(), one.highest()), headroom);
                above.ifPresent(floor -> installation.write(
                        ADVANCE.formatted(one.name(), Scripts.literal(one.name()), one.increment(), floor)));
                outcomes.add(new Outcome(id, one.name(), above));
            }
        });
        return outcomes;
    }

    private static OptionalLong floor(Sequence one, long highest, long headroom) {
        boolean isOfOtherRange = one.increment() == 1 && (double) highest - one.last() >= Sequence.SEPARATE_RANGES / 2;
        boolean hasRoom = one.increment() > 0 && highest < one.max() - headroom - one.increment();
        return hasRoom && !isOfOtherRange ? OptionalLong.of(highest + headroom) : OptionalLong.empty();
    }
}
