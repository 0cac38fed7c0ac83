package io.foreshard.servers;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A port that leads to a server, but disturbs connections on which the client says something, or is slow to connect. It either breaks the first such
 * connections, or hands one request over to the test, which decides what becomes of it. Thread-safe.
 */
public final class BreakingRelay implements AutoCloseable {

    private static final int BUFFER_BYTES = 1 << 16;
    private static final Duration MAX_DELIVERY = Duration.ofMinutes(1);

    private final ServerSocket listener;
    private final int target;
    private final String words;
    private final AtomicInteger breaks;
    private final Map<String, CompletableFuture<HeldRequest>> wanted = new ConcurrentHashMap<>();

    /**
     * @param target a port of loopback
     * @param words within one packet
     * @param times how many connections are broken
     */
    public BreakingRelay(int target, String words, int times) {
        this(target, words, times, Duration.ZERO);
    }

    /** Returns a relay that forwards everything, except what {@link #holdNext} asks for. */
    public static BreakingRelay to(int target) {
        return new BreakingRelay(target, "", 0);
    }

    /** Returns a relay that breaks nothing, but forwards what a client says only once its connection has this age. */
    public static BreakingRelay slowToConnect(int target, Duration delay) {
        return new BreakingRelay(target, "", 0, delay);
    }

    private BreakingRelay(int target, String words, int times, Duration delay) {
        this.target = target;
        this.words = words;
        this.breaks = new AtomicInteger(times);
        try {
            this.listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        start(() -> {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), this.target);
                client.setTcpNoDelay(true);
                server.setTcpNoDelay(true);
                Connection connection = new Connection(client, server);
                start(() -> {
                    Thread.sleep(delay.toMillis());
                    connection.forwardRequests();
                });
                start(connection::forwardReplies);
            }
        });
    }

    public int port() {
        return listener.getLocalPort();
    }

    /**
     * Keeps the next request with these words from the server. Its connection then carries nothing more in either direction.
     *
     * @param requestWords within one packet
     */
    public CompletableFuture<HeldRequest> holdNext(String requestWords) {
        return wanted.computeIfAbsent(requestWords, none -> new CompletableFuture<>());
    }

    /**
     * A request that its client has sent, and that the server has not got. It is lost if the test only resets the connection. Its reply is lost if the
     * test delivers it first, and it is late if the test delivers it afterwards.
     */
    public static final class HeldRequest implements AutoCloseable {

        private final Connection connection;
        private final byte[] bytes;

        private HeldRequest(Connection connection, byte[] bytes) {
            this.connection = connection;
            this.bytes = bytes;
        }

        /** Resets the connection for the client only. */
        public void reset() throws IOException {
            connection.client.setSoLinger(true, 0);
            connection.client.close();
        }

        /** Passes the request on, and returns when the server has performed it. The client gets no reply. */
        public void deliver() throws IOException {
            connection.server.getOutputStream().write(bytes);
            // A server closes its side only after it has worked through all that came before the end of the stream.
            connection.server.shutdownOutput();
            Await.atMost(MAX_DELIVERY).everyMillis(1).until("the server ends the connection", () -> connection.ended);
            if (!connection.replyWasDropped) {
                throw new IOException("the server has closed the connection without answering the held request");
            }
        }

        @Override
        public void close() throws IOException {
            connection.close();
        }
    }

    @FunctionalInterface
    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    private static void start(Task task) {
        Thread thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException | InterruptedException closed) {
                        Thread.currentThread().interrupt();
                    }
                },
                "relay");
        thread.setDaemon(true);
        thread.start();
    }

    /** A client's socket and the one to the server. Once a request is held, only the test closes them. */
    private final class Connection {

        private final Socket client;
        private final Socket server;
        private volatile boolean held;
        private volatile boolean replyWasDropped;
        private volatile boolean ended;

        Connection(Socket client, Socket server) {
            this.client = client;
            this.server = server;
        }

        void forwardRequests() throws IOException {
            byte[] buffer = new byte[BUFFER_BYTES];
            try {
                InputStream in = client.getInputStream();
                for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                    String packet = new String(buffer, 0, read, StandardCharsets.ISO_8859_1);
                    if (hold(packet) || (packet.contains(words) && breaks.getAndDecrement() > 0)) {
                        return;
                    }
                    server.getOutputStream().write(buffer, 0, read);
                }
            } finally {
                closeUnlessHeld();
            }
        }

        private boolean hold(String packet) {
            for (String requestWords : List.copyOf(wanted.keySet())) {
                CompletableFuture<HeldRequest> taker =
                        packet.contains(requestWords) ? wanted.remove(requestWords) : null;
                if (taker != null) {
                    held = true;
                    taker.complete(new HeldRequest(this, packet.getBytes(StandardCharsets.ISO_8859_1)));
                    return true;
                }
            }
            return false;
        }

        void forwardReplies() throws IOException {
            byte[] buffer = new byte[BUFFER_BYTES];
            try {
                InputStream in = server.getInputStream();
                for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                    if (held) {
                        replyWasDropped = true;
                    } else {
                        client.getOutputStream().write(buffer, 0, read);
                    }
                }
            } finally {
                ended = true;
                closeUnlessHeld();
            }
        }

        private void closeUnlessHeld() throws IOException {
            if (!held) {
                close();
            }
        }

        void close() throws IOException {
            try (server) {
                client.close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
