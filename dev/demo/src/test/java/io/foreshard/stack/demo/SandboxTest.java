package io.foreshard.stack.demo;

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
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sandbox's own launcher with the classes of this build, on a machine that seems to have no servers. */
class SandboxTest {

    private static final Path LAUNCHER = Path.of("../../distribution/src/main/sandbox/bin/foreshard-sandbox");
    private static final Path SHARED_PART = Path.of("../../distribution/src/main/lib/launch.sh");

    @TempDir
    private Path folder;

    @BeforeEach
    void install() throws IOException {
        Path home = Files.createDirectory(folder.resolve("my downloads")).toRealPath();
        Path launcher = Files.createDirectory(home.resolve("bin")).resolve("foreshard-sandbox");
        Files.copy(LAUNCHER, launcher, StandardCopyOption.COPY_ATTRIBUTES);
        Files.copy(SHARED_PART, Files.createDirectory(home.resolve("lib")).resolve("launch.sh"));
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
    void anOlderJavaIsNamedBeforeItIsStarted() throws IOException {
        Path jre = folder.resolve("jre");
        Files.createDirectories(jre.resolve("bin"));
        Files.createFile(
                jre.resolve("bin/java"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.writeString(jre.resolve("release"), "JAVA_VERSION=\"21.0.5\"\n");

        Programs.Result result = Programs.run(
                List.of("env", "JAVA_HOME=" + jre, folder.resolve("my link").toString(), "status"));

        assertTrue(result.output().contains("is Java 21: install a JRE 25 or later"), result.output());
        assertEquals(1, result.exitCode());
    }

    @Test
    void noHelpNamesAScriptOfTheCheckout() {
        Sandbox.commandLine()
                .getSubcommands()
                .forEach(
                        (name, command) -> assertFalse(command.getUsageMessage().contains("scripts/"), name));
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
