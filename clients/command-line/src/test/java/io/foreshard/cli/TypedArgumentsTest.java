package io.foreshard.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypedArgumentsTest {

    private static String run(int exitCode, String line) {
        StringWriter out = new StringWriter();
        assertEquals(exitCode, Foreshard.run(new PrintWriter(out, true), line.split(" ", -1)), out::toString);
        return out.toString();
    }

    @ParameterizedTest
    @CsvSource({
        "help, --help",
        "help status, status --help",
        "help map, map --help",
        "help map get, map get --help",
        "policy help set, policy set --help",
        "--config f help status, status --help",
        "version, --version",
        "--config f version, --version"
    })
    void helpAndVersionAreWordsToo(String typed, String declared) {
        assertEquals(run(0, declared), run(0, typed));
    }

    /** Behind a command, "help" and "version" are customers. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "--config absent.yaml status",
                "--from eu --config=absent.yaml explain help",
                "--config absent.yaml map get -- version",
                "map --config absent.yaml get anna"
            })
    void theConfigurationMayComeFirstAndAMissingOneNamesTheVariable(String line) {
        String text = run(1, line);

        assertTrue(text.contains("'absent.yaml'") && text.contains("FORESHARD_CONFIG"), text);
    }

    @ParameterizedTest
    @CsvSource({"'colour: red', colour", "'', standard input is empty"})
    void aDashReadsTheConfigurationFromStandardInput(String input, String expected) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(UTF_8)));
        try {
            String text = run(1, "--config - check");

            assertTrue(text.contains(expected), text);
        } finally {
            System.setIn(before);
        }
    }
}
