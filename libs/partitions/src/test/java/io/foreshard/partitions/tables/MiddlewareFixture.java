package io.foreshard.partitions.tables;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.HealthCheck;
import io.foreshard.servers.HealthChecks;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** Two regions with a fence, and a small shop in each framework that has a file in {@code clients/middleware}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class MiddlewareFixture {
    static final Path MIDDLEWARE = Path.of("../../clients/middleware");
    private static final Path SHOPS = Path.of("src/test/resources/io/foreshard/partitions/tables/middleware");
    static final String NAMED = "Foreshard-Named";
    static final String FOUND = "Foreshard-Found";
    static final String CUSTOMER = "Foreshard-Customer";
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    final TwoRegions regions = new TwoRegions();
    final PortLease lease = PortLease.take();
    final TemporaryFolder folder = TemporaryFolder.create("middleware-it");

    enum Framework {
        DJANGO("/usr/bin/python3", "python3", "shop.py"),
        RAILS("/usr/bin/ruby", "ruby", "shop.rb"),
        EXPRESS("node", "nodejs", "shop.js");

        final String interpreter;
        final String debianPackage;
        final String shop;

        Framework(String interpreter, String debianPackage, String shop) {
            this.interpreter = interpreter;
            this.debianPackage = debianPackage;
            this.shop = shop;
        }
    }

    MiddlewareFixture() throws SQLException {}

    @AfterAll
    void stop() throws SQLException {
        regions.close();
        lease.close();
        folder.close();
    }

    @BeforeEach
    void createUsers() throws Exception {
        new SchemaCase(regions).run("""
                users
                --! group id users
                --! both
                CREATE TABLE users (id serial PRIMARY KEY, email text, visits int DEFAULT 0);
                --! sequences
                --! install
                """);
    }

    ChildProcess start(Framework framework, int databasePort, String database, Map<String, String> options)
            throws Exception {
        Files.copy(SHOPS.resolve(framework.shop), folder.resolve(framework.shop), REPLACE_EXISTING);
        Files.deleteIfExists(folder.resolve("waiting"));
        if (framework == Framework.EXPRESS && !Files.exists(folder.resolve("node_modules"))) {
            Files.writeString(folder.resolve("package.json"), Scripts.resource("middleware/package.json"));
            List<String> npm = List.of(
                    Programs.require("npm", "npm").toString(),
                    "install",
                    "--no-audit",
                    "--no-fund",
                    "--ignore-scripts",
                    "--prefer-offline");
            ChildProcess.run(
                    ChildProcess.Spec.of("npm", npm, folder.path(), folder.resolve("npm.log")), Duration.ofMinutes(8));
        }
        List<String> command = List.of(
                Programs.require(framework.interpreter, framework.debianPackage).toString(),
                framework.shop,
                Integer.toString(lease.port()),
                Integer.toString(databasePort),
                database);
        Map<String, String> environment = new HashMap<>(loadingTheMiddleware());
        environment.putAll(options);
        environment.put("PYTHONDONTWRITEBYTECODE", "1");
        Path log = Files.createTempFile(folder.path(), framework + "-", ".log");
        return ChildProcess.start(ChildProcess.Spec.of(framework.shop, command, folder.path(), log)
                .withEnvironment(environment));
    }

    ChildProcess startWith(Framework framework, Map<String, String> environment) throws Exception {
        return start(framework, regions.server(TwoRegions.A).port(), "foreshard", environment);
    }

    static Map<String, String> loadingTheMiddleware() {
        String path = MIDDLEWARE.toAbsolutePath().toString();
        return Map.of("PYTHONPATH", path, "RUBYLIB", path, "NODE_PATH", path);
    }

    void awaitStart(ChildProcess process) throws Exception {
        HealthCheck answers = () -> HealthChecks.status(lease.port(), "/") == 200;
        answers.await("the shop", process, TIMEOUT);
    }

    HttpResponse<String> post(String path, String... headers) throws Exception {
        return http.send(request(path, headers), HttpResponse.BodyHandlers.ofString());
    }

    HttpRequest request(String path, String... headers) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + lease.port() + path))
                .headers(headers)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .timeout(TIMEOUT)
                .POST(HttpRequest.BodyPublishers.ofString("email=ann%2B1%40example.org"))
                .build();
    }

    static long linesWith(ChildProcess process, String text) throws IOException {
        return Files.readAllLines(process.log()).stream()
                .filter(line -> line.contains(text))
                .count();
    }
}
