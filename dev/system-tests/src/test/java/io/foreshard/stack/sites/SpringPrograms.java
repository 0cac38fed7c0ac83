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

/** Starts the Spring applications among the tests of other modules, which have a class path of their own. */
public final class SpringPrograms {

    private SpringPrograms() {}

    /** @param mainClass its name below {@code io.foreshard.spring} */
    public static List<String> command(String mainClass, String... arguments) {
        return commandIn("clients/spring-boot-starter", mainClass, arguments);
    }

    public static List<String> commandIn(String module, String mainClass, String... arguments) {
        List<String> options = new ArrayList<>(JavaProgram.SHORT_LIVED);
        options.add("-Xmx256m");
        return JavaProgram.command(options, classPath(module), "io.foreshard.spring." + mainClass, List.of(arguments));
    }

    private static String classPath(String module) {
        Path built = Release.CURRENT.project().resolve(module).resolve("target");
        try {
            return String.join(
                    File.pathSeparator,
                    built.resolve("test-classes").toString(),
                    built.resolve("classes").toString(),
                    Files.readString(built.resolve("test-classpath.txt")).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(module + " is not built; run scripts/test", e);
        }
    }
}
