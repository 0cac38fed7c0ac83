package io.foreshard.console;

import io.foreshard.configuration.ConsoleConfiguration;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Region;
import io.foreshard.operations.Operations;
import io.foreshard.runtime.Resources;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the console and the API beside an executor. It starts in the background and has its own threads and connections, so it neither delays nor stops
 * migrations. Thread-safe.
 *
 * <p>While its port is taken it keeps trying. Several executors on one host therefore share one address: when the one that serves it ends, another one
 * takes over, and open pages continue.
 */
public final class ConsoleServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final int IDLE_SECONDS = 90;
    private static final int STOP_SECONDS = 2;

    /** Each connection takes a file descriptor, which migrations need too. */
    private static final int MAX_CONNECTIONS = 256;

    private final ConsoleConfiguration configuration;
    private final String executor;
    private final Resources resources = new Resources();
    private final CompletableFuture<Integer> port = new CompletableFuture<>();
    private final AtomicInteger connections = new AtomicInteger();
    private volatile boolean closed;

    private ConsoleServer(ConsoleConfiguration configuration, String executor) {
        this.configuration = configuration;
        this.executor = executor;
    }

    /**
     * Returns immediately. A failure to start is logged.
     *
     * @param executor the id of the executor, which the pages show
     * @param region where that executor runs
     */
    public static ConsoleServer start(ForeshardConfiguration configuration, String executor, Region region) {
        ConsoleServer server = new ConsoleServer(configuration.console(), executor);
        Thread _ = server.resources.thread("console-start", () -> server.run(configuration, region));
        return server;
    }

    /** Completes with the port when the server listens. */
    CompletableFuture<Integer> port() {
        return port;
    }

    private void run(ForeshardConfiguration deployment, Region region) {
        try {
            List<Route> routes = Routes.of(resources.add(Operations.open(deployment, region)));
            RequestAuthorizer access = new RequestAuthorizer(deployment, executor);
            ConsoleHandler requests =
                    new ConsoleHandler(access, resources.add(new Api(routes, access)), new Pages(routes));
            Vertx vertx = newVertx();
            resources.add(() -> vertx.close().await(STOP_SECONDS, TimeUnit.SECONDS));
            port.complete(listen(vertx, requests));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            if (!closed) {
                LOG.error("the console could not start; migrations continue without it", e);
            }
            port.completeExceptionally(e);
        }
    }

    private int listen(Vertx vertx, ConsoleHandler requests) throws InterruptedException {
        String address = configuration.bindAddress();
        HttpServerOptions options =
                new HttpServerOptions().setIdleTimeout(IDLE_SECONDS).setHttp2ClearTextEnabled(false);
        for (boolean first = true; ; first = false) {
            HttpServer server = vertx.createHttpServer(options)
                    .connectionHandler(this::admit)
                    .requestHandler(requests);
            try {
                server.listen(configuration.port(), address)
                        .toCompletionStage()
                        .toCompletableFuture()
                        .get();
                String host = address.contains(":") ? "[" + address + "]" : address;
                LOG.info("the console is at http://{}:{}/", host, server.actualPort());
                return server.actualPort();
            } catch (ExecutionException e) {
                server.close();
                if (first && !closed) {
                    LOG.info(
                            "the console cannot listen on {}:{} ({}), and keeps trying. That is expected if another"
                                    + " executor on this host serves it; otherwise change console.port or console.bindAddress",
                            address,
                            configuration.port(),
                            e.getCause());
                }
                Thread.sleep(RETRY.toMillis());
            }
        }
    }

    private void admit(HttpConnection connection) {
        connection.closeHandler(ended -> connections.decrementAndGet());
        if (connections.incrementAndGet() > MAX_CONNECTIONS) {
            connection.close();
        }
    }

    private static Vertx newVertx() {
        // Vert.x would otherwise create a folder for files from the class path, which the console reads itself.
        FileSystemOptions noFiles =
                new FileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false);
        return Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setUseDaemonThread(true)
                // On a busy host, loading the classes for the first request would be logged as a blocked thread.
                .setMaxEventLoopExecuteTime(Duration.ofMinutes(1).toNanos())
                .setFileSystemOptions(noFiles));
    }

    @Override
    public void close() {
        closed = true;
        resources.close();
    }
}
