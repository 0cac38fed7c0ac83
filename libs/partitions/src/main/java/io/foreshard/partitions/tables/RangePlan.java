package io.foreshard.partitions.tables;

import com.google.common.math.LongMath;
import io.foreshard.partitions.tables.Sequence.IdColumn;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Gives each partition a range with {@code MINVALUE} and {@code MAXVALUE}, and leaves the step as it is. New ranges lie above all numbers that were
 * given and above the ranges that stay, so a further partition joins without a change to the others while there is room.
 *
 * @param changing the members that get a new range, the most advanced first
 * @param block the greatest step; so many numbers stay free at both ends of a range, since a block of ids may lie below or above its number
 */
record RangePlan(SequenceFamily family, List<Sequence> changing, SequenceRoom room, long block) {

    /** Ninety such ranges stay below 2^53, so that clients that parse an id as a double keep it exact. */
    private static final long MAX_WIDTH = 100_000_000_000_000L;

    private static final int MIN_HEADROOM_BLOCKS = 200;

    static List<SequenceSeparation> of(SequenceFamily family) {
        family.requireOneDirection();
        long ceiling = ceiling(family);
        List<Sequence> staying = family.members().stream()
                .filter(one -> one.max() < ceiling && canStay(family, one))
                .toList();
        RangePlan beside = keeping(family, staying, ceiling);
        RangePlan anew = keeping(family, List.of(), ceiling);
        return (!beside.changing.isEmpty() && beside.width() >= anew.width() / 2 ? beside : anew).changes();
    }

    /** A maximum that ends no partition's range is the application's own. A column that the sequence only may fill counts if it suits its ids. */
    private static long ceiling(SequenceFamily family) {
        long declared = family.members().stream()
                .filter(one -> family.relationsOf(one).noneMatch(SequenceRelation::hasBounds))
                .mapToLong(Sequence::max)
                .max()
                .orElse(Long.MAX_VALUE);
        long ofTypes = family.members().stream().mapToLong(Sequence::typeMax).reduce(declared, Math::min);
        return family.leader().columns().stream()
                .mapToLong(IdColumn::max)
                .filter(max -> max >= Integer.MAX_VALUE && max > family.leader().last())
                .reduce(ofTypes, Math::min);
    }

    /** A range stays unless another partition has drawn from it, or has the same range and is further in it. */
    private static boolean canStay(SequenceFamily family, Sequence one) {
        return family.relationsOf(one)
                .filter(pair -> !pair.hasRanges())
                .map(SequenceRelation::there)
                .allMatch(other ->
                        family.members().indexOf(one) < family.members().indexOf(other)
                                && (!other.isUsed() || other.next() < one.min()));
    }

    private static RangePlan keeping(SequenceFamily family, List<Sequence> staying, long ceiling) {
        long block = family.members().stream().mapToLong(Sequence::step).max().orElseThrow();
        long taken =
                staying.stream().mapToLong(Sequence::max).reduce(family.highest(family.leader(), ceiling), Math::max);
        long headroom = Math.max(SequenceRoom.HEADROOM, LongMath.saturatedMultiply(block, MIN_HEADROOM_BLOCKS));
        List<Sequence> changing =
                family.members().stream().filter(one -> !staying.contains(one)).toList();
        return new RangePlan(
                family,
                changing,
                SequenceRoom.above(LongMath.saturatedAdd(taken, block - 1), headroom, ceiling),
                block);
    }

    private long width() {
        return Math.min(MAX_WIDTH, room.size() / room.shares(changing.size()));
    }

    private List<SequenceSeparation> changes() {
        return IntStream.range(0, changing.size()).mapToObj(this::change).toList();
    }

    private SequenceSeparation change(int place) {
        Sequence one = changing.get(place);
        long first = room.floor() + place * width() + block;
        long last = room.floor() + (place + 1) * width() - block;
        boolean isLowest = place == 0 && changing.size() == family.members().size();
        String sql = isLowest ? lowestRange(one, last) : bounds(one, first, first, last) + " RESTART;";
        return new SequenceSeparation(
                one.name(),
                String.format(
                        Locale.ROOT,
                        "keeps its step of %d and counts from %,d to %,d",
                        one.step(),
                        one.signed(first),
                        one.signed(last)),
                width() / block > 2 ? last - first : 0,
                Map.of(one.partition(), sql));
    }

    /** The lowest range includes all earlier numbers. Otherwise a new partition, which starts among those, would seem to have a range of its own. */
    private String lowestRange(Sequence one, long last) {
        long min = family.members().stream().mapToLong(Sequence::min).min().orElseThrow();
        long start = family.members().stream()
                .mapToLong(member -> Math.min(member.start(), member.last()))
                .min()
                .orElseThrow();
        return bounds(one, min, start, last) + "; "
                + one.setPosition(room.floor(), one.step(), Long.toString(one.signed(room.floor())));
    }

    private static String bounds(Sequence one, long min, long start, long max) {
        return "ALTER SEQUENCE %s MINVALUE %s MAXVALUE %s START WITH %s"
                .formatted(
                        one.name(),
                        one.signed(one.ascends() ? min : max),
                        one.signed(one.ascends() ? max : min),
                        one.signed(start));
    }
}
