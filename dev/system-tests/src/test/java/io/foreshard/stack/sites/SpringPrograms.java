package io.foreshard.stack.sites;

import io.foreshard.servers.JavaProgram;
import io.foreshard.stack.Release;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts the applications among the starter's tests, which have a class path of their own. */
public final class SpringPrograms {

    private static final Path BUILT = Release.CURRENT.project().resolve("clients/spring-boot-starter/target");

    private SpringPrograms() {}

    /** @param mainClass its name below {@code io.foreshard.spring} */
    public static List<String> command(String mainClass, String... arguments) {
        List<String> options = new ArrayList<>(JavaProgram.SHORT_LIVED);
        options.add("-Xmx256m");
        return JavaProgram.command(options, classPath(), "io.foreshard.spring." + mainClass, List.of(arguments));
    }

    private static String classPath() {
        try {
            return String.join(
                    File.pathSeparator,
                    BUILT.resolve("test-classes").toString(),
                    BUILT.resolve("classes").toString(),
                    Files.readString(BUILT.resolve("test-classpath.txt")).strip());
        } catch (IOException e) {
            throw new UncheckedIOException("the starter is not built; run scripts/test", e);
        }
    }
}
