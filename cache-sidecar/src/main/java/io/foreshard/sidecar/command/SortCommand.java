package io.foreshard.sidecar.command;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Element;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.types.Positions;
import io.foreshard.core.types.Scores;
import io.foreshard.sidecar.access.Draft;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.ElementReplies;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** SORT and SORT_RO. As in Redis Cluster, their options cannot name other keys by a pattern. It is immutable once it is parsed. */
final class SortCommand {

    private boolean isDescending;
    private boolean isAlphabetic;
    private boolean sorts = true;
    private long offset;
    private long limit = -1;
    private boolean hasGet;
    private Optional<Key> target = Optional.empty();

    private record Weighted(Bytes member, double weight) {}

    private SortCommand() {}

    static Plan plan(Arguments arguments) throws CommandException {
        SortCommand sort = new SortCommand();
        sort.parse(arguments);
        Key key = arguments.key(1);
        return sort.target.isPresent()
                ? DraftCommands.store(
                        sort.target.get(), List.of(key), ItemValue.Type.LIST, drafts -> sort.entries(drafts.of(key)))
                : DraftCommands.read(
                        List.of(key), drafts -> Replies.list(sort.entries(drafts.of(key)), ElementReplies.Part.VALUE));
    }

    private void parse(Arguments arguments) throws CommandException {
        for (int i = 2; i < arguments.count(); i++) {
            if (arguments.hasOption(i, "limit", 2)) {
                offset = arguments.integer(++i);
                limit = arguments.integer(++i);
            } else if (arguments.command().equals("sort") && arguments.hasOption(i, "store", 1)) {
                target = Optional.of(arguments.key(++i));
            } else if (arguments.hasOption(i, "by", 1) || arguments.hasOption(i, "get", 1)) {
                parsePattern(arguments.word(i).equals("by"), arguments.text(++i));
            } else if (arguments.hasOption(i, "alpha", 0)) {
                isAlphabetic = true;
            } else {
                isDescending = arguments.either(i, "desc", "asc");
            }
        }
    }

    private void parsePattern(boolean isOrder, String pattern) throws CommandException {
        if (isOrder ? pattern.contains("*") : !pattern.equals("#") || hasGet) {
            throw CommandException.unsupported("the options BY and GET of SORT cannot name other keys");
        }
        sorts &= !isOrder;
        hasGet |= !isOrder;
    }

    private Elements entries(Draft draft) throws CommandException {
        ItemValue.Type type = draft.type().orElse(ItemValue.Type.LIST);
        if (type == ItemValue.Type.STRING || type == ItemValue.Type.HASH) {
            throw new Draft.WrongTypeException();
        }
        List<Weighted> members = new ArrayList<>();
        for (Element element : draft.elements(type).ranks(0, -1, false)) {
            Bytes member = type == ItemValue.Type.LIST ? element.value() : element.name();
            members.add(new Weighted(member, sorts && !isAlphabetic ? weightOf(member) : 0));
        }
        if (sorts) {
            members.sort(Comparator.comparingDouble(Weighted::weight).thenComparing(Weighted::member));
        }
        return Positions.listOf((isDescending ? members.reversed() : members)
                .stream()
                        .skip(Math.max(0, offset))
                        .limit(limit < 0 ? Long.MAX_VALUE : limit)
                        .map(Weighted::member));
    }

    private static double weightOf(Bytes member) throws CommandException {
        return member.length() == 0
                ? 0
                : 0.0
                        + Scores.parse(member.utf8().stripLeading())
                                .orElseThrow(() ->
                                        new CommandException("ERR One or more scores can't be converted into double"));
    }
}
