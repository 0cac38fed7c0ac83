package io.foreshard.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code scripts/test} takes its verdict from Maven's reports, and must not pass for tests that have not run. */
class TestResultsScriptTest {

    private static final String SKIPPED = "    <skipped message=\"disabled\"/>\n";

    @TempDir
    private Path project = Path.of("");

    @Test
    void aRunWithoutFailuresPasses() throws IOException {
        writeUnitTestReport("");

        Programs.Result result = call("require_named_tests -Dtest=CartTest first; finish first");

        assertEquals(0, result.exitCode(), result.output());
        assertTrue(result.output().contains("1 tests, 0 failed, 0 skipped"), result.output());
    }

    @Test
    void aSkippedTestFailsTheRun() throws IOException {
        writeUnitTestReport(SKIPPED);

        assertFails("finish first", "skipped tests, which counts as a failure: CartTest");
    }

    @Test
    void aNameThatMatchesNoTestFailsTheRun() throws IOException {
        writeUnitTestReport("");

        assertFails("require_named_tests -Dit.test=CartIT first", "-Dit.test=CartIT names no test");
        assertFails("require_named_tests -Dtest=CartTest second", "-Dtest=CartTest names no test");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CratTest",
                "artTest",
                "CartTest#isEmptyAtFrist",
                "CartTest#isEmptyAtFirst+isFull",
                "bank.CartTest"
            })
    void aWrongNameFailsBesideOneThatMatches(String name) throws IOException {
        writeUnitTestReport("");

        assertFails("require_named_tests -Dtest=CartTest," + name + " first", "-Dtest=" + name + " names no test");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Cart*",
                "shop.CartTest",
                "**/shop/CartTest.java",
                "CartTest#isEmpty*+*AtFirst",
                "#isEmptyAtFirst",
                "CartTest, !SlowTest",
                "%regex[.*Cart.*]"
            })
    void everySpellingOfSurefireIsAccepted(String names) throws IOException {
        writeUnitTestReport("");

        Programs.Result result = call("require_named_tests '-Dtest=" + names + "' first");

        assertEquals(0, result.exitCode(), result.output());
    }

    @Test
    void anOptionThatMavenRefusesIsNamed() throws IOException {
        writeUnitTestReport("");
        Files.writeString(
                Files.createDirectories(project.resolve("target/test-logs/first"))
                        .resolve("build.log"),
                "Unable to parse command line options: Unrecognized option: --bogus\n\nusage: mvn [options]\n");

        assertFails("record_failure first/build; finish first", "Unrecognized option: --bogus");
    }

    @Test
    void aSkippedTestIsNamedBesideAFailedJob() throws IOException {
        writeUnitTestReport(SKIPPED);
        Files.writeString(
                Files.createDirectories(project.resolve("target/test-logs/first"))
                        .resolve("stacks.log"),
                "[ERROR] a test failed\n");

        assertFails(
                "skips_tests first/unit && record_failure first/stacks; finish first",
                "counts as a failure: CartTest\nFAILED: first/stacks");
    }

    @Test
    void aFailureIsShownWithTheFurtherLinesOfItsMessage() throws IOException {
        writeUnitTestReport("");
        Files.writeString(
                Files.createDirectories(project.resolve("target/test-logs/first"))
                        .resolve("unit.log"),
                "[ERROR]   CartTest.isEmptyAtFirst:9 It holds:\na book\n[INFO] \nother output\n");

        assertFails("record_failure first/unit; finish first", "It holds:\n    a book\n\n1 tests");
    }

    private void assertFails(String commands, String message) {
        Programs.Result result = call(commands);
        assertEquals(1, result.exitCode(), result.output());
        assertTrue(result.output().contains(message), result.output());
    }

    private void writeUnitTestReport(String outcome) throws IOException {
        Files.writeString(project.resolve("pom.xml"), "<module>shop</module>\n");
        Path reports = Files.createDirectories(project.resolve("shop/target/surefire-reports/first/unit"));
        Files.writeString(reports.resolve("TEST-shop.CartTest.xml"), """
                <testsuite name="shop.CartTest" time="0.1">
                  <testcase name="isEmptyAtFirst" classname="shop.CartTest" time="0.1">
                %s  </testcase>
                </testsuite>
                """.formatted(outcome));
    }

    private Programs.Result call(String commands) {
        String script = "set -euo pipefail; . \"$0/all.sh\"; project=$1; . \"$0/results.sh\"; " + commands;
        return Programs.run(List.of(
                Programs.require("bash", "bash").toString(),
                "-c",
                script,
                Repository.ROOT.resolve("scripts/lib").toString(),
                project.toString()));
    }
}
