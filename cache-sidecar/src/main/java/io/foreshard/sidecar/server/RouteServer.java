package io.foreshard.sidecar.server;

import io.foreshard.configuration.SidecarConfiguration;
import io.foreshard.configuration.SidecarSettings;
import io.foreshard.sidecar.command.ForwardingRoutes;
import io.foreshard.sidecar.memory.ConnectionBudget;
import io.foreshard.sidecar.transport.EventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The HTTP server at which nginx and Envoy ask for the home of a request's customer. It is on the path of every request, so it runs on the event loops
 * and keeps connections open. It has the address, the TLS and the limits of the Redis-protocol server. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed close leaves nothing to do.
public final class RouteServer implements AutoCloseable {

    /** Envoy sends the original path and query, and by default accepts 60 KiB of them. */
    private static final int MAX_LINE_BYTES = 64 << 10;

    private static final int MAX_HEADER_BYTES = 32 << 10;

    /** A body means nothing here, but Envoy can be configured to send the beginning of one. */
    private static final int MAX_BODY_BYTES = 16 << 10;

    private final SidecarSettings.RespLimits limits;
    private final ConnectionBudget budget;
    private final ForwardingRoutes routes;
    private final RequestLog log;
    private final Rejections rejections = new Rejections(RouteServer::unavailable);
    private final Admission admission;
    private final ChannelGroup connections;
    private final Channel listening;

    /**
     * @param loops stay the caller's to close
     * @throws IllegalStateException if it cannot listen there
     */
    public RouteServer(
            SidecarConfiguration own,
            SidecarSettings.RespLimits limits,
            EventLoops loops,
            ConnectionBudget budget,
            ForwardingRoutes routes,
            RequestLog log) {
        this.limits = limits;
        this.budget = budget;
        this.routes = routes;
        this.log = log;
        this.admission = new Admission(own, limits.connections(), budget, rejections);
        this.connections = admission.connections();
        this.listening = listen(own, loops);
    }

    private Channel listen(SidecarConfiguration own, EventLoops loops) {
        var bound = loops.serving(new ServerBootstrap())
                .option(ChannelOption.SO_BACKLOG, 1024)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                })
                .bind(own.bindAddress(), own.forwardingPort())
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IllegalStateException("cannot listen on " + own.bindAddress() + ":" + own.forwardingPort() + ": "
                    + bound.cause().getMessage() + "; free the port or change sidecars.*.forwardingPort");
        }
        return bound.channel();
    }

    private static String unavailable(String reason) {
        return """
                HTTP/1.1 503 Service Unavailable\r
                Content-Type: text/plain\r
                Content-Length: %d\r
                Connection: close\r
                \r
                %s""".formatted(reason.length(), reason);
    }

    private void accept(Channel channel) {
        if (!admission.admit(channel)) {
            return;
        }
        RouteHandler handler = new RouteHandler(routes, log);
        // The idle timer stands behind the aggregator, so that only complete requests keep a connection open.
        channel.pipeline()
                .addLast(
                        new RouteMemory(new ConnectionCharge(budget, channel), handler::requests, rejections),
                        new HttpServerCodec(new HttpDecoderConfig()
                                .setMaxInitialLineLength(MAX_LINE_BYTES)
                                .setMaxHeaderSize(MAX_HEADER_BYTES)),
                        new HttpObjectAggregator(MAX_BODY_BYTES),
                        new IdleStateHandler(0, 0, limits.idleTime().toMillis(), TimeUnit.MILLISECONDS),
                        handler);
        closeUnlessAdmitted(channel, handler);
    }

    private void closeUnlessAdmitted(Channel channel, RouteHandler handler) {
        Runnable check = () -> {
            if (!handler.isAdmitted()) {
                channel.close();
            }
        };
        Future<?> timer = EventLoops.timeout(
                channel.eventLoop(), check, limits.stallTime().toMillis(), TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> timer.cancel(false));
    }

    /** Uses a certificate that has been replaced. */
    public void refreshSecrets() {
        admission.refreshSecrets();
    }

    /** Open connections. */
    public int connections() {
        return connections.size();
    }

    /** Accepts no more connections. Each connection ends when everything that has arrived is answered. */
    public void finish() {
        listening.close().awaitUninterruptibly();
        for (Channel channel : connections) {
            channel.eventLoop().execute(() -> {
                ChannelHandlerContext context = channel.pipeline().context(RouteHandler.class);
                if (context != null) {
                    ((RouteHandler) context.handler()).finish(context);
                }
            });
        }
    }

    @Override
    public void close() {
        listening.close().awaitUninterruptibly();
        connections.close().awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
}
