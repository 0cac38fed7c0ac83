package io.foreshard.partitions.tables;

import io.foreshard.core.PartitionId;
import io.foreshard.partitions.tables.Sequence.IdColumn;
import io.foreshard.partitions.tables.SequenceRelation.Parting;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Moves sequences past the numbers that rows in any partition have, after a restore has set a sequence back or an import has brought rows. Each keeps
 * its remainder, and stays before the numbers of other partitions.
 */
public final class SequenceCatchUp {

    /** A column that the sequence only may fill can hold ids from elsewhere, such as random ones. Ids that are further ahead are taken for those. */
    private static final long MAX_GUESSED_LEAP = 10_000_000_000L;

    private SequenceCatchUp() {}

    public enum Safety {
        /** It gives no id that a row has. */
        ADVANCED,
        /** It is advanced, but another partition can give the same ids. */
        OVERLAPPING,
        /** It has a range of its own, and no index shows which of its numbers the rows have. */
        UNVERIFIED,
        /** It is unchanged, because its range or its type ends there. */
        EXHAUSTED,
        /** It is unchanged, because this role cannot see its position. */
        UNREADABLE
    }

    /** @param after the number after which it has to continue, or 0 if it is unreadable */
    public record Outcome(PartitionId partition, String sequence, Safety safety, long after, boolean ascends) {}

    /**
     * @param behind the partitions whose sequences are advanced
     * @param headroom how many further numbers are skipped, unless numbers are scarce
     */
    public static List<Outcome> advance(
            Map<PartitionId, TableGroupInstallation> partitions, Set<PartitionId> behind, long headroom) {
        List<Outcome> outcomes = new ArrayList<>();
        SequencePairing pairing = SequencePairing.read(partitions);
        for (Sequence one : pairing.unreadable()) {
            if (behind.contains(one.partition())) {
                outcomes.add(new Outcome(one.partition(), one.name(), Safety.UNREADABLE, 0, true));
            }
        }
        for (SequenceFamily family : pairing.families()) {
            for (Sequence one : family.members()) {
                if (behind.contains(one.partition())) {
                    outcomes.add(advanceOne(family, one, headroom));
                }
            }
        }
        outcomes.sort(Comparator.comparing(Outcome::partition));
        return outcomes;
    }

    private static Outcome advanceOne(SequenceFamily family, Sequence one, long headroom) {
        SequenceRoom room = room(family, one, headroom);
        if (room.size() / one.step() < 2) {
            return new Outcome(one.partition(), one.name(), Safety.EXHAUSTED, one.signed(room.floor()), one.ascends());
        }
        family.partitionOf(one).write(one.advancePast(room.floor()));
        return new Outcome(one.partition(), one.name(), safety(family, one), one.signed(room.floor()), one.ascends());
    }

    /** Sequences that only their positions keep apart stay apart, as long as the rows show a gap between them. */
    private static SequenceRoom room(SequenceFamily family, Sequence one, long headroom) {
        long end = family.end(one);
        long boundary = family.relationsOf(one)
                .filter(pair -> !pair.presumesRemainders() || family.givesBlocks())
                .flatMapToLong(pair -> pair.boundary().stream())
                .reduce(end, Math::min);
        SequenceRoom apart = SequenceRoom.above(highest(family, one, boundary), headroom, boundary);
        return boundary == end || apart.size() >= SequenceRoom.HEADROOM
                ? apart
                : SequenceRoom.above(highest(family, one, end), headroom, end);
    }

    private static long highest(SequenceFamily family, Sequence one, long upTo) {
        long known = family.highest(one, upTo);
        if (!searchesGuessedColumns(family, one)) {
            return known;
        }
        long leap = Math.min(MAX_GUESSED_LEAP, new SequenceRoom(known, upTo).size() / 2);
        return Math.max(
                known, family.highestId(one, known + leap, IdColumn::isGuess).orElse(known));
    }

    /** The positions of other partitions do not show how far such a sequence has counted, so only the rows can. */
    private static boolean searchesGuessedColumns(SequenceFamily family, Sequence one) {
        return family.mayGiveBlocks() || (family.givesSingleEntityIds() && family.hasOwnRange(one));
    }

    private static Safety safety(SequenceFamily family, Sequence one) {
        if (!family.hasOwnRange(one) && family.overlaps()) {
            return Safety.OVERLAPPING;
        }
        if (!family.hasOwnRange(one) && !family.has(Parting.UNPROVEN_RANGES)) {
            return Safety.ADVANCED;
        }
        boolean wasSearched = family.members().stream()
                .allMatch(member -> member.columns().stream()
                        .anyMatch(column ->
                                column.isSearchable() && (!column.isGuess() || searchesGuessedColumns(family, one))));
        return wasSearched ? Safety.ADVANCED : Safety.UNVERIFIED;
    }
}
