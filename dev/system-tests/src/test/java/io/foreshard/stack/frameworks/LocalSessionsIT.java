package io.foreshard.stack.frameworks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import io.foreshard.servers.Programs;
import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.FlinkMode;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.PrometheusText;
import io.foreshard.stack.StackOptions;
import jakarta.servlet.http.Cookie;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.config.SessionRepositoryCustomizer;
import org.springframework.session.data.redis.RedisSessionRepository;

/**
 * Runs the starter and the recipes of docs/guides/sessions.md in eu-west. Each application has ten logins with 20 requests each, and the sidecar's metrics
 * show whether any of them went to us-east. The programs in other languages print the ids of their sessions.
 */
@Tag("release")
class LocalSessionsIT {

    private static final Region US = new Region("us-east");
    private static final Region EU = new Region("eu-west");
    private static final int LOGINS = 10;
    private static final int REQUESTS = 20;
    private static final Map<String, Object> LOCAL_SESSIONS = Map.of("foreshard.local-sessions", "true");

    private static TemporaryFolder folder;
    private static LocalStack stack;
    private static RedisServer plainRedis;

    /** An application with its own ids and its own namespace. */
    @Configuration(proxyBeanMethods = false)
    static class Customized {
        @Bean
        SessionIdGenerator ids() {
            return () -> "own-" + UUID.randomUUID();
        }

        @Bean
        SessionRepositoryCustomizer<RedisSessionRepository> namespace() {
            return repository -> repository.setRedisKeyNamespace("shop");
        }
    }

    @BeforeAll
    static void start() throws Exception {
        FrameworkPrograms.install();
        copyRecipe("python", "local_sessions.py");
        copyRecipe("js", "local-sessions.mjs");
        folder = TemporaryFolder.create("local-sessions-it");
        plainRedis = RedisServer.start(folder.resolve("plain"), RedisOptions.cache(16L << 20));
        // The last rule takes more than the id as the customer, so a wrong namespace would lead to another hash.
        String rules = FrameworksIT.documentedRules() + ",sh{customer}";
        stack = LocalStack.start(
                StackOptions.defaults(folder.resolve("run")).with(options -> {
                    options.regions = List.of(US, EU);
                    options.roundTrips = Map.of(US, Map.of(EU, Duration.ofMillis(10)));
                    options.flink = FlinkMode.NONE;
                    options.executors = 1;
                    options.settings.putAll(Map.of("sidecar.keyRules", rules, "controlGroup.share", "0"));
                }),
                Progress.SILENT);
    }

    private static void copyRecipe(String language, String file) throws IOException {
        Matcher block = Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../../docs/guides/sessions.md")));
        assertTrue(block.find(), language);
        Files.writeString(FrameworkPrograms.FOLDER.resolve(file), block.group(1));
    }

    @AfterAll
    static void stop() {
        stack.close();
        plainRedis.close();
        folder.close();
    }

    private static double accesses(String tier) throws IOException {
        String metrics = PrometheusText.read(
                stack.configuration().sidecar(EU).orElseThrow().metricsPort());
        return PrometheusText.sum(metrics, "foreshard_sidecar_reads_total", tier)
                + PrometheusText.sum(metrics, "foreshard_sidecar_writes_total", tier);
    }

    private static List<String> assertStayInRegion(Callable<List<String>> logins) throws Exception {
        double remote = accesses("REMOTE_HOME");
        double local = accesses("LOCAL_HOME");
        List<String> ids = logins.call();

        assertEquals(LOGINS, ids.stream().distinct().count(), ids::toString);
        assertEquals(0, accesses("REMOTE_HOME") - remote, "accesses in another region");
        assertTrue(accesses("LOCAL_HOME") - local >= LOGINS * REQUESTS);
        return ids;
    }

    private static List<String> django(int port) throws IOException, InterruptedException {
        return run(Programs.require("/usr/bin/python3", "python3"), "django_logins.py", port);
    }

    private static List<String> express(int port) throws IOException, InterruptedException {
        return run(Programs.require("node", "nodejs"), "express_logins.mjs", port);
    }

