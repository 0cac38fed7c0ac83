package io.foreshard.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The clients of Kafka and PostgreSQL would try for ten seconds or more. */
class RefusedConnectionsTest {

    private static final String CONFIGURATION = """
        regions: [eu]
        partitions:
          eu-1: {region: eu, kind: postgres, host: 127.0.0.1, port: PORT, user: foreshard}
        kafka: {bootstrapServers: ["127.0.0.1:PORT"]}
        etcd: {endpoints: ["127.0.0.1:PORT"]}
        """;

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"status", "check", "history", "ledger", "tail", "scores anna", "reload", "policy list"})
    void kafkaIsReportedAsRefusing(String command) throws IOException {
        String text = run(command);

        assertTrue(text.contains("refuses connections"), text);
        assertFalse(text.contains("does not answer") || text.contains("Timed out"), text);
    }

    @Test
    void aCheckWaitsForNoTimeout() throws IOException {
        run("check"); // loads the classes

        String text = assertTimeout(Duration.ofSeconds(8), () -> run("check"));

        assertEquals(3, text.lines().filter(line -> line.startsWith("FAILED ")).count(), text);
    }

    @Test
    @Tag("release")
    void initReportsARefusalAndThenWaitsForTheServer() throws IOException {
        long start = System.nanoTime();

        String text = run("init");

        assertTrue(text.startsWith("waiting Kafka at 127.0.0.1"), text);
        assertTrue(System.nanoTime() - start > Duration.ofSeconds(10).toNanos(), text);
    }

    @Test
    void aCheckDoesNotAskAboutRecordsWithoutAnItem() throws IOException {
        String text = run("check", "accessLogs: {customer: user, item: page}");

        assertTrue(text.contains("refuses connections"), text);
        assertFalse(text.contains("withoutItem"), text);
    }

    private String run(String command) throws IOException {
        return run(command, "");
    }

    private String run(String command, String furtherOptions) throws IOException {
        try (Socket neverListening = new Socket()) {
            neverListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            Path file = Files.writeString(
                    folder.resolve("foreshard.yaml"),
                    (CONFIGURATION + furtherOptions).replace("PORT", Integer.toString(neverListening.getLocalPort())));
            StringWriter out = new StringWriter();
            String[] arguments = Stream.concat(
                            Stream.of(command.split(" ", -1)), Stream.of("--config", file.toString()))
                    .toArray(String[]::new);
            assertEquals(1, Foreshard.run(new PrintWriter(out, true), arguments), out::toString);
            return out.toString();
        }
    }
}
