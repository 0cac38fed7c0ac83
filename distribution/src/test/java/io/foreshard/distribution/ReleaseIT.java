package io.foreshard.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.servers.Disk;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Both archives have what somebody needs to depend on a release: checksums, bills of materials, libraries and a whole manual. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("release")
class ReleaseIT {

    private static final Pattern LINK = Pattern.compile("]\\(([^)#:\\s]+)(#[^)]*)?\\)");

    /** This matches the links that name no other site: the file, which is empty for the page itself, and the anchor. */
    private static final Pattern HTML_LINK = Pattern.compile("href=\"([^\"#:]*)(?:#([^\"]+))?\"");

    /** This matches the lines of types. The main classes have none, since only scripts start them. */
    private static final Pattern API_TYPE = Pattern.compile("^(io\\.foreshard\\.[\\w.$]+) : ");

    private final TemporaryFolder folder = TemporaryFolder.create("release-it");

    enum Archive {
        PRODUCTION("target/dist"),
        SANDBOX("target/dist/sandbox");

        private final String folder;

        Archive(String folder) {
            this.folder = folder;
        }

        Path file() {
            List<Path> files = Disk.list(Tool.PROJECT.resolve(folder), "*.tar.gz");
            assertEquals(1, files.size(), "scripts/package and scripts/test --release build the archives");
            return files.get(0);
        }
    }

    @BeforeAll
    void unpack() throws IOException {
        for (Archive archive : Archive.values()) {
            Tool.run("tar", "-xzf", archive.file(), "-C", Files.createDirectory(home(archive)), "--strip-components=1");
        }
    }

    @AfterAll
    void delete() {
        folder.close();
    }

    @ParameterizedTest
    @EnumSource
    void the_checksum_is_that_of_the_archive(Archive archive) throws IOException, NoSuchAlgorithmException {
        Path file = archive.file();
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));

        assertEquals(
                HexFormat.of().formatHex(digest) + "  " + file.getFileName() + "\n",
                Files.readString(Path.of(file + ".sha256")));
    }

    @ParameterizedTest
    @EnumSource
    void the_bills_of_materials_name_every_library(Archive archive) throws IOException {
        Set<String> named = new HashSet<>();
        for (Path bill : Disk.list(home(archive).resolve("sbom"), "*.json")) {
            for (JsonNode library : new ObjectMapper().readTree(bill.toFile()).get("components")) {
                named.add(library.get("name").asText() + "-"
                        + library.get("version").asText());
            }
        }

        List<String> missing = files(home(archive), ".jar").stream()
                .map(jar -> jar.getFileName().toString())
                .filter(jar -> !jar.startsWith("foreshard-"))
                .filter(jar -> named.stream().noneMatch(jar::startsWith))
                .toList();
        assertEquals(List.of(), missing);
    }

    @ParameterizedTest
    @EnumSource
    void every_link_of_a_page_leads_to_a_file(Archive archive) throws IOException {
        List<String> dead = new ArrayList<>();
        for (Path page : files(home(archive), ".md")) {
            LINK.matcher(Files.readString(page))
                    .results()
                    .filter(link -> !Files.exists(page.resolveSibling(link.group(1))))
                    .forEach(link -> dead.add(home(archive).relativize(page) + ": " + link.group(1)));
        }

        assertEquals(List.of(), dead);
    }

    @Test
    void the_repository_has_the_libraries_of_applications_with_their_sources_and_licence() throws IOException {
        assertFalse(files(repository().resolve("foreshard"), ".pom").isEmpty(), "their parent is missing");
        for (String library : List.of("foreshard-jdbc", "foreshard-spring-boot-starter", "foreshard-schemas")) {
            List<Path> versions = Disk.list(repository().resolve(library), "*");
            assertEquals(1, versions.size(), versions::toString);
            // The files of a snapshot have a time in their names, which Maven learns from the metadata.
            assertEquals(
                    versions.get(0).toString().endsWith("-SNAPSHOT"),
                    Files.exists(versions.get(0).resolve("maven-metadata.xml")),
                    library);
            List<Path> poms = files(versions.get(0), ".pom");
            assertEquals(1, poms.size(), poms::toString);
            String stem = poms.get(0).toString().replaceFirst("\\.pom$", "");

            assertTrue(Files.exists(Path.of(stem + "-sources.jar")), library);
            assertTrue(entries(Path.of(stem + ".jar")).contains("META-INF/LICENSE"), library);
        }
    }

    @Test
    void every_type_of_the_api_has_a_page_of_javadoc() throws IOException {
        Set<String> pages = new HashSet<>();
        for (Path jar : files(repository(), "-javadoc.jar")) {
            entries(jar).forEach(entry -> pages.add(entry.replace('/', '.')));
        }
        List<String> types =
                Files.readAllLines(Tool.PROJECT.resolve("dev/system-tests/src/test/resources/api-signatures.txt"))
                        .stream()
                        .flatMap(line -> API_TYPE.matcher(line).results())
                        .map(type -> type.group(1).replace('$', '.'))
                        .toList();

        assertFalse(types.isEmpty());
        assertEquals(
                List.of(),
                types.stream().filter(type -> !pages.contains(type + ".html")).toList());
    }

    @Test
    void every_link_of_the_javadoc_leads_to_its_page_and_anchor() throws IOException {
        List<Path> jars = files(repository(), "-javadoc.jar");
        List<String> dead = new ArrayList<>();
        for (Path jar : jars) {
            try (FileSystem pages = FileSystems.newFileSystem(jar)) {
                for (Path page : files(pages.getPath("/"), ".html")) {
                    deadLinks(page).forEach(link -> dead.add(jar.getFileName() + "!" + page + ": " + link));
                }
            }
        }

        assertFalse(jars.isEmpty());
        assertEquals(List.of(), dead);
    }

    private static List<String> deadLinks(Path page) throws IOException {
        List<String> dead = new ArrayList<>();
        for (Matcher link = HTML_LINK.matcher(Files.readString(page)); link.find(); ) {
            Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
            if (!Files.exists(target) || (link.group(2) != null && !hasAnchor(target, link.group(2)))) {
                dead.add(link.group());
            }
        }
        return dead;
    }

    /** The anchor of a constructor has angle brackets, which a link and an attribute escape differently. */
    private static boolean hasAnchor(Path page, String fragment) throws IOException {
        String id = URLDecoder.decode(fragment, StandardCharsets.UTF_8)
                .replace("<", "&lt;")
                .replace(">", "&gt;");
        return Files.readString(page).contains("id=\"" + id + "\"");
    }

    private Path home(Archive archive) {
        return folder.resolve(archive.name());
    }

    private Path repository() {
        return home(Archive.PRODUCTION).resolve("repository/io/foreshard");
    }

    private static List<Path> files(Path root, String ending) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.toString().endsWith(ending)).toList();
        }
    }

    private static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }
}
