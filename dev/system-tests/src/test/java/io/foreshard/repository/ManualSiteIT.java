package io.foreshard.repository;

import static io.foreshard.repository.Repository.ROOT;
import static io.foreshard.repository.Repository.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the manual with MkDocs. Its strict mode finds missing pages but no missing headings, so the test follows the links of the site too. */
@Tag("release")
class ManualSiteIT {

    private static final Pattern LINK = Pattern.compile("<a href=\"(?!https?:)([^\"#]*)#([^\"]+)\"");

    @Test
    void theManualBuildsInStrictModeWithSearchDiagramsAndAnchors(@TempDir Path site) {
        String mkdocs = Programs.require("mkdocs", "mkdocs").toString();
        String settings = ROOT.resolve("mkdocs.yml").toString();

        Programs.Result result = Programs.run(
                List.of(mkdocs, "build", "--strict", "--config-file", settings, "--site-dir", site.toString()));

        assertEquals(0, result.exitCode(), result.output());
        assertTrue(read(site.resolve("search/search_index.json")).contains("operations/security.html#threat-model"));
        assertTrue(read(site.resolve("start/how-it-works.html")).contains("class=\"mermaid\""));
        List<String> deadLinks = Repository.files(site, 2)
                .filter(file -> file.toString().endsWith(".html"))
                .flatMap(ManualSiteIT::linksToMissingHeadings)
                .toList();
        assertEquals(List.of(), deadLinks);
    }

    private static Stream<String> linksToMissingHeadings(Path page) {
        return LINK.matcher(read(page))
                .results()
                .filter(link ->
                        !hasHeading(link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1)), link.group(2)))
                .map(link -> page.getFileName() + " links to " + link.group(1) + "#" + link.group(2));
    }

    private static boolean hasHeading(Path page, String anchor) {
        return Files.exists(page) && read(page).contains(" id=\"" + anchor + "\"");
    }
}
