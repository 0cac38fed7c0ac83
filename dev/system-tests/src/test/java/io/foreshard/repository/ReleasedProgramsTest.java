package io.foreshard.repository;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.foreshard.servers.JavaProgram;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that were written against release 0.1 still compile, and print what they print with that release. */
class ReleasedProgramsTest {

    private static final Path SOURCES = Path.of("src/test/resources/released/0.1/programs");
    private static final String ACCESS = "Value[value={\"customerId\": \"%s\", \"itemId\": \"%s\", "
            + "\"timestamp\": 1767225600000, \"region\": \"eu-west\", \"operation\": \"READ\", \"bytes\": 0, "
            + "\"latencyMicros\": null, \"servedBy\": null}]";

    @TempDir
    static Path classes;

    @BeforeAll
    static void compile() {
        String[] arguments = Stream.concat(
                        Stream.of("-proc:none", "-classpath", JavaProgram.classPath(), "-d", classes.toString()),
                        Repository.files(SOURCES, 1).map(Path::toString))
                .toArray(String[]::new);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments);
        assertEquals(0, exitCode, () -> errors.toString(UTF_8));
    }

    @Test
    void aCommandRunsInTheCallersProcess() throws Exception {
        assertLinesMatch(
                List.of("foreshard \\d.*", "0"), output("Command").lines().toList());
    }

    @Test
    void aDecoderWithItsOwnLimitReadsJson() throws Exception {
        assertEquals(ACCESS.formatted("a", "b"), output("Decoder"));
    }

    @Test
    void kafkaSerializersWriteAndReadAnAccess() throws Exception {
        assertEquals(ACCESS.formatted("alice", "profile"), output("Serializers"));
    }

    @Test
    void theDetectorFindsASpike() throws Exception {
        assertEquals("true", output("Detector"));
    }

    @Test
    void theForecasterPassesOverAMissingValue() throws Exception {
        assertEquals(6.0, Double.parseDouble(output("Forecaster")), 1e-6);
    }

    @Test
    void aRegressionFindsItsCoefficient() throws Exception {
        assertEquals(2.936019647525971, Double.parseDouble(output("Regression")), 1e-6);
    }

    private static String output(String program) throws IOException, ReflectiveOperationException {
        PrintStream original = System.out;
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        URL[] path = {classes.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(path, ReleasedProgramsTest.class.getClassLoader())) {
            System.setOut(new PrintStream(output, true, UTF_8));
            loader.loadClass(program).getMethod("main", String[].class).invoke(null, (Object) new String[0]);
        } finally {
            System.setOut(original);
        }
        return output.toString(UTF_8).strip();
    }
}
