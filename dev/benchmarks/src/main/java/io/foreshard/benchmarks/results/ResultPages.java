package io.foreshard.benchmarks.results;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
 * decimals, which a percent sign may follow. {@code {{RUN}}} is the run's command, and {@code {{commit}}} and {@code {{machine}}} are those of all runs. A
 * line with the word TRACE is repeated for each real trace.
 */
record ResultPages(Path project) {

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{(.+?)}}");
    private static final Pattern README_SECTION = Pattern.compile("(?s)(?<=\n## Results\n\n).*?(?=\n## )");

    Path folder() {
        return project.resolve("docs/results");
    }

    /** Returns the text that each page should have. */
    Map<Path, String> render() throws IOException {
        Map<String, JsonNode> runs = new HashMap<>();
        for (PublishedRun run : PublishedRun.all()) {
            runs.put(run.name(), new ObjectMapper().readTree(Files.readString(folder().resolve(run.name() + ".json"))));
        }
        Path readme = project.resolve("README.md");
        Matcher section = README_SECTION.matcher(Files.readString(readme));
        if (!section.find()) {
            throw new IllegalStateException(readme + " has no section Results");
        }
        return Map.of(
                project.resolve("docs/design/benchmarks.md"),
                fill(Files.readString(folder().resolve("page.template")), runs),
                readme,
                section.replaceFirst(
                        Matcher.quoteReplacement(fill(Files.readString(folder().resolve("readme.template")), runs))));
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
        JsonNode run = runs.get(parts.get(0));
        if (run == null) {
            return runs.values().stream()
                    .map(one -> one.required(parts.get(0)).asText())
                    .distinct()
                    .sorted()
                    .collect(Collectors.joining(" and "));
        }
        if (parts.size() == 1) {
            return run.required("command")
                    .asText()
                    .replaceAll(" --run-folder WORK", "")
                    .replace("OUT", "result.json");
        }
        double figure = number(run, parts.get(1)) / (parts.size() > 3 ? number(run, parts.get(3)) : 1);
        boolean isShare = parts.get(2).endsWith("%");
        return String.format(
                Locale.ROOT,
                "%,." + parts.get(2).charAt(0) + "f%s",
                isShare ? 100 * figure : figure,
                isShare ? " %" : "");
    }

    private static double number(JsonNode run, String pointer) {
        JsonNode found = run.at("/result" + pointer);
        if (!found.isNumber()) {
            throw new IllegalArgumentException("the result of " + run.path("command") + " has no number at " + pointer);
        }
        return found.asDouble();
    }
}
