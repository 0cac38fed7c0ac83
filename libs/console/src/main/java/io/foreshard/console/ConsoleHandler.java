package io.foreshard.console;

import io.foreshard.runtime.Callbacks;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Reads a request up to a limit, passes it to the API or the pages, and sends the reply with the headers that confine a browser. Their content security policy
 * allows only the console's own scripts and forbids frames around it, and ids and reasons are always shown as text. Thread-safe.
 */
final class ConsoleHandler implements Handler<HttpServerRequest> {

    private static final int MAX_BODY_BYTES = 16 * 1024;

    /** Trusted types make the browser refuse every assignment of markup, so an id cannot become an element even by a mistake of ours. */
    private static final String CONTENT_SECURITY_POLICY = "default-src 'none'; script-src 'self'; style-src 'self';"
            + " img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'; trusted-types 'none'";

    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy", CONTENT_SECURITY_POLICY,
            "X-Content-Type-Options", "nosniff",
            "Cross-Origin-Resource-Policy", "same-origin",
            "Referrer-Policy", "same-origin",
            "Cache-Control", "no-store");

    private final RequestAuthorizer access;
    private final Api api;
    private final Pages pages;

    ConsoleHandler(RequestAuthorizer access, Api api, Pages pages) {
        this.access = access;
        this.api = api;
        this.pages = pages;
    }

    @Override
    public void handle(HttpServerRequest request) {
        Buffer body = Buffer.buffer();
        request.exceptionHandler(disconnected -> {}); // nobody is left to answer
        request.handler(chunk -> {
            if (body.length() <= MAX_BODY_BYTES) {
                body.appendBuffer(chunk);
            }
        });
        request.endHandler(end -> {
            Callbacks.onSuccess(
                    reply(request, body).exceptionally(Api::failure), reply -> send(reply, request.response()));
        });
    }

    private CompletableFuture<HttpReply> reply(HttpServerRequest request, Buffer body) {
        try {
            access.checkHost(request.headers());
            if (body.length() > MAX_BODY_BYTES) {
                throw new HttpFailure(413, "the body must have at most " + MAX_BODY_BYTES + " bytes");
            }
            String path = Objects.requireNonNullElse(request.path(), "");
            if (path.startsWith(Route.PREFIX)) {
                return api.answer(request, body);
            }
            if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
                request.response().putHeader("Allow", "GET, HEAD");
                throw new HttpFailure(405, "pages need GET, and the API is below " + Route.PREFIX);
            }
            return CompletableFuture.completedFuture(pages.get(path));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static void send(HttpReply reply, HttpServerResponse response) {
        if (response.closed()) {
            return;
        }
        HEADERS.forEach(response::putHeader);
        if (reply.status() == 401) {
            response.putHeader("WWW-Authenticate", "Bearer");
        }
        response.setStatusCode(reply.status())
                .putHeader("Content-Type", reply.contentType())
                .end(reply.body());
    }
}
