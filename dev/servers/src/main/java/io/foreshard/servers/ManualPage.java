package io.foreshard.servers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** A page of the manual, whose examples a test runs against real servers. Immutable. */
public record ManualPage(Path file) {

    /** Returns the page's blocks of code in one language. */
    public List<String> blocks(String language) throws IOException {
        return Pattern.compile("(?s)```" + language + "\n(.*?)```")
                .matcher(Files.readString(file))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Compiles and runs the page's program of this name with the class path of this JVM, and returns what it has printed. */
    public String runJava(String className, Object... arguments) throws IOException {
        String program = blocks("java").stream()
                .filter(block -> block.contains("class " + className + " "))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(file + " has no class " + className));
        try (TemporaryFolder folder = TemporaryFolder.create("example")) {
            Path source = Files.writeString(folder.resolve(className + ".java"), program);
            Programs.Result result = Programs.run(JavaProgram.command(
                    JavaProgram.SHORT_LIVED, JavaProgram.classPath(), source.toString(), List.of(arguments)));
            if (result.exitCode() != 0) {
                throw new IllegalStateException(className + " has failed: " + result.output());
            }
            return result.output();
        }
    }
}
