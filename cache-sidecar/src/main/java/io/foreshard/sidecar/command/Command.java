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

    private static final Set<String> COMPOSABLE = Set.of(
            "exists",
            "ttl",
            "pttl",
            "type",
            "del",
            "unlink",
            "expire",
            "pexpire",
            "expireat",
            "pexpireat",
            "persist",
            "ping",
            "echo",
            "time");

    /** Makes a plan of the arguments. */
    @FunctionalInterface
    interface Planner {
        Plan plan(Arguments arguments) throws CommandException;
    }

    boolean accepts(int arguments) {
        return arity < 0 ? arguments >= -arity : arguments == arity;
    }

    /** Whether this user may use it on all keys that the request names. */
    boolean isAllowed(User user, byte[][] request) {
        boolean writes = flags.contains("write");
        int last = lastKey < 0 ? request.length + lastKey : lastKey;
        for (int i = firstKey; i > 0 && i <= last; i += keyStep) {
            if (!user.mayAccess(request[i], writes)) {
                return false;
            }
        }
        return true;
    }

    /** Whether it can be part of a transaction or script: it works on its keys alone, or on nothing at all. */
    boolean isComposable() {
        return group.equals("string") || group.equals("hash") || COMPOSABLE.contains(name);
    }

    /** Whether it may be used before a needed login. */
    boolean isOpenToAll() {
        return flags.contains("no_auth");
    }
}
