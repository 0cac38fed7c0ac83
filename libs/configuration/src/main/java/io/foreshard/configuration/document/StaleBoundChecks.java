package io.foreshard.configuration.document;

import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.KeyRuleEntry;
import io.foreshard.configuration.StaleBounds;
import io.foreshard.configuration.Violation;
import io.foreshard.core.keys.KeyRules;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Refuses a {@code staleIfError} that could never take effect, since its user would find that out only during an outage. */
record StaleBoundChecks(Values values, List<Violation> violations) {

    private static final Duration MAX_BOUND = Duration.ofDays(365);

    void check() {
        StaleBounds bounds = StaleBounds.of(
                values.<List<KeyRuleEntry>>find("sidecar", "keyRules").orElse(List.of()));
        for (KeyRuleEntry.WithBound entry : bounds.entries()) {
            checkBound(entry);
            checkCopies(entry);
            if (entry instanceof KeyRuleEntry.ForKeys keys) {
                checkKeys(keys, bounds.rules());
            } else if (entry instanceof KeyRuleEntry.ForRule one && one.rule().isStrict()) {
                add(entry, "a rule with the word bounded", "No copy answers for strict keys, so remove staleIfError.");
            }
        }
    }

    private void checkBound(KeyRuleEntry.WithBound entry) {
        values.<Duration>find("sidecar", "stalenessBound")
                .filter(first -> entry.staleIfError().compareTo(first) <= 0)
                .ifPresent(first -> add(
                        entry,
                        "a staleIfError above the " + DurationText.format(first) + " of sidecar.stalenessBound",
                        "Raise it, or remove it to turn it off."));
        if (entry.staleIfError().compareTo(MAX_BOUND) > 0) {
            add(entry, "a staleIfError of at most " + DurationText.format(MAX_BOUND), "Lower it.");
        }
    }

    private void checkCopies(KeyRuleEntry entry) {
        boolean isOff = values.find("sidecar", "standingCopies", "lifetime")
                .filter(Duration.ZERO::equals)
                .isPresent();
        if (isOff || values.names("caches").isEmpty()) {
            add(
                    entry,
                    "standing copies, from which staleIfError answers",
                    "Give the regions a Redis under caches, and keep sidecar.standingCopies.lifetime above 0s.");
        }
    }

    private void checkKeys(KeyRuleEntry.ForKeys entry, KeyRules rules) {
        if (entry.glob().contains("{customer}")) {
            add(entry, "keys without {customer}", "Write * for the customer, or rule instead of keys.");
        } else if (isStrict(entry.glob(), rules)) {
            add(entry, "keys whose reads are bounded", "These keys are strict, so no copy answers for them.");
        }
    }

    /** Tries a key with a colon and one without in place of the stars. */
    private static boolean isStrict(String glob, KeyRules rules) {
        return Stream.of("x", "x:x")
                .map(text -> glob.replace("*", text).getBytes(StandardCharsets.UTF_8))
                .allMatch(key -> rules.map(0, key).strict());
    }

    private void add(KeyRuleEntry entry, String expected, String remedy) {
        violations.add(new Violation("sidecar.keyRules", entry.toString(), expected, remedy));
    }
}
