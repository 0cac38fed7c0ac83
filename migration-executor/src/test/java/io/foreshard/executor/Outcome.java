package io.foreshard.executor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.cli.Foreshard;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;

/** What a command printed and how it ended. */
record Outcome(int code, String out, String err) {

    /** Runs {@code foreshard} in this process with a configuration file. */
    static Outcome of(Path file, String... words) {
        List<String> arguments = new ArrayList<>(Arrays.asList(words));
        arguments.addAll(List.of("--config", file.toString()));
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine command =
                Foreshard.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
        int code = command.execute(arguments.toArray(String[]::new));
        return new Outcome(code, out.toString(), err.toString());
    }

    /** Returns the JSON that a command has printed, which must have succeeded. */
    JsonNode json() throws IOException {
        assertEquals(0, code, this::toString);
        return new ObjectMapper().readTree(out);
    }

    /** Requires that an object has at least these fields, which are separated by blanks. */
    static void assertFields(String names, JsonNode object) {
        for (String name : names.split(" ", -1)) {
            assertTrue(object.has(name), () -> name + " in " + object);
        }
    }
}
