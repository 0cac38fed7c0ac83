package io.foreshard.stack.frameworks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/** Installs and starts the programs of {@code src/test/resources/frameworks}. */
final class FrameworkPrograms {

    static final Path FOLDER = Path.of("target", "frameworks");

    private FrameworkPrograms() {}

    /** npm installs the versions of the lock file, and does nothing if they are there. */
    static void install() throws IOException, InterruptedException {
        Files.createDirectories(FOLDER);
        try (Stream<Path> files = Files.list(Path.of("src", "test", "resources", "frameworks"))) {
            for (Path file : files.toList()) {
                Files.copy(file, FOLDER.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
        run("npm", "install", "--prefer-offline", "--no-audit", "--no-fund", "--ignore-scripts");
    }

    static Process start(String... command) throws IOException {
        return new ProcessBuilder(command)
                .directory(FOLDER.toFile())
                .redirectErrorStream(true)
                .start();
    }

    /** Returns the output of a program, which has to succeed. */
    static String run(String... command) throws IOException, InterruptedException {
        Process process = start(command);
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertEquals(0, process.waitFor(), output);
        return output;
    }
}
