package io.foreshard.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.servers.Programs;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs an installed program that has to succeed. */
final class Tool {

    static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
    static final Path ARCHIVE = PROJECT.resolve("target/dist/foreshard");

    /** Other makers' files that the manual names. The build takes them from Maven Central. */
    static final Path THIRD_PARTY = Path.of("target/test-inputs").toAbsolutePath();

    private Tool() {}

    /** Returns what it has printed. */
    static String run(Object... words) {
        Programs.Result result = Programs.run(command(words));
        assertEquals(0, result.exitCode(), result.output());
        return result.output();
    }

    static List<String> command(Object... words) {
        return Stream.of(words).map(String::valueOf).toList();
    }
}
