package io.foreshard.sidecar.command;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.sidecar.access.Draft;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.util.ArrayList;
import java.util.List;

/** LCS. Of several longest subsequences it finds the one that Redis finds. Belongs to one run of a command. */
final class CommonSubsequence {

    /** The table has a cell for each pair of bytes, and an event loop may fill it. The shorter string then has at most 2,048. */
    private static final long MAX_CELLS = 1 << 22;

    private final byte[] first;
    private final byte[] second;
    private final List<Reply> matches = new ArrayList<>();
    private boolean wantsIndexes;
    private boolean wantsLength;
    private boolean withMatchLength;
    private long minMatchLength;

    private CommonSubsequence(byte[] first, byte[] second) {
        this.first = first;
        this.second = second;
    }

    static Plan plan(Arguments arguments) throws CommandException {
        List<Key> keys = arguments.keys(1, 2);
        return DraftCommands.read(keys, drafts -> {
            CommonSubsequence search =
                    new CommonSubsequence(string(drafts.of(keys.get(0))), string(drafts.of(keys.get(1))));
            search.parse(arguments);
            return search.reply();
        });
    }

    private static byte[] string(Draft draft) throws CommandException {
        if (draft.type().filter(type -> type != ItemValue.Type.STRING).isPresent()) {
            throw new CommandException("ERR The specified keys must contain string values");
        }
        return draft.string().orElse(Bytes.EMPTY).array();
    }

    private void parse(Arguments arguments) throws CommandException {
        for (int i = 3; i < arguments.count(); i++) {
            switch (arguments.word(i)) {
                case "idx" -> wantsIndexes = true;
                case "len" -> wantsLength = true;
                case "withmatchlen" -> withMatchLength = true;
                default -> {
                    Arguments.requireSyntax(arguments.hasOption(i, "minmatchlen", 1));
                    minMatchLength = arguments.integer(++i);
                }
            }
        }
        if (wantsIndexes && wantsLength) {
            throw new CommandException("ERR If you want both the length and indexes, please just use IDX.");
        } else if ((first.length + 1L) * (second.length + 1L) > MAX_CELLS) {
            throw CommandException.unsupported(
                    "the product of the lengths of LCS' strings may be at most " + MAX_CELLS);
        }
    }

    private Reply reply() {
        byte[] common = trace(lengths());
        if (wantsIndexes) {
            return new Reply.Pairs(List.of(
                    Reply.Bulk.of("matches"),
                    new Reply.Array(matches),
                    Reply.Bulk.of("len"),
                    new Reply.Amount(common.length)));
        }
        return wantsLength ? new Reply.Amount(common.length) : new Reply.Bulk(Bytes.wrap(common));
    }

    private int cell(int i, int j) {
        return i * (second.length + 1) + j;
    }

    /** Returns the length of the longest subsequence for the first i and the first j bytes. */
    private short[] lengths() {
        short[] lengths = new short[cell(first.length, second.length) + 1];
        for (int i = 1; i <= first.length; i++) {
            for (int j = 1; j <= second.length; j++) {
                lengths[cell(i, j)] = (short)
                        (first[i - 1] == second[j - 1]
                                ? lengths[cell(i - 1, j - 1)] + 1
                                : Math.max(lengths[cell(i - 1, j)], lengths[cell(i, j - 1)]));
            }
        }
        return lengths;
    }

    /** Returns the subsequence, and notes its runs from the last to the first. */
    private byte[] trace(short[] lengths) {
        byte[] common = new byte[lengths[lengths.length - 1]];
        int left = common.length;
        int i = first.length;
        int j = second.length;
        while (i > 0 && j > 0) {
            int run = 0;
            for (; i > 0 && j > 0 && first[i - 1] == second[j - 1]; i--, j--, run++) {
                common[--left] = first[i - 1];
            }
            if (run > 0) {
                note(i, j, run);
            } else if (lengths[cell(i - 1, j)] > lengths[cell(i, j - 1)]) {
                i--;
            } else {
                j--;
            }
        }
        return common;
    }

    private void note(int inFirst, int inSecond, int length) {
        if (length >= minMatchLength) {
            List<Reply> match = List.of(bounds(inFirst, length), bounds(inSecond, length), new Reply.Amount(length));
            matches.add(new Reply.Array(withMatchLength ? match : match.subList(0, 2)));
        }
    }

    private static Reply bounds(int start, int length) {
        return new Reply.Array(List.of(new Reply.Amount(start), new Reply.Amount(start + length - 1L)));
    }
}
