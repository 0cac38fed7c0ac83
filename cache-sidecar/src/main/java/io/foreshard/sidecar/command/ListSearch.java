package io.foreshard.sidecar.command;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ElementDraft;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Span;
import io.foreshard.sidecar.resp.Reply;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * LPOS, which finds equal entries of a list.
 *
 * @param rank the first match that counts, from the tail if it is negative
 * @param count how many indexes to return, with 0 for all; empty for a single one
 * @param maxLength how many entries to compare, with 0 for all
 */
record ListSearch(long rank, OptionalLong count, long maxLength) {

    static Plan plan(Arguments arguments) throws CommandException {
        long rank = 1;
        OptionalLong count = OptionalLong.empty();
        long maxLength = 0;
        for (int i = 3; i < arguments.count(); i += 2) {
            if (arguments.hasOption(i, "rank", 1)) {
                rank = rank(arguments, i + 1);
            } else if (arguments.hasOption(i, "count", 1)) {
                count = OptionalLong.of(arguments.atLeast(0, i + 1, "ERR COUNT can't be negative"));
            } else {
                Arguments.requireSyntax(arguments.hasOption(i, "maxlen", 1));
                maxLength = arguments.atLeast(0, i + 1, "ERR MAXLEN can't be negative");
            }
        }
        ListSearch search = new ListSearch(rank, count, maxLength);
        return DraftCommands.read(arguments, ItemValue.Type.LIST, list -> search.find(list, arguments.bytes(2)));
    }

    private static long rank(Arguments arguments, int index) throws CommandException {
        long rank = arguments.integer(index);
        if (rank == 0) {
            throw new CommandException(
                    "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ..."
                            + " or use negative to start from the end of the list");
        }
        return Math.max(rank, -Long.MAX_VALUE);
    }

    private Reply find(ElementDraft list, Bytes value) {
        boolean fromTail = rank < 0;
        Elements searched = list.range(
                Span.ALL,
                fromTail,
                0,
                maxLength == 0 ? Integer.MAX_VALUE : (int) Math.min(maxLength, Integer.MAX_VALUE));
        int last = list.count() - 1;
        List<Reply> indexes = indexesOf(searched, value, false)
                .skip(Math.abs(rank) - 1)
                .limit(count.orElse(1) == 0 ? Long.MAX_VALUE : count.orElse(1))
                .<Reply>mapToObj(index -> new Reply.Amount(fromTail ? last - index : index))
                .toList();
        return count.isPresent()
                ? new Reply.Array(indexes)
                : indexes.stream().findFirst().orElse(Reply.NULL);
    }

    static IntStream indexesOf(Elements entries, Bytes value, boolean fromTail) {
        return IntStream.range(0, entries.size())
                .map(step -> fromTail ? entries.size() - 1 - step : step)
                .filter(index -> entries.value(index).equals(value));
    }
}
