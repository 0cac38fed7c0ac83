package io.foreshard.stack.sites;

import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.HealthCheck;
import io.foreshard.servers.HealthChecks;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.PostgresServer;
import io.foreshard.servers.Programs;
import io.foreshard.stack.Release;
import io.foreshard.stack.residency.ShopDeployment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Three copies of one application, each behind its nginx: one without Foreshard, and one in each of two regions with real sidecars and a real executor. The
 * users are in the table group {@code site}, and start in the region us.
 */
@SuppressWarnings("try") // A test that is interrupted while it stops its servers ends all the same.
final class SiteDeployment implements AutoCloseable {
    static final Path PROGRAMS = Path.of("target", "sites").toAbsolutePath();
    static final Duration TIMEOUT = Duration.ofMinutes(2);
    static final String PLAIN = "plain";
    static final String US = "us";
    static final String EU = "eu";

    private static final String SCHEMA = """
            CREATE TABLE public.users (id bigserial PRIMARY KEY, email text);
            CREATE TABLE public.notes (id bigserial PRIMARY KEY, user_id bigint NOT NULL REFERENCES public.users, body text)
            """;
    private static final String USERS =
            "INSERT INTO public.users (email) SELECT n || '@example.org' FROM generate_series(1, 100) n";
    private static final String NGINX = """
            daemon off; master_process off; pid nginx.pid; events {}
            http {
                access_log off; client_max_body_size 50m; proxy_http_version 1.1; proxy_set_header Host $http_host;
                client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
            """;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final Map<String, ChildProcess> processes = new HashMap<>();
    private final ShopDeployment foreshard;

    SiteDeployment() throws IOException {
        foreshard = open(new ShopDeployment(database(US), database(EU)));
    }

    void startForeshard() throws Exception {
        foreshard.postgresOf(database(PLAIN)).execute("CREATE DATABASE " + database(PLAIN) + ";");
        List.of(PLAIN, US, EU).forEach(copy -> sql(copy, SCHEMA));
        List.of(PLAIN, US).forEach(copy -> sql(copy, USERS));
        foreshard.set("tables.site.key", "user_id");
        foreshard.set("tables.site.tables", List.of("users(id)", "notes"));
        foreshard.set("tables.site.lookUps", List.of("users.email"));
        foreshard.set("executor.cooldown", "0s");
        for (String region : List.of(US, EU)) {
            foreshard.set("sidecars." + region + ".forwardingPort", port("sidecar", region));
        }
        foreshard.run("tables", "set-up", "site", "--partition", database(US));
        foreshard.restart(US, EU);
    }

    void startApplication(String copy, Function<Site, List<String>> command) throws Exception {
        Site site = new Site(applicationPort(copy), database(copy), environment(copy));
        start(
                ChildProcess.Spec.of(
                                "site " + copy, command.apply(site), PROGRAMS, foreshard.path("site-" + copy + ".log"))
                        .withEnvironment(site.environment()),
                site.port());
    }

    private Map<String, String> environment(String copy) {
        PostgresServer postgres = foreshard.postgresOf(database(copy));
        Map<String, String> variables = new HashMap<>(Map.of(
                "PORT", Integer.toString(applicationPort(copy)),
                "PGHOST", "127.0.0.1",
                "PGPORT", Integer.toString(postgres.port()),
                "PGDATABASE", database(copy),
                "PGUSER", postgres.user(),
                "PGPASSWORD", postgres.password(),
                "PYTHONDONTWRITEBYTECODE", "1"));
        String middleware =
                Release.CURRENT.project().resolve("clients/middleware").toString();
        List.of("PYTHONPATH", "RUBYLIB", "NODE_PATH").forEach(name -> variables.put(name, middleware));
        variables.putAll(
                copy.equals(PLAIN)
                        ? Map.of("PLAIN", "1")
                        : Map.of("SIDECAR", "redis://127.0.0.1:" + foreshard.port(copy)));
        return variables;
    }

    void startPlainProxy(String copy) throws Exception {
        startNginx(
                copy,
                "server { listen %s; location / { proxy_pass http://%s; } }"
                        .formatted(address("clients", copy), address("application", copy)));
    }

    /** Starts the example's nginx, with its two maps of customers left empty as the guide says. */
    void startForwardingProxy(String region) throws Exception {
        startNginx(
                region,
                Files.readString(Release.CURRENT.project().resolve("examples/forwarding/nginx.conf"))
                        .replaceAll("(?m)^.*~\\^.*/customers/.*$", "")
                        .replace("/v1/route/shop", "/v1/route/site")
                        .replace("@SOCKET@", "nginx.socket")
                        .replace("@LISTEN@", address("clients", region))
                        .replace("@LISTEN_FOR_PROXIES@", address("proxies", region))
                        .replace("@SIDECAR@", address("sidecar", region))
                        .replace("@APPLICATION@", address("application", region))
                        .replace("@OTHER_REGION@", other(region))
                        .replace("@OTHER_PROXY@", address("proxies", other(region))));
    }

    private void startNginx(String copy, String servers) throws Exception {
        Path folder = Files.createDirectories(foreshard.path("nginx-" + copy));
        Files.writeString(folder.resolve("nginx.conf"), NGINX + servers + "}");
        String program = Programs.require("nginx", "nginx-light").toString();
        List<String> command = List.of(program, "-p", folder + "/", "-e", "stderr", "-c", "nginx.conf");
        start(ChildProcess.Spec.of("nginx " + copy, command, folder, folder.resolve("log")), port("clients", copy));
    }

    /** Replaces the process of the same name, if there is one. */
    private void start(ChildProcess.Spec spec, int port) throws Exception {
        Optional.ofNullable(processes.get(spec.name())).ifPresent(ChildProcess::close);
        ChildProcess process = open(ChildProcess.start(spec));
        processes.put(spec.name(), process);
        HealthCheck answers = () -> HealthChecks.status(port, "/up") == 200;
        answers.await(spec.name(), process, TIMEOUT);
    }

    int applicationPort(String copy) {
        return port("application", copy);
    }

    SiteVisitor visitor(String copy, int user) {
        return new SiteVisitor(port("clients", copy), user);
    }

    /** Returns when the user is at home in the region. A move gives up while a request holds the user, so it may take several. */
    void move(int user, String region) {
        AtomicReference<String> said = new AtomicReference<>("");
        Await.atMost(TIMEOUT).until(() -> "the move of " + user + ": " + said.get(), () -> {
            said.set(foreshard
                    .attempt("migrate", user + ":site", "--to", database(region), "--wait")
                    .text());
            return sql(region, "SELECT foreshard_tables.is_home('site', " + user + ")")
                    .equals(List.of("t"));
        });
    }

    List<String> notes(String copy, int user) {
        return sql(copy, "SELECT body FROM public.notes WHERE user_id = " + user).stream()
                .sorted()
                .toList();
    }

    List<String> sql(String copy, String statement) {
        return foreshard.sql(database(copy), statement);
    }

    static String other(String region) {
        return region.equals(US) ? EU : US;
    }

    /** A region's partition has the name of its database. */
    private static String database(String copy) {
        return copy + "1";
    }

    private String address(String purpose, String copy) {
        return "127.0.0.1:" + port(purpose, copy);
    }

    private int port(String purpose, String copy) {
        return ports.computeIfAbsent(
                purpose + " " + copy, _ -> open(PortLease.take()).port());
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }

    @Override
    public void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }
}
