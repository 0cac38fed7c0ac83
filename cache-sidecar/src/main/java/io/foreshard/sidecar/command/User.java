package io.foreshard.sidecar.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.Glob;
import io.foreshard.core.keys.ClientKey;
import io.foreshard.core.keys.KeyRules;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A user, and the keys it may access. Immutable.
 *
 * @param readMode in which its connections start
 * @param scripts whether it may run scripts
 */
record User(String name, ReadMode readMode, boolean scripts, List<Keys> keys) {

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

    static User of(String name, ReadMode readMode, boolean scripts, List<String> keyPatterns) {
        return new User(
                name, readMode, scripts, keyPatterns.stream().map(Keys::parse).toList());
    }

    boolean mayTouchEverything() {
        return keys.stream().anyMatch(known -> !known.readOnly() && known.glob().matchesAll());
    }

    /** A key that spells the identity of an encoded item reaches the data of another key, so the user needs the right to both. */
    boolean mayAccess(byte[] key, boolean writes) {
        byte[] reached = KeyRules.spelledBy(key)
                .map(item -> ClientKey.of(item).name().array())
                .orElse(key);
        return Stream.of(key, reached)
                .map(name -> new String(name, UTF_8))
                .allMatch(writes ? this::mayWrite : this::mayRead);
    }

    private boolean mayRead(String key) {
        return keys.stream().anyMatch(known -> known.glob().matches(key));
    }

    /** Whether it may read any key that starts like this. */
    boolean mayReadSomeWith(String beginning) {
        return keys.stream().anyMatch(known -> known.matchesSomeWith(beginning));
    }

    private boolean mayWrite(String key) {
        return keys.stream().anyMatch(known -> !known.readOnly() && known.glob().matches(key));
    }
}
