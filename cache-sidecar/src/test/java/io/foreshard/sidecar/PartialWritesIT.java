package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The replies to commands and pipelines of which one key is refused, while others are written. */
class PartialWritesIT {

    private final ModelSidecar sidecar = new ModelSidecar(
            List.of(ModelSidecar.EU_1),
            Map.of(
                    "sidecar.freezeWaitBound",
                    "100ms",
                    "sidecar.requestTimeout",
                    "30s",
                    "sidecar.boundedKeys",
                    List.of(),
                    "sidecar.multiAsBatch",
                    true));
    private RawConnection client;

    @BeforeEach
    void freezeTwoKeys() throws IOException {
        client = new RawConnection(sidecar.port());
        assertEquals("+OK\r\n", client.call("MSET", "a:frozen", "1", "a:icy", "1", "b:open", "1"));
        sidecar.freeze(new ItemId("a", "frozen"));
        sidecar.freeze(new ItemId("a", "icy"));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        sidecar.close();
    }

    private List<String> send(String commands) throws IOException {
        return send(client, commands);
    }

    private static List<String> send(RawConnection connection, String commands) throws IOException {
        return connection.pipeline(Arrays.stream(commands.split(";", -1))
                .map(command -> List.of(command.split(" ", -1)))
                .toList());
    }

    private static String codeOf(String reply) {
        return reply.startsWith("-") ? reply.substring(1, reply.indexOf(' ')) : "done";
    }

    private String codesOf(String commands) throws IOException {
        return String.join(
                " ", send(commands).stream().map(PartialWritesIT::codeOf).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "MSET a:frozen 2 b:open 2, UNKNOWN, 1",
        "MSET b:open 2 a:frozen 2, UNKNOWN, 1",
        "DEL a:frozen b:open, UNKNOWN, 0",
        "UNLINK b:open a:frozen, UNKNOWN, 0",
        "MSET a:frozen 2 a:icy 2, TRYAGAIN, 1",
        "DEL a:frozen b:missing, TRYAGAIN, 1",
        "RENAME b:open a:frozen, TRYAGAIN, 1"
    })
    void a_command_says_that_nothing_happened_only_if_it_has_written_no_key(String command, String code, int left)
            throws IOException {
        assertEquals(code, codesOf(command));
        assertEquals(":" + left + "\r\n", client.call("EXISTS", "b:open"));
    }

    @Test
    void a_partly_written_command_does_not_ask_for_a_repetition() throws IOException {
        assertEquals(
                "-UNKNOWN which keys were written: some were, but the home of 'a:frozen' is changing\r\n",
                client.call("DEL", "a:frozen", "b:open"));
    }

    @Test
    void each_command_of_a_batch_answers_for_its_own_keys() throws IOException {
        String replies = send("MULTI;MSET a:frozen 2 b:open 2;SET a:icy 2;SET b:new 2;EXEC")
                .get(4);

        assertTrue(replies.matches("\\*3\r\n-UNKNOWN .*\r\n-TRYAGAIN .*\r\n\\+OK\r\n"), replies);
    }

    /** go-redis repeats a whole transaction whose first result is TRYAGAIN. */
    @Test
    void a_batch_does_not_begin_with_the_code_that_makes_clients_repeat_it() throws IOException {
        String replies =
                send("MULTI;SETEX a:frozen 100 2;SETEX b:new 100 2;EXEC").get(3);

        assertTrue(replies.matches("\\*2\r\n-UNAVAILABLE .*\r\n\\+OK\r\n"), replies);
    }

    @Test
    void a_write_behind_a_partly_written_command_is_done_since_nothing_can_overtake_it() throws IOException {
        assertEquals("UNKNOWN done", codesOf("DEL a:frozen b:open;SET b:open 3"));
    }

