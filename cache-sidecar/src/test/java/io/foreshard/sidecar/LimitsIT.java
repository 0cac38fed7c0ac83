package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a slow or hostile client may cost, and that others do not pay for it. */
class LimitsIT {

    private static final String PONG = "+PONG\r\n";
    private static final int MEBIBYTE = 1 << 20;

    private ModelSidecar sidecar;

    @BeforeEach
    void start() {
        sidecar = new ModelSidecar(
                List.of(ModelSidecar.EU_1),
                Map.of(
                        "sidecar.limits.connections",
                        20,
                        "sidecar.limits.pipelineDepth",
                        16,
                        "sidecar.limits.outputBuffer",
                        "4MiB",
                        "sidecar.limits.array",
                        100,
                        "sidecar.limits.bulk",
                        "8MiB",
                        "sidecar.limits.idleTime",
                        Duration.ofMillis(1500),
                        "sidecar.limits.stallTime",
                        Duration.ofMillis(400),
                        "sidecar.slowLog.threshold",
                        Duration.ZERO,
                        "sidecar.slowLog.length",
                        3));
    }

    @AfterEach
    void stop() {
        sidecar.close();
    }

    private RawConnection connect() throws IOException {
        return new RawConnection(sidecar.port());
    }

    private static void send(RawConnection to, String bytes) throws IOException {
        to.send(bytes.getBytes(ISO_8859_1));
    }

    private static void assertClosedNoEarlierThan(long sinceNanos, Duration earliest, RawConnection connection)
            throws IOException {
        assertTrue(connection.isClosedByServer());
        Duration open = Duration.ofNanos(System.nanoTime() - sinceNanos);
        assertTrue(open.compareTo(earliest) >= 0, "closed after " + open);
    }

    @Test
    void a_quiet_connection_is_closed_after_the_idle_time_and_not_after_the_stall_time() throws IOException {
        long connecting = System.nanoTime();
        try (RawConnection quiet = connect()) {
            assertEquals(PONG, quiet.call("PING"));
            assertClosedNoEarlierThan(connecting, Duration.ofMillis(1100), quiet);
        }
    }

    @Test
    void a_connection_with_half_a_request_is_closed_after_the_stall_time_while_a_quiet_one_stays() throws IOException {
        Map<String, Object> limits = Map.of(
                "sidecar.limits.idleTime", Duration.ofHours(1), "sidecar.limits.stallTime", Duration.ofMillis(400));
        try (ModelSidecar patient = new ModelSidecar(List.of(ModelSidecar.EU_1), limits);
                RawConnection quiet = new RawConnection(patient.port());
                RawConnection partial = new RawConnection(patient.port())) {
            assertEquals(PONG, quiet.call("PING"));
            long sending = System.nanoTime();
            send(partial, "*2\r\n$3\r\nGET\r\n$5\r\nc:");
            assertClosedNoEarlierThan(sending, Duration.ofMillis(300), partial);
            assertEquals(PONG, quiet.call("PING"));
        }
    }

    @Test
    void who_does_not_take_replies_is_closed_and_costs_nobody_else_anything() throws Exception {
        try (RawConnection deaf = connect();
                RawConnection other = connect()) {
            assertEquals("+OK\r\n", deaf.call("SET", "c:large", "x".repeat(MEBIBYTE)));
            send(deaf, "*2\r\n$3\r\nGET\r\n$7\r\nc:large\r\n".repeat(2000));
            Await.atMost(Duration.ofSeconds(10)).everyMillis(20).until("the end of the deaf connection", () -> {
                assertEquals(PONG, other.call("PING"));
                return sidecar.listeners.server().connections() <= 1;
            });
        }
    }

    @Test
    void large_requests_beyond_their_common_bound_are_refused_and_their_connections_stay_usable() throws IOException {
        // On a busy machine, the fixture's stall time would end the first requests before the last ones arrive.
        sidecar.close();
        sidecar = new ModelSidecar(List.of(ModelSidecar.EU_1), Map.of("sidecar.limits.bulk", "8MiB"));
        List<RawConnection> hostile = new ArrayList<>();
        String most = "*3\r\n$3\r\nSET\r\n$3\r\nc:x\r\n$8388608\r\n" + "x".repeat(8 * MEBIBYTE - 1);
        for (int i = 0; i < 12; i++) { // eight such requests fit
            hostile.add(connect());
            send(hostile.get(i), (i % 2 == 0 ? "" : "MULTI\r\n") + most);
        }
        int refused = 0;
        for (int i = 0; i < 12; i++) {
            try (RawConnection connection = hostile.get(i)) {
                send(connection, "x\r\n");
                String reply = connection.reply();
                if (i % 2 != 0) {
                    String queued = connection.reply();
                    reply = connection.call("EXEC");
                    assertTrue(queued.equals("+QUEUED\r\n") || reply.startsWith("-OVERLOADED"), reply);
                }
                assertTrue(reply.startsWith("-OVERLOADED") || reply.endsWith("+OK\r\n"), reply);
                refused += reply.startsWith("-OVERLOADED") ? 1 : 0;
                assertEquals(PONG, connection.call("PING"));
            }
        }
        assertTrue(refused >= 1 && refused <= 6, "refused " + refused);
    }

