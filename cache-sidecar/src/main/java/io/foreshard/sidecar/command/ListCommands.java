package io.foreshard.sidecar.command;

import static io.foreshard.core.store.ItemValue.Type.LIST;

import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.ElementSelection;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.Span;
import io.foreshard.core.types.Positions;
import io.foreshard.sidecar.command.CommandSection.Keys;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.ElementReplies;
import io.foreshard.sidecar.resp.Reply;
import java.util.List;
import java.util.OptionalInt;

/** Commands about lists. Stateless. */
final class ListCommands {

    private ListCommands() {}

    static void addTo(CommandSection group) {
        group.read(
                "llen",
                2,
                "Returns the length of a list",
                a -> DraftCommands.read(a, LIST, list -> new Reply.Amount(list.count())));
        group.read("lindex", 3, "Returns the entry at an index", ListCommands::lindex);
        group.read("lrange", 4, "Returns the entries between two indexes", ListCommands::lrange);
        group.read("lpos", -3, "Returns the indexes of equal entries", ListSearch::plan);
        group.write("lpush", -3, "Adds entries at the head", a -> push(a, true));
        group.write("rpush", -3, "Adds entries at the tail", a -> push(a, false));
        group.write("lpushx", -3, "Adds entries at the head of a list that exists", a -> push(a, true));
        group.write("rpushx", -3, "Adds entries at the tail of a list that exists", a -> push(a, false));
        group.write("lpop", -2, "Removes and returns the first entries", a -> pop(a, true));
        group.write("rpop", -2, "Removes and returns the last entries", a -> pop(a, false));
        group.write("lset", 4, "Replaces the entry at an index", ListCommands::lset);
        group.write("linsert", 5, "Adds an entry beside another one", ListCommands::linsert);
        group.write("lrem", 4, "Removes equal entries", ListCommands::lrem);
        group.write("ltrim", 4, "Keeps only the entries between two indexes", ListCommands::ltrim);
        group.write(
                "lmove", 5, Keys.FIRST_TWO, "Moves an entry to another list", a -> move(a, isLeft(a, 3), isLeft(a, 4)));
        group.write(
                "rpoplpush",
                3,
                Keys.FIRST_TWO,
                "Moves the last entry to the head of another list",
                a -> move(a, false, true));
        group.write(
                "lmpop",
                -4,
                Keys.COUNTED,
                "Removes entries from the first list that has any",
                a -> MultiPop.plan(a, LIST, ListCommands::values));
    }

    private static boolean isLeft(Arguments arguments, int index) throws CommandException {
        return arguments.either(index, "left", "right");
    }

    private static Reply values(Elements entries) {
        return Replies.list(entries, ElementReplies.Part.VALUE);
    }

    private static Reply firstValue(Elements entries) {
        return entries.isEmpty() ? Reply.NULL : new Reply.Bulk(entries.value(0));
    }

    private static Plan lindex(Arguments arguments) throws CommandException {
        return DraftCommands.read(arguments, LIST, list -> firstValue(atIndex(list, arguments)));
    }

    /** Redis reads the index only if there is a list. */
    private static Elements atIndex(ElementDraft list, Arguments arguments) throws CommandException {
        try {
            long index = arguments.integer(2);
            return list.ranks(index, index, false);
        } catch (CommandException e) {
            if (list.count() > 0) {
                throw e;
            }
            return Elements.NONE;
        }
    }

    private static Plan lrange(Arguments arguments) throws CommandException {
        long start = arguments.integer(2);
        long stop = arguments.integer(3);
        return DraftCommands.read(
                arguments,
                LIST,
                list -> values(start == 0 && stop == -1 ? list.all() : list.ranks(start, stop, false)));
    }

    private static Plan push(Arguments arguments, boolean atHead) throws CommandException {
        boolean creates = !arguments.command().endsWith("x");
        return DraftCommands.write(arguments, LIST, list -> {
            if (creates || !list.range(Span.ALL, !atHead, 0, 1).isEmpty()) {
                Positions.push(list, atHead, arguments.allFrom(2));
            }
            return new Reply.Amount(list.count());
        });
    }

