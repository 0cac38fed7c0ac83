package io.foreshard.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Region;
import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.StoreKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import redis.clients.jedis.Jedis;

/**
 * The archive, unpacked outside the checkout into a read-only folder, against a running stack. Its programs run as nobody if the test
 * runs as root.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("release")
class ArchiveIT {

    private static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
    private static final Region REGION = new Region("us-east");
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String USER = "root".equals(System.getProperty("user.name")) ? "65534" : "";

    private final List<AutoCloseable> open = new ArrayList<>();
    private TemporaryFolder folder;
    private Path home;
    private Path config;
    private ForeshardConfiguration configuration;

    @BeforeAll
    void unpack() throws Exception {
        folder = keep(TemporaryFolder.create("archive-it"));
        home = Files.createDirectory(folder.resolve("installed"));
        Path archive = only(PROJECT.resolve("target/dist"), ".tar.gz");
        Process tar = new ProcessBuilder(
                        "tar", "-xzf", archive.toString(), "-C", home.toString(), "--strip-components=1")
                .inheritIO()
                .start();
        assertEquals(0, tar.waitFor());
        // This library brings an older Netty, which must not reach any of the programs.
        Files.copy(Tool.THIRD_PARTY.resolve("aws-msk-iam-auth-all.jar"), home.resolve("extra/login.jar"));
        chmod("a+rX,a-w");
        keep(() -> chmod("u+w"));
        LocalStack stack = keep(LocalStack.start(options(), Progress.SILENT));
        configuration = stack.configuration();
        config = folder.resolve("foreshard.yaml");
        Files.copy(stack.configurationFile(), config);
        assertTrue(config.toFile().setReadable(true, false));
    }

    private void chmod(String mode) throws IOException, InterruptedException {
        Process chmod = new ProcessBuilder("chmod", "-R", mode, home.toString())
                .inheritIO()
                .start();
        assertEquals(0, chmod.waitFor());
    }

    private StackOptions options() {
        List<PortLease> ports = PortLease.take(3);
        ports.forEach(this::keep);
        return StackOptions.defaults(folder.resolve("run")).with(stack -> {
            stack.regions = List.of(REGION);
            stack.roundTrips = Map.of();
            stack.store = StoreKind.REDIS;
            stack.flink = FlinkMode.NONE;
            stack.executors = 0;
            stack.sidecars = false;
            stack.settings.put("console.port", "0");
            stack.settings.put("executor.port", Integer.toString(ports.get(0).port()));
            stack.settings.put(
                    "sidecars.us-east.port", Integer.toString(ports.get(1).port()));
            stack.settings.put(
                    "sidecars.us-east.metricsPort",
                    Integer.toString(ports.get(2).port()));
        });
    }

    @AfterAll
    void stop() throws Exception {
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
    }

    private <T extends AutoCloseable> T keep(T resource) {
        open.add(resource);
        return resource;
    }

    private static Path only(Path folder, String ending) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("no " + ending + " in " + folder));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ChildProcess start(String name, List<String> command) throws IOException {
        Path log = Files.createFile(folder.resolve(name + ".log"));
        ChildProcess.Spec spec = ChildProcess.Spec.of(name, command, home, log)
                .withUser(USER)
                .withEnvironment(Map.of(
                        "JAVA_HOME", System.getProperty("java.home"), "HOME", "/nonexistent", "JAVA_OPTS", "-Xmx256m"));
        return keep(ChildProcess.start(spec));
    }

    private ChildProcess program(String name, String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(home.resolve("bin").resolve(name).toString()));
        command.addAll(List.of(arguments));
        return start(name, command);
    }

    private static void awaitLine(ChildProcess process, String text) throws Exception {
        Await.atMost(SOON)
                .everyMillis(100)
                .until(
                        "'" + text + "' in the log",
                        () -> !process.isAlive()
                                || Files.readString(process.log()).contains(text));
        String log = Files.readString(process.log());
        assertTrue(log.contains(text), () -> "no '" + text + "' in the log:\n" + log);
    }

    @Test
    void the_command_line_reaches_every_server() throws Exception {
        ChildProcess check = program("foreshard", "check", "--config", config.toString());
        assertTrue(check.awaitExit(SOON));
        String output = Files.readString(check.log());
        assertEquals(0, check.exitCode(), output);
        // Debian has an etcd with known faults.
        assertTrue(output.lines().allMatch(line -> line.matches("ok .*|WARNING etcd: .* has known faults .*")), output);
    }

    @Test
    void what_if_needs_nothing_but_a_log() throws Exception {
        Path work = Files.createDirectory(folder.resolve("what-if"));
        assertTrue(work.toFile().setWritable(true, false));
        Path log = Files.writeString(
                work.resolve("requests.jsonl"), "{\"ts\":1767225600,\"tenant\":{\"id\":7},\"country\":\"IE\"}\n");
        Path page = work.resolve("page.html");
        String foreshard = home.resolve("bin/foreshard").toString();
        ChildProcess whatIf = start("what-if", List.of(foreshard, "whatif", log.toString(), "--html", page.toString()));
        assertTrue(whatIf.awaitExit(SOON));
        String output = Files.readString(whatIf.log());
        assertEquals(0, whatIf.exitCode(), output);
        assertTrue(output.contains("reads 7:* from eu-west") && output.contains("Not worth it"), output);
        assertTrue(Files.readString(page).contains("uPlot"));
    }

    @Test
    void the_example_of_analyze_is_in_the_archive() throws Exception {
        Path work = Files.createDirectory(folder.resolve("analyze"));
        assertTrue(work.toFile().setWritable(true, false));
        ChildProcess analyze = start(
                "analyze",
                List.of(
                        home.resolve("bin/foreshard").toString(),
                        "analyze",
                        home.resolve("examples/analyze/access.csv").toString(),
                        "--html=" + work.resolve("page.html"),
                        "--csv=" + work));
        assertTrue(analyze.awaitExit(SOON));
        assertEquals(0, analyze.exitCode(), Files.readString(analyze.log()));
        assertEquals(6, Files.readAllLines(work.resolve("scores.csv")).size());
    }

    @Test
    void the_command_line_warns_of_an_empty_variable() throws Exception {
        String foreshard = home.resolve("bin/foreshard").toString();
        ChildProcess command = start(
                "empty-variable",
                List.of("env", "FORESHARD_KAFKA_PASSWORD=", foreshard, "migrations", "--config", config.toString()));
        assertTrue(command.awaitExit(SOON));
        String output = Files.readString(command.log());
        assertEquals(0, command.exitCode(), output);
        assertTrue(output.contains("FORESHARD_KAFKA_PASSWORD is empty"), output);
    }

    @Test
    void executor_and_sidecar_serve_and_log_which_build_runs() throws Exception {
        ChildProcess executor = program(
                "foreshard-executor", "--config", config.toString(), "--id", "installed", "--region", "us-east");
        ChildProcess sidecar = program("foreshard-sidecar", "--config", config.toString(), "--region", "us-east");
        awaitLine(executor, "takes requests");
        awaitLine(sidecar, "listens on");
        assertTrue(Files.readString(executor.log()).contains("INFO [main] Service foreshard "));
        assertTrue(Files.readString(sidecar.log()).contains("INFO [main] Service foreshard "));
        int port = configuration.sidecar(REGION).orElseThrow().port();
        // A sidecar's first write is slow. Its own limit, which says why, must come before that of the client.
        try (Jedis client = new Jedis("127.0.0.1", port, (int) SOON.toMillis())) {
            assertEquals("OK", client.set("alice:cart", "one"));
            assertEquals("one", client.get("alice:cart"));
            assertTrue(client.info("server").contains("foreshard_version:"));
        }
    }

    @Test
    void both_jobs_run_from_the_one_jar() throws Exception {
        Path flink = Files.createDirectory(folder.resolve("flink"));
        for (String jar : Files.readString(PROJECT.resolve("dev/flink-runtime/target/classpath.txt"), UTF_8)
                .strip()
                .split(":", -1)) {
            Path source = Path.of(jar);
            Files.copy(source, flink.resolve(source.getFileName()));
        }
        Path jobs = only(home.resolve("flink"), ".jar");
        Path temporary = Files.createDirectory(folder.resolve("tmp"));
        assertTrue(temporary.toFile().setWritable(true, false));
        List<ChildProcess> running = new ArrayList<>();
        for (String job : List.of("AccessPatternAnalyzer", "MigrationPlanner")) {
            running.add(start(
                    job,
                    List.of(
                            JavaProgram.path().toString(),
                            "-Xmx512m",
                            "-XX:TieredStopAtLevel=1",
                            "-Dlog4j2.level=INFO",
                            "-Djava.io.tmpdir=" + temporary,
                            "-cp",
                            jobs + ":" + flink + "/*",
                            "io.foreshard.flink." + job,
                            "--config",
                            config.toString())));
        }
        for (ChildProcess job : running) {
            awaitLine(job, "from INITIALIZING to RUNNING");
        }
    }

    @Test
    void the_jar_of_the_jobs_has_the_licences_that_its_libraries_only_name() throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(only(home.resolve("flink"), ".jar"))) {
            assertTrue(
                    Files.readString(jar.getPath("META-INF/licenses/re2j.txt")).contains("The Go Authors"));
            assertTrue(Files.readString(jar.getPath("META-INF/licenses/zstd-jni.txt"))
                    .contains("Luben Karavelov"));
        }
    }

    @Test
    void the_example_configuration_is_valid() {
        assertEquals(
                2,
                ConfigurationLoader.load(home.resolve("conf/foreshard.yaml"))
                        .regions()
                        .size());
    }
}
