package io.foreshard.partitions.tables;

import io.foreshard.core.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/**
 * Gives each partition numbers of its own from one sequence: all count in the same steps, and each has another remainder. The remainders that are left over
 * are room for further partitions, which then join without a change to the others. A separation that was interrupted can be planned again. Immutable.
 *
 * @param step the increment in all partitions
 * @param floor the changed partitions continue above this number
 * @param max the highest number that the sequence can give in all of them
 * @param remainders of the partitions that have to change, the most advanced first
 */
public record SequenceSeparation(String sequence, long step, long floor, long max, Map<PartitionId, Long> remainders) {

    public static final int DEFAULT_STEP = 16;

    /** Numbers that the application may use up while the partitions are changed one after the other. */
    private static final long HEADROOM = 10_000;

    /** The ALTER keeps other sessions from drawing a number until the transaction ends. */
    private static final String CHANGE =
            "ALTER SEQUENCE %1$s INCREMENT BY %3$s; SELECT setval(%2$s, (greatest(nextval(%2$s), %4$s) / %3$s + 1) * %3$s + %5$s);";

    /**
     * Plans the separation of each sequence of a group that can give the same number in two partitions.
     *
     * @param step by default the present one if it has room for all partitions, and otherwise {@link #DEFAULT_STEP}; a sequence that may give blocks
     *     of ids is changed only if this is given
     * @throws IllegalArgumentException if the step is less than the number of partitions
     */
    public static List<SequenceSeparation> plan(Map<PartitionId, TableGroupInstallation> partitions, OptionalInt step) {
        if (step.orElse(Integer.MAX_VALUE) < partitions.size()) {
            throw new IllegalArgumentException(
                    "a step of " + step.getAsInt() + " has no room for " + partitions.size() + " partitions");
        }
        Map<String, Map<PartitionId, Sequence>> sequences = new TreeMap<>();
        partitions.forEach((id, installation) -> installation
                .sequences()
                .forEach(one -> sequences
                        .computeIfAbsent(one.name(), name -> new LinkedHashMap<>())
                        .put(id, one)));
        return sequences.values().stream()
                .filter(same -> Sequence.collide(same.values()))
                .filter(same -> step.isPresent() || same.values().stream().noneMatch(Sequence::mayGiveBlocks))
                .map(same -> of(same, step))
                .toList();
    }

    static SequenceSeparation of(Map<PartitionId, Sequence> same, OptionalInt wantedStep) {
        List<Map.Entry<PartitionId, Sequence>> advancedFirst = new ArrayList<>(same.entrySet());
        advancedFirst.sort(Map.Entry.comparingByValue(
                Comparator.comparingLong(Sequence::last).reversed()));
        Sequence leader = advancedFirst.get(0).getValue();
        long usualStep =
                leader.increment() >= same.size() ? leader.increment() : Math.max(DEFAULT_STEP, 2 * same.size());
        long step = wantedStep.isPresent() ? wantedStep.getAsInt() : usualStep;
        Set<Long> taken = new HashSet<>();
        List<PartitionId> changing = new ArrayList<>();
        for (Map.Entry<PartitionId, Sequence> one : advancedFirst) {
            if (!canStay(one.getValue(), same.values(), step)
                    || !taken.add(Math.floorMod(one.getValue().last(), step))) {
                changing.add(one.getKey());
            }
        }
        Map<PartitionId, Long> remainders = new LinkedHashMap<>();
        long free = 0;
        for (PartitionId id : changing) {
            while (!taken.add(free)) {
                free++;
            }
            remainders.put(id, free);
        }
        long highest = same.values().stream().mapToLong(Sequence::highest).max().orElseThrow();
        // A sequence that counts down has no room above.
        long max = same.values().stream()
                .mapToLong(one -> one.increment() < 0 ? 0 : one.max())
                .min()
                .orElseThrow();
        return new SequenceSeparation(
                leader.name(),
                step,
                Math.min(Math.max(0, highest), Long.MAX_VALUE - HEADROOM) + HEADROOM,
                max,
                remainders);
    }

    /** A partition that counts in other steps may have given any number up to its last one. */
    private static boolean canStay(Sequence one, Collection<Sequence> all, long step) {
        return one.increment() == step
                && all.stream()
                        .noneMatch(other ->
                                one.isFreshCopyOf(other) || (other.increment() != step && other.last() >= one.last()));
    }

    /** Returns how many numbers each partition can give afterwards. */
    public long numbersLeft() {
        return max <= floor ? 0 : Math.max(0, (max - floor) / step - 2);
    }

    /** Returns the statements for each partition that has to change. They belong into one transaction. */
    public Map<PartitionId, String> statements() {
        Map<PartitionId, String> statements = new LinkedHashMap<>();
        remainders.forEach((id, remainder) ->
                statements.put(id, CHANGE.formatted(sequence, Scripts.literal(sequence), step, floor, remainder)));
        return statements;
    }

    /** Changes the partitions, while the application continues. */
    public void apply(Map<PartitionId, TableGroupInstallation> partitions) {
        statements()
                .forEach((id, sql) -> Objects.requireNonNull(partitions.get(id)).write(sql));
    }
}
