package io.foreshard.stack.firstuse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.core.Region;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.Await;
import io.foreshard.servers.ChildProcess;
import io.foreshard.servers.PortLease;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.ComponentRecord;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.RegionDistances;
import io.foreshard.stack.Release;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.TopicTail;
import io.foreshard.stack.proxy.LatencyProxy;
import io.foreshard.stack.proxy.LinkSpec;
import io.foreshard.stack.proxy.LinkState;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The Python shop of {@code examples/forwarding} behind a real nginx in each of two regions, with the shipped defaults and the stack's distances. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ForwardingIT {

    private static final Region US = new Region("us-east");
    private static final Region EU = new Region("eu-west");
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<AccessEvent> logged = new CopyOnWriteArrayList<>();

    private TemporaryFolder folder;
    private LocalStack stack;
    private ForwardingRegion us;
    private ForwardingRegion eu;

    /** A customer who keeps its own record of the requests that it has sent, and of the purchases that were confirmed. */
    private final class Customer {
        final String id;
        final Map<String, Long> requests = new ConcurrentHashMap<>();
        final List<String> bought = new CopyOnWriteArrayList<>();
        private final AtomicInteger articles = new AtomicInteger();

        /** The planner never moves a customer of the control group. */
        Customer(String name, boolean inControlGroup) {
            id = Stream.iterate(0, n -> n + 1)
                    .map(n -> name + n)
                    .filter(each -> stack.configuration().controlGroup().contains(each) == inControlGroup)
                    .findFirst()
                    .orElseThrow();
        }

        HttpResponse<String> send(ForwardingRegion at, String method, String path, String form, String... headers)
                throws Exception {
            HttpRequest.Builder request = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + at.port() + "/customers/" + id + path))
                    .method(method, HttpRequest.BodyPublishers.ofString(form))
                    .header("Content-Type", "application/x-www-form-urlencoded")
                    .timeout(TIMEOUT);
            if (headers.length > 0) {
                request.headers(headers);
            }
            requests.merge(at.region() + (method.equals("GET") ? " READ" : " WRITE"), 1L, Long::sum);
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }

        /** These three fail the test unless the page succeeds, and return the region that has served it. */
        Region signUp(ForwardingRegion at) throws Exception {
            return servedIn(201, send(at, "PUT", "", ""));
        }

        Region look(ForwardingRegion at, String... headers) throws Exception {
            return servedIn(200, send(at, "GET", "", "", headers));
        }

        Region buy(ForwardingRegion at, int padding) throws Exception {
            String article = "article" + articles.incrementAndGet();
            String form = "note=" + "x".repeat(padding) + "&cents=100&article=" + article;
            Region served = servedIn(201, send(at, "POST", "/purchases", form));
            bought.add(article);
            return served;
        }

        void assertEveryPurchaseIsStoredOnce() throws Exception {
            Region home = look(us);
            assertEquals(home, look(eu));
            assertEquals(
                    bought.stream().sorted().toList(),
                    sql(home, "SELECT article FROM purchases WHERE customer_id = '" + id + "'").stream()
                            .sorted()
                            .toList());
            assertEquals(
                    List.of(Integer.toString(100 * bought.size())),
                    sql(home, "SELECT spent FROM customers WHERE id = '" + id + "'"));
        }

        /** A sidecar logs a customer's accesses in order, so a last read in each region shows that no further one is on its way. */
        void assertEveryRequestIsLoggedOnceWhereItArrived() throws Exception {
            look(us);
            look(eu);
            long sent = requests.values().stream().mapToLong(Long::longValue).sum();
            await("the accesses of " + id, () -> accessesOf(id).count() >= sent);
            assertEquals(requests, countedAccessesOf(id));
        }
    }

    @BeforeAll
    void start() throws Exception {
        folder = open(TemporaryFolder.create("forwarding-it"));
        StackOptions options = StackOptions.defaults(folder.resolve("run")).with(changed -> {
            changed.regions = List.of(US, EU);
            changed.roundTrips = RegionDistances.between(changed.regions, Map.of());
            changed.settings.put("controlGroup.share", "0.05");
            changed.settings.put("tables.shop.key", "customer_id");
            changed.settings.put("tables.shop.tables", "customers(id), purchases");
        });
        stack = open(LocalStack.start(options, Progress.SILENT));
        for (Region region : List.of(US, EU)) {
            sql(region, Files.readString(ForwardingRegion.EXAMPLE.resolve("schema.sql")));
        }
        foreshard("tables", "install", "shop");
        foreshard("adopt", "shop", "--partition", "us-east-1");
        open(new TopicTail<>(stack.configuration(), Topic.ACCESS_LOGS, AccessEvent.class, logged::add));

        double roundTrip = stack.configuration().toTopology().roundTripMillis(US, EU);
        LinkSpec toUs = new LinkSpec("eu>us", EU.name(), US.name(), freePort(), freePort(), roundTrip);
        LinkSpec toEu = new LinkSpec("us>eu", US.name(), EU.name(), freePort(), freePort(), roundTrip);
        open(new LatencyProxy(List.of(toUs, toEu)));
        us = startRegion(
                new ForwardingRegion.Place(US, freePort(), toUs.targetPort(), EU, toEu.listenPort()),
                forwardingPort(US));
        eu = startRegion(
                new ForwardingRegion.Place(EU, freePort(), toEu.targetPort(), US, toUs.listenPort()),
                forwardingPort(EU));

        // Executors refuse moves in the first seconds after the adoption, and the jobs are still starting.
        Customer first = new Customer("first", false);
        first.signUp(us);
        await("the first move", () -> first.look(eu).equals(EU));
    }

    @AfterAll
    void stop() throws Exception {
        threads.shutdownNow();
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void customersAreMovedByTheirOwnRequestsAndNoPurchaseIsLostOrDoubled() throws Exception {
        List<Callable<Customer>> travellers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Customer customer = new Customer("traveller" + i + "x", false);
            ForwardingRegion from = i % 2 == 0 ? us : eu;
            ForwardingRegion to = i % 2 == 0 ? eu : us;
            travellers.add(() -> travel(customer, from, to));
        }
        for (Future<Customer> traveller : threads.invokeAll(travellers)) {
            Customer customer = traveller.get();
            customer.assertEveryPurchaseIsStoredOnce();
            customer.assertEveryRequestIsLoggedOnceWhereItArrived();
            System.out.println(customer.id + " made " + customer.bought.size() + " purchases; repeated: "
                    + Stream.concat(
                                    us.lines("arrived.log", customer.id).stream(),
                                    eu.lines("arrived.log", customer.id).stream())
                            .filter(line -> !line.contains(" attempts=1 "))
                            .toList());
        }
    }

    /** Signs up in one region, and then shops from two devices in the other until its rows are there. */
    private Customer travel(Customer customer, ForwardingRegion from, ForwardingRegion to) throws Exception {
        await("the sign-up of " + customer.id, () -> customer.signUp(from).equals(from.region()));
        assertEquals(from.region(), customer.buy(to, 0));
        Callable<Region> device = () -> {
            await("the move of " + customer.id, () -> customer.buy(to, 0).equals(to.region()));
            return customer.look(to);
        };
        for (Future<Region> last : threads.invokeAll(List.of(device, device))) {
            assertEquals(to.region(), last.get());
        }
        return customer;
    }

    /** With the ways to the distant database and to etcd cut, the way between the proxies is the only one that a page can wait for. */
    @Test
    @Tag("release")
    void aRemotePageCrossesOnceOnAConnectionThatIsOpenAlready() throws Exception {
        Customer customer = new Customer("remote", true);
        customer.signUp(us);
        customer.look(eu);
        stack.proxy().setState("eu-west>us-east-1", LinkState.CUT);
        stack.proxy().setState("eu-west>etcd", LinkState.CUT);
        try {
            for (int i = 0; i < 3; i++) {
                assertEquals(US, customer.look(eu));
                assertEquals(US, customer.buy(eu, 0));
            }
        } finally {
            stack.proxy().openAll();
        }
        await("nginx's log", () -> eu.lines("arrived.log", customer.id).size() == 7);
        await("nginx's log", () -> us.lines("forwarded.log", customer.id).size() >= 7);
        List<String> crossings = us.lines("forwarded.log", customer.id);
        assertEquals(7, crossings.size(), crossings::toString);
        assertEquals(
                1,
                crossings.stream()
                        .map(line -> line.replaceFirst(".* connection=", ""))
                        .distinct()
                        .count(),
                crossings::toString);
        System.out.println("remote pages: " + eu.lines("arrived.log", customer.id));
    }

    @Test
    void aRefusedPurchaseIsSentAgainWithItsBodyButNotForEver() throws Exception {
        Customer customer = new Customer("refused", true);
        customer.signUp(us);
        String owner = "foreshard_tables.owner";
        sql(
                US,
                "INSERT INTO " + owner + " (table_group, customer) VALUES ('shop', '" + customer.id
                        + "') ON CONFLICT DO NOTHING");
        String ofCustomer = " WHERE customer = '" + customer.id + "'";
        String role = sql(US, "SELECT role FROM " + owner + ofCustomer).get(0);
        sql(US, "UPDATE " + owner + " SET role = 'FROZEN'" + ofCustomer);

        HttpResponse<String> given = customer.send(eu, "POST", "/purchases", "article=never&cents=1");
        assertEquals(503, given.statusCode());
        await("nginx's log", () -> us.lines("forwarded.log", customer.id).size() >= 9);
        assertEquals(9, us.lines("forwarded.log", customer.id).size());

        // nginx keeps a body of this size in a file.
        Future<Region> purchase = threads.submit(() -> customer.buy(eu, 200_000));
        await("two refusals", () -> us.lines("forwarded.log", customer.id).size() >= 11);
        sql(US, "UPDATE " + owner + " SET role = '" + role + "'" + ofCustomer);
        assertEquals(US, purchase.get());
        customer.assertEveryPurchaseIsStoredOnce();
        customer.assertEveryRequestIsLoggedOnceWhereItArrived();
    }

    @Test
    @Tag("release")
    void theHeadersOfAClientChangeNeitherTheWayNorTheLog() throws Exception {
        Customer customer = new Customer("forger", true);
        customer.signUp(us);
        String[] forged = Stream.of(
                        "Customer somebody",
                        "Attempt 2",
                        "Method POST",
                        "Sign-Up true",
                        "Region eu-west",
                        "Partition eu-west-1")
                .flatMap(header -> Stream.of(("Foreshard-" + header).split(" ", 2)))
                .toArray(String[]::new);
        assertEquals(US, customer.look(eu, forged));
        assertEquals(US, customer.look(us, forged));
        customer.assertEveryRequestIsLoggedOnceWhereItArrived();
        assertEquals(Map.of(), countedAccessesOf("somebody"));
    }

    @Test
    @Tag("release")
    void withoutASidecarARegionServesItsOwnCustomersOnly() throws Exception {
        Customer customer = new Customer("alone", true);
        customer.signUp(us);
        int nobody = freePort();
        ForwardingRegion home = startRegion(new ForwardingRegion.Place(US, freePort(), freePort(), EU, nobody), nobody);
        ForwardingRegion away = startRegion(new ForwardingRegion.Place(EU, freePort(), freePort(), US, nobody), nobody);
        assertEquals(US, customer.buy(home, 0));
        assertEquals(
                503,
                customer.send(away, "POST", "/purchases", "article=never&cents=1")
                        .statusCode());
        customer.assertEveryPurchaseIsStoredOnce();
    }

    @Test
    @Tag("release")
    void theDocumentedLoopFindsTheHomeAndReportsItsAccess() throws Exception {
        Customer customer = new Customer("job", true);
        customer.signUp(us);
        String page = Files.readString(Release.CURRENT.project().resolve("docs/guides/applications.md"));
        String loop = page.split("```python\n", 2)[1].split("```", 2)[0];
        Path job = Files.writeString(
                folder.resolve("job.py"),
                loop
                        + "transaction('%1$s', lambda db: db.execute(\"UPDATE customers SET spent = 5 WHERE id = '%1$s'\"))"
                                .formatted(customer.id));
        ComponentRecord store = store(US);
        ChildProcess.run(
                ChildProcess.Spec.of(
                                "job",
                                List.of(
                                        Programs.require("/usr/bin/python3", "python3")
                                                .toString(),
                                        job.toString()),
                                folder.resolve("."),
                                folder.resolve("job.log"))
                        .withEnvironment(Map.of(
                                "SIDECAR",
                                "127.0.0.1:" + forwardingPort(EU),
                                "PGUSER",
                                store.user(),
                                "PGPASSWORD",
                                store.password(),
                                "no_proxy",
                                "*")),
                TIMEOUT);
        assertEquals(List.of("5"), sql(US, "SELECT spent FROM customers WHERE id = '" + customer.id + "'"));
        customer.requests.put(EU + " WRITE", 1L);
        customer.assertEveryRequestIsLoggedOnceWhereItArrived();
    }

    private Stream<AccessEvent> accessesOf(String customer) {
        return logged.stream().filter(access -> access.getCustomerId().equals(customer));
    }

    private Map<String, Long> countedAccessesOf(String customer) {
        return accessesOf(customer)
                .collect(Collectors.groupingBy(
                        access -> access.getRegion() + " " + access.getOperation(), Collectors.counting()));
    }

    private static Region servedIn(int status, HttpResponse<String> response) throws Exception {
        assertEquals(status, response.statusCode(), () -> response.request() + ": " + response.body());
        JsonNode page = JSON.readTree(response.body());
        return new Region(page.get("servedIn").asText());
    }

    private ForwardingRegion startRegion(ForwardingRegion.Place place, int sidecarPort) throws Exception {
        ComponentRecord store = store(place.region());
        String url = "postgresql://%s:%s@127.0.0.1:%d/%s"
                .formatted(store.user(), store.password(), store.port(), store.database());
        return open(ForwardingRegion.start(place, sidecarPort, url, folder.resolve("shop-" + place.port())));
    }

    private int forwardingPort(Region region) {
        return Objects.requireNonNull(
                stack.component("sidecar " + region).describe().ports().get("forwarding"));
    }

    private ComponentRecord store(Region region) {
        return stack.component("store " + region + "-1").describe();
    }

    /** Returns the first column, if the statement has a result. */
    private List<String> sql(Region region, String text) throws SQLException {
        ComponentRecord store = store(region);
        String url = "jdbc:postgresql://127.0.0.1:" + store.port() + "/" + store.database();
        List<String> values = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url, store.user(), store.password());
                Statement statement = connection.createStatement()) {
            if (statement.execute(text)) {
                try (ResultSet rows = statement.getResultSet()) {
                    while (rows.next()) {
                        values.add(rows.getString(1));
                    }
                }
            }
        }
        return values;
    }

    private void foreshard(String... words) {
        Programs.Result result = Release.CURRENT.foreshard(stack.configurationFile(), words);
        assertEquals(0, result.exitCode(), result.output());
    }

    private int freePort() {
        return open(PortLease.take()).port();
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        Await.atMost(TIMEOUT).everyMillis(100).until(what, condition);
    }
}
