package io.foreshard.sidecar.command;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.command.CommandSection.Keys;
import io.foreshard.sidecar.command.StringRanges.Range;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntBinaryOperator;

/** Commands about the bits of strings. Bit 0 is the highest one of the first byte. Stateless. */
final class BitCommands {

    static final String BAD_OFFSET = "ERR bit offset is not an integer or out of range";

    /** Redis' strings have at most 512 MiB. */
    static final long MAX_BITS = 1L << 32;

    private BitCommands() {}

    static void addTo(CommandSection group) {
        group.read("getbit", 3, "Returns a bit", BitCommands::getbit);
        group.read(
                "bitcount",
                -2,
                "Counts the bits that are set",
                a -> StringRanges.read(a, string -> bitcount(string, a)));
        group.read("bitpos", -3, "Finds the first bit that is set or clear", BitCommands::bitpos);
        group.read("bitfield_ro", -2, "Reads integers within a string", BitField::plan);
        group.write("setbit", 4, "Sets or clears a bit", BitCommands::setbit);
        group.write("bitfield", -2, "Reads and changes integers within a string", BitField::plan);
        group.write(
                "bitop", -4, new Keys(2, -1, 1, false), "Stores a bitwise operation of strings", BitCommands::bitop);
    }

    /** A bit beyond the end is clear. */
    static int bit(byte[] bytes, long offset) {
        return offset >> 3 < bytes.length ? (bytes[(int) (offset >> 3)] >> (7 - (offset & 7))) & 1 : 0;
    }

    static void setBit(byte[] bytes, long offset, boolean isSet) {
        int at = (int) (offset >> 3);
        int mask = 0x80 >> (offset & 7);
        bytes[at] = (byte) (isSet ? bytes[at] | mask : bytes[at] & ~mask);
    }

    static long offset(Arguments arguments, int index) throws CommandException {
        long offset = arguments.atLeast(0, index, BAD_OFFSET);
        if (offset >= MAX_BITS) {
            throw new CommandException(BAD_OFFSET);
        }
        return offset;
    }

    private static Plan getbit(Arguments arguments) throws CommandException {
        long offset = offset(arguments, 2);
        return StringRanges.read(
                arguments,
                string -> new Reply.Amount(bit(string.orElse(Bytes.EMPTY).array(), offset)));
    }

    private static Plan setbit(Arguments arguments) throws CommandException {
        long offset = offset(arguments, 2);
        if (!Set.of("0", "1").contains(arguments.text(3))) {
            throw new CommandException("ERR bit is not an integer or out of range");
        }
        Key key = arguments.key(1);
        return DraftCommands.write(List.of(key), drafts -> {
            Optional<Bytes> held = drafts.of(key).string();
            byte[] next = StringRanges.grown(held, (offset >> 3) + 1);
            Reply before = new Reply.Amount(bit(next, offset));
            setBit(next, offset, arguments.text(3).equals("1"));
            return held.equals(Optional.of(Bytes.wrap(next)))
                    ? before
                    : DraftCommands.replaceString(drafts.of(key), Bytes.wrap(next), before);
        });
    }

    /** Returns the bits between two indexes, which count bytes unless the option at this place says otherwise. */
    private static Range bits(long start, long end, byte[] bytes, Arguments arguments, int unitIndex)
            throws CommandException {
        if (unitIndex < arguments.count() && arguments.either(unitIndex, "bit", "byte")) {
            return Range.of(start, end, 8L * bytes.length);
        }
        Range range = Range.of(start, end, bytes.length);
        return new Range(8 * Math.min(range.from(), bytes.length), 8 * range.to());
    }

    private static Reply bitcount(Optional<Bytes> string, Arguments arguments) throws CommandException {
        if (string.isEmpty()) {
            return Reply.ZERO;
        }
        Arguments.requireSyntax(arguments.count() != 3 && arguments.count() <= 5);
        long start = arguments.count() > 2 ? arguments.integer(2) : 0;
        long end = arguments.count() > 2 ? arguments.integer(3) : -1;
        if (Range.isBackwards(start, end)) {
            return Reply.ZERO;
        }
        byte[] bytes = string.get().array();
        Range range = bits(start, end, bytes, arguments, 4);
        long count = 0;
        for (long at = range.from(); at < range.to(); ) {
            boolean isWholeByte = at % 8 == 0 && at + 8 <= range.to();
            count += isWholeByte ? Integer.bitCount(bytes[(int) (at >> 3)] & 0xff) : bit(bytes, at);
            at += isWholeByte ? 8 : 1;
        }
        return new Reply.Amount(count);
    }

    private static Plan bitpos(Arguments arguments) throws CommandException {
        long wanted = arguments.integer(2);
        if (wanted != 0 && wanted != 1) {
            throw new CommandException("ERR The bit argument must be 1 or 0.");
        }
        return StringRanges.read(
                arguments,
                string -> new Reply.Amount(
                        string.isEmpty() ? -wanted : position(string.get().array(), (int) wanted, arguments)));
    }

    /** Without an end, the string counts as followed by clear bits. */
    private static long position(byte[] bytes, int wanted, Arguments arguments) throws CommandException {
        Arguments.requireSyntax(arguments.count() <= 6);
        long start = arguments.count() > 3 ? arguments.integer(3) : 0;
        var _ = bits(0, 0, bytes, arguments, 5); // Redis checks the unit before the end.
        boolean hasEnd = arguments.count() > 4;
        Range range = bits(start, hasEnd ? arguments.integer(4) : -1, bytes, arguments, 5);
        byte without = (byte) (wanted == 1 ? 0 : -1);
        for (long at = range.from(); at < range.to(); at += at % 8 == 0 && bytes[(int) (at >> 3)] == without ? 8 : 1) {
            if (bit(bytes, at) == wanted) {
                return at;
            }
        }
        return wanted == 0 && !hasEnd && range.from() < range.to() ? range.to() : -1;
    }

    private static Plan bitop(Arguments arguments) throws CommandException {
        IntBinaryOperator operation = switch (arguments.word(1)) {
            case "and" -> (held, next) -> held & next;
            case "or" -> (held, next) -> held | next;
            case "xor" -> (held, next) -> held ^ next;
            case "not" -> (_, next) -> ~next;
            default -> throw new CommandException(Arguments.SYNTAX);
        };
        boolean isNot = arguments.word(1).equals("not");
        if (isNot && arguments.count() != 4) {
            throw new CommandException("ERR BITOP NOT must be called with a single source key.");
        }
        List<Key> keys = arguments.keysFrom(2);
        return DraftCommands.write(keys, drafts -> {
            List<byte[]> inputs = keys.stream()
                    .skip(1)
                    .map(key -> drafts.of(key).string().orElse(Bytes.EMPTY).array())
                    .toList();
            byte[] result = Arrays.copyOf(
                    inputs.getFirst(),
                    inputs.stream().mapToInt(input -> input.length).max().orElseThrow());
            for (byte[] input : inputs.subList(isNot ? 0 : 1, inputs.size())) {
                for (int i = 0; i < result.length; i++) {
                    result[i] = (byte) operation.applyAsInt(result[i], i < input.length ? input[i] : 0);
                }
            }
            drafts.of(keys.getFirst())
                    .apply(
                            result.length == 0
                                    ? new Mutation.Delete(false)
                                    : new Mutation.Put(
                                            new ItemValue.StringValue(Bytes.wrap(result)),
                                            new Mutation.Expiry.Never(),
                                            Mutation.Condition.ALWAYS,
                                            false));
            return new Reply.Amount(result.length);
        });
    }
}
