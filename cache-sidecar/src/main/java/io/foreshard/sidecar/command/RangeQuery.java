package io.foreshard.sidecar.command;

import static io.foreshard.core.store.ItemValue.Type.ZSET;

import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.Elements;
import io.foreshard.sidecar.command.MemberRange.Kind;
import io.foreshard.sidecar.items.Key;
import java.util.List;
import java.util.Optional;

/** ZRANGE, its older relatives and ZRANGESTORE, with their options. It is immutable once it is parsed. */
final class RangeQuery {

    private Optional<Kind> kind;
    private Optional<Boolean> isDescending;
    private boolean withScores;
    private long offset;
    private long limit = -1;

    /** An empty argument is left to the options. */
    RangeQuery(Optional<Kind> kind, Optional<Boolean> isDescending) {
        this.kind = kind;
        this.isDescending = isDescending;
    }

    Plan read(Arguments arguments) throws CommandException {
        MemberRange range = parse(arguments, 2, /* stores= */ false);
        return DraftCommands.read(arguments, ZSET, set -> SortedSetCommands.members(members(range, set), withScores));
    }

    Plan store(Arguments arguments) throws CommandException {
        MemberRange range = parse(arguments, 3, /* stores= */ true);
        Key source = arguments.key(2);
        return DraftCommands.store(
                arguments.key(1),
                List.of(source),
                ZSET,
                drafts -> members(range, drafts.of(source).elements(ZSET)));
    }

    private Elements members(MemberRange range, ElementDraft set) {
        int wanted = limit < 0 ? Integer.MAX_VALUE : (int) Math.min(limit, Integer.MAX_VALUE);
        return range.members(
                set, isDescending.orElse(false), Math.clamp(offset, 0, Integer.MAX_VALUE), offset < 0 ? 0 : wanted);
    }

    private MemberRange parse(Arguments arguments, int bounds, boolean stores) throws CommandException {
        for (int i = bounds + 2; i < arguments.count(); i++) {
            if (!stores && arguments.hasOption(i, "withscores", 0)) {
                withScores = true;
            } else if (arguments.hasOption(i, "limit", 2)) {
                offset = arguments.integer(++i);
                limit = arguments.integer(++i);
            } else if (isDescending.isEmpty() && arguments.hasOption(i, "rev", 0)) {
                isDescending = Optional.of(true);
            } else {
                Arguments.requireSyntax(kind.isEmpty());
                kind = Optional.of(arguments.either(i, "byscore", "bylex") ? Kind.SCORE : Kind.NAME);
            }
        }
        Kind by = kind.orElse(Kind.RANK);
        if (limit != -1 && by == Kind.RANK) {
            throw new CommandException(
                    Arguments.SYNTAX + ", LIMIT is only supported in combination with either BYSCORE or BYLEX");
        } else if (withScores && by == Kind.NAME) {
            throw new CommandException(Arguments.SYNTAX + ", WITHSCORES not supported in combination with BYLEX");
        }
        int swapped = by != Kind.RANK && isDescending.orElse(false) ? 1 : 0;
        return MemberRange.parse(by, arguments, bounds + swapped, bounds + 1 - swapped);
    }
}
