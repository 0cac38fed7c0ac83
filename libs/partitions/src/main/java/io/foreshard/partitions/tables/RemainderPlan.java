package io.foreshard.partitions.tables;

import io.foreshard.core.PartitionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Lets all partitions count in the same steps, each with another remainder. The remainders that are left over are room for further partitions, which
 * then join without a change to the others.
 *
 * @param notesNoBlocks whether the sequence gets the comment that distinguishes this step from the size of a block
 */
record RemainderPlan(SequenceFamily family, long step, long floor, boolean notesNoBlocks) {

    /** @param wantedStep by default the present one if it has room for all partitions, and otherwise what the type of the columns affords */
    static SequenceSeparation of(SequenceFamily family, OptionalInt wantedStep) {
        family.requireOneDirection();
        Sequence leader = family.leader();
        int partitions = family.members().size();
        long ceiling = family.members().stream().mapToLong(Sequence::max).min().orElseThrow();
        SequenceRoom room = SequenceRoom.above(family.highest(leader, ceiling), SequenceRoom.HEADROOM, ceiling);
        long usualStep = leader.step() >= partitions ? leader.step() : room.shares(partitions);
        long step = wantedStep.isPresent() ? wantedStep.getAsInt() : usualStep;
        boolean notesNoBlocks =
                step != SequenceSeparation.DEFAULT_STEP && (wantedStep.isPresent() || !family.mayGiveBlocks());
        return new SequenceSeparation(
                family.name(),
                String.format(
                        Locale.ROOT,
                        "counts in steps of %d from %s %,d",
                        step,
                        leader.ascends() ? "above" : "below",
                        leader.signed(room.floor())),
                Math.max(0, room.size() / step - 2),
                new RemainderPlan(family, step, room.floor(), notesNoBlocks).statements());
    }

    private Map<PartitionId, String> statements() {
        Set<Long> taken = new HashSet<>();
        List<Sequence> changing = new ArrayList<>();
        for (Sequence one : family.members()) {
            if (!canStay(one) || !taken.add(Math.floorMod(one.last(), step))) {
                changing.add(one);
            }
        }
        Map<PartitionId, String> statements = new LinkedHashMap<>();
        long free = 0;
        for (Sequence one : changing) {
            while (!taken.add(free)) {
                free++;
            }
            statements.put(one.partition(), change(one, free));
        }
        return statements;
    }

    /** A partition that counts in other steps may have given any number up to its last one. */
    private boolean canStay(Sequence one) {
        return one.step() == step
                && family.relationsOf(one)
                        .noneMatch(pair -> pair.isCopy()
                                || (pair.there().step() != step && pair.there().last() >= one.last()));
    }

    private String change(Sequence one, long remainder) {
        String change = one.alterStep(step) + " " + one.setPosition(floor, step, Long.toString(one.signed(remainder)));
        if (!notesNoBlocks || one.comment().contains(SequenceRelation.NO_BLOCKS)) {
            return change;
        }
        String comment = (one.comment().isEmpty() ? "" : one.comment() + "; ") + SequenceRelation.NO_BLOCKS;
        return change + " COMMENT ON SEQUENCE %s IS %s;".formatted(one.name(), Scripts.literal(comment));
    }
}
