package io.foreshard.stack.chaos;

import static io.foreshard.stack.chaos.RegionCustomers.MIX;
import static io.foreshard.stack.chaos.RegionCustomers.counter;
import static io.foreshard.stack.chaos.RegionCustomers.kept;
import static io.foreshard.stack.chaos.RegionCustomers.newItem;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.servers.HealthCheck;
import io.foreshard.servers.HealthChecks;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.chaos.TimedRequest.Outcome;
import io.foreshard.stack.shop.Shop;
import io.foreshard.stack.shop.ShopCustomer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import redis.clients.jedis.BuilderFactory;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** The game day's application in one region. It sends each request once, on a connection of its own, so that none waits behind another. Thread-safe. */
final class RegionClient {

    static final Duration TIMEOUT = Duration.ofMillis(SidecarConnection.ANSWER_MILLIS);

    /** A write may be answered before its customer's first home is in the sidecar's map. */
    private static final Duration MAP_LAG = Duration.ofSeconds(5);

    private static final ObjectMapper JSON = new ObjectMapper();

    private final RegionCustomers customers;
    private final History history;
    private final int port;
    private final int httpPort;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<RequestKind, Integer> sent = new ConcurrentHashMap<>();
    private final Set<ItemId> written = ConcurrentHashMap.newKeySet();
    private final Map<ItemId, Long> firstWrong = new ConcurrentHashMap<>();
    private final Map<Integer, ItemId> localSessions = new ConcurrentHashMap<>();

    RegionClient(LocalStack stack, RegionCustomers customers, History history) {
        this.customers = customers;
        this.history = history;
        this.port = stack.sidecarPort(customers.region());
        this.httpPort =
                stack.configuration().sidecar(customers.region()).orElseThrow().metricsPort();
    }

    Region region() {
        return customers.region();
    }

    RegionCustomers customers() {
        return customers;
    }

    int port() {
        return port;
    }

    HealthCheck readiness() {
        return HealthChecks.http(httpPort, "/ready");
    }

    /**
     * Returns the steps that create this region's data, by key. Each is repeated until it succeeds, and they may run in parallel.
     *
     * @param unseen how many requests of each unseen kind will be sent
     * @param bringHere gets each customer that has started in another region
     */
    Map<String, HealthCheck> creation(ForeshardDataSource shop, int unseen, Consumer<String> bringHere) {
        Map<String, HealthCheck> steps = new LinkedHashMap<>();
        Consumer<ItemId> key = item -> steps.put(item.key(), () -> createsAtHome(item, bringHere));
        Consumer<String> rows = id -> steps.put(Shop.item(id).key(), () -> signsUp(new ShopCustomer(id, shop)));
        for (int i = 0; i < MIX; i++) {
            key.accept(counter(customers.seen(i)));
            key.accept(customers.quiet(i));
            key.accept(kept(customers.quiet(i)));
            rows.accept(customers.seen(i));
            ItemId session = customers.session("old", i);
            steps.put(session.key(), () -> write(session) == Outcome.SERVED);
            int number = i;
            steps.put("local session " + number + " of " + region(), () -> createsLocalSession(number));
        }
        for (int i = 0; i < unseen; i++) {
            for (RequestKind kind :
                    List.of(RequestKind.UNSEEN_READ, RequestKind.UNSEEN_WRITE, RequestKind.UNSEEN_NEW_ITEM)) {
                key.accept(counter(customers.customer(kind.label(), i)));
            }
            rows.accept(customers.customer(RequestKind.UNSEEN_TABLE_HOME.label(), i));
        }
        return steps;
    }

    /** A sidecar that has just started may not find a first home in time. The customer then starts at its default partition, and no planner runs to move it. */
    private boolean createsAtHome(ItemId item, Consumer<String> bringHere) {
        if (write(item) != Outcome.SERVED) {
            return false;
        }
        Outcome home = homeByCommand(item);
        long now = System.nanoTime();
        if (home == Outcome.WRONG && now - firstWrong.computeIfAbsent(item, _ -> now) > MAP_LAG.toNanos()) {
            bringHere.accept(item.customerId());
        }
        return home == Outcome.SERVED;
    }

    private boolean createsLocalSession(int number) {
        ItemId session = chooseSession("old", number);
        localSessions.put(number, session);
        return write(session) == Outcome.SERVED;
    }

    /** Takes the first candidate if the sidecar names none, as the guide's recipes do. */
    private ItemId chooseSession(String group, int number) {
        List<ItemId> candidates = customers.sessionCandidates(group, number);
        String[] keys = candidates.stream().map(ItemId::key).toArray(String[]::new);
        try (Jedis sidecar = new Jedis("127.0.0.1", port, SidecarConnection.ANSWER_MILLIS)) {
            Object near = sidecar.sendCommand(() -> "FORESHARD.NEAR".getBytes(US_ASCII), keys);
            return near instanceof byte[] key ? ItemId.parse(new String(key, US_ASCII)) : candidates.get(0);
        } catch (JedisException unanswered) {
            return candidates.get(0);
        }
    }

