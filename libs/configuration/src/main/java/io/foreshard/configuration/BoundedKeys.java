package io.foreshard.configuration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.keys.ClientKey;
import io.foreshard.core.keys.KeyRule;
import io.foreshard.core.keys.KeyRules;
import java.util.List;
import java.util.Optional;

/**
 * Knows which keys the user has allowed to be stale: with {@code sidecar.boundedKeys}, with the word {@code bounded} of a key rule, or with
 * {@code staleIfError}. A home publishes the changes of each key that any sidecar has read for its cache, so sidecars with different values work together. Immutable.
 */
public final class BoundedKeys {

    /** Which reads of a key a cache may answer. */
    public enum Caching {
        /** None, as for a session under a key rule. */
        NEVER,
        /** Those of a connection that has sent READONLY. */
        ON_REQUEST,
        /** All but those of a connection that has sent READWRITE. */
        BY_DEFAULT
    }

    private final KeyRules rules;
    private final List<Glob> patterns;

    /** These do not win over a key rule, because a wide one such as {@code *} would give sessions copies that are hours old. */
    private final List<Glob> staleIfErrorPatterns;

    private final List<KeyRule> staleIfErrorRules;
    private final List<KeyRule> strictRules;

    /** @throws IllegalArgumentException if a pattern is too long */
    public BoundedKeys(List<String> patterns, List<KeyRuleEntry> entries) {
        this.rules = new KeyRules(KeyRuleEntry.rulesOf(entries));
        this.patterns = patterns.stream().map(Glob::new).toList();
        this.staleIfErrorPatterns = only(KeyRuleEntry.ForKeys.class, entries).stream()
                .map(entry -> new Glob(entry.glob()))
                .toList();
        this.staleIfErrorRules = KeyRuleEntry.rulesOf(only(KeyRuleEntry.ForRule.class, entries));
        this.strictRules = KeyRuleEntry.rulesOf(only(KeyRuleEntry.Strict.class, entries));
    }

    private static <T extends KeyRuleEntry> List<T> only(Class<T> kind, List<KeyRuleEntry> entries) {
        return entries.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    public KeyRules rules() {
        return rules;
    }

    /** Decides for a key that {@link KeyRules#isPlain} has accepted, without matching the rules again. */
    public Caching ofPlain(byte[] key) {
        return matches(patterns, key) || matches(staleIfErrorPatterns, key) ? Caching.BY_DEFAULT : Caching.ON_REQUEST;
    }

    /** @param mapped what the rules have made of the key */
    public Caching of(byte[] key, KeyRules.Mapped mapped) {
        return byRule(key, mapped.strict()).orElseGet(() -> byPatterns(key, mapped.strict()));
    }

    /** Decides for a stored item. Of a key that is too long for an id, too little is known to match a pattern. */
    public Caching of(ItemId item) {
        ClientKey key = ClientKey.of(item);
        byte[] name = key.name().array();
        boolean isStrict = !rules.isCacheable(item);
        return byRule(name, isStrict).orElseGet(() -> key.complete() ? byPatterns(name, isStrict) : unnamed(isStrict));
    }

    /** Is empty unless the key's rule says more than its pattern. */
    private Optional<Caching> byRule(byte[] key, boolean isStrict) {
        return rules.ruleOf(key).flatMap(rule -> {
            if (strictRules.contains(rule)) {
                return Optional.of(Caching.NEVER);
            }
            return !isStrict || staleIfErrorRules.contains(rule) ? Optional.of(Caching.BY_DEFAULT) : Optional.empty();
        });
    }

    private Caching byPatterns(byte[] key, boolean isStrict) {
        boolean isNamed = matches(patterns, key) || (!isStrict && matches(staleIfErrorPatterns, key));
        return isNamed ? Caching.BY_DEFAULT : unnamed(isStrict);
    }

    private static Caching unnamed(boolean isStrict) {
        return isStrict ? Caching.NEVER : Caching.ON_REQUEST;
    }

    private static boolean matches(List<Glob> globs, byte[] key) {
        if (globs.isEmpty()) {
            return false;
        }
        String text = new String(key, UTF_8);
        for (int i = 0; i < globs.size(); i++) {
            if (globs.get(i).matches(text)) {
                return true;
            }
        }
        return false;
    }
}
