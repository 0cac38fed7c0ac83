package io.foreshard.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.foreshard.servers.Programs;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds two modules in parallel with the project's Maven and its options. Both need one library, whose download outlasts the 30 seconds that Maven usually waits. */
@Tag("release")
class SlowDownloadIT {

    private static final Duration DOWNLOAD = Duration.ofSeconds(35);
    private static final String NEEDS_LIBRARY =
            "<dependencies><dependency><groupId>test</groupId><artifactId>slow</artifactId><version>1</version></dependency></dependencies>";

    @TempDir
    private Path folder = Path.of("");

    @Test
    void aModuleWaitsForTheDownloadOfAnother() throws IOException {
        HttpServer repository = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        repository.createContext("/", SlowDownloadIT::serveOnlyTheLibrary);
        repository.start();
        try {
            writeProject(repository.getAddress().getPort());

            Programs.Result result = compile();

            assertEquals(0, result.exitCode(), result.output());
        } finally {
            repository.stop(0);
        }
    }

    private static void serveOnlyTheLibrary(HttpExchange exchange) throws IOException {
        try (exchange) {
            boolean isLibrary = exchange.getRequestURI().getPath().endsWith("/slow-1.jar");
            Thread.sleep(isLibrary ? DOWNLOAD.toMillis() : 0);
            exchange.sendResponseHeaders(isLibrary ? 200 : 404, -1);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private void writeProject(int port) throws IOException {
        Files.createDirectory(folder.resolve(".mvn"));
        Files.copy(Repository.ROOT.resolve(".mvn/maven.config"), folder.resolve(".mvn/maven.config"));
        Files.writeString(folder.resolve("settings.xml"), """
                <settings><mirrors><mirror><id>slow</id><mirrorOf>*</mirrorOf><url>http://127.0.0.1:%d/</url></mirror></mirrors></settings>
                """.formatted(port));
        writePom(folder, "<packaging>pom</packaging><modules><module>a</module><module>b</module></modules>");
        writePom(folder.resolve("a"), NEEDS_LIBRARY);
        writePom(folder.resolve("b"), NEEDS_LIBRARY);
    }

    private static void writePom(Path module, String content) throws IOException {
        Files.writeString(
                Files.createDirectories(module).resolve("pom.xml"), """
                <project><modelVersion>4.0.0</modelVersion><groupId>test</groupId><artifactId>%s</artifactId><version>1</version>%s</project>
                """.formatted(module.getFileName(), content));
    }

    /** The compiler's plugin comes from the repository that the project's own build has filled. Maven's scripts need the system's programs. */
    private Programs.Result compile() throws IOException {
        Matcher version = Pattern.compile("maven-compiler-plugin</artifactId><version>([^<]+)")
                .matcher(Files.readString(Repository.ROOT.resolve("pom.xml")));
        assertTrue(version.find());
        String filled = System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository");
        return Programs.run(List.of(
                "env",
                "PATH=/usr/bin:/bin",
                "JAVA_HOME=" + System.getProperty("java.home"),
                Repository.ROOT.resolve("mvnw").toString(),
                "--batch-mode",
                "--threads=2",
                "--file",
                folder.toString(),
                "--settings=" + folder.resolve("settings.xml"),
                "-Dmaven.repo.local=" + folder.resolve("repository"),
                "-Dmaven.repo.local.tail=" + filled,
                "org.apache.maven.plugins:maven-compiler-plugin:" + version.group(1) + ":compile"));
    }
}
