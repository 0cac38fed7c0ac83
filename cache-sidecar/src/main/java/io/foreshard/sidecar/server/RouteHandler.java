package io.foreshard.sidecar.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.runtime.LimitedLog;
import io.foreshard.sidecar.command.ForwardingRoutes;
import io.foreshard.sidecar.routing.HomeException;
import io.foreshard.sidecar.transport.EventLoops;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.IdleStateEvent;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the requests of one connection of a proxy, in their order. Belongs to its event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed close leaves nothing to do.
final class RouteHandler extends SimpleChannelInboundHandler<FullHttpRequest> {

    /** The name under which the metrics of commands count these requests. */
    private static final String COMMAND = "route";

    /** Proxies send one request at a time. A client that sends more than this without reading the answers loses its connection. */
    private static final int MAX_PENDING = 64;

    /** The longest pause and the longest sign-up fit into this time. */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private static final Logger LOG = LoggerFactory.getLogger(RouteHandler.class);

    /** A proxy shows nobody the text of an error, so the sidecar logs it. */
    private static final LimitedLog FAILURES = LimitedLog.oncePer(Duration.ofSeconds(10), LOG);

    private final ForwardingRoutes routes;
    private final RequestLog log;
    private CompletableFuture<Void> lastAnswer = CompletableFuture.completedFuture(null);
    private int pending;
    private long requests;
    private boolean admitted;
    private boolean finishing;

    RouteHandler(ForwardingRoutes routes, RequestLog log) {
        this.routes = routes;
        this.log = log;
    }

    /** Whether the connection has asked a valid question with a valid login. */
    boolean isAdmitted() {
        return admitted;
    }

    /** Returns how many requests have arrived whole. */
    long requests() {
        return requests;
    }

    /** Closes the connection as soon as everything that has arrived is answered. */
    void finish(ChannelHandlerContext context) {
        finishing = true;
        if (pending == 0) {
            context.close();
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        requests++;
        if (++pending > MAX_PENDING) {
            context.close();
            return;
        }
        long began = System.nanoTime();
        boolean keepAlive = request.decoderResult().isSuccess() && HttpUtil.isKeepAlive(request);
        HttpVersion version = request.protocolVersion();
        CompletableFuture<FullHttpResponse> answer = answer(context, request);
        lastAnswer = answer.thenAcceptBothAsync(
                lastAnswer,
                (response, earlier) -> {
                    log.command(
                            COMMAND,
                            System.nanoTime() - began,
                            !response.status().equals(HttpResponseStatus.OK));
                    HttpUtil.setKeepAlive(response.headers(), version, keepAlive && !finishing);
                    write(context, response, keepAlive);
                },
                context.executor());
    }

    private void write(ChannelHandlerContext context, FullHttpResponse response, boolean keepAlive) {
        context.writeAndFlush(response).addListener(written -> {
            pending--;
            if (!keepAlive || !written.isSuccess() || (finishing && pending == 0)) {
                context.close();
            }
        });
    }

    /** The future never fails. */
    private CompletableFuture<FullHttpResponse> answer(ChannelHandlerContext context, HttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return refusal(HttpResponseStatus.BAD_REQUEST, "the request is no HTTP, or its head is too long");
        }
        try {
            ForwardingRoutes.Question question = RouteRequests.question(request);
            Optional<ForwardingRoutes.Login> login = RouteRequests.login(request);
            ForwardingRoutes.Permission permission = routes.check(login, question);
            if (login.isPresent()) {
                pauseAfterLogin(context, permission != ForwardingRoutes.Permission.UNKNOWN_USER);
            }
            return switch (permission) {
                case UNKNOWN_USER ->
                    refusal(HttpResponseStatus.UNAUTHORIZED, "expected a name and a password of sidecar.users");
                case NO_RIGHT ->
                    refusal(
                            HttpResponseStatus.FORBIDDEN,
                            "the user's keyPatterns do not allow it to " + (question.signUp() ? "write" : "read")
                                    + " the key CUSTOMER:TABLE_GROUP");
                case GRANTED -> locate(question);
            };
        } catch (IllegalArgumentException e) {
            return refusal(HttpResponseStatus.BAD_REQUEST, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Puts the pause before the next answer, so pipelined guesses wait one after the other. A proxy logs in with every request, so a correct login on a
     * connection that is admitted already never waits.
     */
    private void pauseAfterLogin(ChannelHandlerContext context, boolean correct) {
        if (correct && admitted) {
            return;
        }
        String host =
                context.channel().remoteAddress() instanceof InetSocketAddress address ? address.getHostString() : "";
        Duration pause = routes.pauseAfterLogin(host, correct);
        if (!pause.isZero()) {
            lastAnswer = lastAnswer.thenRunAsync(
                    () -> {},
                    task -> EventLoops.schedule(context.executor(), task, pause.toNanos(), TimeUnit.NANOSECONDS));
        }
    }

    private CompletableFuture<FullHttpResponse> locate(ForwardingRoutes.Question question) {
        admitted = true;
        return routes.answer(question)
                .thenApply(RouteHandler::found)
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(RouteHandler::unavailable);
    }

    /** Envoy accepts only the status 200, and nginx keeps the connection only if the answer has no body. */
    private static FullHttpResponse found(Map<String, Object> home) {
        FullHttpResponse response = response(HttpResponseStatus.OK, "");
        home.forEach((field, value) -> response.headers()
                .set("Foreshard-" + Character.toUpperCase(field.charAt(0)) + field.substring(1), encoded(value)));
        return response;
    }

    /** Names are the user's text, which a header cannot always hold. The colons of an IPv6 address stay. */
    private static String encoded(Object value) {
        return URLEncoder.encode(value.toString(), UTF_8).replace("+", "%20").replace("%3A", ":");
    }

    private static CompletableFuture<FullHttpResponse> unavailable(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof HomeException refused) {
            // After a 503, nginx serves the request in its own region. After a 409, it fails the request.
            return refusal(
                    refused.isAmbiguous() ? HttpResponseStatus.CONFLICT : HttpResponseStatus.SERVICE_UNAVAILABLE,
                    String.valueOf(cause.getMessage()));
        }
        FAILURES.warn("the home for a proxy's request was not found: {}", cause.toString());
        return refusal(HttpResponseStatus.SERVICE_UNAVAILABLE, "the home was not found; see the sidecar's log");
    }

    private static CompletableFuture<FullHttpResponse> refusal(HttpResponseStatus status, String why) {
        FAILURES.warn("a proxy got the status {} in place of a home: {}", status.code(), why);
        FullHttpResponse response = response(status, why + "\n");
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8");
        response.headers().set("X-Content-Type-Options", "nosniff");
        if (status.equals(HttpResponseStatus.UNAUTHORIZED)) {
            response.headers().set(HttpHeaderNames.WWW_AUTHENTICATE, "Basic realm=\"foreshard\", charset=\"UTF-8\"");
        }
        return CompletableFuture.completedFuture(response);
    }

    private static FullHttpResponse response(HttpResponseStatus status, String text) {
        byte[] body = text.getBytes(UTF_8);
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
        response.headers().set(HttpHeaderNames.CONTENT_LENGTH, body.length);
        response.headers().set(HttpHeaderNames.CACHE_CONTROL, "no-store");
        return response;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            context.close();
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.debug("the connection of a proxy failed", cause);
        context.close();
    }
}
