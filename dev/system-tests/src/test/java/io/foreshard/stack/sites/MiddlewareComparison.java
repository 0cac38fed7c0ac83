package io.foreshard.stack.sites;

import static io.foreshard.stack.sites.SiteDeployment.PLAIN;
import static io.foreshard.stack.sites.SiteDeployment.US;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import org.junit.jupiter.api.Test;

/** Adds the cases of a request's first pass, which only the frameworks of {@code clients/middleware} have. */
abstract class MiddlewareComparison extends SiteComparison {
    /** This is more than the buffers of two sockets take. */
    private static final int CHUNK_BYTES = 20_000_000;

    @Test
    void theSearchForAFieldLeavesTheBodyToTheApplication() {
        assertEquals(
                sites().visitor(PLAIN, 0).uploadAnonymously("/raw", 1000),
                sites().visitor(US, 0).uploadAnonymously("/raw", 1000));
    }

    /** nginx adds the length to a chunked body, so this test goes to the application's own port. */
    @Test
    void anEarlyAnswerReadsAChunkedBodyToItsEnd() throws IOException {
        String head = """
                POST /raw HTTP/1.1\r
                Host: localhost\r
                Connection: close\r
                X-User: 1\r
                Foreshard-Named: false\r
                Content-Type: application/octet-stream\r
                Transfer-Encoding: chunked\r
                \r
                """;
        String body = Integer.toHexString(CHUNK_BYTES) + "\r\n" + "x".repeat(CHUNK_BYTES) + "\r\n0\r\n\r\n";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), sites().applicationPort(US))) {
            socket.setSoTimeout((int) SiteDeployment.TIMEOUT.toMillis());
            socket.getOutputStream().write((head + body).getBytes(UTF_8));
            assertEquals("HTTP/1.1 421", new String(socket.getInputStream().readNBytes(12), UTF_8));
        }
    }
}
