package io.foreshard.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Answers as a sidecar does, from a map that the test changes. The real one is tested in the module cache-sidecar. */
final class HomeServer implements AutoCloseable {

    final Map<String, Home> homes = new ConcurrentHashMap<>();
    final Map<String, AtomicInteger> accesses = new ConcurrentHashMap<>();

    /** The error with which every command about an item is answered. */
    final Map<String, String> errors = new ConcurrentHashMap<>();

    volatile String sslMode = "prefer";

    /** In PEM; null if the partitions have no private authority. */
    volatile @Nullable String authority;

    /** The reply to FORESHARD.SERVER without its line end; null for none, with which the connection is closed. */
    volatile @Nullable String verdict = "+OK";

    final AtomicInteger questionsAboutServers = new AtomicInteger();

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    HomeServer() throws IOException {
        start(() -> {
            while (true) {
                Socket client = server.accept();
                start(() -> serve(client));
            }
        });
    }

    @FunctionalInterface
    private interface Task {
        void run() throws IOException;
    }

    private static void start(Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (IOException e) {
                Thread.currentThread().interrupt(); // closed
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    String address() {
        return "redis://127.0.0.1:" + server.getLocalPort();
    }

    private void serve(Socket client) throws IOException {
        try (client;
                BufferedReader in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))) {
            for (String line = in.readLine(); line != null && !server.isClosed(); line = in.readLine()) {
                List<String> command = new ArrayList<>();
                for (int i = Integer.parseInt(line.substring(1)); i > 0; i--) {
                    var _ = in.readLine();
                    command.add(in.readLine());
                }
                client.getOutputStream().write(answer(command).getBytes(UTF_8));
            }
        }
    }

    private String answer(List<String> command) throws IOException {
        if (command.get(0).equals("FORESHARD.SERVER")) {
            String reply = verdict;
            questionsAboutServers.incrementAndGet();
            if (reply == null) {
                throw new IOException("the sidecar has died");
            }
            return reply + "\r\n";
        }
        String error = errors.get(command.get(1));
        if (error != null) {
            return "-" + error + "\r\n";
        }
        if (command.get(0).equals("FORESHARD.ACCESS")) {
            accesses.computeIfAbsent(command.get(1) + " " + command.get(2), key -> new AtomicInteger())
                    .incrementAndGet();
            return "+OK\r\n";
        }
        String pem = authority;
        if (command.get(0).equals("FORESHARD.AUTHORITY")) {
            return pem == null ? "*0\r\n" : "*1\r\n$" + pem.length() + "\r\n" + pem + "\r\n";
        }
        Home home = homes.get(command.get(1));
        if (home == null) {
            return "-ERR no home\r\n";
        }
        List<Object> fields = List.of(
                "partition",
                home.partition(),
                "region",
                home.region(),
                "host",
                home.host(),
                "port",
                home.port(),
                "database",
                home.database(),
                "epoch",
                home.epoch(),
                "sslmode",
                sslMode);
        StringBuilder reply = new StringBuilder("*" + fields.size() + "\r\n");
        fields.forEach(field -> reply.append('$')
                .append(field.toString().length())
                .append("\r\n")
                .append(field)
                .append("\r\n"));
        return reply.toString();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
