package io.foreshard.stack.released;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * One thing that a user's program does. The head of {@code steps.txt} describes the actions and the options.
 *
 * @param name the section and the action, and a number if the section repeats the action
 */
record Step(String name, String action, Map<String, String> options) {

    private static final Set<String> OPTIONS = Set.of("since", "until", "only", "without", "values", "header");

    /** Returns the steps that a release can take, in their order. */
    static List<Step> parse(String file, String release) {
        List<Step> steps = new ArrayList<>();
        Map<String, Integer> repeats = new HashMap<>();
        for (Outline section : Outline.parse(file, 3)) {
            for (Outline action : section.children()) {
                String name = section.text() + ": " + action.text();
                int count = repeats.merge(name, 1, Integer::sum);
                Step step = new Step(count == 1 ? name : name + " (" + count + ")", action.text(), options(action));
                if (Arrays.compare(numbers(step.option("since").orElse("0")), numbers(release)) <= 0) {
                    steps.add(step);
                }
            }
        }
        return steps;
    }

    private static Map<String, String> options(Outline action) {
        Map<String, String> options = new HashMap<>();
        for (Outline line : action.children()) {
            String[] option = line.text().split(": ", 2);
            if (option.length < 2 || !OPTIONS.contains(option[0]) || options.put(option[0], option[1]) != null) {
                throw new IllegalArgumentException("an unknown or repeated option: " + line.text());
            }
        }
        return options;
    }

    private static int[] numbers(String release) {
        return Arrays.stream(release.split("\\.")).mapToInt(Integer::parseInt).toArray();
    }

    Optional<String> option(String option) {
        return Optional.ofNullable(options.get(option));
    }

    /** Returns whether the value at a path of a JSON answer is a fact, and not only its type. */
    boolean keepsValueAt(String path) {
        return matches("values", path).orElse(false);
    }

    /** Returns the facts that belong into a transcript. */
    List<String> select(Collection<String> facts) {
        return facts.stream()
                .filter(fact -> matches("only", fact).orElse(true)
                        && !matches("without", fact).orElse(false))
                .toList();
    }

    private Optional<Boolean> matches(String option, String text) {
        return option(option)
                .map(pattern -> Pattern.compile(pattern).matcher(text).find());
    }
}
