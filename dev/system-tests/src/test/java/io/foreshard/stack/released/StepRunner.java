package io.foreshard.stack.released;

import io.foreshard.servers.Await;
import io.foreshard.servers.PostgresServer;
import io.foreshard.stack.released.ReleasedDeployment.Port;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/** Takes the steps on a deployment, and reduces each answer to its facts. For one thread. */
final class StepRunner implements AutoCloseable {

    /**
     * The facts of an answer.
     *
     * @param printed what it had for people, which is not compared but helps to understand a difference
     */
    record Answer(List<String> facts, String printed) {

        static Answer of(String fact) {
            return new Answer(List.of(fact), "");
        }
    }

    private static final Duration MAX_WAIT = Duration.ofMinutes(3);
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|\\S+");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^}]+)}");

    private final ReleasedDeployment deployment;
    private final Fixture fixture;
    private final PostgresServer postgres;
    private final Path jsonFile;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private @Nullable RespConnection sidecar;

    StepRunner(ReleasedDeployment deployment, Fixture fixture, PostgresServer postgres) {
        this.deployment = deployment;
        this.fixture = fixture;
        this.postgres = postgres;
        this.jsonFile = deployment.folder().resolve("answer.json");
    }

    /** If a step waits for a fact in vain, its last answer counts: that a recipe never ends is behaviour too. */
    Answer take(Step step) throws Exception {
        Optional<String> awaited = step.option("until");
        if (awaited.isEmpty()) {
            return takeOnce(step);
        }
        List<Answer> answers = new ArrayList<>();
        String logs = "";
        try {
            Await.atMost(MAX_WAIT).everyMillis(250).until(step.name(), () -> {
                Answer answer = takeOnce(step);
                answers.add(answer);
                return answer.facts().contains(awaited.get());
            });
        } catch (AssertionError failure) {
            if (!(failure.getCause() instanceof ConditionTimeoutException)) {
                throw failure;
            }
            logs = "\n" + failure.getMessage();
        }
        Answer last = answers.get(answers.size() - 1);
        return new Answer(last.facts(), last.printed() + logs);
    }

    private Answer takeOnce(Step step) throws Exception {
        List<String> words = WORD.matcher(step.action())
                .results()
                .map(word -> expand(word.group(1) == null ? word.group() : word.group(1)))
                .toList();
        List<String> rest = words.subList(1, words.size());
        return switch (words.get(0)) {
            case "foreshard" -> foreshard(step, rest);
            case "redis" -> Answer.of("reply " + sidecar().call(rest));
            case "redis-fields" -> fields(step, sidecar().callForFields(rest));
            case "sql" -> sql(rest.get(0), step.action().split(" ", 3)[2]);
            case "http" -> http(step);
            case "application" ->
                Answer.of(deployment
                        .build()
                        .application(rest.get(0), deployment.sidecarUri(), rest.subList(1, rest.size())));
            case "createdb", "pg_dump", "pg_restore" -> {
                Fixture.run(postgres, deployment.folder(), words.get(0), rest.toArray(String[]::new));
                yield Answer.of("exit 0");
            }
            case "start-sidecar" -> {
                deployment.startSidecar();
                yield Answer.of("started");
            }
            case "start-executor" -> {
                deployment.setCooldown(rest.get(0));
                deployment.startExecutor();
                yield Answer.of("started");
            }
            default -> throw new IllegalArgumentException("an unknown action: " + step.name());
        };
    }

    private String expand(String word) {
        return PLACEHOLDER.matcher(word).replaceAll(found -> Matcher.quoteReplacement(valueOf(found)));
    }

    private String valueOf(MatchResult placeholder) {
        String[] parts = placeholder.group(1).split(":", 2);
        return switch (parts[0]) {
            case "folder" -> deployment.folder().toString();
            case "logs" -> ReleasedBehaviour.FOLDER.resolve("logs").toString();
            case "json" -> jsonFile.toString();
            case "sidecar" -> deployment.sidecarUri();
            case "database" -> fixture.database(parts[1]);
            case "mebibytes" -> "x".repeat(Integer.parseInt(parts[1]) << 20);
            default -> throw new IllegalArgumentException("an unknown placeholder: " + placeholder.group());
        };
    }

    /** What-if needs no deployment, and would take its configuration for a policy to compare. */
    private Answer foreshard(Step step, List<String> arguments) throws IOException {
        Files.deleteIfExists(jsonFile);
        Build.Outcome outcome = arguments.get(0).equals("whatif")
                ? deployment.build().foreshard(arguments)
                : deployment.attempt(arguments);
        String json = Files.exists(jsonFile) ? Files.readString(jsonFile) : outcome.out();
        List<String> facts = new ArrayList<>(List.of("exit " + outcome.exitCode()));
        facts.addAll(JsonFacts.of(json, step::keepsValueAt));
        return new Answer(facts, outcome.out() + outcome.err());
    }

    /** All steps share one connection, so that they can form a transaction. */
    private RespConnection sidecar() throws IOException {
        if (sidecar == null) {
            sidecar = new RespConnection(deployment.port(Port.REDIS));
        }
        return sidecar;
    }

    private static Answer fields(Step step, String reply) {
        return reply.startsWith("{")
                ? new Answer(List.copyOf(JsonFacts.of(reply, step::keepsValueAt)), reply)
                : Answer.of("reply " + reply);
    }

    /** The statements form one transaction, and the result of the last one counts. */
    private Answer sql(String partition, String statements) throws SQLException {
        String url = "jdbc:postgresql://127.0.0.1:" + postgres.port() + "/" + fixture.database(partition);
        try (Connection connection = DriverManager.getConnection(url, postgres.user(), "");
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            try {
                String result = "";
                for (String sql : statements.split("; ", -1)) {
                    result = statement.execute(sql) ? rows(statement) : "changed " + statement.getUpdateCount();
                }
                connection.commit();
                return Answer.of(result);
            } catch (SQLException refused) {
                return new Answer(List.of("SQLSTATE " + refused.getSQLState()), refused.toString());
            }
        }
    }

    private static String rows(Statement statement) throws SQLException {
        try (ResultSet result = statement.getResultSet()) {
            return "rows [" + StoredAnswers.text(result).replace("\n", ", ") + "]";
        }
    }

    private Answer http(Step step) throws IOException, InterruptedException {
        String[] words = step.action().split(" ", 4);
        int port = deployment.port(Port.valueOf(words[1].toUpperCase(Locale.ROOT)));
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + words[2]))
                .timeout(MAX_WAIT);
        if (words.length == 4) {
            request.header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(words[3]));
        }
        step.option("header").ifPresent(header -> request.headers(header.split(": ", 2)));
        HttpResponse<String> response;
        try {
            response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (ConnectException notListening) {
            return Answer.of("no connection");
        }
        List<String> facts = new ArrayList<>(List.of("status " + response.statusCode()));
        response.headers().firstValue("Foreshard-Region").ifPresent(region -> facts.add("Foreshard-Region " + region));
        facts.addAll(JsonFacts.of(response.body(), step::keepsValueAt));
        return new Answer(facts, response.body());
    }

    @Override
    public void close() throws IOException {
        if (sidecar != null) {
            sidecar.close();
        }
    }
}
