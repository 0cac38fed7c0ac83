package io.foreshard.sidecar.command;

import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.Mutation.ExpiryCondition;
import java.util.HashSet;
import java.util.Set;

/** Times to live as Redis reads them: relative or absolute, in seconds or milliseconds, with its checks for overflow. */
final class Expiries {

    private static final Set<String> CONDITIONS = Set.of("nx", "xx", "gt", "lt");

    private Expiries() {}

    /** How a time is given. */
    enum Unit {
        EX,
        PX,
        EXAT,
        PXAT
    }

    /** For SET, SETEX, GETEX: nothing below one is a time. */
    static Expiry positive(Arguments arguments, int index, Unit unit) throws CommandException {
        if (arguments.integer(index) <= 0) {
            throw invalid(arguments);
        }
        return any(arguments, index, unit);
    }

    /** For EXPIRE: a time in the past deletes. */
    static Expiry any(Arguments arguments, int index, Unit unit) throws CommandException {
        long millis;
        try {
            millis = Math.multiplyExact(arguments.integer(index), unit == Unit.EX || unit == Unit.EXAT ? 1000 : 1);
        } catch (ArithmeticException e) {
            throw invalid(arguments);
        }
        if (unit == Unit.EXAT || unit == Unit.PXAT) {
            return new Expiry.At(millis);
        }
        if (millis > Expiry.After.MAX_MILLIS) {
            throw invalid(arguments);
        }
        return millis > 0 ? new Expiry.After(millis) : new Expiry.At(0);
    }

    /** The options after EXPIRE's time: NX, XX, GT, LT. */
    static ExpiryCondition condition(Arguments arguments, int start) throws CommandException {
        Set<String> options = new HashSet<>();
        for (int i = start; i < arguments.count(); i++) {
            if (!CONDITIONS.contains(arguments.word(i))) {
                throw new CommandException("ERR Unsupported option " + arguments.text(i));
            }
            options.add(arguments.word(i));
        }
        if (options.contains("nx") && options.size() > 1) {
            throw new CommandException("ERR NX and XX, GT or LT options at the same time are not compatible");
        }
        if (options.contains("gt") && options.contains("lt")) {
            throw new CommandException("ERR GT and LT options at the same time are not compatible");
        }
        if (options.contains("gt")) {
            return ExpiryCondition.IF_LATER;
        }
        if (options.contains("lt")) {
            return options.contains("xx") ? ExpiryCondition.IF_SET_AND_EARLIER : ExpiryCondition.IF_EARLIER;
        }
        if (options.contains("nx")) {
            return ExpiryCondition.IF_NONE;
        }
        return options.contains("xx") ? ExpiryCondition.IF_SET : ExpiryCondition.ALWAYS;
    }

    private static CommandException invalid(Arguments arguments) {
        return new CommandException("ERR invalid expire time in '" + arguments.command() + "' command");
    }
}
