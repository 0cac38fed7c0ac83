package io.foreshard.runtime;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class StatusServerTest {

    private final Supervisor supervisor = new Supervisor(new Resources(), Ticker.SYSTEM, List.of());
    private volatile ProbeResult found = ProbeResult.FINE;
    private final AtomicBoolean ready = new AtomicBoolean();

    private StatusServer server() {
        return new StatusServer(
                "127.0.0.1",
                0,
                "executor.port",
                () -> "up 1\n",
                supervisor,
                () -> found.require(ready.get(), "it is starting"));
    }

    private static HttpResponse<String> get(StatusServer server, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + server.address().getPort() + path);
        HttpRequest request = HttpRequest.newBuilder(uri).build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static void awaitDropped(Socket socket) throws IOException {
        socket.setSoTimeout(60_000);
        try {
            assertEquals(-1, socket.getInputStream().read());
        } catch (SocketException reset) {
            // A connection is reset if the server closes it before it has read from it.
        }
    }

    private static Socket halfRequest(StatusServer server) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.address().getPort());
        socket.getOutputStream().write("GET /health HTTP/1.1\r\nHost: x\r\nX-".getBytes(US_ASCII));
        return socket;
    }

    @Test
    void every_page_answers() throws Exception {
        try (StatusServer server = server().withJson("/migrations", () -> "[]")) {
            assertEquals("ok\n", get(server, "/health").body());
            String metrics = get(server, "/metrics").body();
            assertTrue(metrics.startsWith("up 1\n"), metrics);
            assertTrue(metrics.contains("foreshard_build_info{version=\""), metrics);
            assertEquals("[]", get(server, "/migrations").body());
            assertEquals(503, get(server, "/ready").statusCode());
            ready.set(true);
            assertEquals(200, get(server, "/ready").statusCode());
        }
    }

    @Test
    void a_doubt_is_named_and_fails_a_strict_probe() throws Exception {
        try (StatusServer server = server()) {
            ready.set(true);
            assertEquals(200, get(server, "/ready?strict").statusCode());
            found = ProbeResult.FINE.expect(false, "etcd does not answer");
            assertEquals(
                    "degraded\netcd does not answer\n", get(server, "/ready").body());
            assertEquals(200, get(server, "/ready").statusCode());
            assertEquals(503, get(server, "/ready?strict").statusCode());
        }
    }

    @Test
    void a_dead_task_fails_the_liveness_probe() throws Exception {
        CompletableFuture<Thread> loop = new CompletableFuture<>();
        supervisor.startLoop("intake", () -> loop.complete(Thread.currentThread()));
        loop.get().join();
        try (StatusServer server = server()) {
            assertEquals(503, get(server, "/health").statusCode());
            assertEquals(
                    "broken\ntask intake has ended unexpectedly\n",
                    get(server, "/health").body());
        }
    }

    @Test
    void a_page_below_a_path_gets_the_rest_of_it_and_refuses_what_it_cannot_use() throws Exception {
        try (StatusServer server = server().withJsonBelow("/v1/home/", customer -> {
            if (customer.isEmpty()) {
                throw new IllegalArgumentException("no customer");
            }
            if (customer.equals("lost")) {
                throw new CompletionException("etcd does not answer", null);
            }
            return "\"" + customer + "\"";
        })) {
            assertEquals(503, get(server, "/v1/home/42:shop").statusCode());
            ready.set(true);
            assertEquals(
                    "\"42:sh\u00f6p\"", get(server, "/v1/home/42:sh%C3%B6p").body());
            assertEquals(400, get(server, "/v1/home/").statusCode());
            assertEquals("no customer\n", get(server, "/v1/home/").body());
            assertEquals(503, get(server, "/v1/home/lost").statusCode());
        }
    }

    /** Two of them blocked the health check of an executor for as long as they stayed. */
    @Test
    @SuppressWarnings("try") // the sockets only have to be open
    void requests_that_never_end_do_not_block_the_others() throws Exception {
        try (StatusServer server = server()) {
            Socket[] slow = new Socket[12]; // more than there are threads
            for (int i = 0; i < slow.length; i++) {
                slow[i] = halfRequest(server);
            }
            for (Socket socket : slow) {
                awaitDropped(socket);
            }
            assertEquals(200, get(server, "/health").statusCode());
            for (Socket socket : slow) {
                socket.close();
            }
        }
    }

    @Test
    void a_taken_port_is_named_with_the_option_that_changes_it() {
        try (StatusServer first = server()) {
            int port = first.address().getPort();
            var failure = assertThrows(
                    IllegalStateException.class,
                    () -> new StatusServer(
                            "127.0.0.1", port, "executor.port", () -> "", supervisor, () -> ProbeResult.FINE));
            assertTrue(String.valueOf(failure.getMessage()).contains(port + ": Address already in use"));
            assertTrue(String.valueOf(failure.getMessage()).endsWith("free the port or change executor.port"));
        }
    }
}
