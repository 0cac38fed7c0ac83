package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Every command gets the same bytes from the sidecar as from a real Redis 7.0. The commands of each subject are in {@code src/test/resources/parity}. */
class RedisParityIT {

    @RegisterExtension
    static final RedisAndSidecar SERVERS = new RedisAndSidecar();

    private static final List<String> SUBJECTS =
            List.of("strings", "expiries", "hashes", "keys", "connection", "scripts", "transactions");

    /** What describes the server, or is Redis Cluster's. */
    private static final Set<String> DIFFERENT_BY_NATURE =
            Set.of("command", "info", "hello", "quit", "readonly", "readwrite", "time");

    private static List<String> commandsOf(String subject) throws IOException {
        return Files.readAllLines(Path.of("src", "test", "resources", "parity", subject + ".txt"));
    }

    @TestFactory
    Stream<DynamicTest> the_commands_of_each_subject_get_the_same_bytes_in_both_protocols() {
        return SUBJECTS.stream()
                .flatMap(subject -> Stream.of("2", "3")
                        .map(protocol -> DynamicTest.dynamicTest(
                                subject + " in RESP" + protocol,
                                () -> compare(subject, protocol, commandsOf(subject)))));
    }

    @Test
    void binary_keys_get_the_same_bytes() throws IOException {
        compare("binary", "2", List.of("SET c:\u00ff\u0000 binary", "GET c:\u00ff\u0000"));
    }

    /** The customers c, d and e are renamed, so that no comparison sees the keys of another one. */
    private static void compare(String subject, String protocol, List<String> commands) throws IOException {
        try (RawConnection ours = SERVERS.toSidecar();
                RawConnection theirs = SERVERS.toRedis()) {
            theirs.call("HELLO", protocol);
            ours.call("HELLO", protocol);
            for (String line : commands) {
                String[] call = line.replaceAll(" ([cde]):", " $1-" + subject + protocol + ":")
                        .split(" ", -1);
                assertEquals(theirs.call(call), ours.call(call), line);
            }
        }
    }

    @Test
    void time_has_the_same_form() throws IOException {
        try (RawConnection ours = SERVERS.toSidecar();
                RawConnection theirs = SERVERS.toRedis()) {
            for (RawConnection server : List.of(theirs, ours)) {
                assertTrue(server.call("TIME").matches("\\*2\r\n\\$10\r\n\\d{10}\r\n\\$\\d\r\n\\d{1,6}\r\n"));
            }
        }
    }

    @Test
    void every_command_that_there_is_was_compared() throws IOException {
        Set<String> compared = new TreeSet<>(RandomCommands.names());
        for (String subject : SUBJECTS) {
            commandsOf(subject).forEach(line -> compared.add(line.split(" ", -1)[0].toLowerCase(Locale.ROOT)));
        }
        compared.addAll(DIFFERENT_BY_NATURE);
        try (RawConnection ours = SERVERS.toSidecar()) {
            Matcher names = Pattern.compile("\\$\\d+\r\n(\\w+)\r\n").matcher(ours.call("COMMAND", "LIST"));
            while (names.find()) {
                assertTrue(compared.contains(names.group(1)), names.group(1));
            }
        }
    }
}
