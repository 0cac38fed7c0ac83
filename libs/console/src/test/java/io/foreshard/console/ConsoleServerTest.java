package io.foreshard.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.configuration.document.ConfigurationDocument;
import io.foreshard.core.Region;
import io.foreshard.runtime.FailedLogins;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends a real server the requests that it answers without a deployment: its pages, and all that it refuses. {@code ConsoleIT} has the rest. */
class ConsoleServerTest {

    private static final String OPERATOR = "Authorization: Bearer token-of-an-operator";
    private static final String VIEWER = "Authorization: Bearer token-of-a-viewer";
    private static final String JSON = "Content-Type: application/json";
    private static final String PAUSE = "{\"by\": \"ana\", \"reason\": \"a test\"}";

    /** Stands for Kafka, etcd and the store, and never answers. */
    private static ServerSocket silent;

    private static ConsoleServer open;
    private static ConsoleServer withTokens;

    private record Answer(int status, String head, String body) {

        JsonNode json() throws IOException {
            return new ObjectMapper().readTree(body);
        }
    }

    @BeforeAll
    static void start() throws IOException {
        silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        open = start(document(), "executor-1");
        withTokens = start(
                document()
                        .set("console.hostNames", List.of("console.example.org"))
                        .set("console.users.ana.token", "token-of-an-operator")
                        .set("console.users.ana.role", "operator")
                        .set("console.users.ben.token", "token-of-a-viewer"),
                "executor-2");
    }

    @AfterAll
    static void stop() throws IOException {
        open.close();
        withTokens.close();
        silent.close();
    }

    @Test
    void everyFileOfTheConsoleIsServedWithoutATokenAndUnderTheSecurityPolicy() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/main/resources/io/foreshard/console"))) {
            for (Path file : files.toList()) {
                Answer page =
                        get(withTokens, "/" + file.getFileName().toString().replace("index.html", ""));
                assertEquals(Files.readString(file), page.body(), file::toString);
                assertTrue(page.head().contains("default-src 'none'; script-src 'self';"), page.head());
                assertTrue(page.head().contains("frame-ancestors 'none'"), page.head());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/Pages.class", "/../configuration/Secret.class", "/api/v1/", "/api/v1/erase"})
    void nothingElseIsServed(String path) throws IOException {
        assertEquals(404, get(open, path).status());
    }

    @Test
    void theTokenNamesTheUserAndTheRole() throws IOException {
        JsonNode viewer = get(withTokens, "/api/v1/session", VIEWER).json();
        assertEquals(
                "ben VIEWER",
                viewer.path("user").asText() + " " + viewer.path("role").asText());
        JsonNode anybody = get(open, "/api/v1/session").json();
        assertTrue(anybody.path("user").isNull());
        assertEquals("OPERATOR", anybody.path("role").asText());
    }

    @Test
    void everyRouteNeedsAKnownTokenAndEveryActionAnOperator() throws IOException {
        JsonNode paths = get(withTokens, "/openapi.json").json().path("paths");
        assertEquals(6, paths.findValues("post").size());
        for (Map.Entry<String, JsonNode> route : paths.properties()) {
            String line = (route.getValue().has("post") ? "POST " : "GET ") + route.getKey();
            assertEquals(401, send(withTokens, line, PAUSE, JSON).status(), line);
            assertEquals(
                    401, send(withTokens, line, PAUSE, JSON, OPERATOR + "x").status(), line);
            if (route.getValue().has("post")) {
                assertEquals(403, send(withTokens, line, PAUSE, JSON, VIEWER).status(), line);
                assertEquals(405, get(withTokens, route.getKey(), OPERATOR).status(), line);
            }
        }
    }

    @Test
    void aTokenInAFileCanBeReplacedWhileTheServerRuns(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("token"), "token-of-a-viewer\n");
        try (ConsoleServer server = start(document().set("console.users.ben.tokenFile", file.toString()), "e")) {
            assertEquals(200, get(server, "/api/v1/session", VIEWER).status());
            Files.writeString(file, "the-next-token-of-ben\n");
            assertEquals(401, get(server, "/api/v1/session", VIEWER).status());
            assertEquals(
                    200,
                    get(server, "/api/v1/session", "Authorization: Bearer the-next-token-of-ben")
                            .status());
        }
    }

