package io.foreshard.stack.residency;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.LogTail;
import io.foreshard.servers.PortLease;
import io.foreshard.stack.sites.SpringPrograms;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The application of {@code dev/help-desk} on one database, with a logged-in client for each tenant. Thread-safe. */
final class DeskInstance implements AutoCloseable {

    private final Map<Integer, HttpClient> clients = new ConcurrentHashMap<>();
    private final PortLease port = PortLease.take();
    private final ChildProcess process;

    DeskInstance(ShopDeployment deployment, String partition, String... arguments) {
        String url = "jdbc:postgresql://%s/%s?currentSchema=desk"
                .formatted(deployment.postgresOf(partition).endpoint(), partition.replace('-', '_'));
        List<String> command = SpringPrograms.commandIn("dev/help-desk", "desk.DeskApplication", arguments);
        process = ChildProcess.start(ChildProcess.Spec.of(
                        "desk", command, deployment.path("."), deployment.path("desk-" + port.port() + ".log"))
                .withEnvironment(Map.of("SERVER_PORT", Integer.toString(port.port()), "SPRING_DATASOURCE_URL", url)));
    }

    String log() throws IOException {
        return Files.readString(process.log());
    }

    boolean hasStarted() throws IOException {
        assertTrue(process.isAlive(), log());
        return log().contains("Started DeskApplication");
    }

    /** Returns the body of an answer, which must not be an error. */
    CompletableFuture<String> post(int tenant, String path) {
        return post(clients.computeIfAbsent(tenant, this::logIn), path);
    }

    private HttpClient logIn(int tenant) {
        HttpClient client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .cookieHandler(new CookieManager())
                .build();
        post(client, "/login?password=secret&username=" + tenant).join();
        return client;
    }

    private CompletableFuture<String> post(HttpClient client, String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port.port() + path))
                .POST(HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofMinutes(2))
                .build();
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofString()).thenApply(answer -> {
            assertTrue(answer.statusCode() < 400, () -> answer + "\n" + LogTail.of(process.log(), 400));
            return answer.body();
        });
    }

    @Override
    public void close() {
        process.close();
        port.close();
    }
}
