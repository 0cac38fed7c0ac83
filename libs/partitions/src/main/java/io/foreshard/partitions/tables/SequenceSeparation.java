package io.foreshard.partitions.tables;

import io.foreshard.core.PartitionId;
import io.foreshard.partitions.tables.SequenceRelation.Parting;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.Stream;

/**
 * A change that gives partitions numbers of their own from one sequence. Remainders are preferred, because a customer's ids then keep growing across
 * moves. Ranges serve where the step has to stay. The changes of a plan are applied in order, and an interrupted plan can be made again. Immutable.
 *
 * <p>A sequence that may give blocks gets ranges even if its remainders already differ, provided that recent rows show blocks of ids, or that it counts in
 * steps of 50, fills no column and was not separated before.
 *
 * @param effect what the sequence does afterwards, in words that follow its name
 * @param numbersLeft how many ids each changed partition can give afterwards; the change must not be applied if there are none
 * @param statements for each partition that has to change, in order; those of one partition belong into one transaction
 */
public record SequenceSeparation(
        String sequence, String effect, long numbersLeft, Map<PartitionId, String> statements) {

    public static final int DEFAULT_STEP = 16;

    /** A greater step is not taken for the work of an earlier separation unless two partitions show it. */
    private static final int MAX_PRESUMED_STEP = 2 * DEFAULT_STEP;

    /**
     * Plans the separation of each sequence of a group that can give an id twice.
     *
     * @param step if it is given, all of them get remainders in these steps
     * @throws IllegalArgumentException if the step is less than the number of partitions
     */
    public static List<SequenceSeparation> plan(Map<PartitionId, TableGroupInstallation> partitions, OptionalInt step) {
        if (step.orElse(Integer.MAX_VALUE) < partitions.size()) {
            throw new IllegalArgumentException(
                    "a step of " + step.getAsInt() + " has no room for " + partitions.size() + " partitions");
        }
        return SequenceFamily.read(partitions).stream()
                .flatMap(family -> changes(family, step))
                .toList();
    }

    /** Plans ranges for each sequence that is not separate beyond doubt. */
    public static List<SequenceSeparation> planRanges(Map<PartitionId, TableGroupInstallation> partitions) {
        return SequenceFamily.read(partitions).stream()
                .flatMap(family -> family.isSeparate() ? catchUps(family) : RangePlan.of(family).stream())
                .toList();
    }

    private static Stream<SequenceSeparation> changes(SequenceFamily family, OptionalInt step) {
        if (step.isPresent() ? !family.repeatsNumbers() : !family.overlaps()) {
            return catchUps(family);
        }
        return step.isEmpty() && needsRanges(family)
                ? RangePlan.of(family).stream()
                : Stream.of(RemainderPlan.of(family, step));
    }

    /** A sequence that starts over loses its remainder, but stays in its range. */
    private static boolean needsRanges(SequenceFamily family) {
        return family.relations().stream().anyMatch(SequenceRelation::hasBounds)
                || family.members().stream()
                        .anyMatch(one ->
                                one.cycles() && new SequenceRoom(one.last(), one.max()).size() < SequenceRoom.AMPLE)
                || family.givesSingleEntityIds()
                || family.givesBlocks()
                || (family.mayGiveBlocks() && !hadRemainders(family));
    }

    /** A separation shows even without its comment: it sets a sequence above the headroom, and hands out the lowest remainders. */
    private static boolean hadRemainders(SequenceFamily family) {
        Sequence leader = family.leader();
        return family.has(Parting.DOUBTFUL)
                || (leader.step() <= MAX_PRESUMED_STEP
                        && leader.columns().stream().anyMatch(column -> !column.isGuess())
                        && leader.last() >= SequenceRoom.HEADROOM
                        && leader.last() % leader.step() < family.members().size());
    }

    private static Stream<SequenceSeparation> catchUps(SequenceFamily family) {
        return family.lagging().stream().map(one -> {
            long highest = family.highest(one, family.end(one));
            return new SequenceSeparation(
                    one.name(),
                    String.format(Locale.ROOT, "continues in its range after %,d", one.signed(highest)),
                    new SequenceRoom(highest, family.end(one) - one.step()).size(),
                    Map.of(one.partition(), one.advancePast(highest)));
        });
    }

    /** Whether the owner should widen the type before the numbers run out. */
    public boolean isScarce() {
        return numbersLeft < SequenceRoom.AMPLE;
    }

    /** Changes the partitions, while the application continues. */
    public void apply(Map<PartitionId, TableGroupInstallation> partitions) {
        statements.forEach(
                (id, sql) -> Objects.requireNonNull(partitions.get(id)).write(sql));
    }
}
