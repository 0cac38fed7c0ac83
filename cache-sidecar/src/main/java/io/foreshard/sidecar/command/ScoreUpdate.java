package io.foreshard.sidecar.command;

import static io.foreshard.core.store.ItemValue.Type.ZSET;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Element;
import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.types.Scores;
import io.foreshard.sidecar.resp.Reply;
import java.util.HashSet;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * ZADD and ZINCRBY. Immutable.
 *
 * @param options in lower case
 */
record ScoreUpdate(Set<String> options, Elements members) {

    private static final Set<String> OPTIONS = Set.of("nx", "xx", "gt", "lt", "ch", "incr");

    static Plan plan(Arguments arguments) throws CommandException {
        Set<String> options = new HashSet<>(arguments.command().equals("zincrby") ? Set.of("incr") : Set.of());
        int first = 2;
        while (first < arguments.count() && OPTIONS.contains(arguments.word(first))) {
            options.add(arguments.word(first++));
        }
        check(options, arguments.count() - first);
        Elements.Builder members = new Elements.Builder();
        for (int i = first; i < arguments.count(); i += 2) {
            members.add(new Element(arguments.bytes(i + 1), Scores.encode(arguments.score(i, Arguments.NOT_A_FLOAT))));
        }
        return options.isEmpty()
                ? Writes.patch(arguments, Mutation.Patch.put(ZSET, members.build(), Mutation.Overwrite.IF_DIFFERENT))
                : DraftCommands.write(arguments, ZSET, new ScoreUpdate(options, members.build())::applyTo);
    }

    private static void check(Set<String> options, int following) throws CommandException {
        Arguments.requireSyntax(following > 0 && following % 2 == 0);
        if (options.containsAll(Set.of("nx", "xx"))) {
            throw new CommandException("ERR XX and NX options at the same time are not compatible");
        } else if (Stream.of("nx", "gt", "lt").filter(options::contains).count() > 1) {
            throw new CommandException("ERR GT, LT, and/or NX options at the same time are not compatible");
        } else if (options.contains("incr") && following > 2) {
            throw new CommandException("ERR INCR option supports a single increment-element pair");
        }
    }

    private Reply applyTo(ElementDraft set) throws CommandException {
        var _ = set.getAll(members.names());
        Reply lastScore = Reply.NULL;
        int counted = 0;
        for (Element member : members) {
            Bytes held = set.get(member.name());
            OptionalDouble next = nextScore(held, Scores.decode(member.value()));
            if (next.isPresent()) {
                lastScore = new Reply.Score(next.getAsDouble());
                Bytes value = Scores.encode(next.getAsDouble());
                if (held == null || !value.equals(held)) {
                    set.put(member.name(), value);
                    counted += held == null || options.contains("ch") ? 1 : 0;
                }
            }
        }
        return options.contains("incr") ? lastScore : new Reply.Amount(counted);
    }

    /** Returns empty if the options leave the member alone. */
    private OptionalDouble nextScore(@Nullable Bytes held, double given) throws CommandException {
        if (held == null || options.contains("nx")) {
            return held != null || options.contains("xx") ? OptionalDouble.empty() : OptionalDouble.of(given);
        }
        double before = Scores.decode(held);
        double next = options.contains("incr") ? before + given : given;
        if (Double.isNaN(next)) {
            throw new CommandException("ERR resulting score is not a number (NaN)");
        }
        boolean isRefused = (options.contains("gt") && next <= before) || (options.contains("lt") && next >= before);
        return isRefused ? OptionalDouble.empty() : OptionalDouble.of(next);
    }
}
