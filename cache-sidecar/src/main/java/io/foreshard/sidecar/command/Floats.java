package io.foreshard.sidecar.command;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.access.Draft;
import io.foreshard.sidecar.resp.Reply;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** INCRBYFLOAT and HINCRBYFLOAT. They add in decimal and keep 17 places, as Redis prints them. Redis adds in binary, so its last places can differ. */
final class Floats {

    private static final String NOT_A_FLOAT = "ERR value is not a valid float";
    private static final int PLACES = 17;

    /** The bounds keep a sum below 2,000 digits. */
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?(\\d{1,500}(\\.\\d{0,500})?|\\.\\d{1,500})([eE][+-]?\\d{1,3})?");

    private static final int MAX_LENGTH = 1_010;

    private Floats() {}

    static Plan incrbyfloat(Arguments arguments) throws CommandException {
        Optional<BigDecimal> delta = parse(arguments.bytes(2));
        return new Plan.Update(arguments.key(1), draft -> {
            Reply held = Reads.string(draft.copy(), draft.nowMillis());
            if (held instanceof Reply.Failure) {
                return held;
            }
            Optional<BigDecimal> before =
                    held instanceof Reply.Bulk bulk ? parse(bulk.value()) : Optional.of(BigDecimal.ZERO);
            if (before.isEmpty() || delta.isEmpty()) {
                return new Reply.Failure(NOT_A_FLOAT);
            }
            Bytes sum = format(before.get().add(delta.get()));
            return store(
                    draft,
                    new Mutation.Put(
                            new ItemValue.StringValue(sum),
                            new Mutation.Expiry.Keep(),
                            Mutation.Condition.ALWAYS,
                            false),
                    sum);
        });
    }

    static Plan hincrbyfloat(Arguments arguments) throws CommandException {
        BigDecimal delta = parse(arguments.bytes(3)).orElseThrow(() -> new CommandException(NOT_A_FLOAT));
        Plan field = Hashes.reading(Hashes::hget).plan(arguments);
        return new Plan.Update(arguments.key(1), draft -> {
            Reply held = field.runOn(draft);
            if (held instanceof Reply.Failure) {
                return held;
            }
            Optional<BigDecimal> before =
                    held instanceof Reply.Bulk bulk ? parse(bulk.value()) : Optional.of(BigDecimal.ZERO);
            if (before.isEmpty()) {
                return new Reply.Failure("ERR hash value is not a float");
            }
            Bytes sum = format(before.get().add(delta));
            return store(draft, new Mutation.HashPut(Map.of(arguments.bytes(2), sum), false), sum);
        });
    }

    private static Reply store(Draft draft, Mutation mutation, Bytes sum) {
        return draft.apply(mutation) instanceof Mutation.Reply.Failed failed
                ? Replies.failure(failed.failure())
                : new Reply.Bulk(sum);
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
