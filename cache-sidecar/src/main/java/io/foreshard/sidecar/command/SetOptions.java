package io.foreshard.sidecar.command;

import io.foreshard.core.store.Mutation.Condition;
import io.foreshard.core.store.Mutation.Expiry;
import java.util.Locale;
import java.util.Set;

/**
 * The options after SET's value or GETEX's key. Which of them go together is Redis's rule: the same unit of time may even be
 * given twice, and the last one counts.
 */
final class SetOptions {

    static final Set<String> OF_SET = Set.of("nx", "xx", "get", "keepttl");
    static final Set<String> OF_GETEX = Set.of("persist");

    private static final Set<String> UNITS = Set.of("ex", "px", "exat", "pxat");

    private final Arguments arguments;
    private String condition = "";
    private String expiry = "";
    private int timeIndex;
    private boolean returnPrevious;

    /** @param flags the options without a time that the command has */
    SetOptions(Arguments arguments, int start, Set<String> flags) throws CommandException {
        this.arguments = arguments;
        for (int i = start; i < arguments.count(); i++) {
            String option = arguments.word(i);
            if (UNITS.contains(option) && i + 1 < arguments.count()) {
                timeIndex = ++i;
            } else if (!flags.contains(option)) {
                throw new CommandException(Arguments.SYNTAX);
            }
            switch (option) {
                case "get" -> returnPrevious = true;
                case "nx", "xx" -> condition = onlyOne(condition, option);
                default -> expiry = onlyOne(expiry, option);
            }
        }
    }

    private static String onlyOne(String earlier, String option) throws CommandException {
        if (!earlier.isEmpty() && !earlier.equals(option)) {
            throw new CommandException(Arguments.SYNTAX);
        }
        return option;
    }

    Condition condition() {
        return switch (condition) {
            case "nx" -> Condition.IF_ABSENT;
            case "xx" -> Condition.IF_PRESENT;
            default -> Condition.ALWAYS;
        };
    }

    boolean returnsPrevious() {
        return returnPrevious;
    }

    /** Never, for PERSIST and for a SET without an option about it. */
    Expiry expiry() throws CommandException {
        if (UNITS.contains(expiry)) {
            return Expiries.positive(arguments, timeIndex, Expiries.Unit.valueOf(expiry.toUpperCase(Locale.ROOT)));
        }
        return expiry.equals("keepttl") ? new Expiry.Keep() : new Expiry.Never();
    }
}
