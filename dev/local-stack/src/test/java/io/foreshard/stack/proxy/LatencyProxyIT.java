package io.foreshard.stack.proxy;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.Await;
import io.foreshard.servers.PortLease;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("release")
class LatencyProxyIT {

    private static final double ROUND_TRIP_MILLIS = 60;

    private PortLease port;
    private EchoServer echo;
    private LatencyProxy proxy;

    @BeforeEach
    void start() throws IOException {
        port = PortLease.take();
        echo = new EchoServer();
        proxy = new LatencyProxy(List.of(new LinkSpec("a>b", "a", "b", port.port(), echo.port(), ROUND_TRIP_MILLIS)));
    }

    @AfterEach
    void stop() throws IOException {
        proxy.close();
        echo.close();
        port.close();
    }

    @Test
    void anAnswerTakesOneRoundTripAndTheFirstOneTwo() throws IOException {
        // The proxy counts the handshake from when it accepts, which can be before connect() returns.
        assertTookAtLeast(2 * ROUND_TRIP_MILLIS, () -> {
            try (Socket first = connect()) {
                exchange(first);
            }
        });
        try (Socket socket = connect()) {
            for (int i = 0; i < 5; i++) {
                assertTookAtLeast(ROUND_TRIP_MILLIS, () -> exchange(socket));
            }
        }
    }

    @Test
    void pipelinedBytesArriveInOrder() throws Exception {
        byte[] sent = new byte[64 * 1024 * 1024];
        new Random(7).nextBytes(sent);
        try (Socket socket = connect()) {
            CompletableFuture<Void> sending = CompletableFuture.runAsync(
                    () -> sendAll(socket, sent), Thread.ofPlatform().daemon()::start);
            byte[] received = new byte[sent.length];
            new DataInputStream(socket.getInputStream()).readFully(received);
            sending.join();
            assertArrayEquals(sent, received);
        }
    }

