package io.foreshard.sidecar.command;

import java.util.List;
import java.util.Set;

/**
 * One command that works.
 *
 * @param name in lower case
 * @param arity number of arguments, the name included; negative for "at least"
 * @param flags for COMMAND
 * @param firstKey index of its first key, 0 for none
 * @param lastKey index of its last key, -1 for the last argument
 * @param keyStep from one key to the next
 * @param group for COMMAND DOCS
 * @param summary for COMMAND DOCS
 */
record Command(
        String name,
        int arity,
        List<String> flags,
        int firstKey,
        int lastKey,
        int keyStep,
        String group,
        String summary,
        Planner planner) {

    private static final Set<String> DATA_GROUPS = Set.of("string", "bitmap", "hash", "list", "set", "sorted-set");

    private static final Set<String> KEYLESS = Set.of("ping", "echo", "time");

    /** Makes a plan of the arguments. */
    @FunctionalInterface
    interface Planner {
        Plan plan(Arguments arguments) throws CommandException;
    }

    boolean writes() {
        return flags.contains("write");
    }

    boolean accepts(int arguments) {
        return arity < 0 ? arguments >= -arity : arguments == arity;
    }

    /** Whether this user may use it on the keys that the request has at fixed places. {@link Arguments} checks the others. */
    boolean isAllowed(User user, byte[][] request) {
        int last = lastKey < 0 ? request.length + lastKey : lastKey;
        for (int i = firstKey; i > 0 && i <= last; i += keyStep) {
            if (!user.mayAccess(request[i], writes())) {
                return false;
            }
        }
        return true;
    }

    /** Whether it can be part of a transaction or script: it works on its keys alone, or on nothing at all. */
    boolean isComposable() {
        return DATA_GROUPS.contains(group)
                || KEYLESS.contains(name)
                || (group.equals("generic") && firstKey > 0 && !name.startsWith("foreshard."));
    }

    /** Whether it may be used before a needed login. */
    boolean isOpenToAll() {
        return flags.contains("no_auth");
    }
}
