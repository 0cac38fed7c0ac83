package io.foreshard.core.keys;

import java.util.Arrays;

/** Says where a deployment keeps the keys whose {@link FormerItems former item} is not their present one. All other keys do not depend on it. */
public enum KeyLayout {
    /** They are under their former items, because sidecars of release 0.6 may be running. */
    FORMER(""),
    /** They may be under either item, so they are refused. */
    CHANGING(""),
    /** They are under their present items, except for the stored ones whose customer the conversion could not find. */
    MIXED("+mixed"),
    /** They are under their present items. */
    CURRENT("+current");

    private final String suffix;

    KeyLayout(String suffix) {
        this.suffix = suffix;
    }

    public boolean isConverted() {
        return this == MIXED || this == CURRENT;
    }

    /** Returns what a store's snapshot holds for sidecars that start without etcd. Until the conversion, that is what release 0.6 writes there. */
    public String fingerprint(KeyRules rules) {
        return rules.fingerprint() + suffix;
    }

    /** Returns whether a {@link #fingerprint} was made of these rules, under any layout. */
    public static boolean hasRules(String fingerprint, KeyRules rules) {
        return fingerprint.equals(in(fingerprint).fingerprint(rules));
    }

    /** Returns the layout that a {@link #fingerprint} proves. */
    public static KeyLayout in(String fingerprint) {
        return Arrays.stream(values())
                .filter(layout -> layout.isConverted() && fingerprint.endsWith(layout.suffix))
                .findFirst()
                .orElse(CHANGING);
    }
}
