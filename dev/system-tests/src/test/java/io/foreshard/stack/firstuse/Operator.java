package io.foreshard.stack.firstuse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.servers.Await;
import io.foreshard.servers.Programs;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Release;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Asks a stack through its API and then through the command line, and waits until each gives the expected answer. For one thread. */
final class Operator {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final LocalStack stack;
    private final URI api;
    private final HttpClient http = HttpClient.newBuilder()
            .proxy(HttpClient.Builder.NO_PROXY)
            .version(HttpClient.Version.HTTP_1_1)
            .build();

    private interface Question {
        String ask() throws IOException, InterruptedException;
    }

    Operator(LocalStack stack) {
        this.stack = stack;
        this.api = URI.create(stack.state().console().orElseThrow()).resolve("api/v1/");
    }

    /** Runs a command, and returns what it prints. That also goes to the test's log. */
    String run(int expectedExitCode, String... words) {
        Programs.Result result = foreshard(words);
        System.out.println("$ foreshard " + String.join(" ", words) + "\n" + result.output());
        assertEquals(expectedExitCode, result.exitCode(), result.output());
        return result.output();
    }

    /** Takes an action through the API, and returns the status of the answer. */
    int act(String action, String customer, String item) throws IOException, InterruptedException {
        Map<String, String> body = Map.of("customer", customer, "item", item, "by", "ana", "reason", "a test");
        HttpRequest request = HttpRequest.newBuilder(api.resolve(action))
                .header("Content-Type", "application/json")
                .timeout(SOON)
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    JsonNode explain(String customer, Predicate<JsonNode> expected) throws Exception {
        return explain(customer, () -> {}, expected);
    }

    /** @param traffic runs before each attempt */
    JsonNode explain(String customer, Runnable traffic, Predicate<JsonNode> expected) throws Exception {
        return ask(
                "explain?customer=" + customer,
                List.of("explain", customer),
                traffic,
                expected.and(answer ->
                        answer.has("warnings") && answer.path("warnings").isEmpty()));
    }

    /** Both answers must warn that the jobs are silent. The API waits ten seconds for them. */
    void explainWithoutJobs(String customer, Predicate<JsonNode> expected) throws Exception {
        JsonNode _ = ask(
                "explain?customer=" + customer,
                List.of("explain", customer, "--timeout", "1"),
                () -> {},
                expected.and(answer -> answer.path("warnings").toString().contains("planner did not answer")));
    }

    JsonNode status(Predicate<JsonNode> expected) throws Exception {
        return status(() -> {}, expected);
    }

    JsonNode status(Runnable traffic, Predicate<JsonNode> expected) throws Exception {
        return ask("status", List.of("status"), traffic, expected);
    }

    /** @param customer empty for all */
    JsonNode history(String customer, Predicate<JsonNode> expected) throws Exception {
        return customer.isEmpty()
                ? ask("history", List.of("history"), () -> {}, expected)
                : ask("history?customer=" + customer, List.of("history", "--customer", customer), () -> {}, expected);
    }

    private JsonNode ask(String path, List<String> command, Runnable traffic, Predicate<JsonNode> expected)
            throws Exception {
        String[] words = Stream.concat(command.stream(), Stream.of("--json")).toArray(String[]::new);
        HttpRequest request =
                HttpRequest.newBuilder(api.resolve(path)).timeout(SOON).build();
        JsonNode _ = await(
                () -> http.send(request, HttpResponse.BodyHandlers.ofString()).body(), traffic, expected);
        return await(() -> foreshard(words).output(), traffic, expected);
    }

    /** On a busy machine the jobs may take longer than these commands wait by default. */
    private Programs.Result foreshard(String... words) {
        Stream<String> timeout = Set.of("status", "explain").contains(words[0])
                        && !List.of(words).contains("--timeout")
                ? Stream.of("--timeout", "60")
                : Stream.of();
        return Release.CURRENT.foreshard(
                stack.configurationFile(),
                Stream.concat(Stream.of(words), timeout).toArray(String[]::new));
    }

    private static JsonNode await(Question question, Runnable traffic, Predicate<JsonNode> expected) throws Exception {
        String[] answer = {""};
        Await.atMost(SOON)
                .everyMillis(PAUSE.toMillis())
                .until(() -> "the expected answer, in place of:\n" + answer[0], () -> {
                    traffic.run();
                    answer[0] = question.ask();
                    return answer[0].startsWith("{") && expected.test(JSON.readTree(answer[0]));
                });
        return JSON.readTree(answer[0]);
    }

    /** Sends traffic until {@code explain} gives this reason why the customer's first item stays. */
    JsonNode awaitStay(String customer, String code, String words, Runnable traffic) throws Exception {
        return explain(
                customer,
                traffic,
                answer -> answer.at("/items/0/stay/code").asText().equals(code)
                        && answer.at("/items/0/stay/text").asText().contains(words));
    }
}
