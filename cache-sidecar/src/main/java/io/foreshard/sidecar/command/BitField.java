package io.foreshard.sidecar.command;

import io.foreshard.core.store.Bytes;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * One operation of BITFIELD on an integer within a string. Immutable.
 *
 * @param action get, set or incrby
 * @param overflow wrap, sat or fail
 */
record BitField(String action, boolean isSigned, int width, long offset, long operand, String overflow) {

    private static final Pattern TYPE = Pattern.compile("[iu][1-9]\\d?");
    private static final Pattern INDEX = Pattern.compile("#(0|[1-9]\\d{0,9})");

    static Plan plan(Arguments arguments) throws CommandException {
        List<BitField> fields = parseAll(arguments);
        long length = fields.stream()
                .filter(BitField::writes)
                .mapToLong(field -> (field.offset + field.width + 7) >> 3)
                .max()
                .orElse(0);
        if (length == 0) {
            return StringRanges.read(
                    arguments,
                    string -> Replies.array(
                            fields,
                            field -> field.applyTo(string.orElse(Bytes.EMPTY).array())));
        } else if (arguments.command().endsWith("_ro")) {
            throw new CommandException("ERR BITFIELD_RO only supports the GET subcommand");
        }
        Key key = arguments.key(1);
        return DraftCommands.write(List.of(key), drafts -> {
            Optional<Bytes> held = drafts.of(key).string();
            byte[] next = StringRanges.grown(held, length);
            Reply reply = Replies.array(fields, field -> field.applyTo(next));
            return held.equals(Optional.of(Bytes.wrap(next)))
                    ? reply
                    : DraftCommands.replaceString(drafts.of(key), Bytes.wrap(next), reply);
        });
    }

    private static List<BitField> parseAll(Arguments arguments) throws CommandException {
        List<BitField> fields = new ArrayList<>();
        String overflow = "wrap";
        for (int i = 2; i < arguments.count(); ) {
            if (arguments.hasOption(i, "overflow", 1)) {
                overflow = arguments.word(i + 1);
                if (!Set.of("wrap", "sat", "fail").contains(overflow)) {
                    throw new CommandException("ERR Invalid OVERFLOW type specified");
                }
                i += 2;
            } else {
                fields.add(parse(arguments, i, overflow));
                i += fields.getLast().writes() ? 4 : 3;
            }
        }
        return fields;
    }

    private static BitField parse(Arguments arguments, int at, String overflow) throws CommandException {
        boolean reads = arguments.hasOption(at, "get", 2);
        Arguments.requireSyntax(reads || arguments.hasOption(at, "set", 3) || arguments.hasOption(at, "incrby", 3));
        String type = arguments.text(at + 1);
        boolean isSigned = type.startsWith("i");
        int width = TYPE.matcher(type).matches() ? Integer.parseInt(type.substring(1)) : 0;
        if (width == 0 || width > (isSigned ? 64 : 63)) {
            throw new CommandException(
                    "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.");
        }
        String place = arguments.text(at + 2);
        long offset = INDEX.matcher(place).matches()
                ? width * Long.parseLong(place.substring(1))
                : BitCommands.offset(arguments, at + 2);
        if (offset >= BitCommands.MAX_BITS) {
            throw new CommandException(BitCommands.BAD_OFFSET);
        }
        return new BitField(
                arguments.word(at), isSigned, width, offset, reads ? 0 : arguments.integer(at + 3), overflow);
    }

    private boolean writes() {
        return !action.equals("get");
    }

    private Reply applyTo(byte[] bytes) {
        long held = 0;
        for (int i = 0; i < width; i++) {
            held = held << 1 | BitCommands.bit(bytes, offset + i);
        }
        held = wrap(held);
        OptionalLong next = writes() ? fit(exactResult(held)) : OptionalLong.empty();
        if (next.isEmpty()) {
            return writes() ? Reply.NULL : new Reply.Amount(held);
        }
        for (int i = 0; i < width; i++) {
            BitCommands.setBit(bytes, offset + i, (next.getAsLong() >> (width - 1 - i) & 1) == 1);
        }
        return new Reply.Amount(action.equals("set") ? held : next.getAsLong());
    }

    /** Redis takes a negative value for an unsigned field as a very large one. */
    private BigInteger exactResult(long held) {
        if (action.equals("incrby")) {
            return BigInteger.valueOf(held).add(BigInteger.valueOf(operand));
        }
        return isSigned ? BigInteger.valueOf(operand) : new BigInteger(Long.toUnsignedString(operand));
    }

    private OptionalLong fit(BigInteger exact) {
        long wrapped = wrap(exact.longValue());
        if (overflow.equals("wrap") || exact.equals(BigInteger.valueOf(wrapped))) {
            return OptionalLong.of(wrapped);
        }
        long max = (1L << (isSigned ? width - 1 : width)) - 1;
        long min = isSigned ? -max - 1 : 0;
        return overflow.equals("fail") ? OptionalLong.empty() : OptionalLong.of(exact.signum() < 0 ? min : max);
    }

    private long wrap(long value) {
        int unused = Long.SIZE - width;
        return isSigned ? value << unused >> unused : value << unused >>> unused;
    }
}
