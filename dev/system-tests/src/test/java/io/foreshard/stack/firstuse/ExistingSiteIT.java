package io.foreshard.stack.firstuse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.HealthCheck;
import io.foreshard.servers.HealthChecks;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Puts the example's {@code nginx.conf} into a real nginx that has logins, limits and headers already. The nginx is its own other region. One small server
 * records what reaches the application and the sidecar; {@link ForwardingIT} has the real ones.
 */
class ExistingSiteIT {

    private static final String PASSWORD = "auth_basic staff; auth_basic_user_file users;";
    private static final String SIGN_ON = "auth_request /_login;";
    private static final String LOGIN =
            "Authorization: Basic " + Base64.getEncoder().encodeToString("staff:example".getBytes(UTF_8));
    private static final String PROXY_ADDRESS = "127.0.0.1";
    private static final String CLIENT_ADDRESS = "127.0.0.2";
    private static final List<String> CUSTOMERS = List.of("/customers/near", "/customers/far");

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<Headers> served = new CopyOnWriteArrayList<>();
    private final List<String> lookedUp = new CopyOnWriteArrayList<>();
    private final AtomicInteger refusals = new AtomicInteger();
    private final AtomicInteger lostAnswers = new AtomicInteger();
    private final int site = open(PortLease.take()).port();
    private final int forProxies = open(PortLease.take()).port();

    @TempDir
    Path folder;

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    static Stream<Arguments> logins() {
        return Stream.of("satisfy any; allow 192.0.2.0/24; deny all;" + PASSWORD, PASSWORD, SIGN_ON)
                .flatMap(login -> Stream.of(Arguments.of(login, ""), Arguments.of("", login)));
    }

    @ParameterizedTest
    @MethodSource("logins")
    void theLoginOfTheSiteStillDecides(String inHttp, String inServer) throws Exception {
        start(inHttp, inServer);
        for (String path : List.of("/", "/customers/near", "/customers/far")) {
            assertStatus(401, get(site, path, "Foreshard-Region: far", "X-Forwarded-For: 192.0.2.1"));
            assertStatus(403, get(forProxies, path, LOGIN));
        }
        assertStatus(404, get(site, "/_foreshard", LOGIN));
        assertEquals(List.of(), lookedUp);
        assertEquals(List.of(), served);

        for (String path : CUSTOMERS) {
            refusals.set(1);
            assertStatus(200, get(site, path, LOGIN));
        }
        assertEquals(List.of("near", "near", "far", "far"), lookedUp);
        assertEquals(List.of("near-1", "near-1", "far-1", "far-1"), servedWith("Foreshard-Partition"));
    }

    @Test
    void anAddressThatTheSiteAllowsNeedsNoPasswordFurtherIn() throws Exception {
        start("satisfy any; allow " + CLIENT_ADDRESS + "; deny all;" + PASSWORD, "");
        for (String path : CUSTOMERS) {
            assertStatus(200, get(site, path));
        }
        assertEquals(List.of("near-1", "far-1"), servedWith("Foreshard-Partition"));
    }

    @Test
    void noHeaderMakesAClientAProxy() throws Exception {
        start("set_real_ip_from 0.0.0.0/0; real_ip_header X-Forwarded-For;", PASSWORD);
        assertStatus(403, get(forProxies, "/customers/near", "X-Forwarded-For: " + PROXY_ADDRESS));
        assertStatus(200, get(site, "/customers/far", LOGIN, "X-Forwarded-For: 192.0.2.1"));
    }

    @Test
    void theHeadersOfTheSiteArriveOnceAndCannotBeForged() throws Exception {
        start(PASSWORD + "proxy_set_header X-User $remote_user; add_header X-Site yes;", "");
        for (String path : CUSTOMERS) {
            String answer = get(site, path, LOGIN, "X-User: admin", "Foreshard-Partition: forged");
            assertEquals(1, answer.lines().filter("X-Site: yes"::equals).count(), answer);
            assertFalse(answer.contains("Foreshard"), answer);
        }
        assertEquals(List.of("staff", "staff"), servedWith("X-User"));
        assertEquals(List.of("near-1", "far-1"), servedWith("Foreshard-Partition"));
    }

