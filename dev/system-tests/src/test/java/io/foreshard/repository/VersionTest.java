package io.foreshard.repository;

import static io.foreshard.repository.Repository.ROOT;
import static io.foreshard.repository.Repository.read;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files that Maven does not read name the version that it builds, or the release to which a snapshot leads. */
class VersionTest {

    private static final String VERSION =
            versions("pom.xml", "^  <version>([\\d.]+)").get(0);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CHANGELOG.md                                             | \\A[^#]*#[^#]*## Release ([\\d.]+)
            distribution/src/main/helm/foreshard/Chart.yaml          | ^version: (.*)
            distribution/src/main/helm/foreshard/Chart.yaml          | ^appVersion: (.*)
            distribution/src/main/helm/foreshard/values.example.yaml | foreshard/\\w+:([\\d.]+)
            docs/operations/kubernetes.md                            | foreshard/\\w+:([\\d.]+)
            docs/guides/spring.md                                    | <version>([\\d.]+)
            docs/guides/spring.md                                    | /opt/foreshard-([\\d.]+)
            docs/reference/compatibility.md                          | describes release ([\\d.]+\\d)
            """)
    void a_file_names_the_version_of_the_build(String file, String pattern) {
        assertEquals(List.of(VERSION), versions(file, pattern), file);
    }

    private static List<String> versions(String file, String pattern) {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(read(ROOT.resolve(file)))
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }
}
