package io.foreshard.stack.demo;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.JavaProgram;
import io.foreshard.servers.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sandbox's own launcher with the classes of this build, on a machine that seems to have no servers. */
class SandboxTest {

    private static final Path LAUNCHER = Path.of("../../distribution/src/main/sandbox/bin/foreshard-sandbox");

    /** Scripts of release 0.5 may use each of these options, so lines are only ever added. */
    private static final String RELEASED_CALLS = """
            up --run-folder build/sandbox --detach --flink none --store postgres --keep-data
            up --flink cluster --no-jobs --store mixed --executors 1 --etcd-per-region --no-sidecars
            up --flink embedded --store redis --regions us-east,eu-west --round-trip us-east:eu-west=80ms
            up --time-scale 60 --set planner.cooldown=1m --log-mapping mapping.yaml
            status --run-folder build/sandbox --shell
            status --json
            restart flink --run-folder build/sandbox
            down --run-folder build/sandbox
            demo --tables --no-wait --duration 30s --customers 40 --seed 7 --json demo.json --html demo.html
            demo --trace access.csv --history 0 --rate 1 --regions 2 --round-trip us-east:eu-west=80ms
            demo --control 0.2 --policy adaptive --compare follow-last --stay
            demo --store redis --flink cluster --run-folder build/demo --set planner.cooldown=1m
            """;

    @TempDir
    private Path folder;

    @BeforeEach
    void install() throws IOException {
        Path home = Files.createDirectory(folder.resolve("my downloads")).toRealPath();
        Path launcher = Files.createDirectory(home.resolve("bin")).resolve("foreshard-sandbox");
        Files.copy(LAUNCHER, launcher, StandardCopyOption.COPY_ATTRIBUTES);
        Files.createSymbolicLink(folder.resolve("my link"), launcher);
        List<String> classPath = Stream.of(JavaProgram.classPath().split(File.pathSeparator))
                .map(entry -> home.relativize(Path.of(entry).toAbsolutePath()).toString())
                .toList();
        Files.write(Files.createDirectory(home.resolve("sandbox")).resolve("demo.classpath"), classPath);
    }

    @Test
    void theDemoNamesAllMissingPackagesAtOnceAndKeepsItsExitCode() {
        Programs.Result result = sandbox("demo", "--duration=20s", "--rate=1", "--history=0");
        assertTrue(result.output().contains("apt-get install etcd-server redis-server postgresql\n"), result.output());
        assertEquals(2, result.exitCode());
    }

    @Test
    void storesInRedisNeedNoPostgres() {
        Programs.Result result = sandbox("up", "--store=redis");
        assertTrue(result.output().contains("apt-get install etcd-server redis-server\n"), result.output());
        assertEquals(1, result.exitCode());
    }

    @Test
    void aHintNamesTheCommandThatTheUserHasTyped() {
        Programs.Result result = sandbox("status", "--shell");
        assertTrue(result.output().contains("start one with: '" + folder + "/my link' up\n"), result.output());
        assertEquals(3, result.exitCode());
    }

    @Test
    void noHelpNamesAScriptOfTheCheckout() {
        Sandbox.commandLine()
                .getSubcommands()
                .forEach(
                        (name, command) -> assertFalse(command.getUsageMessage().contains("scripts/"), name));
    }

    @Test
    void theCommandsAndOptionsOfEveryReleaseAreAccepted() {
        RELEASED_CALLS
                .lines()
                .forEach(call -> assertDoesNotThrow(() -> Sandbox.commandLine().parseArgs(call.split(" ", -1)), call));
    }

    private Programs.Result sandbox(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                "env",
                "JAVA_HOME=" + System.getProperty("java.home"),
                "XDG_STATE_HOME=" + folder,
                "FORESHARD_TEST_PROGRAMS=" + folder.resolve("none"),
                "bash",
                folder.resolve("my link").toString()));
        command.addAll(List.of(arguments));
        return Programs.run(command);
    }
}
