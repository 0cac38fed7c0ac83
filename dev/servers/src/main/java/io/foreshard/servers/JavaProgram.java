package io.foreshard.servers;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The Java that runs us, for children made of the same jars. */
public final class JavaProgram {

    /**
     * The options of a JVM that lives for minutes beside a dozen others. The optimizing compiler would take the time that they need to start. Without it the
     * default room for compiled code is too small for Flink, and the default metaspace causes several full collections while classes are loaded. Verifying
     * the classes is a good part of a start, and the JVMs of the tests themselves and of the archive do that.
     */
    public static final List<String> SHORT_LIVED = List.of(
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:ReservedCodeCacheSize=128m",
            "-XX:MetaspaceSize=128m",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");

    /** Without these, Java warns of the libraries that load native code or use {@code sun.misc.Unsafe}. */
    private static final List<String> LIBRARY_ACCESS =
            List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");

    /**
     * The folder in which {@code scripts/test} prepares a faster start for short-lived JVMs. Its file {@code options} is an argument file, which may name an
     * archive of classes. The JVM uses that only if its class path begins with the lines of the file {@code jars}.
     */
    private static final Optional<Path> TUNING =
            Optional.ofNullable(System.getenv("FORESHARD_TEST_JVM")).map(Path::of);

    private JavaProgram() {}

    /** The {@code java} program of this JVM. */
    public static Path path() {
        return Path.of(System.getProperty("java.home"), "bin", "java");
    }

    /** The class path of this JVM. */
    public static String classPath() {
        return System.getProperty("java.class.path");
    }

    /** The command that runs a main class. */
    public static List<String> command(List<String> options, String classPath, String mainClass, List<?> arguments) {
        List<String> command = new ArrayList<>(List.of(path().toString()));
        command.addAll(LIBRARY_ACCESS);
        command.addAll(options);
        List<String> entries = new ArrayList<>(List.of(classPath));
        if (TUNING.isPresent() && options.containsAll(SHORT_LIVED) && classPath.equals(classPath())) {
            command.add("@" + TUNING.get().resolve("options"));
            entries.addAll(0, archivedJars(TUNING.get()));
        }
        command.addAll(List.of("-cp", String.join(File.pathSeparator, entries), mainClass));
        arguments.forEach(argument -> command.add(argument.toString()));
        return command;
    }

    /** The same with the class path of this JVM. */
    public static List<String> command(List<String> options, Class<?> main, Object... arguments) {
        return command(options, classPath(), main.getName(), List.of(arguments));
    }

    /** Returns the command that runs an executor or a sidecar for a test, with the class path of this JVM and a heap such as {@code 192m}. */
    public static List<String> service(String heap, String mainClass, Path configuration, String... arguments) {
        List<String> options = new ArrayList<>(SHORT_LIVED);
        options.addAll(List.of("-Xmx" + heap, "-Dlog4j2.configurationFile=classpath:log4j2-executor.xml"));
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--config", configuration.toString()));
        return command(options, classPath(), mainClass, all);
    }

    private static List<String> archivedJars(Path tuning) {
        try {
            return Files.readAllLines(tuning.resolve("jars"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What another JVM answers to a diagnostic command, e.g. {@code GC.run}. */
    public static String jcmd(long processId, String command) {
        String jcmd = path().resolveSibling("jcmd").toString();
        Programs.Result asked = Programs.run(List.of(jcmd, Long.toString(processId), command));
        if (asked.exitCode() != 0) {
            throw new IllegalStateException("jcmd could not reach process " + processId + ": " + asked.output());
        }
        return asked.output();
    }
}
