package io.foreshard.stack.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.PostgresServer;
import io.foreshard.stack.sites.SpringPrograms;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The Spring application of the manual in one region, whose partition is the region's first. Its migrations create its tables. */
final class BankInstance implements AutoCloseable {

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final PortLease port = PortLease.take();
    private final ChildProcess process;

    BankInstance(ShopDeployment deployment, String region, String... arguments) {
        PostgresServer postgres = deployment.postgresOf(region + "-1");
        deployment.sql(region + "-1", "CREATE SCHEMA IF NOT EXISTS bank");
        List<String> command = SpringPrograms.command("bank.BankApplication", arguments);
        process = ChildProcess.start(ChildProcess.Spec.of(
                        "bank", command, deployment.path("."), deployment.path("bank-" + port.port() + ".log"))
                .withEnvironment(Map.of(
                        "SERVER_PORT",
                        Integer.toString(port.port()),
                        "SIDECAR",
                        "redis://127.0.0.1:" + deployment.port(region),
                        "FORESHARD_MAXIMUMWAIT",
                        "2m",
                        "LIQUIBASE_ANALYTICS_ENABLED",
                        "false",
                        "DATABASE_URL",
                        "jdbc:postgresql://" + postgres.endpoint() + "/" + region + "_1?currentSchema=bank",
                        "DATABASE_USER",
                        postgres.user(),
                        "DATABASE_PASSWORD",
                        postgres.password())));
    }

    String log() throws IOException {
        return Files.readString(process.log());
    }

    boolean hasStarted() throws IOException {
        assertTrue(process.isAlive(), log());
        return log().contains("Started BankApplication");
    }

    /** Returns the body of an answer, which must have this status. */
    String get(int status, String path, String... authorization) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.port() + path));
        Stream.of(authorization).forEach(value -> request.header("Authorization", value));
        HttpResponse<String> answer = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(status, answer.statusCode(), path + "\n" + log().replaceAll("\tat .*\n", ""));
        return answer.body();
    }

    /** Returns the id of the new holder, whose password is {@code secret}. */
    String create(int status, String way, String login, String email) throws IOException, InterruptedException {
        return get(status, "/holders/" + way + "?password=secret&login=" + login + "&email=" + email);
    }

    /** Returns the authorization for further requests. */
    String logIn(int status, String name, String password) throws IOException, InterruptedException {
        byte[] login = (name + ":" + password).getBytes(StandardCharsets.UTF_8);
        return "Bearer "
                + get(status, "/my/token", "Basic " + Base64.getEncoder().encodeToString(login));
    }

    @Override
    public void close() {
        process.close();
        port.close();
    }
}