    @Test
    void aMissingOrInvalidFileAdmitsNobody(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("token"), "token-of-a-viewer");
        ConfigurationDocument document = document()
                .set("console.users.ben.tokenFile", file.toString())
                .set("console.users.ana.token", "token-of-an-operator");
        try (ConsoleServer server = start(document, "e")) {
            for (String content : List.of("", "short", "token-of-an-operator")) {
                Files.writeString(file, content);
                assertEquals(401, get(server, "/api/v1/session", VIEWER).status(), content);
                assertEquals(
                        401,
                        get(server, "/api/v1/session", "Authorization: Bearer " + content)
                                .status(),
                        content);
            }
            Files.writeString(file, "the-next-token-of-ben");
            String next = "Authorization: Bearer the-next-token-of-ben";
            assertEquals(200, get(server, "/api/v1/session", next).status());
            Files.delete(file);
            assertEquals(401, get(server, "/api/v1/session", VIEWER).status());
            assertEquals(401, get(server, "/api/v1/session", next).status());
            assertEquals(200, get(server, "/api/v1/session", OPERATOR).status());
        }
    }

    @Test
    void wrongTokensWaitAndLockNobodyOut() throws IOException {
        try (ConsoleServer server = start(document().set("console.users.ben.token", "token-of-a-viewer"), "e")) {
            assertEquals(200, get(server, "/api/v1/session", VIEWER).status());
            for (int i = 0; i < 12; i++) {
                long began = System.nanoTime();
                assertEquals(401, get(server, "/api/v1/session", VIEWER + i).status());
                assertTrue(System.nanoTime() - began >= FailedLogins.PAUSE.toNanos());
            }
            assertEquals(200, get(server, "/api/v1/session", VIEWER).status());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"X-Forwarded-For: 192.0.2.1", "x-real-ip: 192.0.2.1", "Forwarded: for=a", "Via: 1.1 a"})
    void withoutTokensAVisitorBehindAProxyOnlyReads(String header) throws IOException {
        assertEquals(
                "VIEWER",
                get(open, "/api/v1/session", header).json().path("role").asText());
        Answer refused = send(open, "POST /api/v1/pause", PAUSE, JSON, header);
        assertEquals(403, refused.status());
        assertTrue(refused.body().contains("console.roleBehindProxy"), refused.body());
    }

    @Test
    void aPlainProxyIsRecognizedByItsProtocolAndCanBeTrusted() throws IOException {
        String line = "GET /api/v1/session HTTP/1.0";
        assertEquals("VIEWER", send(open, line, "").json().path("role").asText());
        try (ConsoleServer server = start(document().set("console.roleBehindProxy", "operator"), "e")) {
            assertEquals("OPERATOR", send(server, line, "").json().path("role").asText());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:9000, 200, 200",
        "127.0.0.1, 200, 200",
        "[::1]:8470, 200, 200",
        "Console.Example.org:443, 421, 200",
        "other.example.org, 421, 421",
        "127.0.0.1.example.org, 421, 421",
        "localhost.example.org, 421, 421"
    })
    void onlyHostNamesThatNoOtherSiteControlsAreAnswered(String host, int ifNotConfigured, int ifConfigured)
            throws IOException {
        assertEquals(
                ifNotConfigured, get(open, "/api/v1/session", "Host: " + host).status());
        assertEquals(
                ifConfigured,
                get(withTokens, "/api/v1/session", "Host: " + host, VIEWER).status());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Origin: https://other.example.org",
                "Origin: http://127.0.0.1:3000",
                "Origin: null",
                "Sec-Fetch-Site: cross-site",
                "Sec-Fetch-Site: same-site"
            })
    void anotherPageCanNeitherActNorRead(String header) throws IOException {
        assertEquals(403, send(open, "POST /api/v1/pause", PAUSE, JSON, header).status());
        assertEquals(403, get(open, "/api/v1/session", header).status());
        assertFalse(send(open, "OPTIONS /api/v1/pause", "", header).head().contains("Access-Control"));
    }

    @Test
    void whatAFormCanSendIsNoAction() throws IOException {
        assertEquals(
                415,
                send(open, "POST /api/v1/pause", PAUSE, "Content-Type: text/plain")
                        .status());
        assertEquals(415, send(open, "POST /api/v1/pause", PAUSE).status());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            POST /api/v1/pause | {"by": "ana"} | 'reason' is missing
            POST /api/v1/pause | {"by": "ana", "reason": " "} | 'reason' is empty
            POST /api/v1/pause | {"reason": "r"} | 'by' is missing
            POST /api/v1/pause | {"by": "ana", "reason": "r", "regoin": "eu-west"} | unknown parameter 'regoin'
            POST /api/v1/pause | {"by": "ana", "reason": "r", "region": ""} | 'region' is empty
            POST /api/v1/pause | {"by": "ana", "reason": "r", "region": null} | 'region' must be text
            POST /api/v1/pause | {"by": "ana", "reason": "r", "region": "mars"} | mars is not in the configuration
            POST /api/v1/pause | {"by": "ana", "reason": "r", "name": "a/b"} | the name of a pause must have
            POST /api/v1/resume | {"by": "ana", "reason": "r", "name": ""} | 'name' is empty
            POST /api/v1/resume | {"by": "ana", "reason": "r", "name": "a", "region": "eu-west"} | leave out 'region'
            POST /api/v1/pause?region=eu-west | {"by": "ana", "reason": "r"} | not in the query
            POST /api/v1/pause | {"by": "ana", "by": "ben", "reason": "r"} | names each parameter once
            POST /api/v1/pause | `` | must be a JSON object
            POST /api/v1/hold | {"by": "ana", "reason": "r", "customer": "a:b", "item": "c"} | contains a colon
            GET /api/v1/explain | `` | 'customer' is missing
            GET /api/v1/explain?customer=a&customer=b | `` | given twice
            GET /api/v1/history?since=lately | `` | since 'lately'
            GET /api/v1/history?since=1h&until=2h | `` | before it begins
            GET /api/v1/history?since=today&until=yesterday | `` | before it begins
            GET /api/v1/history?since=2026-03-02&until=2026-03-01 | `` | ends at 2026-03-01T00:00:00Z
            GET /api/v1/history?customer=a:b&item=c | `` | contains a colon
            GET /api/v1/history?limit=1001 | `` | expected 1 to 1000
            GET /api/v1/history?item=cart | `` | needs the parameter 'customer'
            """)
    void wrongInputIsRefusedWithTheReason(String line, String body, String reason) throws IOException {
        Answer answer = send(open, line, body, JSON);
        assertEquals(400, answer.status(), answer.body());
        assertTrue(answer.json().path("error").asText().contains(reason), answer.body());
    }

    @Test
    void aLargeBodyIsRefused() throws IOException {
        assertEquals(
                413,
                send(open, "POST /api/v1/pause", " ".repeat(100_000) + PAUSE, JSON)
                        .status());
    }

    @Test
    void theSecondExecutorOnAHostTakesTheAddressOverWhenTheFirstEnds() throws Exception {
        ConsoleServer first = start(document(), "first");
        try (ConsoleServer second =
                start(document().set("console.port", first.port().join()), "second")) {
            try (first) {
                assertThrows(TimeoutException.class, () -> second.port().get(1, TimeUnit.SECONDS));
                assertEquals(
                        "first",
                        get(first, "/api/v1/session").json().path("executor").asText());
            }
            assertEquals(first.port().join(), second.port().join());
            assertEquals(
                    "second",
                    get(second, "/api/v1/session").json().path("executor").asText());
        }
    }

    @Test
    void theOpenApiDocumentDescribesTheRecords() throws IOException {
        JsonNode document = get(open, "/openapi.json").json();
        document.findValuesAsText("$ref")
                .forEach(reference ->
                        assertTrue(document.at(reference.substring(1)).isObject(), reference));
        JsonNode control = document.at("/components/schemas/Control/properties");
        assertEquals("{\"type\":\"string\"}", control.path("subject").toString());
        assertEquals(
                "{\"oneOf\":[{\"type\":\"string\",\"format\":\"date-time\"},{\"type\":\"null\"}]}",
                control.path("since").toString());
    }

    private static ConfigurationDocument document() {
        String address = "127.0.0.1:" + silent.getLocalPort();
        return ConfigurationDocument.empty(Path.of("."))
                .set("regions", List.of("eu-west"))
                .set("partitions.eu-1.region", "eu-west")
                .set("partitions.eu-1.kind", "redis")
                .set("partitions.eu-1.host", "127.0.0.1")
                .set("partitions.eu-1.port", silent.getLocalPort())
                .set("kafka.bootstrapServers", List.of(address))
                .set("etcd.endpoints", List.of(address))
                .set("console.port", 0);
    }

    private static ConsoleServer start(ConfigurationDocument document, String executor) {
        return ConsoleServer.start(document.toConfiguration(Map.of()), executor, new Region("eu-west"));
    }

    private static Answer get(ConsoleServer server, String path, String... headers) throws IOException {
        return send(server, "GET " + path, "", headers);
    }

    /** Writes the request itself, because Java's HTTP client does not let its caller set the host. */
    private static Answer send(ConsoleServer server, String line, String body, String... headers) throws IOException {
        int port = server.port().join();
        StringBuilder request =
                new StringBuilder(line + (line.endsWith(" HTTP/1.0") ? "" : " HTTP/1.1") + "\r\nConnection: close\r\n");
        if (Stream.of(headers).noneMatch(header -> header.startsWith("Host:"))) {
            request.append("Host: 127.0.0.1:").append(port).append("\r\n");
        }
        Stream.of(headers).forEach(header -> request.append(header).append("\r\n"));
        request.append("Content-Length: ")
                .append(body.length())
                .append("\r\n\r\n")
                .append(body);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(request.toString().getBytes(UTF_8));
            String[] answer = new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
            return new Answer(Integer.parseInt(answer[0].substring(9, 12)), answer[0], answer[1]);
        }
    }
}