    @Test
    void theCacheAndTheLimitsOfTheHttpBlockDoNotApplyWhereTheSiteHasLiftedThem() throws Exception {
        start(
                "proxy_cache_path cache keys_zone=pages:1m; proxy_cache pages; proxy_cache_valid 1h;"
                        + "limit_req_zone $binary_remote_addr zone=slow:1m rate=1r/m; limit_req zone=slow;"
                        + "client_max_body_size 1; proxy_request_buffering off;",
                "proxy_cache off; limit_req zone=slow burst=100 nodelay; client_max_body_size 1m;");
        for (String path : CUSTOMERS) {
            assertStatus(200, get(site, path));
            assertStatus(200, get(site, path));
            refusals.set(1);
            String answer = send(site, "POST " + path, "article=tea");
            assertTrue(answer.endsWith("\r\n\r\narticle=tea"), answer);
        }
        assertEquals(8, served.size());
        assertEquals(8, lookedUp.size());
    }

    @Test
    void aMiddlewareNamesTheCustomerOnceAndNoClientCan() throws Exception {
        start("", "");
        refusals.set(1);
        assertStatus(
                200,
                send(
                        site,
                        "POST /session",
                        "a=b",
                        "Foreshard-Customer: near",
                        "Foreshard-Found: true",
                        "Foreshard-Named: true"));
        assertEquals(List.of("far", "far"), lookedUp);
        assertEquals(List.of("far", "far"), servedWith("Foreshard-Customer"));
        assertEquals(List.of("far-1", "far-1"), servedWith("Foreshard-Partition"));
    }

    /** An inner server that obeyed the header itself would leave the site's own buffering on, which stalls event streams. */
    @Test
    void theSiteLearnsThatTheApplicationWantsNoBuffering() throws Exception {
        start("", "add_header X-Buffering $upstream_http_x_accel_buffering;");
        for (String path : CUSTOMERS) {
            String answer = get(site, path);
            assertTrue(answer.contains("X-Buffering: no"), answer);
        }
    }

