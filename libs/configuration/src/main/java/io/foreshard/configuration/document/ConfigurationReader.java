package io.foreshard.configuration.document;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.KeyRuleEntry;
import io.foreshard.configuration.NeededSecrets;
import io.foreshard.configuration.Secret;
import io.foreshard.configuration.Violation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns a YAML tree and the environment into {@link Values}, collecting every violation. For one use by one thread. */
final class ConfigurationReader {

    private static final String HIDDEN = "******";

    /** What compose files and shells would replace. */
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{\\w+[^}]*}");

    /** The one section whose names hold dots. */
    static final List<String> KAFKA_PROPERTIES = List.of("kafka", "properties");

    private final Map<String, Object> root;
    private final Path folder;
    private final NeededSecrets needed;
    private final Map<String, String> environment;
    private final List<Violation> violations = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<List<String>, Object> values = new LinkedHashMap<>();
    private final Set<List<String>> given = new HashSet<>();

    ConfigurationReader(Map<String, Object> root, Path folder, Map<String, String> environment, NeededSecrets needed) {
        this.needed = needed;
        this.root = root;
        this.folder = folder;
        this.environment = new HashMap<>();
        environment.forEach((name, value) -> this.environment.put(name.replace('.', '_'), value));
        this.environment.entrySet().removeIf(variable -> isServiceLink(variable.getKey(), variable.getValue()));
    }

    /** Kubernetes sets FORESHARD_EXECUTOR_PORT for a service called foreshard-executor, which is no executor.port. */
    private static boolean isServiceLink(String name, String value) {
        return name.endsWith("_PORT") && value.matches("(tcp|udp|sctp)://.*");
    }

    /** What loads but is probably not meant, each in a sentence that shows no secret. */
    List<String> warnings() {
        return warnings;
    }

    List<Violation> violations() {
        return violations;
    }

    /** The options that the file or the environment sets, even if to their default. */
    Set<List<String>> given() {
        return given;
    }

    Values read() {
        UnknownKeys.checkFile(root, violations);
        List<String> variables = new ArrayList<>();
        for (Option option : ForeshardConfiguration.OPTIONS) {
            for (List<String> path : expand(option.segments())) {
                variables.add(Option.environmentVariable(path));
                read(option, path);
            }
        }
        UnknownKeys.checkEnvironment(environment, variables, violations, warnings);
        return new Values(values);
    }

    private void read(Option option, List<String> path) {
        List<String> text = elements(option, path);
        if (text == null && option.type().equals(OptionType.SECRET)) {
            readSecretFile(path);
        } else if (text == null && option.required()) {
            violations.add(new Violation(name(path), "", option.type().expected(), "Set it: " + option.description()));
        } else if (text != null) {
            parse(option, path, text);
        }
    }

    /** The elements as text: from the environment, else the file, else the default; null if there are none. */
    private @Nullable List<String> elements(Option option, List<String> path) {
        String variable = Option.environmentVariable(path);
        String fromEnvironment = environment.get(variable);
        if (fromEnvironment != null || written(path) != null) {
            given.add(path);
        }
        if (fromEnvironment != null && (!fromEnvironment.isEmpty() || acceptEmptyVariable(option, path))) {
            return SettingRecords.elements(option, fromEnvironment);
        }
        Object written = written(path);
        if (written instanceof List<?> list && option.type().list()) {
            return list.stream().map(String::valueOf).toList();
        }
        if (written instanceof Collection<?> || written instanceof Map<?, ?>) {
            String shown = option.type().equals(OptionType.SECRET) ? HIDDEN : written.toString();
            violations.add(new Violation(name(path), shown, option.type().expected(), "Write a single value."));
        } else if (written != null
                && (!isVariable(path, written.toString()) || acceptLiteral(option, path, written.toString()))) {
            return SettingRecords.elements(option, written.toString());
        }
        return option.defaultText() == null ? null : SettingRecords.elements(option, option.defaultText());
    }

    /** Compose and Helm pass a variable that is not set as an empty one, so it is reported: as a warning if the option can be empty. */
    private boolean acceptEmptyVariable(Option option, List<String> path) {
        if ("".equals(option.defaultText())) {
            return true;
        }
        String variable = Option.environmentVariable(path);
        if (option.required() || !isParsable(option, "")) {
            String remedy = "Give the environment variable " + variable + " a value or unset it.";
            violations.add(
                    new Violation(name(path), Violation.EMPTY, option.type().expected(), remedy));
            return false;
        }
        warnings.add("The environment variable " + variable + " is empty, so " + name(path)
                + " is empty, whatever the file says. Unset the variable if that is not meant.");
        return true;
    }

    /** Text that looks like a variable may be a real password, so it is only refused where it cannot be a value. */
    private boolean acceptLiteral(Option option, List<String> path, String text) {
        String remedy = "Variables are not replaced in the file; set the environment variable "
                + Option.environmentVariable(path) + " instead.";
        if (!isParsable(option, text)) {
            violations.add(new Violation(name(path), text, option.type().expected(), remedy));
            return false;
        }
        warnings.add(name(path) + " looks like a variable and is taken literally. " + remedy);
        return true;
    }

    private static Optional<String> firstUnparsable(Option option, List<String> elements) {
        return elements.stream().filter(element -> !isParsable(option, element)).findFirst();
    }

    private static boolean isParsable(Option option, String text) {
        try {
            Object unused = option.type().parse(SettingRecords.elements(option, text));
            return true;
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            return false;
        }
    }

    /** Kafka's clients replace those that name a provider, as in ${file:/path:key}. */
    private static boolean isVariable(List<String> path, String text) {
        boolean provided = path.subList(0, path.size() - 1).equals(KAFKA_PROPERTIES) && text.indexOf(':') > 0;
        return !provided && VARIABLE.matcher(text).matches();
    }

    private void parse(Option option, List<String> path, List<String> text) {
        String shown = option.type().equals(OptionType.SECRET) ? HIDDEN : String.join(",", text);
        Object value;
        try {
            value = option.type().parse(text);
        } catch (IllegalArgumentException | ArithmeticException | DateTimeException e) {
            String wrong = option.type().list() ? firstUnparsable(option, text).orElse(shown) : shown;
            String expected = e instanceof KeyRuleEntry.InvalidBound
                    ? String.valueOf(e.getMessage())
                    : option.type().expected();
            violations.add(new Violation(name(path), wrong, expected, remedy(option, path)));
            return;
        }
        if (!option.admits(value)) {
            violations.add(new Violation(name(path), shown, option.limits(), remedy(option, path)));
        } else if (option.type().equals(OptionType.FILE)) {
            values.put(path, folder.resolve((String) value).toString());
        } else {
            values.put(path, effective(option, path, value, shown));
        }
    }

    private Object effective(Option option, List<String> path, Object value, String shown) {
        Optional<String> replacement = option.replacementOf(value);
        if (replacement.isEmpty()) {
            return value;
        }
        warnings.add(name(path) + " is " + shown + ", but " + replacement.get() + " is used: its effective range is "
                + option.effectiveLimits() + ".");
        return option.type().parse(List.of(replacement.get()));
    }

    private void readSecretFile(List<String> path) {
        List<String> filePath = SettingRecords.fileOf(path);
        String variable = environment.getOrDefault(Option.environmentVariable(filePath), "");
        Object file = variable.isEmpty() ? written(filePath) : variable;
        if (file instanceof String name) {
            readSecretFile(path, folder.resolve(name), name(filePath));
        }
    }

    private void readSecretFile(List<String> path, Path file, String option) {
        if (!needed.includes(path)) {
            values.put(path, Secret.deferred(file));
            return;
        }
        try {
            Secret secret = Secret.inFile(file);
            if (secret.value().isEmpty()) {
                String expected = "a file that holds the secret";
                violations.add(new Violation(option, file.toString(), expected, "The file is empty."));
            } else {
                values.put(path, secret);
            }
        } catch (IOException e) {
            String remedy =
                    "Create the file or let this user read it (" + e.getClass().getSimpleName() + ").";
            violations.add(new Violation(option, file.toString(), "a readable file", remedy));
        }
    }

    private String remedy(Option option, List<String> path) {
        String variable = Option.environmentVariable(path);
        String where = environment.containsKey(variable) ? "Change the environment variable " + variable : "Change it";
        return where + ": " + option.description();
    }

    /** What the file has at a path; null if it is not there or blank. */
    private @Nullable Object written(List<String> path) {
        Object node = root;
        for (String segment : path) {
            node = node instanceof Map<?, ?> section ? section.get(segment) : null;
        }
        return node;
    }

    /** Every concrete path of a pattern: {@code *} replaced by the names found in the file. */
    private List<List<String>> expand(List<String> pattern) {
        List<List<String>> paths = List.of(List.of());
        for (String segment : pattern) {
            paths = paths.stream()
                    .flatMap(path -> names(path, segment).map(name -> SettingRecords.append(path, name)))
                    .toList();
        }
        return paths;
    }

    private Stream<String> names(List<String> section, String segment) {
        if (!segment.equals("*")) {
            return Stream.of(segment);
        }
        return written(section) instanceof Map<?, ?> named
                ? named.keySet().stream().map(String::valueOf)
                : Stream.of();
    }

    private static String name(List<String> path) {
        return String.join(".", path);
    }
}
