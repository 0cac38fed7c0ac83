package io.foreshard.stack;

import io.foreshard.cli.Foreshard;
import io.foreshard.servers.Disk;
import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.Programs;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The programs of one release: a checkout with what its build left there, or the unpacked sandbox archive. Immutable. */
public record Release(Path project) {

    /** The one that this process belongs to. */
    public static final Release CURRENT = new Release(Launcher.sandbox().orElseGet(Release::location));

    /** On a machine that is busy with starting all the rest, a server may not answer in time. */
    private static final int INIT_ATTEMPTS = 5;

    private static final String BUILD =
            Launcher.sandbox().isPresent() ? "unpack the archive again" : "build it with: scripts/package";

    private static final String HUGE_PAGES = "-XX:+UseTransparentHugePages";
    private static final String JOBS_JAR = "foreshard-flink-jobs-*-all.jar";

    /** Returns another release that was built in this folder. */
    public static Release builtIn(Path folder) {
        return new Release(folder.toAbsolutePath().normalize());
    }

    /** Returns whether it has the option {@code sidecar.boundedKeys}. Release 0.6 refuses that, and its reads are bounded by default. */
    public boolean hasBoundedKeys() {
        return equals(CURRENT) || read(project.resolve("docs/configuration.md")).contains("`sidecar.boundedKeys`");
    }

    /** Returns the options that {@code bin/foreshard-sidecar} gives its JVM for speed on this machine. */
    public static List<String> sidecarSpeedOptions() {
        Path setting = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
        boolean asks = Files.isReadable(setting) && read(setting).contains("[madvise]");
        return asks ? List.of(HUGE_PAGES) : List.of();
    }

    /** The jar of another release comes first, so that its classes hide those of this build. */
    String embeddedFlinkClassPath() {
        return equals(CURRENT) ? JavaProgram.classPath() : jobsJar() + File.pathSeparator + JavaProgram.classPath();
    }

    /**
     * Flink alone, without anything of ours: so a job is seen to bring all it needs in its own jar.
     *
     * @throws StackException if it is not built
     */
    static String flinkClassPath() {
        return sandboxClassPath("flink-runtime")
                .orElseGet(() -> read(CURRENT.project.resolve("dev/flink-runtime/target/classpath.txt")));
    }

    /**
     * Of an application in {@code examples}, which has nothing in common with ours.
     *
     * @throws StackException if it is not built
     */
    public static String exampleClassPath(String name) {
        return sandboxClassPath(name).orElseGet(() -> classPathOf(CURRENT.project.resolve(Path.of("examples", name))));
    }

    /** A file of such an application, for those who operate it. */
    public static String exampleResource(String name, String file) {
        return read(CURRENT.project.resolve(Path.of("examples", name, "src/main/resources", file)));
    }

    /**
     * Of executors, sidecars and {@code foreshard}.
     *
     * @throws StackException if it is not built
     */
    public String classPath() {
        if (equals(CURRENT)) {
            return JavaProgram.classPath();
        }
        return Stream.of("migration-executor", "cache-sidecar", "clients/command-line")
                .map(project::resolve)
                .map(Release::classPathOf)
                .collect(Collectors.joining(File.pathSeparator));
    }

    /**
     * Runs {@code foreshard init}: topics, default rule, stores.
     *
     * @throws StackException that quotes what went wrong the last time
     */
    public void initialize(Path configuration) {
        String failures = "";
        for (int attempt = 1; attempt <= INIT_ATTEMPTS; attempt++) {
            Programs.Result result = foreshard(configuration, "init");
            if (result.exitCode() == 0) {
                return;
            }
            failures = result.output()
                    .lines()
                    .filter(line -> !line.startsWith("ok "))
                    .collect(Collectors.joining("\n"));
        }
        throw new StackException("the stack could not be initialized:\n" + failures);
    }

    /** Runs {@code foreshard WORDS}; that of another release in a process of its own. */
    public Programs.Result foreshard(Path configuration, String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(List.of("--config", configuration.toString()));
        if (!equals(CURRENT)) {
            List<String> options = new ArrayList<>(JavaProgram.SHORT_LIVED);
            options.add("-Xmx256m");
            return Programs.runApart(JavaProgram.command(options, classPath(), Foreshard.class.getName(), arguments));
        }
        StringWriter out = new StringWriter();
        int code = Foreshard.run(new PrintWriter(out), arguments.toArray(String[]::new));
        return new Programs.Result(code, out.toString());
    }

    /** The sandbox lists the jars of each module relative to its own folder, since it may be unpacked anywhere. */
    private static Optional<String> sandboxClassPath(String module) {
        return Launcher.sandbox()
                .map(home -> read(home.resolve("sandbox/" + module + ".classpath"))
                        .lines()
                        .map(jar -> home.resolve(jar).toString())
                        .collect(Collectors.joining(File.pathSeparator)));
    }

    private static String classPathOf(Path module) {
        return module.resolve("target/classes") + File.pathSeparator + read(module.resolve("target/classpath.txt"));
    }

    /**
     * The jar with both jobs.
     *
     * @throws StackException if it is not built
     */
    Path jobsJar() {
        Path folder = project.resolve(Launcher.sandbox().isPresent() ? "flink" : "flink-jobs/target");
        return Disk.list(folder, JOBS_JAR).stream()
                .max(Comparator.comparingLong(jar -> jar.toFile().lastModified()))
                .orElseThrow(() -> new StackException(
                        "the jar of the Flink jobs is not there (" + folder + "/" + JOBS_JAR + "); " + BUILD));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw new StackException("there is no " + file + "; " + BUILD, e);
        }
    }

    /** Where this class was built: PROJECT/dev/local-stack/target/classes, or a jar beside that folder. */
    private static Path location() {
        URL code = Release.class.getProtectionDomain().getCodeSource().getLocation();
        return Path.of(URI.create(code.toString())).resolve("../../../..").normalize();
    }
}
