package io.foreshard.sidecar.command;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.MutationRules;
import io.foreshard.sidecar.access.Drafts;
import io.foreshard.sidecar.command.CommandSection.Keys;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Commands about parts of strings, which are read and written whole. Stateless. */
final class StringRanges {

    private StringRanges() {}

    static void addTo(CommandSection group) {
        group.read("getrange", 4, "Returns a part of a string", StringRanges::getrange);
        group.read("substr", 4, "Returns a part of a string", StringRanges::getrange);
        group.write("setrange", 4, "Overwrites a part of a string", StringRanges::setrange);
        group.read(
                "lcs",
                -3,
                Keys.FIRST_TWO,
                "Returns the longest common subsequence of two strings",
                CommonSubsequence::plan);
    }

    /** The meaning of a command on the string at its first key, which is empty if the key does not exist. */
    @FunctionalInterface
    interface OnString {
        Reply on(Optional<Bytes> string) throws CommandException;
    }

    static Plan read(Arguments arguments, OnString meaning) throws CommandException {
        Key key = arguments.key(1);
        return DraftCommands.read(
                List.of(key), drafts -> meaning.on(drafts.of(key).string()));
    }

    /** Returns a copy of the string that has at least this length, padded with zeros. */
    static byte[] grown(Optional<Bytes> string, long length) throws CommandException {
        if (length > MutationRules.MAX_VALUE_BYTES) {
            throw new CommandException(Drafts.TOO_LARGE);
        }
        byte[] held = string.orElse(Bytes.EMPTY).array();
        return Arrays.copyOf(held, Math.max(held.length, (int) length));
    }

    /** The bytes or bits that two inclusive indexes name, which count from the end if they are negative. It is empty unless {@code from < to}. */
    record Range(long from, long to) {

        static Range of(long start, long end, long length) {
            long last = Math.max(0, end < 0 ? end + length : end);
            return new Range(Math.max(0, start < 0 ? start + length : start), Math.min(last, length - 1) + 1);
        }

        /** Redis checks this for some commands, before it cuts the indexes off. */
        static boolean isBackwards(long start, long end) {
            return start < 0 && end < 0 && start > end;
        }
    }

    private static Plan getrange(Arguments arguments) throws CommandException {
        long start = arguments.integer(2);
        long end = arguments.integer(3);
        return read(arguments, string -> {
            byte[] bytes = string.orElse(Bytes.EMPTY).array();
            Range range = Range.of(start, end, bytes.length);
            return new Reply.Bulk(
                    Range.isBackwards(start, end) || range.from() >= range.to()
                            ? Bytes.EMPTY
                            : Bytes.wrap(Arrays.copyOfRange(bytes, (int) range.from(), (int) range.to())));
        });
    }

    private static Plan setrange(Arguments arguments) throws CommandException {
        long offset = arguments.integer(2);
        if (offset < 0) {
            throw new CommandException("ERR offset is out of range");
        }
        Key key = arguments.key(1);
        Bytes part = arguments.bytes(3);
        return DraftCommands.write(List.of(key), drafts -> {
            Optional<Bytes> held = drafts.of(key).string();
            if (part.length() == 0) {
                return new Reply.Amount(held.orElse(Bytes.EMPTY).length());
            }
            byte[] next = grown(held, Math.min(offset, Integer.MAX_VALUE) + part.length());
            System.arraycopy(part.array(), 0, next, (int) offset, part.length());
            return DraftCommands.replaceString(drafts.of(key), Bytes.wrap(next), new Reply.Amount(next.length));
        });
    }
}
