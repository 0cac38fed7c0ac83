package io.foreshard.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loading classes takes most of the time of a short command. */
class HelpLoadingTest {

    /** Loads the whole class path anew, and records the names. */
    private static final class RecordingLoader extends URLClassLoader {

        private final Set<String> loaded = new ConcurrentSkipListSet<>();

        RecordingLoader() throws MalformedURLException {
            super(new URL[0], ClassLoader.getPlatformClassLoader());
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                addURL(Path.of(entry).toUri().toURL());
            }
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            Class<?> found = super.findClass(name);
            loaded.add(name);
            return found;
        }

        void run(String... arguments) throws ReflectiveOperationException {
            Object exitCode = loadClass(Foreshard.class.getName())
                    .getMethod("run", PrintWriter.class, String[].class)
                    .invoke(null, new PrintWriter(new StringWriter()), arguments);
            assertEquals(0, exitCode);
        }

        List<String> matching(String pattern) {
            return loaded.stream()
                    .filter(Pattern.compile(pattern).asPredicate())
                    .toList();
        }
    }

    @Test
    void theListOfCommandsLoadsOnlyPicocliAndTheCommands() throws Exception {
        try (RecordingLoader loader = new RecordingLoader()) {
            loader.run("--help");

            assertEquals(
                    List.of(
                            "io.foreshard.runtime.VersionProvider",
                            "io.foreshard.whatif.WhatIf",
                            "io.foreshard.whatif.analyze.Analyze"),
                    loader.matching("^(?!picocli|io.foreshard.cli)"));
        }
    }

    @Test
    void aCommandsHelpLoadsNothingThatOnlyOtherCommandsNeed() throws Exception {
        try (RecordingLoader loader = new RecordingLoader()) {
            loader.run("status", "--help");

            assertEquals(
                    List.of(), loader.matching("^io.foreshard.(workflows.transfer|partitions.tables|whatif.files)"));
        }
    }

    @Test
    void noCommandsHelpStartsLoggingJsonOrAClient() throws Exception {
        try (RecordingLoader loader = new RecordingLoader()) {
            for (String command : Foreshard.commandLine().getSubcommands().keySet()) {
                loader.run(command, "--help");

                assertEquals(
                        List.of(),
                        loader.matching("log4j|LoggerFactory|ObjectMapper|netty|grpc|NetworkClient"),
                        command);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--help",
                "-V",
                "status --version",
                "policy set --help",
                "--help status",
                "statu",
                "status --wrong",
                "status explain",
                "tables"
            })
    void theOutputIsTheSameAsWithAllCommandsBuilt(String line) {
        String[] arguments = line.split(" ", -1);
        StringWriter expected = new StringWriter();
        PrintWriter ofAll = new PrintWriter(expected, true);
        int exitCode = Foreshard.commandLine().setOut(ofAll).setErr(ofAll).execute(arguments);
        StringWriter actual = new StringWriter();

        assertEquals(exitCode, Foreshard.run(new PrintWriter(actual, true), arguments));
        assertEquals(expected.toString(), actual.toString());
    }
}
