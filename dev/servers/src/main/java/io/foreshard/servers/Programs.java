package io.foreshard.servers;

import io.foreshard.servers.ServerException.Reason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds and runs installed programs; a missing one is named together with the Debian package that brings it. Under {@code scripts/test}, it finds only
 * the programs that the running tier lists in {@code scripts/programs}, so that no test can rely on what one machine happens to have.
 */
public final class Programs {

    private static final Path POSTGRES_VERSIONS = Path.of("/usr/lib/postgresql");
    private static final String SYSTEM_PATH = "/usr/local/bin:/usr/bin:/bin:/usr/local/sbin:/usr/sbin:/sbin";

    /** The folder with a link for each program of the running tier. It has the name of the tier's list. */
    private static final Optional<Path> ADMITTED =
            Optional.ofNullable(System.getenv("FORESHARD_TEST_PROGRAMS")).map(Path::of);

    private Programs() {}

    /** @param output standard output and error */
    public record Result(int exitCode, String output) {}

    /** Runs a short program to its end; one that may hang is for {@link ChildProcess#run}. */
    public static Result run(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(process.onExit().join().exitValue(), output);
        } catch (IOException e) {
            throw new ServerException(Reason.PROCESS, "cannot start " + command.get(0) + ": " + e.getMessage(), e);
        }
    }

    /**
     * Runs a program to its end in a session of its own. Linux shares the processors out by session, so beside a dozen busy servers and this process's own
     * threads, a program in this session may get too little time for its timeouts.
     */
    public static Result runApart(List<String> command) {
        List<String> apart = new ArrayList<>();
        find("setsid").ifPresent(setsid -> apart.addAll(List.of(setsid.toString(), "--wait")));
        apart.addAll(command);
        return run(apart);
    }

    /**
     * Returns a program on the PATH, in the system's own folders, or at an absolute path.
     *
     * @throws ServerException naming the package if it is not installed
     */
    public static Path require(String program, String debianPackage) {
        requireAdmitted(program, debianPackage);
        return find(program)
                .orElseThrow(() -> new ServerException(
                        Reason.MISSING_BINARY,
                        "the program '" + program + "' is not installed; install it with: apt-get install "
                                + debianPackage));
    }

    /** A program on the PATH or in the system's own folders, if it exists. */
    public static Optional<Path> find(String program) {
        if (!isAdmitted(program)) {
            return Optional.empty();
        }
        String path = System.getenv().getOrDefault("PATH", "") + ":" + SYSTEM_PATH;
        return Stream.of(path.split(":"))
                .filter(folder -> !folder.isEmpty())
                .map(folder -> Path.of(folder).resolve(program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /**
     * Returns the program that {@link #findPostgres} finds.
     *
     * @throws ServerException naming the package if PostgreSQL is not installed
     */
    public static Path requirePostgres(String program) {
        return findPostgres(program).orElseGet(() -> require(program, "postgresql"));
    }

    /**
     * Looks in the folder that {@code FORESHARD_POSTGRES_BIN} names. Without it, Debian's newest PostgreSQL, which is not on the PATH, goes before the PATH.
     *
     * @throws ServerException if that variable names a folder without the program
     */
    public static Optional<Path> findPostgres(String program) {
        if (!isAdmitted(program)) {
            return Optional.empty();
        }
        String chosen = System.getenv().getOrDefault("FORESHARD_POSTGRES_BIN", "");
        if (chosen.isEmpty()) {
            return findInNewestPostgres(program).or(() -> find(program));
        }
        if (!Files.isExecutable(Path.of(chosen, program))) {
            throw new ServerException(
                    Reason.MISSING_BINARY,
                    "FORESHARD_POSTGRES_BIN: there is no program '" + program + "' in " + chosen);
        }
        return Optional.of(Path.of(chosen, program));
    }

    private static Optional<Path> findInNewestPostgres(String program) {
        return Disk.list(POSTGRES_VERSIONS, "*").stream()
                .map(folder -> folder.getFileName().toString())
                .filter(version -> version.matches("[0-9]+"))
                .sorted(Comparator.<String>comparingInt(Integer::parseInt).reversed())
                .map(version -> POSTGRES_VERSIONS.resolve(Path.of(version, "bin", program)))
                .filter(Files::isExecutable)
                .findFirst();
    }

    private static boolean isAdmitted(String program) {
        return ADMITTED.map(
                        folder -> Files.exists(folder.resolve(Path.of(program).getFileName())))
                .orElse(true);
    }

    private static void requireAdmitted(String program, String debianPackage) {
        if (!isAdmitted(program)) {
            throw new ServerException(
                    Reason.MISSING_BINARY,
                    "the program '%s' of the package %s is not in scripts/programs/%s.txt; only an integration test of a tier that lists it may call it"
                            .formatted(
                                    program,
                                    debianPackage,
                                    ADMITTED.orElseThrow().getFileName()));
        }
    }
}
