package io.foreshard.configuration.document;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.Violation;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds keys that no option has, and guesses what was meant. */
final class UnknownKeys {

    private static final int MAX_DISTANCE = 3;

    /** Further variables that Kubernetes sets for each service of a namespace. */
    private static final Pattern SERVICE_LINK =
            Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_\\w+)?|PORT_\\d+_(TCP|UDP|SCTP)(_\\w+)?)");

    private UnknownKeys() {}

    /** Reports the keys of a file that belong to no option. */
    static void checkFile(Map<String, Object> root, List<Violation> violations) {
        Level known = new Level();
        for (Option option : ForeshardConfiguration.OPTIONS) {
            Level level = known;
            for (String segment : option.segments()) {
                level = level.children.computeIfAbsent(segment, name -> new Level());
            }
        }
        check(root, known, "", violations);
    }

    private static void check(@Nullable Object written, Level level, String path, List<Violation> violations) {
        if (level.children.isEmpty() || written == null) {
            return;
        }
        if (!(written instanceof Map<?, ?> section)) {
            String remedy = "Its keys: " + String.join(", ", level.children.keySet()) + ".";
            violations.add(new Violation(path, written.toString(), "a section with keys", remedy));
            return;
        }
        section.forEach((key, value) -> {
            String name = String.valueOf(key);
            String child = path.isEmpty() ? name : path + "." + name;
            Level next = level.children.getOrDefault(name, level.children.get("*"));
            if (next == null) {
                violations.add(new Violation(child, name, "a known key", didYouMean(name, level.children.keySet())));
            } else {
                check(value, next, child, violations);
            }
        });
    }

    /** Reports variables that look like an override of ours but override nothing. One outside our sections may be the user's own, so it is a warning. */
    static void checkEnvironment(
            Map<String, String> environment,
            Collection<String> variables,
            List<Violation> violations,
            List<String> warnings) {
        Set<String> known = new TreeSet<>(variables);
        Set<String> sections = new TreeSet<>();
        ForeshardConfiguration.OPTIONS.forEach(option ->
                sections.add(Option.environmentVariable(option.segments().subList(0, 1)) + "_"));
        for (String variable : new TreeMap<>(environment).keySet()) {
            if (known.contains(variable) || SERVICE_LINK.matcher(variable).matches()) {
                continue;
            }
            if (sections.stream().anyMatch(variable::startsWith)) {
                String remedy = didYouMean(variable, known) + " Names of partitions and regions must be in the file.";
                violations.add(new Violation("environment " + variable, variable, "a known option", remedy));
            } else if (isMisspelt(variable, known)) {
                warnings.add("The environment variable " + variable + " has no effect. " + didYouMean(variable, known));
            }
        }
    }

    /** Whether a section is misspelt: {@code FORESHARD_ANALYSER_WINDOW}. */
    private static boolean isMisspelt(String variable, Collection<String> known) {
        return variable.matches("FORESHARD_[A-Z]+_.+")
                && known.stream().anyMatch(name -> distance(variable, name) < MAX_DISTANCE);
    }

    static String didYouMean(String name, Collection<String> candidates) {
        Optional<String> nearest = candidates.stream()
                .filter(candidate -> distance(name, candidate) <= MAX_DISTANCE)
                .min(Comparator.comparingInt((String candidate) -> distance(name, candidate))
                        .thenComparing(Comparator.naturalOrder()));
        if (nearest.isPresent()) {
            return "Did you mean '" + nearest.get() + "'?";
        }
        Set<String> sorted = new TreeSet<>(candidates);
        return sorted.size() > 40 ? "See docs/configuration.md." : "Known are: " + String.join(", ", sorted) + ".";
    }

    /** Levenshtein's distance. */
    static int distance(String left, String right) {
        int[] row = IntStream.rangeClosed(0, right.length()).toArray();
        for (int i = 1; i <= left.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= right.length(); j++) {
                int substituted = diagonal + (left.charAt(i - 1) == right.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(substituted, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[right.length()];
    }

    private static final class Level {
        private final Map<String, Level> children = new HashMap<>();
    }
}
