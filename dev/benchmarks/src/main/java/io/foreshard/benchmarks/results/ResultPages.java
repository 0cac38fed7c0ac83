package io.foreshard.benchmarks.results;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Fills the templates in {@code docs/results} with the figures of the runs beside them.
 *
 * <p>{@code {{RUN|POINTER|FORMAT}}} is the number at a JSON pointer of that run's result, and a fourth part points to a divisor. The format is the number of
 * decimals, followed by % for a share or MB for bytes. {@code {{RUN|POINTER}}} is a value as it is stored. {@code {{RUN}}} is the run's command, and
 * {@code {{machine}}} names the machines of all runs. A line with the word TRACE is repeated for each real trace.
 *
 * <p>{@code {{median RUN|POINTER|FORMAT}}} is taken over a run and its repetitions, and so are {@code min}, {@code max} and {@code sum}.
 */
record ResultPages(Path project) {

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{(.+?)}}");
    private static final Pattern README_SECTION = Pattern.compile("(?s)(?<=\n## Results\n\n).*?(?=\n## )");
    private static final Pattern README_DEMO =
            Pattern.compile("(?s)(?<=demo\\.template\\. -->\n\n```text\n).*?(?=```)");

    Path folder() {
        return project.resolve("docs/results");
    }

    /** Returns the text that each page should have. */
    Map<Path, String> render() throws IOException {
        Map<String, JsonNode> runs = storedRuns();
        Path readme = project.resolve("README.md");
        String withDemo = replaced(Files.readString(readme), README_DEMO, fillFile("demo.template", runs));
        return Map.of(
                project.resolve("docs/design/benchmarks.md"),
                fillFile("page.template", runs),
                folder().resolve("README.md"),
                fillFile("methods.template", runs),
                project.resolve("docs/operations/sizing.md"),
                fillFile("sizing.template", runs),
                project.resolve("docs/operations/topology.md"),
                fillFile("topology.template", runs),
                readme,
                replaced(withDemo, README_SECTION, fillFile("readme.template", runs)));
    }

    private Map<String, JsonNode> storedRuns() throws IOException {
        Map<String, JsonNode> runs = new HashMap<>();
        for (PublishedRun run : PublishedRun.all()) {
            Path file = folder().resolve(run.name() + ".json");
            if (Files.exists(file)) { // A template that needs a missing run names it.
                runs.put(run.name(), new ObjectMapper().readTree(Files.readString(file)));
            }
        }
        return runs;
    }

    private static String replaced(String readme, Pattern part, String text) {
        Matcher found = part.matcher(readme);
        if (!found.find()) {
            throw new IllegalStateException("README.md has no part that matches " + part);
        }
        return found.replaceFirst(Matcher.quoteReplacement(text));
    }

    private String fillFile(String template, Map<String, JsonNode> runs) throws IOException {
        return fill(Files.readString(folder().resolve(template)), runs);
    }

    static String fill(String template, Map<String, JsonNode> runs) {
        String expanded = template.lines()
                .flatMap(line -> line.matches(".*\\bTRACE\\b.*")
                        ? PublishedRun.TRACES.stream().map(trace -> line.replace("TRACE", trace))
                        : Stream.of(line))
                .collect(Collectors.joining("\n", "", "\n"));
        return PLACEHOLDER
                .matcher(expanded)
                .replaceAll(found ->
                        Matcher.quoteReplacement(value(List.of(found.group(1).split("\\|")), runs)));
    }

    private static String value(List<String> parts, Map<String, JsonNode> runs) {
        String name = parts.get(0);
        if (parts.size() == 2) {
            return run(name, runs).requiredAt("/result" + parts.get(1)).asText();
        }
        if (parts.size() > 2) {
            return format(name.contains(" ") ? statistic(parts, runs) : figure(run(name, runs), parts), parts.get(2));
        }
        if (name.equals("machine")) {
            return machines(runs);
        }
        return run(name, runs)
                .required("command")
                .asText()
                .replace(" --run-folder WORK", "")
                .replace("OUT", "result.json");
    }

    private static String machines(Map<String, JsonNode> runs) {
        return runs.values().stream()
                .map(run -> run.required("machine").asText())
                .distinct()
                .sorted()
                .collect(Collectors.joining(" and "));
    }

    private static JsonNode run(String name, Map<String, JsonNode> runs) {
        JsonNode run = runs.get(name);
        if (run == null) {
            throw new IllegalArgumentException("a template needs " + name + ".json; measure it with --only " + name);
        }
        return run;
    }

    private static double statistic(List<String> parts, Map<String, JsonNode> runs) {
        String[] words = parts.get(0).split(" ", 2);
        List<JsonNode> repetitions = PublishedRun.repetitionsOf(words[1]).stream()
                .map(name -> run(name, runs))
                .toList();
        if (repetitions.stream().map(run -> run.path("commit")).distinct().count() != 1) {
            throw new IllegalArgumentException(
                    parts.get(0) + ": expected runs of one commit; measure them with --only '" + words[1] + ".*'");
        }
        double[] sorted = repetitions.stream()
                .mapToDouble(run -> figure(run, parts))
                .sorted()
                .toArray();
        return switch (words[0]) {
            case "min" -> sorted[0];
            case "median" -> sorted[sorted.length / 2];
            case "max" -> sorted[sorted.length - 1];
            case "sum" -> Arrays.stream(sorted).sum();
            default -> throw new IllegalArgumentException(parts.get(0) + ": expected min, median, max or sum");
        };
    }

    private static double figure(JsonNode run, List<String> parts) {
        return number(run, parts.get(1)) / (parts.size() > 3 ? number(run, parts.get(3)) : 1);
    }

    private static String format(double figure, String format) {
        String number = "%,." + format.charAt(0) + "f";
        return switch (format.substring(1)) {
            case "" -> String.format(Locale.ROOT, number, figure);
            case "%" -> String.format(Locale.ROOT, number + " %%", 100 * figure);
            case "MB" -> String.format(Locale.ROOT, number + " MB", figure / 1e6);
            default -> throw new IllegalArgumentException("format " + format + ": expected one like 1, 1% or 1MB");
        };
    }

    private static double number(JsonNode run, String pointer) {
        JsonNode found = run.at("/result" + pointer);
        if (!found.isNumber()) {
            throw new IllegalArgumentException("the result of " + run.path("command") + " has no number at " + pointer);
        }
        return found.asDouble();
    }
}
