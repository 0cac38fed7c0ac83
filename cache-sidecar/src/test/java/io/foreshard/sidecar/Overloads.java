package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.Await;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSocket;

/** Loads that keep to the stated limits and exceed a sidecar's memory. Each checks that another client is served meanwhile, and that nothing stays taken. */
final class Overloads {

    private static final Await EVENTUALLY = Await.atMost(Duration.ofMinutes(3)).everyMillis(100);
    private static final int FIELDS = 5000;

    /** A field has a name of 8 bytes and a value of 8, and two offsets of 4. */
    private static final int HASH_BYTES = FIELDS * 24;

    private final SidecarChild sidecar;

    Overloads(SidecarChild sidecar) {
        this.sidecar = sidecar;
    }

    /** Every connection sends 500 small writes without waiting. It ends when each of them has had replies. */
    void fullPipelines(int connections) throws Exception {
        String value = "v".repeat(100);
        try (RawConnection bystander = connectBystander();
                Crowd crowd = new Crowd(
                        connections,
                        /* takesReplies= */ true,
                        n -> encode(500, i -> List.of("SET", "crowd:" + n + "-" + i, value)))) {
            EVENTUALLY.until("a reply on every connection", () -> {
                assertServed(bystander);
                return crowd.areAllAnswered();
            });
        }
        assertRecovers();
    }

    /** Every connection asks for a value again and again, and takes no reply. */
    void slowReaders(int connections, int valueBytes) throws Exception {
        try (RawConnection bystander = connectBystander()) {
            assertEquals("+OK\r\n", bystander.call("SET", "crowd:page", "v".repeat(valueBytes)));
            byte[] reads = encode(Math.max(20, (4 << 20) / valueBytes), i -> List.of("GET", "crowd:page"));
            try (Crowd crowd = new Crowd(connections, /* takesReplies= */ false, _ -> reads)) {
                EVENTUALLY.until("the start of a reply on every connection", () -> {
                    assertServed(bystander);
                    return crowd.areAllAnswered();
                });
                assertServed(bystander);
            }
        }
        assertRecovers();
    }

    /** Opens connections until the sidecar refuses one, and returns how many it has taken. */
    int connectionsUntilRefused() throws Exception {
        List<RawConnection> open = new ArrayList<>();
        try (RawConnection bystander = connectBystander()) {
            String reply;
            do {
                open.add(sidecar.connect());
                reply = open.getLast().call("PING");
            } while (reply.equals("+PONG\r\n"));
            assertTrue(reply.startsWith("-OVERLOADED "), reply);
            assertServed(bystander);
        } finally {
            for (RawConnection connection : open) {
                connection.close();
            }
        }
        assertRecovers();
        return open.size() - 1;
    }

    /** One client writes hashes that take this many bytes in their most compact form, and reads each of them into the local cache. */
    void hashesOfTinyFields(long bytes) throws Exception {
        List<String> write = new ArrayList<>(List.of("HSET", ""));
        IntStream.range(0, FIELDS).forEach(i -> write.addAll(List.of("f" + (1_000_000 + i), "" + (10_000_000 + i))));
        try (RawConnection client = connectBystander()) {
            client.call("READONLY");
            for (int n = 0; n < bytes / HASH_BYTES; n++) {
                write.set(1, "crowd:hash" + n);
                assertEquals(":" + FIELDS + "\r\n", client.call(write.toArray(String[]::new)));
                assertEquals("$8\r\n10000007\r\n", client.call("HGET", "crowd:hash" + n, "f1000007"));
            }
        }
        assertRecovers();
    }

    /** One pipeline of small commands takes large values away, which no store could give back. */
    void pipelinedGetdels(int values, int valueBytes) throws Exception {
        String value = "v".repeat(valueBytes);
        try (RawConnection client = connectBystander()) {
            for (int n = 0; n < values; n++) {
                assertEquals("+OK\r\n", client.call("SET", "crowd:taken" + n, value));
            }
            client.send(encode(values, n -> List.of("GETDEL", "crowd:taken" + n)));
            for (int n = 0; n < values; n++) {
                String reply = client.reply();
                assertEquals("$" + valueBytes, reply.substring(0, reply.indexOf('\r')));
            }
        }
        assertRecovers();
    }

    private RawConnection connectBystander() throws Exception {
        RawConnection client = sidecar.connect();
        EVENTUALLY.until(
                "the first writes",
                () -> client.call("MSET", "crowd:first", "1", "other:first", "1")
                        .equals("+OK\r\n"));
        return client;
    }

    private static void assertServed(RawConnection bystander) throws IOException {
        assertEquals("+OK\r\n", bystander.call("SET", "other:small", "1"));
        assertEquals("$1\r\n1\r\n", bystander.call("GET", "other:small"));
    }

    /** The large value fits only into budgets that are almost empty. */
    private void assertRecovers() throws Exception {
        String large = "x".repeat(7 << 20);
        try (RawConnection client = sidecar.connect()) {
            EVENTUALLY.until(
                    "room for a large write",
                    () -> client.call("SET", "other:large", large).equals("+OK\r\n"));
            EVENTUALLY.until(
                    "room for a large reply",
                    () -> client.call("MGET", "other:large").startsWith("*1"));
        }
        assertEquals(OptionalInt.empty(), sidecar.exitCode());
        assertFalse(sidecar.hasLogged("MemoryError") || sidecar.hasLogged("out of memory"));
    }

    private static byte[] encode(int count, IntFunction<List<String>> command) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        IntStream.range(0, count).forEach(i -> all.writeBytes(RawConnection.encode(command.apply(i))));
        return all.toByteArray();
    }

    /** Many connections, which begin to send when all of them are open. */
    private final class Crowd implements AutoCloseable {

        private final List<Socket> sockets = new ArrayList<>();
        private final AtomicInteger answered = new AtomicInteger();
        private final AtomicInteger ended = new AtomicInteger();

        /** @param takesReplies whether each connection reads more than its first byte */
        Crowd(int connections, boolean takesReplies, IntFunction<byte[]> requests) throws IOException {
            for (int n = 0; n < connections; n++) {
                Socket socket = sidecar.newSocket();
                sockets.add(socket);
                socket.setReceiveBufferSize(16 << 10);
                socket.setTcpNoDelay(true);
                socket.setSoLinger(true, 0); // TLS would otherwise wait at the end for a write that is blocked.
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), sidecar.port()));
                if (socket instanceof SSLSocket tls) {
                    tls.startHandshake();
                }
            }
            for (int n = 0; n < connections; n++) {
                Socket socket = sockets.get(n);
                int number = n;
                inBackground(() -> socket.getOutputStream().write(requests.apply(number)));
                inBackground(() -> read(socket.getInputStream(), takesReplies));
            }
        }

        private void read(InputStream replies, boolean takesAll) throws IOException {
            if (replies.read() < 0) {
                throw new EOFException();
            }
            answered.incrementAndGet();
            if (takesAll) {
                replies.transferTo(OutputStream.nullOutputStream());
                throw new EOFException();
            }
        }

        private void inBackground(Transfer transfer) {
            Thread.startVirtualThread(() -> {
                try {
                    transfer.run();
                } catch (IOException _) {
                    ended.incrementAndGet();
                }
            });
        }

        boolean areAllAnswered() {
            assertEquals(0, ended.get(), "connections that the sidecar has closed");
            return answered.get() == sockets.size();
        }

        @Override
        public void close() throws IOException {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private interface Transfer {
        void run() throws IOException;
    }
}
