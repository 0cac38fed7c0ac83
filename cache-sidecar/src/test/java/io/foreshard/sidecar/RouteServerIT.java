package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Routing;
import io.foreshard.runtime.FailedLogins;
import io.foreshard.servers.Await;
import io.foreshard.servers.SelfSigned;
import io.foreshard.sidecar.command.ForwardingRoutes;
import io.foreshard.sidecar.command.HomeCommands;
import io.foreshard.sidecar.command.KeySpace;
import io.foreshard.sidecar.command.Users;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.memory.ConnectionBudget;
import io.foreshard.sidecar.routing.HomeException;
import io.foreshard.sidecar.routing.HomeMap;
import io.foreshard.sidecar.server.RequestLog;
import io.foreshard.sidecar.server.RouteServer;
import io.foreshard.sidecar.transport.EventLoops;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The forwarding port, with the requests that nginx and Envoy send to it. ForwardingIT has a real nginx and a real shard map. */
class RouteServerIT implements HomeMap {

    private static final Home EU = new Home(new PartitionId("eu-1"), 3);
    private static final Home US = new Home(new PartitionId("us-1"), 4);
    private static final String ROUTE = "GET /v1/route/shop HTTP/1.1";
    private static final String CUSTOMER = "Foreshard-Customer: 42";

    private final int port = SidecarWorld.freePort();
    private static final int CONNECTIONS_BYTES = 1 << 20;

    private final EventLoops loops = new EventLoops(1);
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final List<String> accesses = new CopyOnWriteArrayList<>();
    private final BlockingQueue<CompletableFuture<Home>> awaited = new LinkedBlockingQueue<>();
    private volatile Home known = EU;
    private volatile Home inEtcd = EU;
    private volatile CompletableFuture<Home> signUp = CompletableFuture.completedFuture(US);

    private record Answer(int status, Map<String, String> headers, String body) {
        String region() {
            return headers.getOrDefault("Foreshard-Region", "");
        }
    }

    private static final class Client {
        private final Socket socket;
        private final BufferedReader in;

        Client(Socket socket) throws IOException {
            this.socket = socket;
            socket.setSoTimeout(30_000);
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        }

        void send(String... lines) throws IOException {
            socket.getOutputStream().write((String.join("\r\n", lines) + "\r\n\r\n").getBytes(UTF_8));
        }

        Answer receive() throws IOException {
            int status = Integer.parseInt(in.readLine().split(" ", 3)[1]);
            Map<String, String> headers = new HashMap<>();
            for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
                String[] header = line.split(": ", 2);
                headers.put(header[0], header[1]);
            }
            return new Answer(status, headers, status == 200 ? "" : in.readLine());
        }

