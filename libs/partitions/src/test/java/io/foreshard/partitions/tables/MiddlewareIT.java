package io.foreshard.partitions.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.HealthCheck;
import io.foreshard.servers.HealthChecks;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.Programs;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each file of {@code clients/middleware} in its framework, on a real fence. The test sends what the proxy sends; ExistingSiteIT checks the proxy's half. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MiddlewareIT {
    private static final String MIDDLEWARE =
            Path.of("../../clients/middleware").toAbsolutePath().toString();
    private static final String NAMED = "Foreshard-Named";
    private static final String FOUND = "Foreshard-Found";
    private static final String CUSTOMER = "Foreshard-Customer";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final TwoRegions regions = new TwoRegions();
    private int port;

    MiddlewareIT() throws SQLException {}

    @AfterAll
    void stop() throws SQLException {
        regions.close();
    }

    @ParameterizedTest
    @CsvSource({"/usr/bin/python3, python3, shop.py", "/usr/bin/ruby, ruby, shop.rb", "node, nodejs, shop.js"})
    void namesEntersAndSignsUp(String interpreter, String debianPackage, String shop, @TempDir Path folder)
            throws Exception {
        new SchemaCase(regions).run("""
                users
                --! group id users
                --! both
                CREATE TABLE users (id serial PRIMARY KEY, email text, visits int DEFAULT 0);
                --! sequences
                --! install
                """);
        try (PortLease lease = PortLease.take();
                ChildProcess process = start(interpreter, debianPackage, shop, folder, lease.port())) {
            HealthCheck answers = () -> HealthChecks.status(port, "/") == 200;
            answers.await(shop, process, Duration.ofMinutes(2));
            assertThatValuesAreHandedToTheProxy();

            HttpResponse<String> question = post("/users", NAMED, "false");
            assertEquals("421 users.email ann%2B1%40example.org", lookUp(question));
            assertEquals("true", header(question, "Foreshard-Sign-Up"));
            String id = header(question, CUSTOMER);
            HttpResponse<String> created = post("/users", NAMED, "true", FOUND, "true", CUSTOMER, id);
            assertEquals(
                    id + " ann+1@example.org",
                    regions.run(TwoRegions.A, "SELECT string_agg(id || ' ' || email, ',') FROM users"));
            assertThatARequestIsDoneWholeOrNotAtAll(
                    id, header(created, "Set-Cookie").split(";", 2)[0], !interpreter.equals("node"));
        }
    }

    private void assertThatValuesAreHandedToTheProxy() throws Exception {
        assertEquals(200, post("/", NAMED, "false").statusCode());
        assertEquals("421 users.token %C3%A4%20b", lookUp(post("/by/%C3%A4%20b", NAMED, "false")));
        assertEquals("421 users.token abc", lookUp(post("/", NAMED, "false", "Authorization", "Bearer abc")));
        assertEquals(200, post("/by/abc", NAMED, "true", FOUND, "false").statusCode());
        assertEquals(503, post("/by/abc", NAMED, "true").statusCode());
    }

    private void assertThatARequestIsDoneWholeOrNotAtAll(String id, String cookie, boolean hasModels) throws Exception {
        assertEquals(id, header(post("/visit", "Cookie", cookie, NAMED, "false"), CUSTOMER));
        String[] routed = {"Cookie", cookie, NAMED, "true", FOUND, "true", CUSTOMER, id};
        assertEquals(200, post("/visit", routed).statusCode());
        assertEquals(
                200,
                post("/visit", "Cookie", cookie, NAMED, "true").statusCode(),
                "a session needs no sidecar at its home");
        assertEquals(500, post("/visit/failed", routed).statusCode());
        assertEquals(500, post("/visit/swallowed", routed).statusCode());
        // Express has no models whose creation a middleware could see.
        if (hasModels) {
            var unused = post("/invite", routed);
            assertEquals("1", regions.run(TwoRegions.A, "SELECT count(*) FROM users"));
        }
        Move move = regions.move(id, TwoRegions.B);
        assertEquals(Optional.empty(), move.copy().or(move::prepare));
        assertEquals(421, post("/visit", routed).statusCode());
        move.release();
        assertEquals(421, post("/visit", routed).statusCode());
        assertEquals("2", regions.run(TwoRegions.B, "SELECT visits FROM users"));
    }

    private ChildProcess start(String interpreter, String debianPackage, String shop, Path folder, int ownPort)
            throws Exception {
        port = ownPort;
        Files.writeString(folder.resolve(shop), Scripts.resource("middleware/" + shop));
        if (interpreter.equals("node")) {
            Files.writeString(folder.resolve("package.json"), Scripts.resource("middleware/package.json"));
            Process npm = new ProcessBuilder(
                            "npm", "install", "--no-audit", "--no-fund", "--ignore-scripts", "--prefer-offline")
                    .directory(folder.toFile())
                    .redirectErrorStream(true)
                    .start();
            String said = new String(npm.getInputStream().readAllBytes(), UTF_8);
            assertEquals(0, npm.waitFor(), said);
        }
        List<String> command = List.of(
                Programs.require(interpreter, debianPackage).toString(),
                shop,
                Integer.toString(port),
                Integer.toString(regions.server(TwoRegions.A).port()));
        return ChildProcess.start(ChildProcess.Spec.of(shop, command, folder, folder.resolve("log"))
                .withEnvironment(Map.of(
                        "PYTHONPATH",
                        MIDDLEWARE,
                        "PYTHONDONTWRITEBYTECODE",
                        "1",
                        "RUBYLIB",
                        MIDDLEWARE,
                        "NODE_PATH",
                        MIDDLEWARE)));
    }

    private HttpResponse<String> post(String path, String... headers) throws Exception {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .headers(headers)
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .timeout(Duration.ofMinutes(1))
                        .POST(HttpRequest.BodyPublishers.ofString("email=ann%2B1%40example.org"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static String lookUp(HttpResponse<String> answer) {
        return answer.statusCode() + " " + header(answer, "Foreshard-Look-Up") + " "
                + header(answer, "Foreshard-Value");
    }

    private static String header(HttpResponse<String> answer, String name) {
        return answer.headers().firstValue(name).orElse("");
    }
}
