package io.foreshard.sidecar.command;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.ElementSelection;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.Span;
import io.foreshard.core.types.Scores;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** A range of a sorted set as a command gives it: by rank, by score or by name. Immutable. */
sealed interface MemberRange {

    /** How the bounds are meant. */
    enum Kind {
        RANK,
        SCORE,
        NAME
    }

    /** Returns up to {@code limit} of its members, after the first {@code offset} in that direction. */
    Elements members(ElementDraft set, boolean isDescending, int offset, int limit);

    default int count(ElementDraft set) {
        return members(set, false, 0, Integer.MAX_VALUE).size();
    }

    static MemberRange parse(Kind kind, Arguments arguments, int min, int max) throws CommandException {
        return switch (kind) {
            case RANK -> new ByRank(arguments.integer(min), arguments.integer(max));
            case SCORE -> ByScore.parse(arguments.text(min), arguments.text(max));
            case NAME ->
                new ByName(ByName.bound(arguments.bytes(min), true), ByName.bound(arguments.bytes(max), false));
        };
    }

    /** It takes no offset and no limit. */
    record ByRank(long start, long stop) implements MemberRange {

        @Override
        public Elements members(ElementDraft set, boolean isDescending, int offset, int limit) {
            return set.ranks(start, stop, isDescending);
        }
    }

    record ByScore(Span span) implements MemberRange {

        private static ByScore parse(String min, String max) throws CommandException {
            Bytes from = min.startsWith("(") ? Scores.after(score(min)) : Scores.encode(score(min));
            Bytes to = max.startsWith("(") ? Scores.encode(score(max)) : Scores.after(score(max));
            return new ByScore(new Span(
                    from.equals(Scores.encode(Double.NEGATIVE_INFINITY)) ? Bytes.EMPTY : from,
                    Optional.of(to).filter(end -> !end.equals(Scores.after(Double.POSITIVE_INFINITY)))));
        }

        private static double score(String bound) throws CommandException {
            String number = bound.startsWith("(") ? bound.substring(1) : bound;
            return number.isEmpty()
                    ? 0
                    : Scores.parse(number.stripLeading())
                            .orElseThrow(() -> new CommandException("ERR min or max is not a float"));
        }

        @Override
        public Elements members(ElementDraft set, boolean isDescending, int offset, int limit) {
            return set.range(span, isDescending, offset, limit);
        }

        @Override
        public int count(ElementDraft set) {
            return set.count(span);
        }
    }

    /**
     * It is meant for members that all have the same score.
     *
     * @param from inclusive; empty for beyond all names
     * @param to exclusive; empty for beyond all names
     */
    record ByName(Optional<Bytes> from, Optional<Bytes> to) implements MemberRange {

        private static Optional<Bytes> bound(Bytes given, boolean isLower) throws CommandException {
            char mark = given.length() == 0 ? ' ' : (char) given.array()[0];
            if ((mark == '+' || mark == '-') && given.length() == 1) {
                return mark == '+' ? Optional.empty() : Optional.of(Bytes.EMPTY);
            } else if (mark != '(' && mark != '[') {
                throw new CommandException("ERR min or max not valid string range item");
            }
            // The next name after any other is that name with a zero byte.
            int extra = (mark == '(') == isLower ? 1 : 0;
            return Optional.of(Bytes.wrap(Arrays.copyOfRange(given.array(), 1, given.length() + extra)));
        }

        @Override
        public Elements members(ElementDraft set, boolean isDescending, int offset, int limit) {
            return spanIn(set)
                    .map(span -> set.range(span, isDescending, offset, limit))
                    .orElseGet(() -> Elements.copyOf(set.ranks(0, -1, isDescending).stream()
                            .filter(member -> contains(member.name()))
                            .skip(offset)
                            .limit(limit)
                            .toList()));
        }

        @Override
        public int count(ElementDraft set) {
            return spanIn(set)
                    .map(set::count)
                    .orElseGet(() -> members(set, false, 0, Integer.MAX_VALUE).size());
        }

        /** Returns empty if the members have different scores. */
        private Optional<Span> spanIn(ElementDraft set) {
            List<Elements> ends =
                    ElementSelection.forEach(List.of(false, true), atTail -> set.range(Span.ALL, atTail, 0, 1));
            if (from.isEmpty() || ends.getFirst().isEmpty()) {
                return Optional.of(Span.between(Bytes.EMPTY, Bytes.EMPTY));
            }
            Bytes score = ends.getFirst().value(0);
            return Optional.of(new Span(score.concat(from.get()), to.map(score::concat)))
                    .filter(_ -> score.equals(ends.getLast().value(0)));
        }

        private boolean contains(Bytes name) {
            return from.orElseThrow().compareTo(name) <= 0
                    && to.map(end -> name.compareTo(end) < 0).orElse(true);
        }
    }
}
