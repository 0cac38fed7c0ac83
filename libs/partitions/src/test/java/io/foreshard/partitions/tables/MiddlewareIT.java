package io.foreshard.partitions.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.PgBouncerServer;
import io.foreshard.servers.Programs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Each file of {@code clients/middleware} in its framework, on a real fence. The test sends what the proxy sends; ExistingSiteIT checks the proxy's half. */
class MiddlewareIT extends MiddlewareFixture {
    private record User(String id, String cookie) {
        /** Returns the headers of a request's second pass. */
        String[] routed() {
            return new String[] {"Cookie", cookie, NAMED, "true", FOUND, "true", CUSTOMER, id};
        }
    }

    MiddlewareIT() throws SQLException {}

    @ParameterizedTest
    @EnumSource
    void aRequestHoldsItsCustomerToItsEndBehindAPoolerOfTransactions(Framework framework) throws Exception {
        regions.run(TwoRegions.A, "INSERT INTO users (id) VALUES (7)");
        try (PgBouncerServer pooler = PgBouncerServer.start(
                        folder.resolve("pooler-" + framework), regions.server(TwoRegions.A), "app");
                ChildProcess process = start(framework, pooler.port(), PgBouncerServer.TRANSACTIONS, Map.of())) {
            awaitStart(process);
            assertEquals(200, post("/", FOUND, "true", CUSTOMER, "no-number").statusCode());
            for (String moment : List.of("during", "stream", "afterwards")) {
                Path gate = sendToTheGate(moment);
                assertThatTheMoveIsRefused();
                Files.delete(gate);
                awaitNoHolds();
            }
            assertEquals(Optional.empty(), regions.move("7", TwoRegions.B).commit());
            assertEquals("3", regions.run(TwoRegions.B, "SELECT visits FROM users"));
        }
    }

