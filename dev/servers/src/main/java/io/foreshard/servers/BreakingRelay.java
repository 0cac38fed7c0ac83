package io.foreshard.servers;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** A port that leads to a server, but breaks the first connections on which the client says something, or is slow to connect. Thread-safe. */
public final class BreakingRelay implements AutoCloseable {

    private static final int BUFFER_BYTES = 1 << 16;

    private final ServerSocket listener;
    private final int target;
    private final String words;
    private final AtomicInteger breaks;

    /**
     * @param target a port of loopback
     * @param words within one packet
     * @param times how many connections are broken
     */
    public BreakingRelay(int target, String words, int times) {
        this(target, words, times, Duration.ZERO);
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
                start(() -> {
                    Thread.sleep(delay.toMillis());
                    forward(client, server, true);
                });
                start(() -> forward(server, client, false));
            }
        });
    }

    public int port() {
        return listener.getLocalPort();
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

    private void forward(Socket from, Socket to, boolean listens) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                if (listens
                        && new String(buffer, 0, read, StandardCharsets.ISO_8859_1).contains(words)
                        && breaks.getAndDecrement() > 0) {
                    return;
                }
                to.getOutputStream().write(buffer, 0, read);
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
