package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.servers.Await;
import io.foreshard.servers.SelfSigned;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that send their commands and close their sending side before they read, as a shell script with nc does. */
class HalfClosureIT {

    private static final String TRANSPORT = "foreshard.sidecar.transport";

    /** This is more than a connection has in work at a time. */
    private static final int MANY = 3000;

    /** The last request may also be QUIT, or be cut off. */
    private static final Map<String, String> REPLIES_BY_ENDING =
            Map.of("", "", "QUIT\r\n", "+OK\r\n", "*2\r\n$4\r\nINCR\r\n", "");

    @TempDir
    static Path folder;

    private static SelfSigned identity;

    @BeforeAll
    static void makeIdentity() {
        identity = SelfSigned.create(folder, "server", "EC");
        identity.write(folder.resolve("server.pem"), folder.resolve("server.key"));
    }

    /** A transport that the system lacks is replaced by the next one. */
    @ParameterizedTest
    @ValueSource(strings = {"io_uring", "epoll", "nio"})
    void everything_that_was_sent_is_done_and_answered(String transport) throws Exception {
        try (ModelSidecar sidecar = startWith(transport)) {
            for (int count : List.of(0, 1, MANY)) {
                for (String ending : REPLIES_BY_ENDING.keySet()) {
                    try (Socket socket = connect(sidecar)) {
                        assertAnswered(sidecar, socket, socket, count, ending);
                    }
                }
            }
        }
    }

    private static ModelSidecar startWith(String transport) {
        String before = System.getProperty(TRANSPORT, "io_uring");
        System.setProperty(TRANSPORT, transport);
        try {
            return new ModelSidecar(List.of(ModelSidecar.EU_1), Map.of("sidecar.requestTimeout", "30s"));
        } finally {
            System.setProperty(TRANSPORT, before);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "TLSv1.3, alert",
        "TLSv1.3, socket",
        "TLSv1.3, both",
        "TLSv1.2, alert",
        "TLSv1.2, socket",
        "TLSv1.2, both"
    })
    void that_holds_over_tls_however_the_client_closes(String protocol, String closure) throws Exception {
        try (ModelSidecar sidecar = startWithTls()) {
            for (String ending : REPLIES_BY_ENDING.keySet()) {
                try (Socket plain = connect(sidecar);
                        SSLSocket tls = encrypt(plain, protocol, closure.equals("both"))) {
                    assertAnswered(sidecar, tls, closure.equals("socket") ? plain : tls, MANY, ending);
                }
            }
        }
    }

    @Test
    void a_probe_of_the_tls_port_is_closed_without_waiting_for_a_handshake() throws Exception {
        try (ModelSidecar sidecar = startWithTls();
                Socket probe = connect(sidecar)) {
            probe.setSoTimeout(8_000); // A handshake may take ten seconds.
            probe.shutdownOutput();
            probe.getInputStream().readAllBytes();
            awaitNoConnection(sidecar);
        }
    }

    @Test
    void a_client_that_goes_away_without_reading_leaves_no_connection() throws Exception {
        try (ModelSidecar sidecar = new ModelSidecar(List.of(ModelSidecar.EU_1))) {
            try (RawConnection client = new RawConnection(sidecar.port())) {
                assertEquals("+OK\r\n", client.call("SET", "c:large", "v".repeat(100_000)));
                client.send("GET c:large\r\n".repeat(MANY).getBytes(US_ASCII));
            }
            awaitNoConnection(sidecar);
        }
    }

    private static void assertAnswered(ModelSidecar sidecar, Socket socket, Socket closing, int count, String ending)
            throws IOException {
        String increment = "INCR c:n" + count + "-" + ending.length() + "\r\n";
        socket.getOutputStream().write((increment.repeat(count) + ending).getBytes(US_ASCII));
        closing.shutdownOutput();

        String expected =
                IntStream.rangeClosed(1, count).mapToObj(i -> ":" + i + "\r\n").collect(Collectors.joining());
        assertEquals(
                expected + REPLIES_BY_ENDING.get(ending),
                new String(socket.getInputStream().readAllBytes(), US_ASCII));
        awaitNoConnection(sidecar);
    }

    private static void awaitNoConnection(ModelSidecar sidecar) {
        Await.atMost(Duration.ofSeconds(20))
                .everyMillis(5)
                .until(
                        "the end of the connection",
                        () -> sidecar.listeners.server().connections() == 0);
    }

    private static ModelSidecar startWithTls() {
        return new ModelSidecar(
                List.of(ModelSidecar.EU_1),
                Map.of(
                        "sidecar.requestTimeout", "30s",
                        "sidecars.eu-west.tls.certificateFile", folder.resolve("server.pem"),
                        "sidecars.eu-west.tls.keyFile", folder.resolve("server.key")));
    }

    private static Socket connect(ModelSidecar sidecar) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), sidecar.port());
        socket.setSoTimeout(60_000);
        return socket;
    }

    private static SSLSocket encrypt(Socket plain, String protocol, boolean closesSocket)
            throws IOException, GeneralSecurityException {
        SSLSocket tls =
                (SSLSocket) identity.trustingSockets().createSocket(plain, "localhost", plain.getPort(), closesSocket);
        tls.setEnabledProtocols(new String[] {protocol});
        return tls;
    }
}
