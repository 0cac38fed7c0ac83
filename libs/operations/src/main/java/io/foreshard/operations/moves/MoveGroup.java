package io.foreshard.operations.moves;

import io.foreshard.core.ItemId;
import io.foreshard.core.migration.Trigger;
import io.foreshard.operations.Words;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Past moves of one customer that took the same way for the same kind of reason, and ended alike. Immutable.
 *
 * @param subject what has moved, such as {@code the whole customer}, {@code cart, 3 times} or {@code 300 items}
 * @param items how many different items there are
 * @param moves how many moves or attempts there are
 * @param bytes what the moves have copied
 * @param first the time of the earliest one
 * @param latest the latest one, whose way, outcome and trigger all of them share. The figures in the planner's reasons differ
 */
public record MoveGroup(String subject, long items, long moves, long bytes, Instant first, PastMove latest) {

    private record Kind(
            boolean wholeCustomer,
            String source,
            String target,
            PastMove.Outcome outcome,
            boolean dropped,
            String cause,
            String why) {

        /** The detail of a failure follows its cause after a space, and may name the item. */
        static Kind of(PastMove move) {
            return new Kind(
                    move.item().equals(ItemId.WHOLE_CUSTOMER),
                    move.source(),
                    move.target(),
                    move.outcome(),
                    move.probation() == PastMove.Probation.DROPPED,
                    Objects.requireNonNullElse(move.failure(), "").split(" ", 2)[0],
                    Trigger.named(move.trigger()).followsDemand()
                            ? move.trigger()
                            : move.trigger() + " " + move.reason());
        }
    }

    /**
     * Returns the groups in the order of their latest moves.
     *
     * @param moves of one customer, the oldest first
     */
    public static List<MoveGroup> of(List<PastMove> moves) {
        return moves.stream()
                .collect(Collectors.groupingBy(Kind::of, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(MoveGroup::sum)
                .sorted(Comparator.comparing(group -> group.latest().time()))
                .toList();
    }

    private static MoveGroup sum(List<PastMove> alike) {
        long items = alike.stream().map(PastMove::item).distinct().count();
        return new MoveGroup(
                subject(alike.getFirst().item(), items, alike.size()),
                items,
                alike.size(),
                alike.stream().mapToLong(PastMove::bytes).sum(),
                alike.getFirst().time(),
                alike.getLast());
    }

    private static String subject(String item, long items, long moves) {
        if (items > 1) {
            return Words.count(items, "item") + (moves > items ? " in " + Words.count(moves, "move") : "");
        }
        return (item.equals(ItemId.WHOLE_CUSTOMER) ? "the whole customer" : item)
                + (moves > 1 ? ", " + Words.count(moves, "time") : "");
    }
}