    /** Each request follows one that has left its connections open, since nginx would repeat it only on such a connection. */
    @Test
    void onlyAReadIsSentAgainWhenItsAnswerIsLost() throws Exception {
        start("", "");
        for (String path : CUSTOMERS) {
            for (String method : List.of("GET", "POST", "PATCH", "PUT", "DELETE")) {
                assertStatus(200, get(site, path));
                served.clear();
                lostAnswers.set(1);
                String answer = send(site, method + " " + path, "article=tea");
                assertEquals(method.equals("GET") ? 2 : 1, served.size(), method + " " + path);
                assertStatus(method.equals("GET") ? 200 : 502, answer);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"POST, 9", "PUT, 8"})
    void aRefusedRequestIsSentAgainWithItsBodyUntilItsAttemptsAreUsedUp(String method, int attemptsAtHome)
            throws Exception {
        start("", "");
        for (String path : List.of("/customers/near", "/customers/far", "/session")) {
            refusals.set(attemptsAtHome - 1);
            String answer = send(site, method + " " + path, "article=tea");
            assertStatus(200, answer);
            assertTrue(answer.endsWith("\r\n\r\narticle=tea"), answer);
            refusals.set(attemptsAtHome);
            assertStatus(503, send(site, method + " " + path, "article=tea"));
        }
        assertStatus(403, send(forProxies, method + " /customers/near", "article=tea"));
    }

    private void start(String inHttp, String inServer) throws Exception {
        HttpServer others = HttpServer.create(new InetSocketAddress(loopback(PROXY_ADDRESS), 0), 0);
        others.createContext("/", this::answer);
        others.start();
        opened.push(() -> others.stop(0));
        String address = PROXY_ADDRESS + ":" + others.getAddress().getPort();
        String ofSite = "listen 127.0.0.1:" + site + ";" + inServer + "location = /up { return 204; }"
                + "location = /_login { internal; proxy_pass http://" + address + "; }";
        String example = Files.readString(ForwardingRegion.EXAMPLE.resolve("nginx.conf"))
                .replace("listen @LISTEN@;", ofSite)
                .replace("@SOCKET@", "nginx.socket")
                .replace("@SIDECAR@", address)
                .replace("@APPLICATION@", address)
                .replace("@OTHER_REGION@", "far")
                .replaceAll("@OTHER_PROXY@|@LISTEN_FOR_PROXIES@", PROXY_ADDRESS + ":" + forProxies);
        Files.writeString(folder.resolve("users"), "staff:{PLAIN}example\n");
        Files.writeString(folder.resolve("nginx.conf"), """
                daemon off; master_process off; pid nginx.pid; events {}
                http {
                    access_log off; client_body_temp_path body; proxy_temp_path proxy;
                    fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
                """ + inHttp + "\n" + example + "}");
        String program = Programs.require("nginx", "nginx-light").toString();
        List<String> command = List.of(program, "-p", folder + "/", "-e", "stderr", "-c", "nginx.conf");
        ChildProcess nginx =
                open(ChildProcess.start(ChildProcess.Spec.of("nginx", command, folder, folder.resolve("log"))));
        HealthCheck answers = () -> HealthChecks.status(site, "/up") == 204;
        answers.await("nginx", nginx, Duration.ofMinutes(1));
    }

    /** Plays the login service, the sidecar, and an application that returns the request's body. */
    private void answer(HttpExchange exchange) throws IOException {
        Headers request = exchange.getRequestHeaders();
        String path = exchange.getRequestURI().getPath();
        byte[] body = exchange.getRequestBody().readAllBytes();
        int status = 200;
        if (path.equals("/_login")) {
            status = LOGIN.equals("Authorization: " + request.getFirst("Authorization")) ? 200 : 401;
        } else if (path.equals("/v1/route/shop")) {
            String customer = String.valueOf(request.getFirst("Foreshard-Customer"));
            lookedUp.add(customer);
            exchange.getResponseHeaders().add("Foreshard-Region", customer);
            exchange.getResponseHeaders().add("Foreshard-Partition", customer + "-1");
            exchange.getResponseHeaders().add("Foreshard-Customer", customer);
        } else if (path.equals("/session") && "false".equals(request.getFirst("Foreshard-Named"))) {
            exchange.getResponseHeaders().add("Foreshard-Customer", "far");
            status = 421;
        } else {
            served.add(request);
            exchange.getResponseHeaders().add("X-Accel-Buffering", "no");
            status = refusals.getAndUpdate(left -> Math.max(0, left - 1)) > 0 ? 421 : 200;
            if (lostAnswers.getAndSet(0) > 0) {
                throw new IOException("the server closes the connection without an answer");
            }
        }
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private List<String> servedWith(String header) {
        return served.stream()
                .map(request -> String.join(",", request.getOrDefault(header, List.of())))
                .toList();
    }

    private static String get(int port, String path, String... headers) throws IOException {
        return send(port, "GET " + path, "", headers);
    }

    /** Clients have another loopback address than proxies. */
    private static String send(int port, String line, String body, String... headers) throws IOException {
        StringBuilder request = new StringBuilder(line + " HTTP/1.0\r\nHost: shop.example.org\r\n");
        Stream.of(headers).forEach(header -> request.append(header).append("\r\n"));
        request.append("Content-Length: ")
                .append(body.length())
                .append("\r\n\r\n")
                .append(body);
        try (Socket socket = new Socket(loopback(PROXY_ADDRESS), port, loopback(CLIENT_ADDRESS), 0)) {
            socket.getOutputStream().write(request.toString().getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static InetAddress loopback(String address) throws IOException {
        return InetAddress.getAllByName(address)[0];
    }

    private static void assertStatus(int status, String answer) {
        assertTrue(answer.startsWith("HTTP/1.1 " + status), answer);
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }
}
