package io.foreshard.sidecar.command;

import io.foreshard.core.Glob;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A user, and the keys it may access. Immutable.
 *
 * @param strict whether its connections start in READWRITE mode
 */
record User(String name, boolean strict, List<Keys> keys) {

    private static final String READ_ONLY = "%R~";

    /**
     * Some keys.
     *
     * @param readOnly whether commands that write may not name them
     */
    record Keys(Glob glob, boolean readOnly) {

        /** A glob; behind {@code %R~}, as in Redis, for reading only. */
        private static Keys parse(String pattern) {
            boolean readOnly = pattern.startsWith(READ_ONLY);
            String glob = readOnly ? pattern.substring(READ_ONLY.length()) : pattern;
            return new Keys(new Glob(glob), readOnly);
        }

        /** Whether some part of the pattern that it begins with takes all of this: a key can then have what the rest asks for. */
        private boolean matchesSomeWith(String beginning) {
            String pattern = glob.pattern();
            return IntStream.rangeClosed(0, pattern.length())
                    .anyMatch(end -> new Glob(pattern.substring(0, end)).matches(beginning));
        }
    }

    User {
        keys = List.copyOf(keys);
    }

    static User of(String name, boolean strict, List<String> keyPatterns) {
        return new User(name, strict, keyPatterns.stream().map(Keys::parse).toList());
    }

    boolean mayTouchEverything() {
        return keys.stream().anyMatch(known -> !known.readOnly() && known.glob().matchesAll());
    }

    boolean mayRead(String key) {
        return keys.stream().anyMatch(known -> known.glob().matches(key));
    }

    /** Whether it may read any key that a customer can have. */
    boolean mayReadSomeOf(String customerId) {
        String beginning = customerId + ":";
        return keys.stream().anyMatch(known -> known.matchesSomeWith(beginning));
    }

    boolean mayWrite(String key) {
        return keys.stream().anyMatch(known -> !known.readOnly() && known.glob().matches(key));
    }
}
