package io.foreshard.sidecar.command;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** INCRBYFLOAT and HINCRBYFLOAT. They add in decimal and keep 17 places, as Redis prints them. Redis adds in binary, so its last places can differ. */
final class Floats {

    private static final int PLACES = 17;
    private static final Bytes ZERO = Bytes.utf8("0");

    /** The bounds keep a sum below 2,000 digits. */
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?(\\d{1,500}(\\.\\d{0,500})?|\\.\\d{1,500})([eE][+-]?\\d{1,3})?");

    private static final int MAX_LENGTH = 1_010;

    private static final Pattern INFINITY = Pattern.compile("[+-]?inf(inity)?", Pattern.CASE_INSENSITIVE);

    private Floats() {}

    static Plan incrbyfloat(Arguments arguments) throws CommandException {
        Key key = arguments.key(1);
        return DraftCommands.write(List.of(key), drafts -> {
            Bytes sum = add(drafts.of(key).string().orElse(ZERO), arguments.bytes(2), Arguments.NOT_A_FLOAT);
            return DraftCommands.replaceString(drafts.of(key), sum, new Reply.Bulk(sum));
        });
    }

    static Plan hincrbyfloat(Arguments arguments) throws CommandException {
        Bytes delta = arguments.bytes(3);
        if (parse(delta).isEmpty()) {
            throw new CommandException(isInfinite(delta) ? "ERR value is NaN or Infinity" : Arguments.NOT_A_FLOAT);
        }
        return DraftCommands.write(arguments, ItemValue.Type.HASH, hash -> {
            Bytes sum = add(
                    Objects.requireNonNullElse(hash.get(arguments.bytes(2)), ZERO),
                    delta,
                    "ERR hash value is not a float");
            hash.put(arguments.bytes(2), sum);
            return new Reply.Bulk(sum);
        });
    }

    private static Bytes add(Bytes held, Bytes delta, String ifNoNumber) throws CommandException {
        Optional<BigDecimal> before = parse(held);
        Optional<BigDecimal> added = parse(delta);
        if (before.isPresent() && added.isPresent()) {
            return format(before.get().add(added.get()));
        }
        boolean areNumbers = (before.isPresent() || isInfinite(held)) && (added.isPresent() || isInfinite(delta));
        throw new CommandException(areNumbers ? "ERR increment would produce NaN or Infinity" : ifNoNumber);
    }

    private static boolean isInfinite(Bytes text) {
        return text.length() <= MAX_LENGTH && INFINITY.matcher(text.utf8()).matches();
    }

    private static Optional<BigDecimal> parse(Bytes text) {
        return text.length() <= MAX_LENGTH && NUMBER.matcher(text.utf8()).matches()
                ? Optional.of(new BigDecimal(text.utf8()))
                : Optional.empty();
    }

    private static Bytes format(BigDecimal number) {
        return Bytes.utf8(number.setScale(PLACES, RoundingMode.HALF_EVEN)
                .stripTrailingZeros()
                .toPlainString());
    }
}