        Answer call(String... lines) throws IOException {
            send(lines);
            return receive();
        }
    }

    @Override
    public CompletableFuture<Home> locate(ItemId item) {
        return CompletableFuture.completedFuture(known);
    }

    @Override
    public CompletableFuture<Home> refresh(ItemId item, long minEpoch) {
        if (known.epoch() < minEpoch) {
            known = inEtcd;
        }
        return locate(item);
    }

    @Override
    public CompletableFuture<Home> awaitHome(ItemId item, long minEpoch) {
        CompletableFuture<Home> home = new CompletableFuture<>();
        awaited.add(home);
        return home;
    }

    private RouteServer start(Map<String, Object> options) {
        Map<String, Object> all = new HashMap<>(options);
        all.put("sidecars.eu-west.forwardingPort", port);
        ForeshardConfiguration configuration = Configured.with(all);
        HomeCommands homes = new HomeCommands(
                new KeySpace(
                        configuration.sidecar().boundedKeys(),
                        KeySpace.Layout.CURRENT,
                        Set.of("shop"),
                        () -> true,
                        key -> false),
                this,
                partition -> Optional.ofNullable(Map.of(
                                EU.partition(),
                                new HomeCommands.Address("eu-west", "::1", 5432, "bücher 1", true),
                                US.partition(),
                                new HomeCommands.Address("us-east", "pg-us", 5432, "shop", false))
                        .get(partition)),
                item -> CompletableFuture.completedFuture(
                        new ItemId(item.customerId().replaceFirst("^0", ""), "shop")),
                item -> signUp,
                (key, write, home, micros) -> accesses.add(key + (write ? " WRITE" : " READ")));
        RouteServer server = new RouteServer(
                configuration.sidecar(ModelSidecar.EU).orElseThrow(),
                configuration.sidecar().limits(),
                loops,
                new ConnectionBudget(CONNECTIONS_BYTES, _ -> {}),
                new ForwardingRoutes(homes, Users.of(configuration.sidecar()), Set.of("shop")),
                RequestLog.NONE);
        opened.add(server);
        return server;
    }

    private Client connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        opened.add(socket);
        return new Client(socket);
    }

    private Client startAndConnect(Map<String, Object> options) throws IOException {
        var _ = start(options);
        return connect();
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        loops.close();
    }

    @Test
    void nginxNamesTheMethodInAHeaderAndGetsTheHomeWithoutABody() throws IOException {
        Client nginx = startAndConnect(Map.of());
        Answer answer = nginx.call(ROUTE, "Foreshard-Customer: 042", "Foreshard-Method: POST", "Foreshard-Attempt: 1");
        assertEquals(200, answer.status());
        assertEquals(
                Map.of(
                        "content-length",
                        "0",
                        "Foreshard-Partition",
                        "eu-1",
                        "Foreshard-Epoch",
                        "3",
                        "Foreshard-Customer",
                        "42",
                        "Foreshard-Found",
                        "true",
                        "Foreshard-Region",
                        "eu-west",
                        "Foreshard-Host",
                        "::1",
                        "Foreshard-Port",
                        "5432",
                        "Foreshard-Database",
                        "b%C3%BCcher%201",
                        "Foreshard-Sslmode",
                        "verify-full"),
                Maps.filterKeys(answer.headers(), name -> !name.equals("cache-control")));
        assertEquals("no-store", answer.headers().get("cache-control"));
        assertEquals(200, nginx.call(ROUTE, CUSTOMER, "Foreshard-Method: HEAD").status());
        assertEquals(List.of("42:shop WRITE", "42:shop READ"), accesses);
    }

    @Test
    void envoyKeepsTheMethodAndAppendsAPathThatChangesNothing() throws IOException {
        Client envoy = startAndConnect(Map.of());
        for (String line : List.of(
                "DELETE /v1/route/shop/customers/7?attempt=2",
                "HEAD /v1/route/shop/../other/%zz",
                "GET /v1/route/shop/" + "x".repeat(60_000))) {
            Answer answer = envoy.call(
                    line + " HTTP/1.1", "content-length: 0", "authorization: Bearer x", "foreshard-customer: 42");
            assertEquals("eu-west", answer.region());
        }
        assertEquals(List.of("42:shop WRITE", "42:shop READ", "42:shop READ"), accesses);
    }

    @Test
    void idsStayText() throws IOException {
        Client proxy = startAndConnect(Map.of());
        for (String id : List.of("j%C3%BCrgen", "jürgen", "a+b@example.org", "1e3", "a%2Fb%25")) {
            assertEquals(200, proxy.call(ROUTE, "Foreshard-Customer: " + id).status(), id);
        }
        assertEquals(
                List.of(
                        "jürgen:shop READ",
                        "jürgen:shop READ",
                        "a+b@example.org:shop READ",
                        "1e3:shop READ",
                        "a/b%:shop READ"),
                accesses);
    }

    @Test
    void aWrongRequestIsExplainedAndNotLogged() throws IOException {
        Client proxy = startAndConnect(Map.of());
        Map<List<String>, String> wrong = Map.of(
                List.of("GET /v1/home/42 HTTP/1.1", CUSTOMER), "/v1/route/TABLE_GROUP",
                List.of("GET /v1/route/cart HTTP/1.1", CUSTOMER), "has [shop]",
                List.of(ROUTE), "Foreshard-Customer",
                List.of(ROUTE, CUSTOMER, "Foreshard-Customer: 7"), "only once",
                List.of(ROUTE, "Foreshard-Customer: 4:2"), "colon",
                List.of(ROUTE, "Foreshard-Customer: %FF"), "UTF-8",
                List.of(ROUTE, "Foreshard-Customer: 4%0A2"), "control characters",
                List.of(ROUTE, "Foreshard-Customer: " + "x".repeat(600)), "at most 512",
                List.of(ROUTE, CUSTOMER, "Foreshard-Attempt: 0"), "1 to 999",
                List.of(ROUTE, CUSTOMER, "Foreshard-Sign-Up: yes"), "true or false");
        for (var request : wrong.entrySet()) {
            Answer answer = proxy.call(request.getKey().toArray(String[]::new));
            assertEquals(400, answer.status(), answer.body());
            assertTrue(answer.body().contains(request.getValue()), answer.body());
        }
        assertEquals(
                400,
                proxy.call(ROUTE, CUSTOMER, "Cookie: " + "x".repeat(33_000)).status());
        assertEquals(List.of(), accesses);
    }

    @Test
    void aLaterAttemptWaitsForTheMoveWithoutHoldingOthersUpAndIsNotLogged() throws Exception {
        Client refused = startAndConnect(Map.of());
        refused.send(ROUTE, CUSTOMER, "Foreshard-Attempt: 9");
        refused.send(ROUTE, "Foreshard-Customer: 4:2");
        CompletableFuture<Home> move = awaited.take();
        assertEquals("eu-west", connect().call(ROUTE, "Foreshard-Customer: 7").region());
        known = US;
        move.complete(US);
        assertEquals("us-east", refused.receive().region());
        assertEquals(400, refused.receive().status(), "the answers of a connection keep their order");
        assertEquals(List.of("7:shop READ"), accesses);
    }

    @Test
    void aLaterAttemptGetsTheSameHomeAfterAPauseOrOneThatTheWatchHasMissed() throws IOException {
        Client proxy = startAndConnect(Map.of());
        long began = System.nanoTime();
        assertEquals(
                "eu-west", proxy.call(ROUTE, CUSTOMER, "Foreshard-Attempt: 5").region());
        assertTrue(System.nanoTime() - began >= TimeUnit.MILLISECONDS.toNanos(200));
        inEtcd = US;
        assertEquals("eu-west", proxy.call(ROUTE, CUSTOMER).region());
        assertEquals(
                "us-east", proxy.call(ROUTE, CUSTOMER, "Foreshard-Attempt: 2").region());
    }

    @Test
    void aSignUpThatHasToWaitLeadsToThePresentHome() throws IOException {
        Client proxy = startAndConnect(Map.of());
        String[] request = {ROUTE, CUSTOMER, "Foreshard-Method: PUT", "Foreshard-Sign-Up: true"};
        assertEquals("us-east", proxy.call(request).region());
        signUp = CompletableFuture.failedFuture(
                HomeException.of(Key.of(new ItemId("42", "shop")), Routing.Reason.MOVING, ""));
        assertEquals("eu-west", proxy.call(request).region());
        signUp = CompletableFuture.failedFuture(HomeException.refused("shop was not adopted"));
        assertEquals(503, proxy.call(request).status());
        assertEquals(List.of("42:shop WRITE", "42:shop WRITE"), accesses);
    }

    @Test
    void usersLogInAndHaveTheirRights() throws IOException {
        Client proxy = startAndConnect(Map.of(
                "sidecar.users.proxy.password",
                "pä:ss",
                "sidecar.users.proxy.keyPatterns",
                List.of("4*:shop", "%R~7:shop")));
        String login = basic("proxy:pä:ss");
        String signsUp = "Foreshard-Sign-Up: true";
        for (String wrong : List.of("Accept: */*", basic("proxy:pass"), basic("nobody:"), "Authorization: Basic !")) {
            Answer answer = proxy.call(ROUTE, CUSTOMER, wrong);
            assertEquals(List.of(401, ""), List.of(answer.status(), answer.region()), wrong);
        }
        assertEquals(403, proxy.call(ROUTE, "Foreshard-Customer: 8", login).status());
        assertEquals(
                403, proxy.call(ROUTE, "Foreshard-Customer: 7", login, signsUp).status());
        assertEquals(200, proxy.call(ROUTE, "Foreshard-Customer: 7", login).status());
        assertEquals(200, proxy.call(ROUTE, CUSTOMER, login, signsUp).status());
        assertEquals(401, proxy.call(ROUTE, CUSTOMER).status(), "a login holds for one request");
        assertEquals(List.of("7:shop READ", "42:shop READ"), accesses);
    }

    @Test
    void aWrongPasswordWaitsAndLocksNobodyOut() throws IOException {
        Client proxy = startAndConnect(Map.of("sidecar.users.proxy.password", "right"));
        assertEquals(200, proxy.call(ROUTE, CUSTOMER, basic("proxy:right")).status());
        long began = System.nanoTime();
        assertEquals(401, proxy.call(ROUTE, CUSTOMER, basic("proxy:wrong")).status());
        assertTrue(System.nanoTime() - began >= FailedLogins.PAUSE.toNanos());
        assertEquals(200, proxy.call(ROUTE, CUSTOMER, basic("proxy:right")).status());
    }

    private static String basic(String login) {
        return "Authorization: Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8));
    }

    @Test
    void itHasTheCertificateOfTheSidecar(@TempDir Path folder) throws Exception {
        SelfSigned identity = SelfSigned.create(folder, "sidecar", "EC");
        identity.write(folder.resolve("server.pem"), folder.resolve("server.key"));
        var _ = start(Map.of(
                "sidecars.eu-west.tls.certificateFile", folder.resolve("server.pem"),
                "sidecars.eu-west.tls.keyFile", folder.resolve("server.key")));
        try (Socket socket = identity.trustingSockets().createSocket(InetAddress.getLoopbackAddress(), port)) {
            assertEquals("eu-west", new Client(socket).call(ROUTE, CUSTOMER).region());
        }
    }

    /** Five thousand headers fit into the limit of a request, and take more than half of the budget. */
    @Test
    void unfinishedRequestsAreClosedWhenTheirHeadersHaveFilledTheBudget() throws Exception {
        RouteServer server = start(Map.of());
        Client bystander = connect();
        for (int i = 0; i < 4; i++) {
            connect().socket.getOutputStream().write((ROUTE + "\r\n" + "a:b\r\n".repeat(5000)).getBytes(UTF_8));
        }
        assertEquals("eu-west", connect().call(ROUTE, CUSTOMER).region());
        Await.atMost(Duration.ofSeconds(20)).until("the end of three", () -> server.connections() <= 3);
        for (int i = 0; i < 5000; i++) {
            assertEquals("eu-west", bystander.call(ROUTE, CUSTOMER).region());
        }
    }

    @Test
    void aRequestThatExceedsTheBudgetLearnsWhy() throws IOException {
        Client large = startAndConnect(Map.of());
        Client second = connect();
        byte[] headers = (ROUTE + "\r\n" + "a:b\r\n".repeat(5000)).getBytes(UTF_8);
        large.socket.getOutputStream().write(headers);
        large.send(CUSTOMER);
        assertEquals(200, large.receive().status());

        second.socket.getOutputStream().write(headers);

        Answer refusal = second.receive();
        assertEquals(503, refusal.status());
        assertTrue(refusal.body().startsWith("OVERLOADED "), refusal.body());
    }

    @Test
    void aConnectionBeyondTheLimitLearnsWhy() throws IOException {
        Client only = startAndConnect(Map.of("sidecar.limits.connections", 1));
        assertEquals("eu-west", only.call(ROUTE, CUSTOMER).region());
        Answer refusal = connect().receive();
        assertEquals(503, refusal.status());
        assertEquals("ERR max number of clients reached", refusal.body());
    }

    @Test
    void aConnectionThatAsksNothingIsClosed() throws IOException {
        Client silent = startAndConnect(Map.of("sidecar.limits.stallTime", "100ms"));
        assertEquals(-1, silent.in.read());
    }

    @Test
    void aSidecarThatStopsAnswersWhatHasArrived() throws Exception {
        RouteServer server = start(Map.of());
        Client idle = connect();
        assertFalse(idle.call(ROUTE, CUSTOMER).headers().containsKey("connection"));
        Client waiting = connect();
        waiting.send(ROUTE, CUSTOMER, "Foreshard-Attempt: 9");
        CompletableFuture<Home> move = awaited.take();
        server.finish();
        assertEquals(-1, idle.in.read());
        move.complete(EU);
        assertEquals("eu-west", waiting.receive().region());
        assertEquals(-1, waiting.in.read());
    }
}
