package io.foreshard.configuration.document;

import io.foreshard.configuration.BoundedKeys;
import io.foreshard.configuration.DurationText;
import io.foreshard.configuration.KeyRuleEntry;
import io.foreshard.configuration.SidecarSettings.Mode;
import io.foreshard.configuration.StaleBounds;
import io.foreshard.configuration.Violation;
import io.foreshard.core.Glob;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Refuses a pattern of bounded keys or a {@code staleIfError} that could never take effect, since its user would find that out only from the latency or during an outage. */
record StaleBoundChecks(Values values, List<Violation> violations) {

    private static final Duration MAX_BOUND = Duration.ofDays(365);

    void check() {
        List<String> patterns = values.<List<String>>find("sidecar", "boundedKeys").orElse(List.of()).stream()
                .filter(this::checkPattern)
                .toList();
        checkMode(patterns);
        StaleBounds bounds = StaleBounds.of(
                patterns, values.<List<KeyRuleEntry>>find("sidecar", "keyRules").orElse(List.of()));
        for (KeyRuleEntry.WithBound entry : bounds.entries()) {
            checkBound(entry);
            checkCopies(entry);
            if (entry instanceof KeyRuleEntry.ForKeys keys) {
                checkKeys(keys, bounds.keys());
            }
        }
    }

    /** Returns whether it is a pattern. */
    private boolean checkPattern(String pattern) {
        boolean isValid = pattern.length() <= Glob.MAX_LENGTH && !pattern.contains("{customer}");
        if (!isValid) {
            violations.add(new Violation(
                    "sidecar.boundedKeys",
                    pattern,
                    "patterns without {customer}, of at most " + Glob.MAX_LENGTH + " characters",
                    "Write * for the customer, as in *:profile."));
        } else {
            new Glob(pattern)
                    .mistake()
                    .ifPresent(why -> violations.add(new Violation(
                            "sidecar.boundedKeys",
                            pattern,
                            "patterns with * and ?",
                            "This one would match nothing: " + why + ".")));
        }
        return isValid;
    }

    private void checkMode(List<String> patterns) {
        boolean isStrict = values.find("sidecar", "defaultMode")
                .filter(Mode.STRICT::equals)
                .isPresent();
        if (isStrict && !patterns.isEmpty()) {
            violations.add(new Violation(
                    "sidecar.defaultMode",
                    "strict",
                    "no such mode beside sidecar.boundedKeys, which it would cancel",
                    "Remove it, since all other keys are strict anyway, or set it for single users."));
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

    private void checkKeys(KeyRuleEntry.ForKeys entry, BoundedKeys keys) {
        if (entry.glob().contains("{customer}")) {
            add(entry, "keys without {customer}", "Write * for the customer, or rule instead of keys.");
        } else if (isStrict(entry.glob(), keys)) {
            add(
                    entry,
                    "keys whose reads are bounded",
                    "These keys are strict, so no copy answers for them; name them in sidecar.boundedKeys too.");
        }
    }

    /** Tries a key with a colon and one without in place of the stars. */
    private static boolean isStrict(String glob, BoundedKeys keys) {
        return Stream.of("x", "x:x")
                .map(text -> glob.replace("*", text).getBytes(StandardCharsets.UTF_8))
                .allMatch(key -> keys.of(key, keys.rules().map(0, key)) == BoundedKeys.Caching.NEVER);
    }

    private void add(KeyRuleEntry entry, String expected, String remedy) {
        violations.add(new Violation("sidecar.keyRules", entry.toString(), expected, remedy));
    }
}
