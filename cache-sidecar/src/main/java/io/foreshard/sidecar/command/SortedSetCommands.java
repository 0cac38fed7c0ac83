package io.foreshard.sidecar.command;

import static io.foreshard.core.store.ItemValue.Type.ZSET;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Element;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.Span;
import io.foreshard.core.types.Scores;
import io.foreshard.sidecar.command.CommandSection.Keys;
import io.foreshard.sidecar.command.MemberRange.Kind;
import io.foreshard.sidecar.resp.ElementReplies.Part;
import io.foreshard.sidecar.resp.Reply;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Commands about sorted sets. Stateless. */
final class SortedSetCommands {

    private SortedSetCommands() {}

    static void addTo(CommandSection group) {
        group.read(
                "zcard",
                2,
                "Returns the number of members",
                a -> DraftCommands.read(a, ZSET, set -> new Reply.Amount(set.count())));
        group.read(
                "zscore",
                3,
                "Returns the score of a member",
                a -> DraftCommands.read(a, ZSET, set -> score(set.get(a.bytes(2)))));
        group.read("zmscore", -3, "Returns the scores of members", SortedSetCommands::zmscore);
        group.read("zrank", 3, "Returns the rank of a member", a -> rank(a, false));
        group.read("zrevrank", 3, "Returns the rank of a member from the highest score", a -> rank(a, true));
        group.read("zcount", 4, "Counts the members between two scores", a -> count(a, Kind.SCORE));
        group.read("zlexcount", 4, "Counts the members between two names", a -> count(a, Kind.NAME));
        group.read("zrandmember", -2, "Returns random members", a -> ElementPicks.random(a, ZSET));
        group.read(
                "zscan",
                -3,
                "Returns the matching members and their scores",
                a -> ElementPicks.scan(a, ZSET, Part.BOTH));
        group.write("zadd", -4, "Adds members or changes their scores", ScoreUpdate::plan);
        group.write("zincrby", 4, "Adds to the score of a member", ScoreUpdate::plan);
        group.write("zrem", -3, "Removes members", a -> Writes.remove(a, ZSET));
        group.write("zpopmin", -2, "Removes and returns the members with the lowest scores", a -> pop(a, true));
        group.write("zpopmax", -2, "Removes and returns the members with the highest scores", a -> pop(a, false));
        group.write(
                "zmpop",
                -4,
                Keys.COUNTED,
                "Removes members from the first sorted set that has any",
                a -> MultiPop.plan(a, ZSET, SortedSetCommands::nested));
        addRanges(group);
        SortedSetAlgebra.addTo(group);
    }

    private static void addRanges(CommandSection group) {
        group.read(
                "zrange",
                -4,
                "Returns a range of members",
                a -> new RangeQuery(Optional.empty(), Optional.empty()).read(a));
        group.read(
                "zrevrange",
                -4,
                "Returns the members between two ranks from the highest score",
                range(Kind.RANK, true));
        group.read("zrangebyscore", -4, "Returns the members between two scores", range(Kind.SCORE, false));
        group.read(
                "zrevrangebyscore", -4, "Returns the members between two scores in reverse", range(Kind.SCORE, true));
        group.read("zrangebylex", -4, "Returns the members between two names", range(Kind.NAME, false));
        group.read("zrevrangebylex", -4, "Returns the members between two names in reverse", range(Kind.NAME, true));
        group.write(
                "zrangestore",
                -5,
                Keys.FIRST_TWO,
                "Stores a range of members",
                a -> new RangeQuery(Optional.empty(), Optional.empty()).store(a));
        group.write("zremrangebyrank", 4, "Removes the members between two ranks", a -> remove(a, Kind.RANK));
        group.write("zremrangebyscore", 4, "Removes the members between two scores", a -> remove(a, Kind.SCORE));
        group.write("zremrangebylex", 4, "Removes the members between two names", a -> remove(a, Kind.NAME));
    }

    private static Command.Planner range(Kind kind, boolean isDescending) {
        return arguments -> new RangeQuery(Optional.of(kind), Optional.of(isDescending)).read(arguments);
    }

    static Reply members(Elements members, boolean withScores) {
        return Replies.names(members, withScores ? Optional.of(Part.SCORED) : Optional.empty());
    }

    private static Reply nested(Elements members) {
        return Replies.array(
                members, member -> new Reply.Array(List.of(new Reply.Bulk(member.name()), score(member.value()))));
    }

    private static Reply score(@Nullable Bytes value) {
        return value == null ? Reply.NULL : new Reply.Score(Scores.decode(value));
    }

    private static Plan zmscore(Arguments arguments) throws CommandException {
        return DraftCommands.read(
                arguments,
                ZSET,
                set -> new Reply.Array(set.getAll(arguments.allFrom(2)).stream()
                        .map(SortedSetCommands::score)
                        .toList()));
    }

    private static Plan rank(Arguments arguments, boolean isDescending) throws CommandException {
        return DraftCommands.read(arguments, ZSET, set -> {
            Bytes score = set.get(arguments.bytes(2));
            if (score == null) {
                return Reply.NULL;
            }
            // A store may count row by row, so it counts on the side that the rank is about, which is short for the top
            // of a leaderboard.
            Bytes place = ZSET.placeOf(new Element(arguments.bytes(2), score));
            return new Reply.Amount(
                    isDescending
                            ? set.count(new Span(place, Optional.empty())) - 1
                            : set.count(Span.between(Bytes.EMPTY, place)));
        });
    }

    private static Plan count(Arguments arguments, Kind kind) throws CommandException {
        MemberRange range = MemberRange.parse(kind, arguments, 2, 3);
        return DraftCommands.read(arguments, ZSET, set -> new Reply.Amount(range.count(set)));
    }

    private static Plan remove(Arguments arguments, Kind kind) throws CommandException {
        MemberRange range = MemberRange.parse(kind, arguments, 2, 3);
        return DraftCommands.write(arguments, ZSET, set -> {
            Elements removed = range.members(set, false, 0, Integer.MAX_VALUE);
            removed.forEach(set::remove);
            return new Reply.Amount(removed.size());
        });
    }

    private static Plan pop(Arguments arguments, boolean lowest) throws CommandException {
        Arguments.requireSyntax(arguments.count() <= 3);
        int count = arguments.count() == 2 ? 1 : arguments.count(2);
        return DraftCommands.write(arguments, ZSET, set -> {
            Elements taken = MultiPop.pop(set, lowest, count);
            return arguments.count() == 2 ? Replies.list(taken, Part.SCORED) : members(taken, true);
        });
    }
}
