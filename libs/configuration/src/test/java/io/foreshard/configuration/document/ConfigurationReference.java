package io.foreshard.configuration.document;

import io.foreshard.configuration.ForeshardConfiguration;
import java.util.LinkedHashMap;
import java.util.Map;

/** Writes the reference page of all options. */
final class ConfigurationReference {

    private static final String HEAD = """
            # Configuration

            <!-- Generated from the records that declare the options. To update it:
                 ./mvnw -pl libs/configuration -am test -Dtest=ConfigurationReferenceTest \\
                   -Dsurefire.failIfNoSpecifiedTests=false -Dforeshard.docs.write=true -->

            Every process reads one file, `foreshard.yaml`; `docs/foreshard.example.yaml` is a complete example. The file is
            checked at start, and all problems are reported together. In the tables, `*` stands for a name: of a region, or one
            that you choose, such as that of a partition. [The analyzer alone](guides/analyzer-alone.md) needs only `regions` and `kafka`.

            An environment variable overrides an option. Its name is `FORESHARD_` and the path in capitals, with underscores for
            dots, dashes and word boundaries: `FORESHARD_ANALYZER_WINDOW=30m` overrides `analyzer.window`, and
            `FORESHARD_PARTITIONS_EU_WEST_1_PASSWORD` overrides `partitions.eu-west-1.password`. Lists are separated by commas.
            An empty variable overrides the option too, with an empty value. That is rarely meant, so it causes a warning, or an
            error if the option needs a value. The file itself knows no variables: `${NAME}` is taken literally, with a warning.

            A secret is given in the file, in the environment, or in a file of its own (`passwordFile`). Relative paths start at
            the folder of `foreshard.yaml`.
            """;

    private static final String TABLE = "| option | type | default | range | what it does |\n|---|---|---|---|---|\n";

    private ConfigurationReference() {}

    /** The whole page in Markdown. */
    static String markdown() {
        Map<String, StringBuilder> sections = new LinkedHashMap<>();
        for (Option option : ForeshardConfiguration.OPTIONS) {
            if (!CommonOptions.SENTENCES.containsKey(option.path())) {
                String section = option.segments().get(0);
                sections.computeIfAbsent(section, name -> new StringBuilder("## " + name + "\n\n" + TABLE))
                        .append(row(option, option.description()));
            }
        }
        StringBuilder page =
                new StringBuilder(HEAD).append("\n## Common options\n\n").append(TABLE);
        CommonOptions.SENTENCES.forEach((path, sentence) -> page.append(row(find(path), sentence)));
        sections.values().forEach(section -> page.append('\n').append(section));
        return page.toString();
    }

    private static Option find(String path) {
        return ForeshardConfiguration.OPTIONS.stream()
                .filter(option -> option.path().equals(path))
                .findAny()
                .orElseThrow(() -> new IllegalStateException(path + " is no option"));
    }

    private static String row(Option option, String description) {
        return "| `" + option.path() + "` | " + option.type().name() + " | " + defaultOf(option) + " | "
                + rangeOf(option) + " | " + withEffectiveRange(option, description) + " |\n";
    }

    private static String withEffectiveRange(Option option, String description) {
        return option.effectiveRange().isEmpty()
                ? description
                : description.replaceFirst("\\.$", "") + ". **The effective range is " + option.effectiveLimits()
                        + "**; other values are replaced by the nearer limit, with a warning.";
    }

    private static String defaultOf(Option option) {
        String text = option.defaultText();
        if (text == null) {
            return option.required() ? "required" : "–";
        }
        return text.isEmpty() ? option.type().list() ? "–" : "empty" : "`" + text + "`";
    }

    private static String rangeOf(Option option) {
        if (!option.range().isEmpty()) {
            return option.limits();
        }
        return option.type().name().equals("choice") ? option.type().expected().replace("one of ", "") : "–";
    }
}