    @Test
    void there_are_only_so_many_connections() throws IOException {
        List<RawConnection> all = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            all.add(connect());
            assertEquals(PONG, all.get(i).call("PING"));
        }
        try (RawConnection more = connect()) {
            assertEquals("-ERR max number of clients reached\r\n", more.reply());
        }
        assertEquals(1, sidecar.listeners.server().rejected());
        for (RawConnection connection : all) {
            connection.close();
        }
    }

    @Test
    void a_reply_to_many_keys_is_bounded() throws IOException {
        try (RawConnection client = connect()) {
            client.call("SET", "c:large", "x".repeat(MEBIBYTE));
            String[] call = {"MGET", "c:large", "c:large", "c:large", "c:large", "c:large"};
            assertTrue(client.call(call).startsWith("-ERR the reply has more than the 4194304 bytes"));
        }
    }

    @Test
    void the_slow_log_holds_the_latest_commands_cut_short_and_no_value_or_password() throws IOException {
        try (RawConnection client = connect()) {
            client.call("CLIENT", "SETNAME", "me");
            client.call("AUTH", "default", "secret");
            client.call("SET", "c:" + "y".repeat(198), "private");
            String[] many = new String[41];
            java.util.Arrays.fill(many, "c:x");
            many[0] = "EXISTS";
            client.call(many);
            assertEquals(":3\r\n", client.call("SLOWLOG", "LEN"));
            String log = client.call("SLOWLOG", "GET");
            assertTrue(log.contains("y".repeat(126) + "... (72 more bytes)\r\n"), log);
            assertTrue(log.contains("... (7 bytes)\r\n") && !log.contains("private"), log);
            assertTrue(log.contains("... (10 more arguments)\r\n"), log);
            assertTrue(log.contains("\r\n$2\r\nme\r\n"), log);
            assertTrue(!log.contains("secret"), log);
            assertEquals("+OK\r\n", client.call("SLOWLOG", "RESET"));
            assertEquals("*1", client.call("SLOWLOG", "GET", "-1").substring(0, 2));
        }
    }

    @Test
    void the_name_of_a_connection_is_no_place_to_keep_things() throws IOException {
        try (RawConnection client = connect()) {
            assertEquals("+OK\r\n", client.call("CLIENT", "SETNAME", "n".repeat(256)));
            String refusal = "-ERR Client names cannot be longer than 256 characters.\r\n";
            assertEquals(refusal, client.call("CLIENT", "SETNAME", "n".repeat(MEBIBYTE)));
            assertEquals(refusal, client.call("HELLO", "3", "SETNAME", "n".repeat(257)));
            assertEquals("$256\r\n" + "n".repeat(256) + "\r\n", client.call("CLIENT", "GETNAME"));
        }
    }

    @Test
    void a_nested_request_ends_the_connection() throws IOException {
        try (RawConnection client = connect()) {
            send(client, "*1\r\n*1\r\n$4\r\nPING\r\n");
            assertEquals("-ERR Protocol error: expected '$', got '*'\r\n", client.reply());
            assertTrue(client.isClosedByServer());
        }
    }

    /** What a browser sends for a web page that wants to write here. */
    @Test
    void http_closes_the_connection_before_its_body_is_read() throws IOException {
        for (String first : List.of("POST / HTTP/1.1", "GET / HTTP/1.1\r\nHost: x", "post", "hOST: x")) {
            try (RawConnection page = connect();
                    RawConnection other = connect()) {
                send(page, first + "\r\n\r\nSET c:web stolen\r\n");
                assertTrue(page.isClosedByServer(), first);
                assertEquals("$-1\r\n", other.call("GET", "c:web"), first);
            }
        }
    }
}