    @Test
    void detachedWorkThatAMoveOvertakesDoesNotEndNode() throws Exception {
        regions.run(TwoRegions.A, "INSERT INTO users (id) VALUES (7)");
        try (ChildProcess process =
                start(Framework.EXPRESS, regions.server(TwoRegions.A).port(), "foreshard", Map.of())) {
            awaitStart(process);
            Path gate = sendToTheGate("detached");
            awaitNoHolds();
            assertEquals(Optional.empty(), regions.move("7", TwoRegions.B).commit());
            Files.delete(gate);
            Await.atMost(TIMEOUT)
                    .until("the warning", () -> Files.readString(process.log()).contains("Foreshard refused work"));
            assertEquals(200, post("/", NAMED, "false").statusCode());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aJobHoldsItsCustomerWaitsForAMoveAndFailsAfterIt(Framework framework) throws Exception {
        try (ChildProcess process = startWith(framework, "{}")) {
            awaitStart(process);
            queueAJob();
            Move aborted = regions.move("7", TwoRegions.B);
            assertEquals(Optional.empty(), aborted.copy().or(aborted::prepare));
            long refusals = refusalsOfAMovingCustomer();
            Future<HttpResponse<String>> job = work("/work?transaction=1");
            Await.atMost(TIMEOUT)
                    .until("the job's refusal", () -> job.isDone() || refusalsOfAMovingCustomer() > refusals);
            assertEquals(Optional.empty(), aborted.abort());
            Files.delete(awaitTheGate());
            assertEquals("done", job.get().body());

            Future<HttpResponse<String>> holding = work("/work");
            Path gate = awaitTheGate();
            assertThatTheMoveIsRefused();
            Files.delete(gate);
            assertEquals("done", holding.get().body());

            moveForGood();
            assertEquals("away b", work("/work").get().body());
            assertEquals("away b", work("/work?transaction=1").get().body());
            assertEquals("2", regions.run(TwoRegions.B, "SELECT visits FROM users"));
        }
    }

    /** Its update finds no row, and succeeds. */
    @ParameterizedTest
    @CsvSource({"DJANGO, hold_seconds", "RAILS, hold_seconds", "EXPRESS, holdSeconds"})
    void aJobThatAMoveOvertakesFails(Framework framework, String option) throws Exception {
        try (ChildProcess process = startWith(framework, "{\"" + option + "\": 1}")) {
            awaitStart(process);
            queueAJob();
            Future<HttpResponse<String>> job = work("/work");
            Path gate = awaitTheGate();
            Await.atMost(TIMEOUT)
                    .until(
                            "the expiry",
                            () -> "0"
                                    .equals(regions.run(
                                            TwoRegions.A, "SELECT count(*) FROM foreshard_tables.holds_of('7')")));
            moveForGood();
            Files.delete(gate);
            assertEquals("away ", job.get().body());
        }
    }

    /** Each event counts the users. Express closes such a stream without waiting for an event. */
    @ParameterizedTest
    @EnumSource(names = {"DJANGO", "RAILS"})
    void anEventStreamSendsNothingThatItHasReadAfterAMove(Framework framework) throws Exception {
        regions.run(TwoRegions.A, "INSERT INTO users (id) VALUES (7)");
        try (ChildProcess process = startWith(framework, "{}")) {
            awaitStart(process);
            Future<HttpResponse<String>> events = http.sendAsync(
                    request("/gated/events", FOUND, "true", CUSTOMER, "7"), HttpResponse.BodyHandlers.ofString());
            Path gate = awaitTheGate();
            moveForGood();
            Files.delete(gate);
            assertEquals("1;", events.get().body());
        }
    }

    /** Django 3 iterates in the event loop, where its ORM needs the variable. */
    @Test
    void anEventStreamUnderAsgiEndsAfterAMoveToo() throws Exception {
        regions.run(TwoRegions.A, "INSERT INTO users (id) VALUES (7)");
        try (ChildProcess process =
                startWith(Framework.DJANGO, Map.of("ASGI", "1", "DJANGO_ALLOW_ASYNC_UNSAFE", "1"))) {
            Path gate = awaitTheGate();
            moveForGood();
            Files.delete(gate);
            Await.atMost(TIMEOUT).until("the end of the stream", () -> !process.isAlive());
            assertEquals("event 1;\nend\n", Files.readString(process.log()));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aThreadSharesItsRequestsCustomerOnlyWhileTheRequestLasts(Framework framework) throws Exception {
        regions.run(TwoRegions.A, "INSERT INTO users (id) VALUES (7)");
        try (ChildProcess process = startWith(framework, "{}")) {
            awaitStart(process);
            assertEquals("2", post("/threads", FOUND, "true", CUSTOMER, "7").body());
            assertEquals("2", post("/threads", NAMED, "false").body(), "a request needs no customer");
            Path gate = sendToTheGate("thread");
            awaitNoHolds();
            moveForGood();
            Files.delete(gate);
            Await.atMost(TIMEOUT).until("the refusal", () -> linesWith(process, "works for no customer") > 0);
            assertEquals(200, post("/", NAMED, "false").statusCode());
        }
    }

    private void queueAJob() throws Exception {
        regions.run(TwoRegions.A, "INSERT INTO users (id) VALUES (7)");
        assertEquals(200, post("/queue", FOUND, "true", CUSTOMER, "7").statusCode());
        awaitNoHolds();
    }

    /** A request without a customer stands for the worker. */
    private Future<HttpResponse<String>> work(String path) {
        return http.sendAsync(request(path, NAMED, "false"), HttpResponse.BodyHandlers.ofString());
    }

    private long refusalsOfAMovingCustomer() throws IOException {
        return Files.readAllLines(regions.server(TwoRegions.A).log()).stream()
                .filter(line -> line.contains("is being migrated"))
                .count();
    }

    private void moveForGood() {
        Move move = regions.move("7", TwoRegions.B);
        assertEquals(Optional.empty(), move.commit().or(move::cleanUp));
    }

    /** Servers report a hang-up by a message, by cancelling the request's task, or by an error. No single one does all three. */
    @Test
    void aHangUpUnderAsgiLeavesNoHold() throws Exception {
        Files.writeString(folder.resolve("hang_ups.py"), Scripts.resource("middleware/hang_ups.py"));
        String python = Programs.require(Framework.DJANGO.interpreter, Framework.DJANGO.debianPackage)
                .toString();
        String port = Integer.toString(regions.server(TwoRegions.A).port());
        Path log = folder.resolve("hang-ups.log");
        ChildProcess.run(
                ChildProcess.Spec.of("hang-ups", List.of(python, "-B", "hang_ups.py", port), folder.path(), log)
                        .withEnvironment(loadingTheMiddleware()),
                TIMEOUT);

        String output = Files.readString(log);
        assertEquals(
                7, output.lines().filter(line -> line.endsWith(": 1, then 0")).count(), output);
    }

    @Test
    void aHoldThatNobodyReleasesExpires() throws Exception {
        regions.run(TwoRegions.A, "INSERT INTO users (id) VALUES (7); SELECT foreshard_tables.hold('g', '007', 300)");
        assertThatTheMoveIsRefused();
        regions.run(TwoRegions.A, "UPDATE foreshard_tables.request_hold SET expires = expires - interval '300 s'");
        assertEquals(Optional.empty(), regions.move("7", TwoRegions.B).commit());
    }

    /** Otherwise a customer whose requests overlap would never move. The expiry stands for the end of the request. */
    @Test
    void aFreezeWaitsForARequestOfLessThanASecond() throws Exception {
        assertEquals("0", regions.run(TwoRegions.A, """
                SELECT foreshard_tables.hold('g', '7', 300);
                UPDATE foreshard_tables.request_hold SET expires = taken + interval '700 ms';
                SELECT foreshard_tables.drain_holds('7');
                SELECT count(*) FROM foreshard_tables.holds_of('7')
                """));
    }

    @Test
    void theWaitForHoldsRefusesOnlyTheMovingCustomer() throws Exception {
        String neighbour = regions.run(
                TwoRegions.A,
                "SELECT min(n) FROM generate_series(8, 20000) n WHERE foreshard_tables.slot(n::text) = foreshard_tables.slot('7')");
        try (Connection freeze = regions.connect(TwoRegions.A, "mover")) {
            var _ = TwoRegions.lastValue(freeze, "BEGIN; SELECT foreshard_tables.drain_holds('7')");
            SQLException refusal = assertThrows(
                    SQLException.class, () -> regions.run(TwoRegions.A, "SELECT foreshard_tables.hold('g', '7', 300)"));
            assertEquals("FS002", refusal.getSQLState());
            assertEquals(
                    "t",
                    regions.run(
                            TwoRegions.A, "SELECT foreshard_tables.hold('g', '" + neighbour + "', 300) IS NOT NULL"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFenceWithoutHoldsAsksForTheInstallation(Framework framework) throws Exception {
        regions.run(TwoRegions.A, "DROP FUNCTION foreshard_tables.hold");
        try (ChildProcess process =
                start(framework, regions.server(TwoRegions.A).port(), "foreshard", Map.of())) {
            awaitStart(process);
            assertEquals(500, post("/", FOUND, "true", CUSTOMER, "7").statusCode());
            Await.atMost(TIMEOUT)
                    .until(
                            "the advice",
                            () -> Files.readString(process.log()).contains("run foreshard tables install g"));
        }
    }

    /** Python's servers reset a connection with an unread body. This one is larger than the buffers of both sockets. */
    @Test
    void theFirstPassReadsAnUploadToItsEnd() throws Exception {
        byte[] body = new byte[20_000_000];
        String head = "POST /by/abc HTTP/1.0\r\nForeshard-Named: false\r\nContent-Length: " + body.length + "\r\n\r\n";
        try (ChildProcess process =
                start(Framework.DJANGO, regions.server(TwoRegions.A).port(), "foreshard", Map.of())) {
            awaitStart(process);
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), lease.port())) {
                socket.getOutputStream().write(head.getBytes(UTF_8));
                socket.getOutputStream().write(body);
                assertEquals("HTTP/1.0 421", new String(socket.getInputStream().readNBytes(12), UTF_8));
            }
        }
    }

    @Test
    void aReceiverOfNewConnectionsFindsTheTenantOfItsOwnRequest() throws Exception {
        try (ChildProcess process =
                start(Framework.DJANGO, regions.server(TwoRegions.A).port(), "foreshard", Map.of("RECEIVER", "1"))) {
            awaitStart(process);
            assertEquals(
                    200, post("/without-queries", FOUND, "true", CUSTOMER, "1").statusCode());
            for (String tenant : List.of("2", "5")) {
                assertEquals(
                        tenant,
                        post("/tenant/" + tenant, FOUND, "true", CUSTOMER, tenant)
                                .body());
            }
            awaitNoHolds();
            assertEquals(2, linesWith(process, "the receiver runs"));
        }
    }

    /** A receiver may set the search path or the role that the application's sequence needs. */
    @Test
    void aReceiverOfNewConnectionsRunsWhenAnIdIsDrawn() throws Exception {
        try (ChildProcess process =
                start(Framework.DJANGO, regions.server(TwoRegions.A).port(), "foreshard", Map.of("RECEIVER", "1"))) {
            awaitStart(process);
            assertEquals(421, post("/users", NAMED, "false").statusCode());
            assertEquals(1, linesWith(process, "the receiver runs"));
        }
    }

    /** The request waits until the returned file is deleted, and then writes. */
    private Path sendToTheGate(String moment) {
        var _ = http.sendAsync(
                request("/gated/" + moment, FOUND, "true", CUSTOMER, "7"), HttpResponse.BodyHandlers.discarding());
        return awaitTheGate();
    }

    private Path awaitTheGate() {
        Path gate = folder.resolve("waiting");
        Await.atMost(TIMEOUT).until("the gate", () -> Files.exists(gate));
        return gate;
    }

    /** Every move begins its freeze with this call. A whole move would also wait seconds for a lull. */
    private void assertThatTheMoveIsRefused() {
        SQLException refusal =
                assertThrows(SQLException.class, () -> regions.run(TwoRegions.A, "SELECT foreshard_tables.drain('7')"));
        assertTrue(String.valueOf(refusal.getMessage()).contains("is held by a request"), refusal::toString);
    }

    private void awaitNoHolds() {
        Await.atMost(TIMEOUT)
                .until(
                        "the release",
                        () -> "0"
                                .equals(regions.run(
                                        TwoRegions.A, "SELECT count(*) FROM foreshard_tables.request_hold")));
    }

    @ParameterizedTest
    @CsvSource({
        "DJANGO, atomic, ATOMIC_REQUESTS",
        "RAILS, atomic, around_action",
        "EXPRESS, atomic, req.db.connect()",
        "DJANGO, lookups, look_ups",
        "RAILS, lookups, look_ups",
        "EXPRESS, lookups, lookUps"
    })
    void anUnknownOptionStopsTheStartWithTheRemedy(Framework framework, String option, String remedy) throws Exception {
        try (ChildProcess process = startWith(framework, "{\"" + option + "\": true}")) {
            Await.atMost(TIMEOUT).until("the end of the shop", () -> !process.isAlive());
            String log = Files.readString(process.log());
            assertTrue(
                    log.lines().anyMatch(line -> line.contains("no option \"" + option) && line.contains(remedy)), log);
        }
    }

    /** Otherwise a request of user 7 would hold tenant 7, and go to that tenant's home. */
    @ParameterizedTest
    @EnumSource(names = {"DJANGO", "RAILS"})
    void anotherModelThanTheUserNeedsItsOwnEntryOfTheSession(Framework framework) throws Exception {
        try (ChildProcess process = startWith(framework, "{\"model\": \"sessions.Session\"}")) {
            Await.atMost(TIMEOUT).until("the end of the shop", () -> !process.isAlive());
            String log = Files.readString(process.log());
            assertTrue(log.contains("needs \"session_key\""), log);
        }
    }

    /** An unknown option that is false asks for nothing. */
    @ParameterizedTest
    @EnumSource
    void namesSignsUpAndServesCustomersAtTheirHome(Framework framework) throws Exception {
        try (ChildProcess process = startWith(framework, "{\"atomic\": false}")) {
            awaitStart(process);
            assertThatValuesAreHandedToTheProxy();
            User user = signUp();
            // Express has no models whose creation a middleware could see.
            if (framework != Framework.EXPRESS) {
                var _ = post("/invite", user.routed());
                assertEquals("1", regions.run(TwoRegions.A, "SELECT count(*) FROM users"));
            }
            assertThatOnlyTheHomeServes(user);
        }
    }

    /** Django's form would store the name of a user who may live elsewhere. */
    @Test
    void aFieldIsAlsoLookedUpAsDjangoNormalizesIt() throws Exception {
        try (ChildProcess process = startWith(Framework.DJANGO, "{}")) {
            awaitStart(process);
            HttpRequest fullWidth = HttpRequest.newBuilder(request("/users", NAMED, "false"), (_, _) -> true)
                    .POST(HttpRequest.BodyPublishers.ofString("email=%EF%BD%86iona"))
                    .build();

            HttpResponse<String> question = http.send(fullWidth, HttpResponse.BodyHandlers.ofString());

            assertEquals("421 users.email,users.email %EF%BD%86iona,fiona", lookUp(question));
        }
    }

    private ChildProcess startWith(Framework framework, String options) throws Exception {
        return startWith(framework, Map.of("OPTIONS", options));
    }

    private User signUp() throws Exception {
        HttpResponse<String> question = post("/users", NAMED, "false");
        assertEquals("421 users.email ann%2B1%40example.org", lookUp(question));
        assertEquals("true", header(question, "Foreshard-Sign-Up"));
        String id = header(question, CUSTOMER);
        HttpResponse<String> created = post("/users", NAMED, "true", FOUND, "true", CUSTOMER, id);
        assertEquals(
                id + " ann+1@example.org",
                regions.run(TwoRegions.A, "SELECT string_agg(id || ' ' || email, ',') FROM users"));
        return new User(id, header(created, "Set-Cookie").split(";", 2)[0]);
    }

    private void assertThatValuesAreHandedToTheProxy() throws Exception {
        assertEquals(200, post("/", NAMED, "false").statusCode());
        assertEquals("421 users.token %C3%A4%20b", lookUp(post("/by/%C3%A4%20b", NAMED, "false")));
        assertEquals("421 users.token abc", lookUp(post("/", NAMED, "false", "Authorization", "Bearer abc")));
        assertEquals(200, post("/by/abc", NAMED, "true", FOUND, "false").statusCode());
        assertEquals(503, post("/by/abc", NAMED, "true").statusCode());
    }

    private void assertThatOnlyTheHomeServes(User user) throws Exception {
        assertEquals(user.id(), header(post("/visit", "Cookie", user.cookie(), NAMED, "false"), CUSTOMER));
        String[] routed = user.routed();
        assertEquals(200, post("/visit", routed).statusCode());
        assertEquals(
                200,
                post("/visit", "Cookie", user.cookie(), NAMED, "true").statusCode(),
                "a session needs no sidecar at its home");
        assertEquals(500, post("/visit/failed", routed).statusCode());
        awaitNoHolds();
        Move move = regions.move(user.id(), TwoRegions.B);
        assertEquals(Optional.empty(), move.copy().or(move::prepare));
        assertEquals(421, post("/visit", routed).statusCode());
        move.release();
        assertEquals(421, post("/visit", routed).statusCode());
        assertEquals("3", regions.run(TwoRegions.B, "SELECT visits FROM users"), "the failed visit stays too");
    }

    private static String lookUp(HttpResponse<String> answer) {
        return answer.statusCode() + " " + header(answer, "Foreshard-Look-Up") + " "
                + header(answer, "Foreshard-Value");
    }

    private static String header(HttpResponse<String> answer, String name) {
        return answer.headers().firstValue(name).orElse("");
    }
}