    private boolean signsUp(ShopCustomer customer) {
        return customer.open(true).isPresent() && homeByCommand(customer.item()) == Outcome.SERVED;
    }

    /** Sends the next request of this kind, and waits for its outcome. */
    Outcome send(RequestKind kind, RegionalOutage outage) {
        int number = sent.merge(kind, 1, Integer::sum) - 1;
        String customer = kind.isUnseen() || kind == RequestKind.NEW_CUSTOMER
                ? customers.customer(kind.label(), number)
                : customers.seen(number);
        return switch (kind) {
            case SEEN_READ, UNSEEN_READ ->
                number % 2 == 0 ? readBounded(counter(customer)) : readStrict(counter(customer));
            case SEEN_WRITE, UNSEEN_WRITE, NEW_CUSTOMER -> write(counter(customer));
            case SEEN_NEW_ITEM, UNSEEN_NEW_ITEM -> write(newItem(customer, number));
            case SEEN_TABLE_HOME, UNSEEN_TABLE_HOME ->
                number % 2 == 0 ? homeByCommand(Shop.item(customer)) : homeByHttp(Shop.item(customer));
            case SESSION -> readStrict(customers.session("old", number % MIX));
            case NEW_SESSION -> write(customers.session("new", number));
            case LOCAL_SESSION -> readStrict(Objects.requireNonNull(localSessions.get(number % MIX)));
            case NEW_LOCAL_SESSION -> write(chooseSession("new", number));
            case COPY_OF_LOST_HOME -> readBounded(lostKey(outage, number));
            case STALE_IF_ERROR -> readBounded(kept(lostKey(outage, number)));
            case DISTANT_CHANGING_KEY -> readBounded(distantKey(number));
            case OWN_CONNECTION, SHARED_CONNECTION -> throw new IllegalArgumentException(kind + " needs a pipeline");
        };
    }

    ItemId lostKey(RegionalOutage outage, int number) {
        List<Region> lost = outage.lostFrom(region());
        return customers.in(lost.get(number % lost.size())).quiet(number);
    }

    private ItemId distantKey(int number) {
        List<Region> others = RegionalOutage.REGIONS.stream()
                .filter(other -> !other.equals(region()))
                .toList();
        return customers.in(others.get(number % others.size())).changing(number);
    }

    /** Reads every quiet key, so that the pipelines of the next outage compare keys that the sidecar has seen. */
    boolean reachesAllHomes() {
        return RegionalOutage.REGIONS.stream()
                .flatMap(home -> IntStream.range(0, MIX / 2).mapToObj(customers.in(home)::quiet))
                .allMatch(key -> readStrict(key) == Outcome.SERVED);
    }

    /** Returns a step for each key that this client has tried to write, which puts the key's value into the map. */
    Map<String, HealthCheck> readingBack(Map<String, String> stored) {
        return written.stream().collect(Collectors.toMap(ItemId::key, item -> () -> {
            try (SidecarConnection connection = strictConnection()) {
                connection.readWhole(item).ifPresent(value -> stored.put(item.key(), value));
                return stored.containsKey(item.key());
            }
        }));
    }

    private Outcome write(ItemId item) {
        written.add(item);
        try (SidecarConnection connection = strictConnection()) {
            return outcomeOf(connection.increment(item));
        }
    }

    private Outcome readStrict(ItemId item) {
        try (SidecarConnection connection = strictConnection()) {
            return outcomeOf(connection.read(item));
        }
    }

    private Outcome readBounded(ItemId item) {
        try (SidecarConnection connection =
                new SidecarConnection(region().name(), port, /* strict= */ false, history)) {
            return outcomeOf(connection.read(item));
        }
    }

    private SidecarConnection strictConnection() {
        return new SidecarConnection(region().name(), port, /* strict= */ true, history);
    }

    private static Outcome outcomeOf(Optional<Value> answer) {
        return answer.map(value -> Outcome.ofAnswer(value.version() > 0)).orElse(Outcome.FAILED);
    }

    private Outcome homeByCommand(ItemId item) {
        try (Jedis sidecar = new Jedis("127.0.0.1", port, SidecarConnection.ANSWER_MILLIS)) {
            Object home = sidecar.sendCommand(() -> "FORESHARD.HOME".getBytes(US_ASCII), item.key());
            return Outcome.ofAnswer(region().name()
                    .equals(BuilderFactory.ENCODED_OBJECT_MAP.build(home).get("region")));
        } catch (JedisException unanswered) {
            return Outcome.FAILED;
        }
    }

    private Outcome homeByHttp(ItemId item) {
        URI page = URI.create("http://127.0.0.1:" + httpPort + "/v1/home/" + item.key());
        try {
            HttpResponse<String> answer = http.send(
                    HttpRequest.newBuilder(page).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() != 200) {
                return Outcome.FAILED;
            }
            String home = JSON.readTree(answer.body()).path("region").asText();
            return Outcome.ofAnswer(home.equals(region().name()));
        } catch (IOException unanswered) {
            return Outcome.FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Outcome.FAILED;
        }
    }
}
