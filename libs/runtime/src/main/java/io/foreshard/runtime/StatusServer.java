package io.foreshard.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * HTTP for orchestrators and Prometheus: {@code /health} fails if the process needs a restart, {@code /ready} fails while it cannot work, and
 * {@code /metrics} has the metrics. Further pages can be added. A request that does not arrive completely within 5 s is dropped, so slow clients cannot
 * block the others for longer. Thread-safe.
 */
public final class StatusServer implements AutoCloseable {

    private static final int BACKLOG = 16;
    private static final int THREADS = 8;
    private static final String MAX_REQUEST_SECONDS = "5";
    private static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";
    private static final String JSON = "application/json; charset=utf-8";

    private final HttpServer server;
    private final Supplier<ProbeResult> ready;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS, DaemonThreads.named("status-http"));

    static { // the JDK's server reads these once, when its first instance is created
        for (String limit : List.of("sun.net.httpserver.maxReqTime", "sun.net.httpserver.maxRspTime")) {
            System.setProperty(limit, System.getProperty(limit, MAX_REQUEST_SECONDS));
        }
    }

    /**
     * Listens immediately.
     *
     * @param port 0 for a free one
     * @param portOption for the message when the port is taken, e.g. {@code executor.port}
     * @throws IllegalStateException if it cannot listen there
     */
    public StatusServer(
            String address,
            int port,
            String portOption,
            Supplier<String> metrics,
            Supervisor supervisor,
            Supplier<ProbeResult> ready) {
        try {
            server = HttpServer.create(new InetSocketAddress(address, port), BACKLOG);
        } catch (IOException e) {
            throw new IllegalStateException(
                    "cannot listen on " + address + ":" + port + ": " + e.getMessage() + "; free the port or change "
                            + portOption,
                    e);
        }
        this.ready = ready;
        server.setExecutor(threads);
        server.createContext("/health", exchange -> probe(exchange, supervisor.health(), "ok", "broken"));
        server.createContext("/ready", exchange -> probe(exchange, ready.get(), "ready", "not ready"));
        server.createContext(
                "/metrics",
                exchange -> answer(exchange, 200, TEXT, metrics.get() + supervisor.metrics() + Build.CURRENT.metric()));
        server.start();
    }

    /** The first line is one of three verdicts, and the others are its reasons. A doubt fails the probe only for a caller that asks with {@code ?strict}. */
    private static void probe(HttpExchange exchange, ProbeResult health, String fine, String failed)
            throws IOException {
        boolean isFine = health.equals(ProbeResult.FINE);
        boolean strict = "strict".equals(exchange.getRequestURI().getQuery());
        List<String> lines = new ArrayList<>();
        lines.add(isFine ? fine : health.passes() ? "degraded" : failed);
        lines.addAll(health.faults());
        lines.addAll(health.doubts());
        boolean passes = strict ? isFine : health.passes();
        answer(exchange, passes ? 200 : 503, TEXT, String.join("\n", lines) + "\n");
    }

    /** Adds a page. */
    public StatusServer withJson(String path, Supplier<String> content) {
        server.createContext(path, exchange -> answer(exchange, 200, JSON, content.get()));
        return this;
    }

    /**
     * Adds a page for every path that begins like this, once {@code /ready} answers 200.
     *
     * @param content of the page for the rest of the path; an {@link IllegalArgumentException} says what is wrong with that, and
     *     an {@link IllegalStateException} or {@link CompletionException} why there is no answer
     */
    public StatusServer withJsonBelow(String path, UnaryOperator<String> content) {
        server.createContext(path, exchange -> {
            if (!ready.get().passes()) {
                answer(exchange, 503, TEXT, "not ready\n");
                return;
            }
            try {
                String rest = exchange.getRequestURI().getPath().substring(path.length());
                answer(exchange, 200, JSON, content.apply(rest));
            } catch (IllegalArgumentException e) {
                answer(exchange, 400, TEXT, e.getMessage() + "\n");
            } catch (IllegalStateException | CompletionException e) {
                answer(exchange, 503, TEXT, e.getMessage() + "\n");
            }
        });
        return this;
    }

    /** Where it listens. */
    public InetSocketAddress address() {
        return server.getAddress();
    }

    private static void answer(HttpExchange exchange, int status, String type, String text) throws IOException {
        byte[] body = text.getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(status, body.length);
        try (OutputStream out = exchange.getResponseBody()) {
            out.write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
