package io.foreshard.configuration;

import io.foreshard.core.Glob;
import io.foreshard.core.keys.ClientKey;
import io.foreshard.core.keys.KeyRule;
import io.foreshard.core.keys.KeyRules;
import java.io.Serializable;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An element of {@code sidecar.keyRules}. Only its {@link KeyRule} decides about the identity of keys and is recorded in etcd, so sidecars may differ in
 * everything else. Immutable.
 */
public sealed interface KeyRuleEntry extends Serializable {

    /** A key rule without options, such as {@code sess:{customer}}. */
    record Plain(KeyRule rule) implements KeyRuleEntry {

        @Override
        public String toString() {
            return rule.toString();
        }
    }

    /** A key rule with the word {@code strict}, over which no pattern of {@code sidecar.boundedKeys} wins. */
    record Strict(KeyRule rule) implements KeyRuleEntry {

        @Override
        public String toString() {
            return rule + " strict";
        }
    }

    /** An entry that lets copies answer while their home is unreachable. */
    sealed interface WithBound extends KeyRuleEntry {

        Duration staleIfError();

        boolean covers(ClientKey key, KeyRules rules);
    }

    /** Covers the keys whose first matching rule is this one. */
    record ForRule(KeyRule rule, Duration staleIfError) implements WithBound {

        @Override
        public boolean covers(ClientKey key, KeyRules rules) {
            return rules.ruleOf(key.name().array()).equals(Optional.of(rule));
        }

        @Override
        public String toString() {
            return "{rule: " + rule + ", staleIfError: " + DurationText.format(staleIfError) + "}";
        }
    }

    /** Covers the keys that match a {@link Glob}, and leaves their customer as it is. */
    record ForKeys(String glob, Duration staleIfError) implements WithBound {

        public ForKeys {
            glob = new Glob(glob).pattern();
        }

        @Override
        public boolean covers(ClientKey key, KeyRules rules) {
            return new Glob(glob).matches(key.name().utf8());
        }

        @Override
        public String toString() {
            return "{keys: " + glob + ", staleIfError: " + DurationText.format(staleIfError) + "}";
        }
    }

    /**
     * Reads a key rule or a mapping, also as the file's parser writes that.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    static KeyRuleEntry parse(String text) {
        String subject = "(?<kind>rule|keys)[=:] ?(?<quote>[\"']?)(?<pattern>(?:(?!, ).)+?)\\k<quote>";
        String bound = "staleIfError[=:] ?(?<bound>[^,]*)";
        for (String fields : List.of(subject + ", ?" + bound, bound + ", ?" + subject)) {
            Matcher form = Pattern.compile("\\{" + fields + "}").matcher(text.strip());
            if (form.matches()) {
                Duration staleIfError = parseBound(form.group("bound"));
                if (saysStrict(form.group("pattern"))) {
                    throw new IllegalArgumentException("'" + text + "' is strict, so no copy answers for it");
                }
                return form.group("kind").equals("rule")
                        ? new ForRule(KeyRule.parse(form.group("pattern")), staleIfError)
                        : new ForKeys(form.group("pattern"), staleIfError);
            }
        }
        // Such a mapping would pass for a pattern, and so change the identity of the rules.
        if (text.matches("\\{(rule|keys)=.*}")) {
            throw new IllegalArgumentException("'" + text + "' lacks staleIfError");
        }
        return saysStrict(text) ? new Strict(KeyRule.parse(text)) : new Plain(KeyRule.parse(text));
    }

    private static boolean saysStrict(String rule) {
        return Stream.of(rule.strip().split("\\s+", -1)).skip(1).anyMatch("strict"::equals);
    }

    private static Duration parseBound(String text) {
        try {
            return DurationText.parse(text);
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            throw new InvalidBound(e);
        }
    }

    /** An entry has the right form, but its {@code staleIfError} is no duration. The message says what is expected. */
    final class InvalidBound extends IllegalArgumentException {

        private static final long serialVersionUID = 1L;

        private InvalidBound(RuntimeException cause) {
            super("a duration such as 30s, 10m, 1h or 7d for staleIfError", cause);
        }
    }

    /** Returns the rules that name customers, in their order. */
    static List<KeyRule> rulesOf(List<? extends KeyRuleEntry> entries) {
        return entries.stream()
                .<KeyRule>mapMulti((entry, rules) -> {
                    if (entry instanceof Plain plain) {
                        rules.accept(plain.rule());
                    } else if (entry instanceof Strict strict) {
                        rules.accept(strict.rule());
                    } else if (entry instanceof ForRule withBound) {
                        rules.accept(withBound.rule());
                    }
                })
                .toList();
    }
}