    /** More than the sockets' own buffers can hold is sent before anything arrives, so the delay does not limit throughput. */
    @Test
    void manyMegabytesAreUnderWayAtOnce() throws Exception {
        double roundTrip = TimeUnit.MINUTES.toMillis(1);
        try (PortLease farPort = PortLease.take();
                LatencyProxy far = new LatencyProxy(
                        List.of(new LinkSpec("a>c", "a", "c", farPort.port(), echo.port(), roundTrip)));
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), farPort.port())) {
            socket.setSendBufferSize(64 * 1024);
            CompletableFuture.runAsync(
                            () -> sendAll(socket, new byte[15 * 1024 * 1024]),
                            Thread.ofPlatform().daemon()::start)
                    .get(30, TimeUnit.SECONDS);
            assertEquals(1, far.report().get(0).connections());
        }
    }

    @Test
    void theEndOfAStreamArrivesAfterItsBytes() throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(new byte[] {1, 2, 3});
            socket.shutdownOutput();
            assertArrayEquals(new byte[] {1, 2, 3}, socket.getInputStream().readAllBytes());
        }
        awaitConnections(0);
    }

    @Test
    void aCutLinkHoldsBytesUntilItIsOpened() throws IOException {
        try (Socket socket = connect()) {
            exchange(socket);
            assertEquals(1, setState(link -> link.from().equals("a"), LinkState.CUT));
            socket.getOutputStream().write(42);
            socket.setSoTimeout(400);
            assertThrows(
                    SocketTimeoutException.class, () -> socket.getInputStream().read());
            setState(link -> true, LinkState.OPEN);
            socket.setSoTimeout(5_000);
            assertEquals(42, socket.getInputStream().read());
        }
    }

    @Test
    void aResetLinkEndsConnectionsAndRefusesNewOnes() throws IOException {
        try (Socket socket = connect()) {
            exchange(socket);
            setState(link -> true, LinkState.RESET);
            assertEnds(socket);
        }
        try (Socket refused = connect()) {
            assertEnds(refused);
        }
        setState(link -> true, LinkState.OPEN);
        try (Socket again = connect()) {
            exchange(again);
        }
    }

    @Test
    void aLateLinkResetsTheClientAndDeliversItsRequestAfterwards() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, loopback())) {
            proxy.select(link -> true).forEach(link -> link.setTargetPort(server.getLocalPort()));
            try (Socket client = connect();
                    Socket accepted = server.accept()) {
                accepted.setSoTimeout(20_000);
                client.getOutputStream().write(1);
                assertEquals(1, accepted.getInputStream().read());
                long connected = System.nanoTime();
                Await.atMost(Duration.ofSeconds(30))
                        .until(
                                "the connection is old enough",
                                () -> System.nanoTime() - connected > ProxiedConnection.UNDISTURBED.toNanos());
                setState(link -> true, LinkState.LATE);
                assertTookAtLeast((double) ProxiedConnection.LATENESS.toMillis(), () -> {
                    client.getOutputStream().write(42);
                    assertEnds(client);
                    assertArrayEquals(new byte[] {42}, accepted.getInputStream().readAllBytes());
                });
            }
        }
        awaitConnections(0);
    }

    @Test
    void aServerThatIsDownIsAnEndAfterARoundTrip() throws IOException {
        echo.close();
        try (Socket refused = connect()) {
            assertTookAtLeast(ROUND_TRIP_MILLIS, () -> assertEnds(refused));
        }
    }

    @Test
    void anAddressThatMovesEndsItsConnectionsAndLeadsToTheOtherServer() throws Exception {
        try (ProxyControl control = new ProxyControl(proxy, 0);
                EchoServer other = new EchoServer();
                Socket before = connect()) {
            exchange(before);
            assertEquals(
                    200, post(control, "name=a%3Eb&targetPort=" + other.port()).statusCode());
            assertEnds(before);
            echo.close();
            try (Socket after = connect()) {
                exchange(after);
            }
            assertEquals(400, post(control, "targetPort=0").statusCode());
        }
    }

    @Test
    void theControlApiSlowsALinkDownAndNamesBadParameters() throws Exception {
        try (ProxyControl control = new ProxyControl(proxy, 0);
                Socket socket = connect()) {
            exchange(socket);
            assertEquals(
                    "{\"changed\":1}",
                    post(control, "from=b&to=a&both=true&roundTripMillis=200").body());
            assertTookAtLeast(200, () -> exchange(socket));
            assertEquals(
                    0, Integer.parseInt(post(control, "from=b&state=cut").body().replaceAll("\\D", "")));
            HttpResponse<String> refused = post(control, "state=broken");
            assertEquals(400, refused.statusCode());
            assertTrue(refused.body().contains("expected open, cut, reset or late"), refused.body());
            assertEquals(400, post(control, "speed=3").statusCode());
        }
    }

    @Test
    void oneRequestUndoesACutAndAChangedRoundTrip() throws Exception {
        try (ProxyControl control = new ProxyControl(proxy, 0);
                Socket socket = connect()) {
            assertEquals(200, post(control, "state=cut&roundTripMillis=500").statusCode());
            assertEquals(
                    200, post(control, "state=open&roundTripMillis=configured").statusCode());
            assertEquals(ROUND_TRIP_MILLIS, proxy.report().get(0).roundTripMillis());
            assertTookAtLeast(ROUND_TRIP_MILLIS, () -> exchange(socket));
        }
    }

    private int setState(Predicate<LinkSpec> selected, LinkState state) {
        List<Link> links = proxy.select(selected);
        links.forEach(link -> link.setState(state));
        return links.size();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket();
        socket.setTcpNoDelay(true);
        socket.connect(new InetSocketAddress(loopback(), port.port()));
        socket.setSoTimeout(20_000);
        return socket;
    }

    private static void exchange(Socket socket) throws IOException {
        socket.getOutputStream().write(7);
        assertEquals(7, socket.getInputStream().read());
    }

    private static void sendAll(Socket socket, byte[] bytes) {
        try {
            OutputStream out = socket.getOutputStream();
            out.write(bytes);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void assertEnds(Socket socket) throws IOException {
        try {
            assertEquals(-1, socket.getInputStream().read());
        } catch (java.net.SocketException reset) {
            assertTrue(String.valueOf(reset.getMessage()).contains("reset"), reset.toString());
        }
    }

    private void awaitConnections(int expected) {
        Await.atMost(Duration.ofSeconds(30))
                .until(
                        () -> expected + " connections in " + proxy.report(),
                        () -> proxy.report().get(0).connections() == expected);
    }

    private interface Action {
        void run() throws IOException;
    }

    /** Checks the lower bound only, since a busy machine can add any delay. */
    private static void assertTookAtLeast(double millis, Action action) throws IOException {
        long start = System.nanoTime();
        action.run();
        double took = (System.nanoTime() - start) / 1e6;
        assertTrue(took >= millis - 2, "took " + took + " ms, expected " + millis);
    }

    private static HttpResponse<String> post(ProxyControl control, String query) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + control.port() + "/links?" + query);
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(uri)
                                .POST(HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    private static InetAddress loopback() throws IOException {
        return InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
    }

    /** Sends back what it gets, one thread a connection. */
    private static final class EchoServer implements AutoCloseable {

        private final ServerSocket server;
        private final Thread acceptor = new Thread(this::accept, "echo");

        EchoServer() throws IOException {
            server = new ServerSocket(0, 50, loopback());
            acceptor.setDaemon(true);
            acceptor.start();
        }

        int port() {
            return server.getLocalPort();
        }

        private void accept() {
            while (!server.isClosed()) {
                try {
                    Socket socket = server.accept();
                    socket.setTcpNoDelay(true);
                    Thread thread = new Thread(() -> echo(socket), "echo-connection");
                    thread.setDaemon(true);
                    thread.start();
                } catch (IOException closed) {
                    return;
                }
            }
        }

        private static void echo(Socket socket) {
            try (socket) {
                socket.getInputStream().transferTo(socket.getOutputStream());
            } catch (IOException ended) {
                // The client went away, as some of these tests want it.
            }
        }

        /** While a thread accepts, the system still takes connections to a socket that is closed. */
        @Override
        public void close() throws IOException {
            server.close();
            try {
                acceptor.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
