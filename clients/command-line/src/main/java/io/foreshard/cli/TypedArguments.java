package io.foreshard.cli;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Turns the forms that people know from other tools into those that the commands declare. Stateless. */
final class TypedArguments {

    private static final Set<String> COMMON_OPTIONS = Set.of("--config", "--from");

    private TypedArguments() {}

    /**
     * Moves the common options behind the command's name, and replaces the words {@code help} and {@code version} with their options.
     *
     * @param isGroup whether the command of this name only has subcommands
     */
    static String[] normalize(String[] typed, Predicate<String> isGroup) {
        Deque<String> rest = new ArrayDeque<>(List.of(typed));
        List<String> arguments = new ArrayList<>();
        List<String> options = takeOptions(rest);
        if (!rest.isEmpty() && isGroup.test(rest.element())) {
            arguments.add(rest.remove());
            options.addAll(takeOptions(rest));
        }
        if (!rest.isEmpty() && !rest.element().startsWith("-")) {
            arguments.add(rest.remove());
        }
        arguments.addAll(options);
        arguments.addAll(rest);
        return arguments.toArray(String[]::new);
    }

    private static List<String> takeOptions(Deque<String> rest) {
        List<String> options = new ArrayList<>();
        while (!rest.isEmpty()) {
            String word = rest.element();
            if (word.equals("help") || word.equals("version")) {
                options.add("--" + rest.remove());
            } else if (COMMON_OPTIONS.contains(word) && rest.size() > 1) {
                options.add(rest.remove());
                options.add(rest.remove());
            } else if (COMMON_OPTIONS.stream().anyMatch(option -> word.startsWith(option + "="))) {
                options.add(rest.remove());
            } else {
                break;
            }
        }
        return options;
    }
}
