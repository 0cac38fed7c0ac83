package io.foreshard.stack.chaos;

import io.foreshard.stack.chaos.Operation.Kind;
import io.foreshard.stack.chaos.Operation.Result;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that the operations of one register are linearizable. A deletion leaves no trace of the writes before it, so the value does not show their order,
 * and the check searches for one: depth first, and never twice from the same state (Wing and Gong 1993, Lowe 2017). A refused write is in no order. One
 * without an answer is in it at most once, at any time after it was sent. Used once.
 */
final class RegisterCheck {

    /** The search is exponential in the number of concurrent operations and of unanswered writes. */
    private static final int MAX_STATES = 1_000_000;

    private static final int MAX_SHOWN = 6;
    private static final String ABSENT = "";

    /** Stands for every value that no client has read, because no answer distinguishes them. */
    private static final String UNREAD = "unread";

    /** Both lists are ordered by the start. */
    private final List<Operation> answered;

    private final List<Operation> optional;
    private final Set<String> readValues;
    private final Set<State> seen = new HashSet<>();
    private final Deque<State> open = new ArrayDeque<>();
    private int furthest;

    /** The register's value after some operations, whose indexes in the two lists are set. */
    private record State(String value, BitSet answered, BitSet optional) {}

    private enum Verdict {
        FITS,
        FITS_NO_ORDER,
        TOO_MANY_ORDERS
    }

    private RegisterCheck(List<Operation> operations, Set<Result> mayHaveHappened) {
        List<Operation> byStart = operations.stream()
                .filter(operation -> operation.kind() != Kind.READ_BOUNDED)
                .sorted(Comparator.comparingLong(Operation::start))
                .toList();
        this.answered = byStart.stream().filter(Operation::isAcknowledged).toList();
        this.readValues = answered.stream()
                .filter(operation -> !operation.kind().isWrite())
                .map(Operation::value)
                .collect(Collectors.toSet());
        this.optional = byStart.stream()
                .filter(operation -> operation.kind().isWrite() && mayHaveHappened.contains(operation.result()))
                .filter(write -> write.kind() != Kind.REPLACE || readValues.contains(write.value()))
                .toList();
    }

    static List<Violation> of(String key, List<Operation> operations) {
        RegisterCheck check = new RegisterCheck(operations, Set.of(Result.UNKNOWN));
        Verdict verdict = check.search();
        if (verdict == Verdict.FITS) {
            return List.of();
        }
        if (verdict == Verdict.TOO_MANY_ORDERS) {
            return List.of(check.violation(Violation.Kind.LOST, key, "no order was found in " + MAX_STATES + " steps"));
        }
        return List.of(
                new RegisterCheck(operations, Set.of(Result.UNKNOWN, Result.REFUSED)).search() == Verdict.FITS
                        ? check.violation(Violation.Kind.DOUBLED, key, "only a refused write explains the answers")
                        : check.violation(Violation.Kind.LOST, key, "no order explains the answers"));
    }

    private Verdict search() {
        visit(new State(ABSENT, new BitSet(), new BitSet()));
        while (!open.isEmpty() && seen.size() < MAX_STATES) {
            State state = open.pop();
            int first = state.answered().nextClearBit(0);
            if (first == answered.size()) {
                return Verdict.FITS;
            }
            furthest = Math.max(furthest, first);
            expand(state, first);
        }
        return open.isEmpty() ? Verdict.FITS_NO_ORDER : Verdict.TOO_MANY_ORDERS;
    }

    /** An operation may come next unless a remaining one ended before it began. Unanswered writes are tried last, so they go on the stack first. */
    private void expand(State state, int first) {
        long earliestEnd = Long.MAX_VALUE;
        int end = first;
        for (; end < answered.size() && answered.get(end).start() <= earliestEnd; end++) {
            if (!state.answered().get(end)) {
                earliestEnd = Math.min(earliestEnd, answered.get(end).end());
            }
        }
        Deque<State> successors = new ArrayDeque<>();
        for (int i = first; i < end; i++) {
            if (!state.answered().get(i) && agrees(answered.get(i), state.value())) {
                Optional<String> value = effect(answered.get(i), state.value());
                State next = new State(value.orElse(state.value()), with(state.answered(), i), state.optional());
                if (value.isEmpty()) {
                    // An operation without an effect rules no order out by coming first.
                    visit(next);
                    return;
                }
                successors.push(next);
            }
        }
        expandByUnanswered(state, earliestEnd);
        successors.forEach(this::visit);
    }

    /** Writes that have all been sent and leave the same value are alike, so one of them is enough to try. */
    private void expandByUnanswered(State state, long earliestEnd) {
        Set<String> results = new HashSet<>();
        for (int i = 0; i < optional.size() && optional.get(i).start() <= earliestEnd; i++) {
            Optional<String> value = effect(optional.get(i), state.value());
            if (!state.optional().get(i) && value.isPresent() && results.add(value.get())) {
                visit(new State(value.get(), state.answered(), with(state.optional(), i)));
            }
        }
    }

    private void visit(State state) {
        if (seen.add(state)) {
            open.push(state);
        }
    }

    private boolean agrees(Operation operation, String value) {
        return operation.kind().isWrite()
                ? effect(operation, value).isPresent() == (operation.version() > 0)
                : operation.value().equals(value);
    }

    /** Returns the new value, or nothing if the operation leaves the register as it is. */
    private Optional<String> effect(Operation operation, String value) {
        boolean changes = operation.kind().isWrite() && value.equals(ABSENT) == (operation.kind() == Kind.CREATE);
        if (!changes) {
            return Optional.empty();
        }
        if (operation.kind() == Kind.DELETE) {
            return Optional.of(ABSENT);
        }
        return Optional.of(readValues.contains(operation.value()) ? operation.value() : UNREAD);
    }

    private static BitSet with(BitSet bits, int index) {
        BitSet more = (BitSet) bits.clone();
        more.set(index);
        return more;
    }

    private Violation violation(Violation.Kind kind, String key, String what) {
        String last = answered.subList(Math.max(0, furthest + 1 - MAX_SHOWN), furthest + 1).stream()
                .map(Operation::toString)
                .collect(Collectors.joining(", then "));
        return new Violation(kind, key, what + " up to the last of these: " + last);
    }
}