    @ParameterizedTest
    @CsvSource({
        "INCR a:frozen;INCR b:open, UNAVAILABLE done",
        "GET a:frozen;INCR b:open, UNAVAILABLE done",
        "INCR a:frozen;INCR a:icy;GET b:open;INCR b:open, UNAVAILABLE TRYAGAIN done done",
        "INCR a:frozen;MSET a:icy 2 b:open 2, UNAVAILABLE UNKNOWN",
        "INCR a:frozen;MULTI;INCR b:open;EXEC, UNAVAILABLE done done done",
        "INCR a:frozen;KEYS b:*;INCR b:open, UNAVAILABLE done done"
    })
    void a_pipeline_that_has_written_does_not_begin_with_the_code_that_makes_clients_repeat_it(
            String commands, String codes) throws IOException {
        assertEquals(codes, codesOf(commands));
    }

    @ParameterizedTest
    @CsvSource({
        "INCR a:frozen, TRYAGAIN",
        "INCR a:frozen;GET b:open, TRYAGAIN done",
        "INCR a:frozen;INCR a:frozen;INCR a:icy, TRYAGAIN TRYAGAIN TRYAGAIN",
        "INCR b:open;INCR a:frozen;INCR b:open, done TRYAGAIN done",
        "PING;INCR a:frozen;INCR b:open, done TRYAGAIN done"
    })
    void every_other_refusal_keeps_its_code(String commands, String codes) throws IOException {
        assertEquals(codes, codesOf(commands));
    }

    /** Threads that share a connection look like a pipeline, and their programs may retry only after TRYAGAIN. */
    @ParameterizedTest
    @CsvSource({
        "Lettuce, TRYAGAIN done",
        "ioredis(bullmq_v5), TRYAGAIN done",
        "go-redis(go1.25), UNAVAILABLE done",
        "another, UNAVAILABLE done"
    })
    void a_library_that_repeats_no_pipeline_always_gets_the_first_code(String library, String codes)
            throws IOException {
        assertEquals("+OK\r\n", client.call("CLIENT", "SETINFO", "LIB-NAME", library));

        assertEquals(codes, codesOf("INCR a:frozen;INCR b:open"));
    }

    @Test
    void a_single_write_that_fills_the_pipeline_keeps_its_code() throws IOException {
        assertEquals("TRYAGAIN", codeOf(client.call("SET", "a:frozen", "v".repeat(1 << 20))));
    }

    @Test
    void a_write_that_has_only_begun_to_arrive_counts() throws IOException {
        client.send("INCR a:frozen\r\n*2\r\n$4\r\nINCR\r\n".getBytes(US_ASCII));

        assertEquals("UNAVAILABLE", codeOf(client.reply()));
    }

    @Test
    void a_scripts_own_error_keeps_its_code() throws IOException {
        List<String> replies = client.pipeline(
                List.of(List.of("EVAL", "return {err = 'TRYAGAIN later'}", "1", "b:other"), List.of("INCR", "b:open")));

        assertEquals(List.of("-TRYAGAIN later\r\n", ":2\r\n"), replies);
    }

    /** In turn they would wait for over 30 seconds, and a client that times out may send the pipeline again. */
    @ParameterizedTest
    @CsvSource({"READWRITE", "READONLY"})
    void the_commands_of_a_frozen_key_wait_together(String mode) throws IOException {
        try (ModelSidecar patient = new ModelSidecar(
                        List.of(ModelSidecar.EU_1),
                        Map.of("sidecar.freezeWaitBound", "1s", "sidecar.requestTimeout", "30s"));
                RawConnection connection = new RawConnection(patient.port())) {
            assertEquals("+OK\r\n", connection.call(mode));
            patient.freeze(new ItemId("a", "frozen"));
            long began = System.nanoTime();
            List<String> replies =
                    send(connection, "INCR a:frozen;EXPIRE a:frozen 9;TTL a:frozen;".repeat(200) + "PING");

            assertEquals(
                    600,
                    replies.stream()
                            .filter(reply -> reply.contains("is changing"))
                            .count());
            assertTrue(System.nanoTime() - began < 20e9);
        }
    }
}
