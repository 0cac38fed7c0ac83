package io.foreshard.repository;

import static io.foreshard.repository.Repository.ROOT;
import static io.foreshard.repository.Repository.files;
import static io.foreshard.repository.Repository.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the documentation names exists. Compares text with text, so that it needs no compiled class. */
class DocumentationTest {

    private static final String OPTION_SECTIONS =
            "regions|roundTrips|timeZones|controlPlane|partitions|caches|kafka|etcd|sidecars?|executor|console|accessLogs|analyzer|planner|shardMap|controlGroup";

    private static final Map<Path, String> PAGES = pages();
    private static final Map<String, String> SOURCES = sources();

    @Test
    void links_lead_to_files_and_headings() {
        assertNamed("\\]\\((?!https?:)([^)]+)\\)", (page, link) -> {
            String[] parts = link.split("#", 2);
            Path target =
                    parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
            return Files.exists(target)
                    && (parts.length == 1 || anchors(read(target)).contains(parts[1]));
        });
    }

    @Test
    void the_index_lists_every_page_of_the_folders() {
        Path docs = ROOT.resolve("docs");
        String index = read(docs.resolve("README.md"));
        List<Path> missing = PAGES.keySet().stream()
                .filter(page -> page.startsWith(docs))
                .map(docs::relativize)
                .filter(page -> page.getNameCount() > 1 && !index.contains("](" + page + ")"))
                .toList();

        assertEquals(List.of(), missing, "pages that docs/README.md does not list");
    }

    @Test
    void classes_exist() {
        assertNamed("`([A-Z][a-z0-9]+[A-Z][A-Za-z0-9]*)\\b", SOURCES::containsKey);
        assertNamed("\\bio\\.foreshard\\.[a-z.]+\\.([A-Z]\\w+)", SOURCES::containsKey);
    }

    @Test
    void options_exist() {
        Set<String> options = matches("(?m)^\\| `([^`]+)`", read(ROOT.resolve("docs/configuration.md")))
                .collect(Collectors.toSet());
        assertFalse(options.isEmpty());
        assertNamed(
                "`((?:" + OPTION_SECTIONS + ")\\.[A-Za-z.*-]+)`",
                name -> options.stream()
                        .anyMatch(option ->
                                (option + ".").matches(Pattern.quote(name + ".").replace("*", "\\E[^.]+\\Q") + ".*")
                                        || (name + ".")
                                                .matches((option + ".")
                                                        .replace(".", "\\.")
                                                        .replace("*", "[^.]+"))));
    }

    @Test
    void scripts_and_commands_exist() {
        assertNamed(
                "\\bscripts/([a-z-]+)",
                name -> Files.exists(ROOT.resolve("scripts").resolve(name)));
        String commands = String.join("\n", SOURCES.values());
        assertNamed(
                "(?:`|scripts/|bin/)foreshard ([a-z]+)",
                name -> commands.contains("name = \"" + name + "\"")
                        || commands.contains("aliases = \"" + name + "\""));
    }

    @Test
    void metrics_exist() {
        Set<String> metrics = SOURCES.values().stream()
                .flatMap(source -> matches("(?<!io\\.)foreshard[._]([a-z]+[._][a-z._]*)", source))
                .map(name -> name.replace('.', '_'))
                .collect(Collectors.toSet());
        assertNamed(
                "`foreshard_([a-z_]+)",
                name -> metrics.stream().anyMatch(name::startsWith)
                        || metrics.stream().anyMatch(metric -> metric.startsWith(name)));
    }

    @Test
    void every_family_of_etcd_keys_is_described() {
        String comment = SOURCES.getOrDefault("EtcdKeys", "").split("public record EtcdKeys", 2)[0];
        List<String> missing = Stream.concat(
                        matches("\"(/[a-z]+)/", SOURCES.getOrDefault("EtcdKeys", "")),
                        matches("= \"([a-z]+)/", SOURCES.get("EtcdKeys") + SOURCES.get("ControlKeys"))
                                .map("/ctl/"::concat))
                .filter(key -> !comment.contains("{@code " + key + "/"))
                .toList();
        assertEquals(List.of(), missing, "keys that the comment of EtcdKeys does not describe");
    }

    /** The changelog also names what a release has removed. */
    private static void assertNamed(String pattern, Predicate<String> exists) {
        assertNamed(pattern, (page, name) -> page.endsWith("CHANGELOG.md") || exists.test(name));
    }

    private interface Check {
        boolean exists(Path page, String name);
    }

    private static void assertNamed(String pattern, Check check) {
        List<String> unknown = new ArrayList<>();
        PAGES.forEach((page, text) -> matches(pattern, text)
                .filter(name -> !check.exists(page, name))
                .forEach(name -> unknown.add(page.getFileName() + " names " + name)));
        assertEquals(List.of(), unknown, "the documentation names what does not exist: correct the page");
    }

    private static Stream<String> matches(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1));
    }

    /** As GitHub makes them of headings. */
    private static Set<String> anchors(String page) {
        return matches("(?m)^#+ (.+)$", page)
                .map(heading -> heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^a-z0-9 -]", "")
                        .replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    private static Map<Path, String> pages() {
        return Stream.concat(files(ROOT, 1), files(ROOT.resolve("docs"), 2))
                .filter(file -> file.toString().endsWith(".md"))
                .filter(file -> !file.endsWith("configuration.md")) // generated
                .collect(Collectors.toMap(file -> file, Repository::read));
    }

    /** Java and Avro files of all modules by the name of their type. */
    private static Map<String, String> sources() {
        Map<String, String> sources = new TreeMap<>();
        Repository.filesOfModules("src")
                .filter(file -> file.toString().matches(".*\\.(java|avsc)"))
                .forEach(file -> sources.merge(
                        file.getFileName().toString().replaceAll("\\..*", ""), read(file), String::concat));
        return sources;
    }
}
