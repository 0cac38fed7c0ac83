package io.foreshard.core.store;

import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * The rules of writes that take effect together or not at all. They are neighbours in a batch, and belong to one customer. A store first {@link #check checks}
 * each of them, and applies them only if all have passed. All methods are pure functions.
 *
 * <p>Keys that are written together again and again are <em>tied</em>: the planner's moves take them only with their customer. The first such write does not count,
 * because it may be the one that loads unrelated keys.
 */
public final class JointWrites {

    /** They share a batch. */
    public static final int MAX_WRITES = PartitionStore.MAX_WRITES;

    /** The stores' scripts have the same number. */
    private static final Duration TIE = Duration.ofDays(1);

    private JointWrites() {}

    /** Returns a write that is refused, or meets a conflict, exactly if this one would, and changes nothing. */
    public static PartitionStore.Write check(PartitionStore.Write write) {
        Mutation nothing = write.mutation() instanceof Mutation.IfVersion conditional
                ? conditional.with(Mutation.Patch.NOTHING)
                : Mutation.Patch.NOTHING;
        return new PartitionStore.Write(write.item(), write.epoch(), nothing, write.onlyIfKnown(), false, false);
    }

    /** Returns the outcomes of writes whose checks had these outcomes, or empty if they are to be applied. */
    public static Optional<List<WriteOutcome>> unlessPassed(List<WriteOutcome> checks) {
        if (!checks.stream().allMatch(WriteOutcome.Accepted.class::isInstance)) {
            return Optional.of(checks.stream()
                    .map(check -> check instanceof WriteOutcome.Accepted ? WriteOutcome.notTried() : check)
                    .toList());
        }
        List<WriteOutcome.Accepted> accepted =
                checks.stream().map(WriteOutcome.Accepted.class::cast).toList();
        return accepted.stream()
                .map(WriteOutcome.Accepted::reply)
                .filter(reply -> !(reply instanceof Mutation.Reply.Amount))
                .findFirst()
                .map(reply -> accepted.stream()
                        .<WriteOutcome>map(
                                one -> new WriteOutcome.Accepted(reply, one.version(), one.expiresAtMillis(), false))
                        .toList());
    }

    /** Returns the places of the writes that are joined with one of another key. */
    public static BitSet ofSeveralKeys(List<PartitionStore.Write> batch) {
        BitSet places = new BitSet();
        for (int first = 0; first < batch.size(); first += 1 + batch.get(first).joins()) {
            PartitionStore.Write head = batch.get(first);
            int end = first + 1 + head.joins();
            if (head.joins() > 0
                    && batch.subList(first, end).stream()
                            .anyMatch(write -> !write.item().equals(head.item()))) {
                places.set(first, end);
            }
        }
        return places;
    }

    /**
     * Returns until when a key is tied after such a write. A tie is renewed only in its second half, so that keys which are only checked are seldom written.
     *
     * @param heldMillis 0 before the first one
     */
    public static long tiedUntil(long heldMillis, long nowMillis) {
        if (heldMillis == 0 || heldMillis == nowMillis) {
            return nowMillis;
        }
        return heldMillis > nowMillis + TIE.toMillis() / 2 ? heldMillis : nowMillis + TIE.toMillis();
    }
}
