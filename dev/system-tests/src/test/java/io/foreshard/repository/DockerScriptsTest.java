package io.foreshard.repository;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the scripts that the images contain. The program flink is replaced by a script that prints its arguments, and the job
 * manager by a page in the form of Flink 2.3.
 */
class DockerScriptsTest {

    private static final String ANALYZER = "AccessPatternAnalyzer";
    private static final String PLANNER = "MigrationPlanner";

    @TempDir
    Path folder;

    private HttpServer jobManager;
    private volatile int status = 200;
    private volatile List<String> jobs = List.of();

    private record Outcome(int code, String output) {}

    @BeforeEach
    void start() throws IOException {
        program(
                "bin/flink",
                "echo flink \"$@\"; echo Job has been submitted with JobID abcdef0123456789abcdef0123456789");
        Files.createDirectories(folder.resolve("state"));
        jobManager = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        jobManager.createContext("/jobs/overview", exchange -> {
            byte[] page = ("{\"jobs\":[" + String.join(",", jobs) + "]}").getBytes(UTF_8);
            exchange.sendResponseHeaders(status, page.length);
            exchange.getResponseBody().write(page);
            exchange.close();
        });
        jobManager.start();
    }

    @AfterEach
    void stop() {
        jobManager.stop(0);
    }

    @Test
    void aJobThatRunsOrRestartsIsLeftAloneAndOneThatHasEndedIsSubmitted() throws Exception {
        jobs = List.of(job(ANALYZER, "CANCELED"), job(ANALYZER, "RESTARTING"), job(PLANNER, "FAILED"));
        assertEquals(
                List.of(
                        "flink run --detached --jobmanager " + address() + " -Dexecution.checkpointing.dir=file://"
                                + folder
                                + "/state/checkpoints/MigrationPlanner --class io.foreshard.flink.MigrationPlanner jobs.jar --config f.yaml"),
                submissions());
    }

    @Test
    void extraJarsGoOnTheClassPathOfAJob() throws Exception {
        jobs = List.of(job(ANALYZER, "RUNNING"));
        Path jar =
                Files.createFile(Files.createDirectory(folder.resolve("extra")).resolve("login.jar"));

        String submission = submissions().get(0);

        assertTrue(submission.contains(" --classpath file://" + jar + " --class "), submission);
    }

    @Test
    void aJobStartsFromItsOwnNewestCompleteCheckpoint() throws Exception {
        jobs = List.of(job(PLANNER, "RUNNING"));
        snapshot("checkpoints/" + ANALYZER + "/ff/chk-99", 1000);
        Path newest = snapshot("checkpoints/" + ANALYZER + "/aa/chk-100", 2000);
        Files.createDirectories(newest.resolveSibling("chk-101"));
        snapshot("checkpoints/" + PLANNER + "/bb/chk-7", 3000);
        String submission = submissions().get(0);
        assertTrue(submission.contains(" --fromSavepoint file://" + newest + " --claimMode CLAIM --class"), submission);
    }

    @Test
    void aJobThatWasStoppedStartsFromItsSavepointWithoutClaimingIt() throws Exception {
        jobs = List.of(job(PLANNER, "RUNNING"));
        assertEquals(1, submissions().size());
        snapshot("checkpoints/" + ANALYZER + "/aa/chk-1", 1000);
        Path savepoint = snapshot("savepoints/savepoint-abcdef-0011", 2000);
        snapshot("savepoints/savepoint-999999-0022", 3000);
        String submission = submissions().get(0);
        assertTrue(submission.contains(" --fromSavepoint file://" + savepoint + " --class"), submission);
    }

    @Test
    void nothingIsSubmittedWhileTheJobManagerDoesNotSayWhatRuns() throws Exception {
        status = 503;
        assertEquals(new Outcome(1, "the job manager at " + address() + " does not answer\n"), submitJobs(address()));
    }

    @Test
    void theCheckPassesOnlyIfBothJobsRun() throws Exception {
        jobs = List.of(job(ANALYZER, "RUNNING"), job(PLANNER, "RESTARTING"));
        assertEquals(new Outcome(1, "MigrationPlanner is not running\n"), submitJobs("--check", address()));
        jobs = List.of(job(ANALYZER, "RUNNING"), job(PLANNER, "FAILED"), job(PLANNER, "RUNNING"));
        assertEquals(new Outcome(0, ""), submitJobs("--check", address()));
    }

    private static String job(String name, String state) {
        return "{\"jid\":\"0123\",\"name\":\"" + name + "\",\"start-time\":1,\"state\":\"" + state
                + "\",\"tasks\":{\"running\":3}}";
    }

    private Path snapshot(String path, long writtenAtSeconds) throws IOException {
        Path snapshot = Files.createDirectories(folder.resolve("state").resolve(path));
        Files.setLastModifiedTime(
                Files.createFile(snapshot.resolve("_metadata")), FileTime.fromMillis(writtenAtSeconds * 1000));
        return snapshot;
    }

    private List<String> submissions() throws Exception {
        Outcome outcome = submitJobs(address(), "--config", "f.yaml");
        assertEquals(0, outcome.code(), outcome.output());
        return outcome.output()
                .lines()
                .filter(line -> line.startsWith("flink "))
                .toList();
    }

    private Outcome submitJobs(String... arguments) throws Exception {
        return run(Repository.ROOT.resolve("docker/submit-jobs").toString(), arguments);
    }

    private String address() {
        return "127.0.0.1:" + jobManager.getAddress().getPort();
    }

    private void program(String path, String body) throws IOException {
        Path file = folder.resolve(path);
        Files.createDirectories(file.getParent());
        assertTrue(Files.writeString(file, "#!/bin/sh\n" + body + "\n").toFile().setExecutable(true));
    }

    private Outcome run(String script, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(script));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment()
                .putAll(Map.of(
                        "PATH",
                        folder.resolve("bin") + ":" + System.getenv("PATH"),
                        "JAVA_HOME",
                        folder.toString(),
                        "JAVA_OPTS",
                        "-Dfrom=environment",
                        "JOBS_JAR",
                        "jobs.jar",
                        "JOBS_EXTRA",
                        folder.resolve("extra").toString(),
                        "JOBS_STATE",
                        folder.resolve("state").toString()));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Outcome(process.waitFor(), output);
    }
}
