package io.foreshard.stack.frameworks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.StoreKind;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import jakarta.servlet.http.Cookie;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cache.Cache;
import org.springframework.mock.web.MockHttpServletResponse;

/**
 * Real libraries against a stack with a PostgreSQL and a Redis partition, without any key rule and under those of docs/guides/redis-clients.md. Each runs in both regions while its
 * items move. The programs in other languages are in {@code src/test/resources/frameworks}; they print "move" to wait for a move of all their items.
 *
 * <p>Any error fails a scenario. The time limits of the sidecar, Rails and redis-semaphore are raised, because their defaults of one to ten
 * seconds would measure the machine, on which a whole stack and another test share two cores. All other settings of the libraries are their defaults.
 */
@Tag("release")
@ParameterizedClass(name = "with key rules: {0}")
@ValueSource(booleans = {false, true})
@SuppressWarnings("NullAway.Init") // It does not know the set-up methods of parameterized classes.
class FrameworksIT {

    private static final Region US = new Region("us-east");
    private static final Region EU = new Region("eu-west");

    private static TemporaryFolder folder;
    private static LocalStack stack;
    private static Mover mover;

    @Parameter
    boolean hasRules;

    @BeforeParameterizedClassInvocation
    static void start(boolean hasRules) throws Exception {
        FrameworkPrograms.install();
        folder = TemporaryFolder.create("frameworks-it");
        String rules = hasRules ? documentedRules() : "";
        stack = LocalStack.start(
                StackOptions.defaults(folder.resolve("run")).with(options -> {
                    options.regions = List.of(US, EU);
                    options.roundTrips = Map.of(US, Map.of(EU, Duration.ofMillis(10)));
                    options.store = StoreKind.MIXED;
                    options.flink = FlinkMode.NONE;
                    options.executors = 1;
                    options.settings.putAll(Map.of(
                            "sidecar.keyRules",
                            rules,
                            "sidecar.multiAsBatch",
                            "true",
                            "sidecar.freezeWaitBound",
                            "20s",
                            "sidecar.requestTimeout",
                            "20s",
                            "controlGroup.share",
                            "0",
                            "executor.cooldown",
                            "10s"));
                }),
                Progress.SILENT);
        mover = new Mover(stack.configuration());
        warmUp();
    }

    /** The first write, script and move of a JVM load classes and open connections, which takes seconds on a small machine. */
    private static void warmUp() throws InterruptedException {
        for (int round = 0; round < 2; round++) {
            for (Region region : List.of(US, EU)) {
                withClient(region, client -> {
                    client.set("warm-" + region, "up");
                    client.eval("return redis.call('incr', KEYS[1])", ScriptOutputType.INTEGER, "warm:count");
                    client.keys("warm*");
                });
            }
            mover.awaitMoves();
        }
    }

    private static void withClient(Region region, Consumer<RedisCommands<String, String>> work) {
        try (RedisClient client = RedisClient.create("redis://127.0.0.1:" + stack.sidecarPort(region))) {
            work.accept(client.connect().sync());
        }
    }

    @BeforeEach
    void deleteEarlierKeys() {
        withClient(US, FrameworksIT::deleteAll);
    }

    /** Only keys that hold a value are moved, so those of earlier scenarios do not slow the next one. Laravel uses the second database too. */
    private static void deleteAll(RedisCommands<String, String> client) {
        for (int database = 0; database < 2; database++) {
            client.select(database);
            client.keys("*").forEach(client::del);
        }
    }

    /** The list in the page's example, separated by commas. */
    static String documentedRules() throws IOException {
        return Files.readAllLines(Path.of("../../docs/guides/redis-clients.md")).stream()
                .filter(line -> line.startsWith("    - \"") && line.contains("{customer}"))
                .map(line -> line.split("\"", -1)[1])
                .collect(Collectors.joining(","));
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        mover.close();
        stack.close();
        folder.close();
    }

    /** Debian's packages are installed for Debian's own interpreters, which need not be the first on the PATH. */
    @Test
    void django_with_a_lock_and_a_rate_limiter() throws Exception {
        run(Programs.require("/usr/bin/python3", "python3"), "django_app.py");
    }

    @Test
    void laravel() throws Exception {
        run(Programs.require("/usr/bin/php", "php-cli"), "laravel_app.php");
    }

    @Test
    void rails() throws Exception {
        run(Programs.require("/usr/bin/ruby", "ruby"), "rails_app.rb");
    }

    @Test
    void connect_redis_with_a_lock_and_a_rate_limiter() throws Exception {
        run(Programs.require("node", "nodejs"), "node_app.mjs");
    }

    private static void run(Path interpreter, String program) throws IOException, InterruptedException {
        Process process = FrameworkPrograms.start(
                interpreter.toString(),
                program,
                Integer.toString(stack.sidecarPort(US)),
                Integer.toString(stack.sidecarPort(EU)));
        List<String> output = new ArrayList<>();
        try (BufferedReader lines = process.inputReader(UTF_8);
                Writer input = process.outputWriter(UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.add(line);
                if (line.equals("move")) {
                    mover.awaitMoves();
                    input.append('\n').flush();
                }
            }
            assertEquals(0, process.waitFor(), () -> String.join("\n", output));
            assertTrue(output.contains("move") && output.contains("ok"), () -> String.join("\n", output));
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void spring_session_with_security_and_spring_cache() throws Exception {
        try (SpringApplication us = new SpringApplication(stack.sidecarPort(US));
                SpringApplication eu = new SpringApplication(stack.sidecarPort(EU))) {
            MockHttpServletResponse form = us.send("GET", "/login", Map.of());
            Cookie anonymous = Objects.requireNonNull(form.getCookie("SESSION"));
            Cache products = us.cache("products");
            assertEquals("tea", products.get(1, () -> "tea"));
            mover.awaitMoves();

            MockHttpServletResponse login = eu.send(
                    "POST", "/login", Map.of("username", "ann", "password", "secret", "_csrf", token(form)), anonymous);
            Cookie session = Objects.requireNonNull(login.getCookie("SESSION"));
            mover.awaitMoves();
            assertEquals(302, us.send("GET", "/", Map.of(), anonymous).getStatus(), "the id from before the login");
            assertEquals("hello ann", eu.send("GET", "/", Map.of(), session).getContentAsString());
            us.send("POST", "/logout", Map.of("_csrf", token(us.send("GET", "/logout", Map.of(), session))), session);
            assertEquals(302, eu.send("GET", "/", Map.of(), session).getStatus());

            assertEquals("tea", eu.cache("products").get(1, () -> "computed again"));
            assertTrue(eu.cache("products").invalidate());
            assertNull(products.get(1));
        }
    }

    static String token(MockHttpServletResponse page) throws IOException {
        Matcher field =
                Pattern.compile("name=\"_csrf\"[^>]* value=\"([^\"]+)\"").matcher(page.getContentAsString());
        assertTrue(field.find(), page.getContentAsString());
        return field.group(1);
    }
}
