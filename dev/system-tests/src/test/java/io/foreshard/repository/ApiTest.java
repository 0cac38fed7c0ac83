package io.foreshard.repository;

import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Holds the Java API to what docs/reference/compatibility.md promises. It fails if a signature in {@code api-signatures.txt} breaks, if one is not recorded or
 * names an internal type, or if a package's comment does not say whether it is API.
 *
 * <p>The command that records additions refuses to record a break. Delete a line by hand only if no release has contained it, or if the change breaks neither
 * sources nor compiled programs, as when a class stops being {@code final}. That nothing in this repository calls a method is no reason to remove it.
 */
class ApiTest {

    private static final Path RECORDED = Path.of("src/test/resources/api-signatures.txt");
    private static final String RECORD_COMMAND =
            "./mvnw -pl dev/system-tests -am test -Dtest=ApiTest -Dforeshard.api.write=true";

    private static final String API_MARK = "This package is API";
    private static final String INTERNAL_MARK = "This package is internal";

    /** Release 0.1 has these members, so they stay although they name an internal type. Nothing is added here. */
    private static final Set<String> RELEASED_WITH_INTERNAL_TYPES = Set.of(
            "io.foreshard.core.forecast.arima.ArimaModel#exactFilter",
            "io.foreshard.core.forecast.arima.ArimaModel#filter",
            "io.foreshard.core.forecast.arima.ArimaModel#readFrom",
            "io.foreshard.core.forecast.arima.ArimaModel#writeTo",
            "io.foreshard.core.forecast.series.SeriesForecaster#readFrom",
            "io.foreshard.core.forecast.series.SeriesForecaster#writeTo");

    private static final Pattern OUR_TYPE = Pattern.compile("io\\.foreshard\\.[\\w.$]*\\w");

    @Test
    void theSignaturesAreTheRecordedOnes() throws IOException, NoSuchMethodException {
        SortedSet<String> present = Signatures.of(DeclaredApi.types());
        for (String name : DeclaredApi.MAIN_CLASSES) {
            Class<?> program = DeclaredApi.load(name);
            present.add(Signatures.of(program, program.getMethod("main", String[].class)));
        }
        Set<String> recorded = Set.copyOf(Files.readAllLines(RECORDED));
        assertNone(
                Signatures.breaks(recorded, present),
                "This breaks programs that use the API. Keep the old form, as docs/reference/compatibility.md describes");
        if (Boolean.getBoolean("foreshard.api.write")) {
            Files.writeString(RECORDED, String.join("\n", present) + "\n");
        } else {
            present.removeAll(recorded);
            assertNone(present, "The API has grown. If that is intended, record it with\n" + RECORD_COMMAND);
        }
    }

    @Test
    void theApiNamesNoInternalType() {
        List<Class<?>> types = DeclaredApi.types();
        Set<String> names = types.stream().map(Class::getName).collect(toSet());
        assertNone(
                Signatures.of(types).stream()
                        .filter(line -> !RELEASED_WITH_INTERNAL_TYPES.contains(line.split("\\(", 2)[0]))
                        .filter(line -> !OUR_TYPE.matcher(line)
                                .results()
                                .map(MatchResult::group)
                                .allMatch(names::contains))
                        .toList(),
                "These signatures of the API name an internal type");
    }

    @Test
    void everyPackageIsMarkedAsApiOrAsInternal() {
        List<String> wrong = new ArrayList<>();
        for (Path folder : packageFolders()) {
            String name =
                    folder.toString().replaceFirst(".*/src/main/java/", "").replace('/', '.');
            Path file = folder.resolve("package-info.java");
            String comment = Files.exists(file) ? Repository.read(file).replaceAll("\\s*\n \\* ", " ") : "";
            expectedMarks(name)
                    .filter(mark -> !comment.contains(mark))
                    .forEach(mark -> wrong.add(Repository.ROOT.relativize(file) + " lacks: " + mark));
        }
        assertNone(wrong, "The comment of each package says whether it is API");
    }

    /** An internal package also names those of its types that are API. */
    private static Stream<String> expectedMarks(String packageName) {
        if (DeclaredApi.PACKAGES.contains(packageName)) {
            return Stream.of(API_MARK);
        }
        Stream<String> exceptions = Stream.concat(DeclaredApi.TYPES.stream(), DeclaredApi.MAIN_CLASSES.stream())
                .filter(type -> type.substring(0, type.lastIndexOf('.')).equals(packageName))
                .map(type -> "{@link " + type + "}");
        return Stream.concat(Stream.of(INTERNAL_MARK), exceptions);
    }

    private static SortedSet<Path> packageFolders() {
        return Repository.filesOfModules("src/main/java").map(Path::getParent).collect(toCollection(TreeSet::new));
    }

    @Test
    void theDocumentationNamesTheWholeApiAndTheCommandThatRecordsIt() {
        String page = Repository.read(Repository.ROOT.resolve("docs/reference/compatibility.md"));
        assertNone(
                Stream.of(DeclaredApi.PACKAGES, DeclaredApi.TYPES, DeclaredApi.MAIN_CLASSES)
                        .flatMap(List::stream)
                        .filter(name -> !page.contains("`" + name + "`"))
                        .toList(),
                "docs/reference/compatibility.md does not name");
        assertTrue(page.contains(RECORD_COMMAND), RECORD_COMMAND);
    }

    private static void assertNone(Collection<String> findings, String explanation) {
        assertTrue(findings.isEmpty(), () -> explanation + ":\n  " + String.join("\n  ", findings) + "\n");
    }
}