    private static Plan pop(Arguments arguments, boolean fromHead) throws CommandException {
        if (arguments.count() > 3) {
            throw CommandException.wrongArity(arguments.command());
        }
        if (arguments.count() == 2) {
            return DraftCommands.write(arguments, LIST, list -> firstValue(MultiPop.pop(list, fromHead, 1)));
        }
        int count = arguments.count(2);
        return DraftCommands.write(arguments, LIST, list -> {
            Elements taken = MultiPop.pop(list, fromHead, count);
            return taken.isEmpty() && list.count() == 0 ? new Reply.NullArray() : values(taken);
        });
    }

    private static Plan lset(Arguments arguments) throws CommandException {
        return DraftCommands.write(arguments, LIST, list -> {
            Elements found = atIndex(list, arguments);
            if (found.isEmpty()) {
                return new Reply.Failure(list.count() == 0 ? "ERR no such key" : "ERR index out of range");
            }
            list.replace(found.getFirst(), arguments.bytes(3));
            return Reply.OK;
        });
    }

    private static Plan linsert(Arguments arguments) throws CommandException {
        int offset = arguments.either(2, "before", "after") ? 0 : 1;
        return DraftCommands.write(arguments, LIST, list -> {
            Elements all = list.all();
            OptionalInt pivot =
                    ListSearch.indexesOf(all, arguments.bytes(3), false).findFirst();
            if (pivot.isEmpty()) {
                return new Reply.Amount(all.isEmpty() ? 0 : -1);
            }
            Positions.insert(list, pivot.getAsInt() + offset, arguments.bytes(4));
            return new Reply.Amount(list.count());
        });
    }

    private static Plan lrem(Arguments arguments) throws CommandException {
        long count = arguments.integer(2);
        long limit = count == 0 || count == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(count);
        return DraftCommands.write(arguments, LIST, list -> {
            Elements all = list.all();
            ListSearch.indexesOf(all, arguments.bytes(3), count < 0)
                    .limit(limit)
                    .forEach(index -> list.remove(all.get(index)));
            return new Reply.Amount((long) all.size() - list.count());
        });
    }

    /** It reads what it removes or what it keeps, whichever is less. Most calls follow a push and remove one entry, so the first read brings the ends. */
    private static Plan ltrim(Arguments arguments) throws CommandException {
        long start = arguments.integer(2);
        long stop = arguments.integer(3);
        return DraftCommands.write(arguments, LIST, list -> {
            var _ = list.range(Span.ALL, start == 0, 0, 1);
            int count = list.count();
            long first = Math.clamp(start < 0 ? start + count : start, 0, count);
            long end = Math.clamp((stop < 0 ? stop + count : Math.min(stop, count)) + 1, first, count);
            if (2 * (end - first) >= count) {
                ElementSelection.forEach(
                                List.of(false, true),
                                atTail -> list.range(Span.ALL, atTail, 0, (int) (atTail ? count - end : first)))
                        .forEach(removed -> removed.forEach(list::remove));
            } else {
                list.rewrite(first == end ? Elements.NONE : list.ranks(first, end - 1, false));
            }
            return Reply.OK;
        });
    }

    private static Plan move(Arguments arguments, boolean fromHead, boolean toHead) throws CommandException {
        List<Key> keys = arguments.keys(1, 2);
        return DraftCommands.write(keys, drafts -> {
            ElementDraft source = drafts.of(keys.get(0)).elements(LIST);
            Elements taken = source.range(Span.ALL, !fromHead, 0, 1);
            if (!taken.isEmpty()) {
                ElementDraft target = drafts.of(keys.get(1)).elements(LIST);
                source.remove(taken.getFirst());
                Positions.push(target, toHead, List.of(taken.value(0)));
            }
            return firstValue(taken);
        });
    }
}
