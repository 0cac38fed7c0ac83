package io.foreshard.sidecar.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Bytes;

/** A pattern of SCAN, KEYS or HSCAN. It matches bytes as Redis does, but has no character classes. Immutable. */
final class KeyPattern {

    static final KeyPattern ALL = new KeyPattern("*");

    /** Has one character for each byte. */
    private final Glob glob;

    private KeyPattern(String pattern) {
        this.glob = new Glob(pattern);
    }

    static KeyPattern of(Bytes bytes) throws CommandException {
        String pattern = new String(bytes.array(), ISO_8859_1);
        if (pattern.length() > ItemId.MAX_BYTES
                || pattern.replaceAll("(?s)\\\\.", "").indexOf('[') >= 0) {
            throw CommandException.unsupported(
                    "a pattern may have " + ItemId.MAX_BYTES + " bytes and no wildcards but * and ?");
        }
        return new KeyPattern(pattern);
    }

    boolean matches(Bytes name) {
        return glob.matches(new String(name.array(), ISO_8859_1));
    }

    /** The bytes before the first wildcard. */
    byte[] prefix() {
        String pattern = glob.pattern();
        StringBuilder prefix = new StringBuilder();
        int at = 0;
        while (at < pattern.length() && "*?".indexOf(pattern.charAt(at)) < 0) {
            at += pattern.charAt(at) == '\\' && at + 1 < pattern.length() ? 1 : 0;
            prefix.append(pattern.charAt(at++));
        }
        return prefix.toString().getBytes(ISO_8859_1);
    }

    @Override
    public String toString() {
        return glob.pattern();
    }
}
