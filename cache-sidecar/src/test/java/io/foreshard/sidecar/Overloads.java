package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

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
                Crowd crowd =
                        new Crowd(connections, n -> encode(500, i -> List.of("SET", "crowd:" + n + "-" + i, value)))) {
            EVENTUALLY.until("a reply on every connection", () -> {
                crowd.send();
                assertServed(bystander);
                return crowd.receive();
            });
        }
        assertRecovers();
    }

    /** Every connection asks for a value again and again, and takes no reply. */
    void slowReaders(int connections, int valueBytes) throws Exception {
        try (RawConnection bystander = connectBystander()) {
            assertEquals("+OK\r\n", bystander.call("SET", "crowd:page", "v".repeat(valueBytes)));
            byte[] reads = encode(Math.max(20, (4 << 20) / valueBytes), i -> List.of("GET", "crowd:page"));
            try (Crowd crowd = new Crowd(connections, n -> reads)) {
                EVENTUALLY.until("the start of a reply on every connection", () -> {
                    crowd.send();
                    assertServed(bystander);
                    return crowd.peek();
                });
                assertServed(bystander);
            }
        }
        assertRecovers();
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

    /** Many connections that one thread serves without blocking. */
    private final class Crowd implements AutoCloseable {

        private final List<SocketChannel> sockets = new ArrayList<>();
        private final List<ByteBuffer> unsent = new ArrayList<>();
        private final boolean[] isAnswered;

        Crowd(int connections, IntFunction<byte[]> requests) throws IOException {
            isAnswered = new boolean[connections];
            for (int n = 0; n < connections; n++) {
                SocketChannel socket = SocketChannel.open();
                sockets.add(socket);
                socket.setOption(StandardSocketOptions.SO_RCVBUF, 16 << 10);
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), sidecar.port()));
                socket.configureBlocking(false);
                unsent.add(ByteBuffer.wrap(requests.apply(n)));
            }
        }

        void send() throws IOException {
            for (int n = 0; n < sockets.size(); n++) {
                if (unsent.get(n).hasRemaining()) {
                    sockets.get(n).write(unsent.get(n));
                }
            }
        }

        /** Takes the replies that have come, and returns whether every connection has had one. */
        boolean receive() throws IOException {
            ByteBuffer replies = ByteBuffer.allocate(16 << 10);
            for (int n = 0; n < sockets.size(); n++) {
                read(n, replies);
            }
            return areAllAnswered();
        }

        /** The same, but it takes only the first byte of each connection. */
        boolean peek() throws IOException {
            ByteBuffer first = ByteBuffer.allocate(1);
            for (int n = 0; n < sockets.size(); n++) {
                if (!isAnswered[n]) {
                    read(n, first);
                }
            }
            return areAllAnswered();
        }

        private void read(int n, ByteBuffer into) throws IOException {
            int bytes = sockets.get(n).read(into.clear());
            assertTrue(bytes >= 0, "the sidecar has closed a connection");
            isAnswered[n] |= bytes > 0;
        }

        private boolean areAllAnswered() {
            return IntStream.range(0, isAnswered.length).allMatch(n -> isAnswered[n]);
        }

        @Override
        public void close() throws IOException {
            for (SocketChannel socket : sockets) {
                socket.close();
            }
        }
    }
}