    private static List<String> run(Path interpreter, String program, int port)
            throws IOException, InterruptedException {
        return FrameworkPrograms.run(interpreter.toString(), program, Integer.toString(port))
                .lines()
                .toList();
    }

    private static List<String> spring(int port, Map<String, Object> properties, Class<?>... configurations)
            throws Exception {
        List<String> ids = new ArrayList<>();
        try (SpringApplication application = new SpringApplication(port, properties, configurations)) {
            for (int i = 0; i < LOGINS; i++) {
                Cookie session = logIn(application);
                for (int request = 0; request < REQUESTS; request++) {
                    assertEquals(
                            "hello ann",
                            application.send("GET", "/", Map.of(), session).getContentAsString());
                }
                ids.add(new String(Base64.getDecoder().decode(session.getValue()), UTF_8));
            }
        }
        return ids;
    }

    private static List<String> springWithStarter(int port) throws Exception {
        return spring(port, LOCAL_SESSIONS, SpringApplication.Beans.class, SpringApplication.Starter.class);
    }

    /** Spring Security gives the session another id at the login, so two ids are drawn. */
    private static Cookie logIn(SpringApplication application) throws Exception {
        MockHttpServletResponse form = application.send("GET", "/login", Map.of());
        Map<String, String> fields = Map.of("username", "ann", "password", "secret", "_csrf", FrameworksIT.token(form));
        Cookie anonymous = Objects.requireNonNull(form.getCookie("SESSION"));
        return Objects.requireNonNull(
                application.send("POST", "/login", fields, anonymous).getCookie("SESSION"));
    }

    @Test
    void django_crosses_no_region() throws Exception {
        assertStayInRegion(() -> django(stack.sidecarPort(EU)));
    }

    @Test
    void express_crosses_no_region() throws Exception {
        assertStayInRegion(() -> express(stack.sidecarPort(EU)));
    }

    @Test
    void spring_session_crosses_no_region() throws Exception {
        assertStayInRegion(() -> springWithStarter(stack.sidecarPort(EU)));
    }

    @Test
    void the_starter_keeps_the_ids_and_the_namespace_of_the_application() throws Exception {
        List<String> ids = assertStayInRegion(() -> spring(
                stack.sidecarPort(EU),
                LOCAL_SESSIONS,
                SpringApplication.Beans.class,
                Customized.class,
                SpringApplication.Starter.class));

        assertTrue(ids.stream().allMatch(id -> id.startsWith("own-")), ids::toString);
    }

    /** Twenty ids are drawn, so all of them are local in one of a million runs. */
    @Test
    void without_the_starter_sessions_cross_regions() throws Exception {
        double remote = accesses("REMOTE_HOME");
        spring(stack.sidecarPort(EU), Map.of(), SpringApplication.Beans.class);

        assertTrue(accesses("REMOTE_HOME") > remote);
    }

    @Test
    void all_three_work_with_a_redis_that_lacks_the_command() throws Exception {
        assertEquals(LOGINS, django(plainRedis.port()).size());
        assertEquals(LOGINS, express(plainRedis.port()).size());
        assertEquals(LOGINS, springWithStarter(plainRedis.port()).size());
    }

    @Test
    void no_log_has_the_id_of_a_session_that_has_moved() throws Exception {
        List<String> ids = new ArrayList<>(django(stack.sidecarPort(EU)));
        ids.addAll(express(stack.sidecarPort(EU)));
        ids.addAll(springWithStarter(stack.sidecarPort(EU)));
        try (Mover mover = new Mover(stack.configuration())) {
            mover.awaitMoves();
        }
        StringBuilder logs = new StringBuilder();
        for (String service : stack.services()) {
            logs.append(Files.readString(stack.component(service).server().log()));
        }

        assertTrue(logs.indexOf("-> COMMITTED") >= 0, "the moves are logged");
        ids.forEach(id -> assertFalse(logs.indexOf(id.substring(id.length() - 12)) >= 0, id));
    }
}
