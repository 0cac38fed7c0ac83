package io.foreshard.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The archive has the manual but few of the sources, so a link that works in a checkout may be dead there. */
class ManualIT {

    private static final Pattern LINKED_FILE = Pattern.compile("]\\((?!https?:)([^)#]+)");

    @Test
    void everyLinkLeadsToAFileOfTheArchive() throws IOException {
        assertEquals(List.of(), deadLinks(Tool.ARCHIVE), "name such a file without a link, or add it to folder.xml");
    }

    static List<String> deadLinks(Path archive) throws IOException {
        assertTrue(Files.exists(archive.resolve("docs/README.md")), "the archive has a manual");
        List<String> dead = new ArrayList<>();
        for (Path page : pages(archive)) {
            LINKED_FILE
                    .matcher(Files.readString(page))
                    .results()
                    .map(link -> link.group(1))
                    .filter(link -> !Files.exists(page.resolveSibling(link)))
                    .forEach(link -> dead.add(archive.relativize(page) + " links to " + link));
        }
        return dead;
    }

    private static List<Path> pages(Path archive) throws IOException {
        try (Stream<Path> files = Files.walk(archive)) {
            return files.filter(file -> file.toString().endsWith(".md"))
                    .filter(file -> !file.startsWith(archive.resolve("licenses")))
                    .toList();
        }
    }
}
