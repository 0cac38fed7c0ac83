package io.foreshard.console;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.configuration.ConsoleConfiguration.Role;
import io.foreshard.console.Route.Call;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.OperationsJson;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.VisibleText;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests below {@link Route#PREFIX}. The work runs on a few threads of its own, so that no number of browsers takes more than those from the
 * executor. Thread-safe.
 */
final class Api implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Api.class);
    private static final ObjectMapper JSON = new ObjectMapper().enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);

    private static final int QUESTION_THREADS = 4;
    private static final int ACTION_THREADS = 2;
    private static final int MAX_QUEUED = 32;
    private static final int MAX_SHARED_ANSWERS = 32;

    /** Browsers that watch the same page share an answer for this long. */
    private static final Duration SHARED_FOR = Duration.ofSeconds(1);

    /** The body of every answer that is an error. */
    public record Failure(String error) {}

    private record Question(String route, Map<String, String> values) {}

    private final List<Route> routes;
    private final RequestAuthorizer access;
    private final ExecutorService questions = DaemonThreads.boundedPool("console-read", QUESTION_THREADS, MAX_QUEUED);

    /** An operator must be able to pause migrations while every question waits for a server. */
    private final ExecutorService actions = DaemonThreads.boundedPool("console-act", ACTION_THREADS, MAX_QUEUED);

    private final AsyncCache<Question, HttpReply> answers = Caffeine.newBuilder()
            .maximumSize(MAX_SHARED_ANSWERS)
            .expireAfterWrite(SHARED_FOR)
            .buildAsync();

    Api(List<Route> routes, RequestAuthorizer access) {
        this.routes = routes;
        this.access = access;
    }

    /** Does not block. A request that is refused immediately causes an exception, which {@link #failure} turns into its answer. */
    CompletableFuture<HttpReply> answer(HttpServerRequest request, Buffer body) {
        access.checkOrigin(request.headers());
        return access.authenticate(request).thenCompose(session -> answer(request, body, session));
    }

    private CompletableFuture<HttpReply> answer(HttpServerRequest request, Buffer body, Session session) {
        Route route = route(request);
        return switch (route.kind()) {
            case IMMEDIATE -> CompletableFuture.completedFuture(run(route, route.call(session, query(request))));
            case QUESTION -> ask(route, route.call(session, query(request)));
            case ACTION -> {
                requireOperator(session, route);
                yield act(route, route.call(session, fields(request, body)));
            }
        };
    }

    private Route route(HttpServerRequest request) {
        Route route = routes.stream()
                .filter(candidate -> request.path().equals(Route.PREFIX + candidate.name()))
                .findFirst()
                .orElseThrow(() -> new HttpFailure(404, "there is no such route; /openapi.json lists all"));
        if (!request.method().name().equals(route.kind().method())) {
            request.response().putHeader("Allow", route.kind().method());
            throw new HttpFailure(405, route.name() + " needs " + route.kind().method());
        }
        return route;
    }

    private static void requireOperator(Session session, Route route) {
        if (session.role() == Role.OPERATOR) {
            return;
        }
        throw new HttpFailure(
                403,
                session.user() == null
                        ? "without tokens, a visitor behind a proxy only reads; add console.users, or see console.roleBehindProxy"
                        : session.user() + " is a viewer, and only an operator may " + route.name());
    }

    private CompletableFuture<HttpReply> ask(Route route, Call call) {
        return answers.get(
                new Question(route.name(), call.values()),
                (question, _) -> CompletableFuture.supplyAsync(() -> run(route, call), questions));
    }

    private CompletableFuture<HttpReply> act(Route route, Call call) {
        return CompletableFuture.supplyAsync(
                () -> {
                    HttpReply reply = run(route, call);
                    answers.synchronous().invalidateAll(); // so that the next question shows the effect
                    return reply;
                },
                actions);
    }

    private static HttpReply run(Route route, Call call) {
        try {
            return HttpReply.json(200, OperationsJson.text(route.handler().apply(call)));
        } catch (RuntimeException e) {
            return failure(e);
        }
    }

    /** Maps a failure to its status. An unexpected one is logged, and its message stays out of the answer. */
    static HttpReply failure(Throwable failure) {
        if (failure instanceof CompletionException && failure.getCause() != null) {
            return failure(failure.getCause());
        }
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof HttpFailure http) {
            return failure(http.status(), message);
        } else if (failure instanceof IllegalArgumentException) {
            return failure(400, message);
        } else if (failure instanceof OperationException operation) {
            return failure(operation.kind() == OperationException.Kind.REFUSED ? 409 : 503, message);
        } else if (failure instanceof RejectedExecutionException) {
            return failure(503, "too many requests are waiting; try again in a few seconds");
        }
        LOG.warn("the console could not answer a request: {}", VisibleText.of(failure), failure);
        return failure(500, "the request has failed; the executor's log has the reason");
    }

    private static HttpReply failure(int status, String message) {
        return HttpReply.json(status, OperationsJson.text(new Failure(message)));
    }

    private static Map<String, String> query(HttpServerRequest request) {
        Map<String, String> values = new HashMap<>();
        MultiMap parameters = request.params(true); // a semicolon may be part of an id
        parameters.forEach(parameter -> {
            if (values.put(parameter.getKey(), parameter.getValue()) != null) {
                throw new IllegalArgumentException("the parameter '" + parameter.getKey() + "' is given twice");
            }
        });
        return values;
    }

    /** A form of another site cannot send JSON's content type, and a script there would need a permission that the console never gives. */
    private static Map<String, String> fields(HttpServerRequest request, Buffer body) {
        String type = Objects.requireNonNullElse(request.getHeader("Content-Type"), "");
        if (!type.matches("(?i)application/json *(;.*)?")) {
            throw new HttpFailure(415, "an action needs the header 'Content-Type: application/json'");
        }
        if (!query(request).isEmpty()) {
            throw new IllegalArgumentException("an action takes its parameters in the body, not in the query");
        }
        Map<String, String> values = new HashMap<>();
        for (Map.Entry<String, JsonNode> field : object(body).properties()) {
            if (!field.getValue().isTextual()) {
                throw new IllegalArgumentException("the parameter '" + field.getKey() + "' must be text");
            }
            values.put(field.getKey(), field.getValue().textValue());
        }
        return values;
    }

    private static JsonNode object(Buffer body) {
        String expected = "the body must be a JSON object that names each parameter once";
        try {
            JsonNode parsed = JSON.readTree(body.getBytes());
            if (!parsed.isObject()) {
                throw new IllegalArgumentException(expected);
            }
            return parsed;
        } catch (IOException e) {
            throw new IllegalArgumentException(expected, e);
        }
    }

    @Override
    public void close() {
        questions.shutdownNow();
        actions.shutdownNow();
    }
}
