package io.foreshard.stack.firstuse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.foreshard.configuration.ConfigurationLoader;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.ControlGroup;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.operations.ledger.LedgerTotals;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.LedgerEntry;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.servers.Await;
import io.foreshard.servers.Programs;
import io.foreshard.servers.TemporaryFolder;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.Release;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.TopicTail;
import io.foreshard.stack.soak.ShortLivedKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.SetParams;

/**
 * The product's main job, on the stack of {@code scripts/stack up} with the shipped defaults: an ordinary log gets in, and a busy customer moves. The tests
 * share the stack, so each has customers of its own and breaks nothing.
 *
 * <p>The start is the whole loop: it fails unless the analyzer, the planner and an executor move an item because of its log. The tests that assert a time or a
 * measured share are in the release tier.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RealTrafficIT {

    private static final Region HOME = new Region("us-east");
    private static final Region FAR = new Region("eu-west");
    private static final String COUNTER = "alice:visits";
    private static final int CLIENT_TIMEOUT_MILLIS = 120_000;
    private static final Duration PROMISED = Duration.ofMinutes(1);

    /** The first move also waits for jobs, consumers and connections that are still starting. */
    private static final Duration AT_START = Duration.ofMinutes(4);

    private static final Duration BATCH = Duration.ofSeconds(10);

    private TemporaryFolder folder;
    private LocalStack stack;
    private DirectStores stores;
    private KafkaProducer<String, String> producer;
    private long acknowledged;

    private interface Request {
        void send() throws ExecutionException, InterruptedException;
    }

    @BeforeAll
    void start() throws Exception {
        folder = TemporaryFolder.create("real-traffic-it");
        Path mapping = ShippingRegion.EXAMPLE.resolve("mapping.yaml");
        StackOptions options = StackOptions.defaults(folder.resolve("run")).with(changed -> {
            changed.accessLogs = ConfigurationLoader.loadPolicy(mapping).accessLogs();
            changed.settings.put("controlGroup.share", "0.05");
            changed.settings.put("sidecar.boundedKeys", "twin-*:cart");
        });
        stack = LocalStack.start(options, Progress.SILENT);
        stores = DirectStores.open(stack.configuration());
        producer = new KafkaProducer<>(
                Map.<String, Object>copyOf(stack.configuration().kafka().clientProperties(HOME)),
                new StringSerializer(),
                new StringSerializer());
        ItemId first = createAtHome("warm-up");
        repeatUntilMoved(first, Duration.ofSeconds(1), AT_START, () -> sendJson(first));
    }

    @AfterAll
    void stop() {
        producer.close();
        stores.close();
        stack.close();
        folder.close();
    }

    @Test
    @Tag("essential")
    @SuppressWarnings("try") // the tail only has to be open
    void anItemMovesWithoutLosingAWriteAndItsAccessesAreAnalyzed() throws Exception {
        Set<String> analyzed = ConcurrentHashMap.newKeySet();
        Set<String> reached = ConcurrentHashMap.newKeySet();
        try (Jedis america = connect(HOME);
                Jedis europe = connect(FAR);
                var events =
                        new TopicTail<>(stack.configuration(), Topic.MIGRATION_EVENTS, MigrationEvent.class, event -> {
                            if (event.getCustomerId().equals("alice") && event.getState() == MigrationState.COMMITTED) {
                                reached.add(event.getTargetPartition());
                            }
                        });
                var runs = new TopicTail<>(
                        stack.configuration(),
                        Topic.ACCESS_RUNS,
                        AccessRun.class,
                        run -> analyzed.add(run.getCustomerId()))) {
            await("the first write", () -> increment(america));
            String target = foreshard("map", "get", COUNTER).contains("eu-west-1") ? "us-east-1" : "eu-west-1";
            var _ = foreshard("migrate", COUNTER, "--to", target);
            // These writes can make the planner move the item back before the map is read again.
            await("the move", () -> increment(america) && reached.contains(target));
            await("a write after the move", () -> increment(europe));

            assertEquals("OK", america.readwrite());
            assertEquals(Long.toString(acknowledged), answerTo(() -> america.get(COUNTER)));
            await("the analyzer", () -> analyzed.contains("alice"));
        }
    }

    /** This test comes first, so that the others show that its shared customer does not slow down their moves. */
    @Test
    @Order(1)
    @SuppressWarnings("try") // the tail only has to be open
    @Tag("release")
    void customersFollowTheLogsOfTwoNginxAlthoughOneShipperBatchesAndRestarts() throws Exception {
        ItemId visitor = createAtHome("visitor");
        ItemId emigrant = createAtHome("emigrant");
        ItemId shared = createAtHome("shared");
        Queue<MigrationRequest> requests = new ConcurrentLinkedQueue<>();
        try (var america = new ShippingRegion(stack, HOME, Duration.ofSeconds(1), folder.resolve("america"));
                var europe = new ShippingRegion(stack, FAR, BATCH, folder.resolve("europe"));
                var tail = new TopicTail<>(
                        stack.configuration(), Topic.MIGRATION_REQUESTS, MigrationRequest.class, requests::add)) {
            ShippedTraffic traffic = new ShippedTraffic(Map.of(HOME, america, FAR, europe));
            traffic.place(shared, HOME, FAR);
            traffic.place(emigrant, HOME);
            traffic.place(visitor, HOME);
            traffic.sendFor(Duration.ofSeconds(3));
            awaitHome(traffic, visitor, FAR, traffic.place(visitor, FAR));

            // The visitor's last lines from Europe arrive after its return, and the emigrant's first ones have to wait
            // too.
            europe.stopShipper();
            Instant emigration = traffic.place(emigrant, FAR);
            traffic.sendFor(BATCH.dividedBy(2));
            Instant homecoming = traffic.place(visitor, HOME);
            traffic.sendFor(BATCH.dividedBy(2));
            europe.startShipper();
            awaitHome(traffic, emigrant, FAR, emigration);
            awaitHome(traffic, visitor, HOME, homecoming);

            traffic.sendFor(BATCH.multipliedBy(5).dividedBy(2));
            traffic.awaitAllCounted(new Operator(stack));
        }
        assertEquals(List.of("eu-west-1", "us-east-1"), targetsOf(visitor, requests));
        assertEquals(List.of("eu-west-1"), targetsOf(emigrant, requests));
        // The first batch may take the customer there and back, before its overlap with the other log is known.
        List<String> ofShared = targetsOf(shared, requests);
        assertTrue(ofShared.size() <= 2, "the shared customer commutes: " + ofShared);
        try (Jedis sidecar = connect(FAR)) {
            Stream.of(visitor, emigrant, shared).forEach(item -> assertEquals("three apples", sidecar.get(item.key())));
        }
    }

    @Test
    @SuppressWarnings("try") // the tail only has to be open
    @Tag("release")
    void theLedgerAgreesWithWhatClientsMeasureAgainstTwinsInTheControlGroup() throws Exception {
        ControlGroup group = stack.configuration().controlGroup();
        Twins commuter = new Twins("twin-commuter", group);
        Twins follower = new Twins("twin-follower", group);
        Twins reader = new Twins("twin-reader", group);
        List<Twins> all = List.of(commuter, follower, reader);
        Queue<LedgerEntry> entries = new ConcurrentLinkedQueue<>();
        try (Jedis america = connect(HOME);
                Jedis asia = connect(new Region("ap-northeast"));
                var tail = new TopicTail<>(
                        stack.configuration(), Topic.PLACEMENT_LEDGER, LedgerEntry.class, entries::add)) {
            all.forEach(twins -> twins.create(america));
            for (int turn = 0; turn < 28; turn++) {
                Jedis office = turn < 12 || turn >= 16 ? asia : america;
                follower.write(america);
                for (int i = 0; i < 4; i++) {
                    commuter.write(office);
                    commuter.read(office);
                    reader.read(turn / 4 % 2 == 0 ? asia : america);
                    Thread.sleep(100);
                }
                follower.read(asia);
            }
            Operator operator = new Operator(stack);
            operator.explain(
                    reader.treated,
                    () -> reader.read(
                            regionOf(new ItemId(reader.treated, "cart")).equals(HOME) ? asia : america),
                    answer -> answer.at("/items/0/stay/code").asText().equals("COPIES"));
            operator.status(answer -> answer.at("/benefit/copiedBytes").asLong() > 0
                    && answer.at("/benefit/treated/movedBytes").asLong() > 0);
            operator.run(0, "ledger");
        }

        JsonNode booked = totals(entries, "twin-");
        double byMoves = booked.path("savedByMovesMillis").asDouble();
        double byCopies = booked.path("savedByCopiesMillis").asDouble();
        double measured = all.stream().mapToDouble(Twins::savedMillis).sum();
        System.out.printf(
                "saved: %.0f ms measured, %.0f booked for moves and %.0f for copies%n", measured, byMoves, byCopies);
        assertTrue(byMoves > 0 && byCopies > 0, booked::toString);
        assertEquals(measured, byMoves + byCopies, measured / 5, booked::toString);
        assertTrue(totals(entries, reader.treated).path("moves").asInt() <= 1, "a key that is only read commutes");
    }

    private static JsonNode totals(Collection<LedgerEntry> entries, String prefix) throws IOException {
        LedgerTotals totals = new LedgerTotals(0);
        entries.stream()
                .filter(entry -> entry.getCustomerId().startsWith(prefix))
                .forEach(totals::add);
        return new ObjectMapper().readTree(totals.json(totals.advice())).path("treated");
    }

    private void awaitHome(ShippedTraffic traffic, ItemId item, Region region, Instant arrival) {
        traffic.sendUntil(
                arrival.plus(PROMISED),
                item + " is in " + region,
                () -> regionOf(item).equals(region));
        System.out.println(item + " is in " + region + " after "
                + Duration.between(arrival, Instant.now()).toMillis() + " ms");
    }

    /** The planner requests the customer as a whole. The executor then adds a request for each item, which is left out here. */
    private static List<String> targetsOf(ItemId item, Collection<MigrationRequest> requests) {
        List<String> targets = requests.stream()
                .filter(request -> request.getCustomerId().equals(item.customerId()) && request.getGroup() == null)
                .map(MigrationRequest::getTargetPartition)
                .toList();
        System.out.println(item.customerId() + " was sent to " + targets);
        return targets;
    }

    @Test
    @Tag("release")
    void anItemFollowsOneAccessPerSecond() throws Exception {
        ItemId item = createAtHome("fast");
        repeatUntilMoved(item, Duration.ofSeconds(1), PROMISED, () -> sendJson(item));
    }

    @Test
    @Tag("release")
    void anItemFollowsOneAccessInTenSeconds() throws Exception {
        ItemId item = createAtHome("slow");
        repeatUntilMoved(item, Duration.ofSeconds(10), PROMISED, () -> sendJson(item));
    }

    @Test
    @SuppressWarnings("try") // the tail only has to be open
    @Tag("release")
    void locksTokensAndMissesStayWhileASessionFollowsItsUser() throws Exception {
        Set<String> requested = ConcurrentHashMap.newKeySet();
        try (Jedis europe = connect(FAR);
                var requests = new TopicTail<>(
                        stack.configuration(),
                        Topic.MIGRATION_REQUESTS,
                        MigrationRequest.class,
                        request -> requested.add(request.getCustomerId()))) {
            ShortLivedKeys keys = new ShortLivedKeys(europe);
            while (keys.count() < 1500) { // two in three have a distant hash
                keys.use(100);
            }
            keys.use(0);

            ItemId session = Stream.iterate(0, n -> n + 1)
                    .map(n -> KeyRules.NONE
                            .map(0, ("session-" + n).getBytes(UTF_8))
                            .item())
                    .filter(item -> !stack.configuration().controlGroup().contains(item.customerId()))
                    .filter(item -> regionOf(item).equals(HOME))
                    .findFirst()
                    .orElseThrow();
            assertEquals(
                    "OK",
                    europe.set(
                            session.customerId(),
                            "three apples",
                            SetParams.setParams().ex(1800)));
            repeatUntilMoved(session, Duration.ofSeconds(1), PROMISED, () -> europe.get(session.customerId()));
            await("the session's request", () -> requested.contains(session.customerId()));
        }
        requested.removeIf(customer -> !customer.startsWith(ShortLivedKeys.PREFIX));
        System.out.println(requested.size() + " short-lived keys caused a request");
        assertTrue(requested.size() <= 10, requested::toString);
    }

    @Test
    @Tag("essential")
    void theCommandLineSaysWhyACustomerOfTheControlGroupStays() throws Exception {
        ItemId item = Stream.iterate(0, n -> n + 1)
                .map(n -> new ItemId("control" + n, "cart"))
                .filter(each -> stack.configuration().controlGroup().contains(each.customerId()))
                .findFirst()
                .orElseThrow();
        String expected = ": the customer is in the control group";
        AtomicReference<String> printed = new AtomicReference<>("");
        Await.atMost(AT_START).until(() -> "'" + expected + "' in: " + printed.get(), () -> {
            sendJson(item, HOME);
            sendJson(item, FAR);
            String output = reasons(item);
            printed.set(output);
            return output.contains(expected);
        });
    }

    private String reasons(ItemId item) {
        return Release.CURRENT
                .foreshard(stack.configurationFile(), "ledger", "--why", item.customerId())
                .output();
    }

    private Jedis connect(Region region) {
        return new Jedis("127.0.0.1", stack.sidecarPort(region), CLIENT_TIMEOUT_MILLIS);
    }

    /** Returns whether the write was acknowledged; one that is refused has not happened. */
    private boolean increment(Jedis sidecar) {
        return isAccepted(() -> {
            assertEquals(acknowledged + 1, sidecar.incr(COUNTER));
            acknowledged++;
        });
    }

    /** Repeats a command while it is refused, as a client should. On a busy machine, a freeze or a first connection can outlast the sidecar's bounds. */
    private static String answerTo(Supplier<String> command) {
        AtomicReference<String> answer = new AtomicReference<>("");
        await("an answer of the sidecar", () -> isAccepted(() -> answer.set(String.valueOf(command.get()))));
        return requireNonNull(answer.get());
    }

    private static boolean isAccepted(Runnable command) {
        try {
            command.run();
            return true;
        } catch (JedisDataException refused) {
            assertFalse(requireNonNull(refused.getMessage()).matches("(UNKNOWN|ERR) .*"), refused::toString);
            return false;
        }
    }

    private String foreshard(String... words) {
        Programs.Result result = Release.CURRENT.foreshard(stack.configurationFile(), words);
        assertEquals(0, result.exitCode(), result.output());
        return result.output();
    }

    private static void await(String what, Callable<Boolean> condition) {
        Await.atMost(Duration.ofMinutes(2)).everyMillis(100).until(what, condition);
    }

    /** Returns an item of a customer who is not in the control group, written in the home region. */
    private ItemId createAtHome(String name) {
        try (Jedis sidecar = connect(HOME)) {
            for (int n = 0; n < 100; n++) {
                ItemId item = new ItemId(name + n, "cart");
                if (!stack.configuration().controlGroup().contains(item.customerId())) {
                    assertEquals("OK", answerTo(() -> sidecar.set(item.key(), "three apples")));
                    if (regionOf(item).equals(HOME)) {
                        return item;
                    }
                }
            }
        }
        throw new AssertionError("no customer was created in " + HOME);
    }

    private void repeatUntilMoved(ItemId item, Duration interval, Duration limit, Request request) throws Exception {
        long begin = System.nanoTime();
        AtomicLong sent = new AtomicLong();
        Await.atMost(limit).everyMillis(100).until(() -> "the move of " + item + ": " + reasons(item), () -> {
            boolean hasMoved = regionOf(item).equals(FAR);
            if (!hasMoved && System.nanoTime() - begin >= sent.get() * interval.toNanos()) {
                sent.incrementAndGet();
                request.send();
            }
            return hasMoved;
        });
        System.out.println(item + " moved after " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin) + " ms");
        try (Jedis sidecar = connect(FAR)) {
            assertEquals("three apples", answerTo(() -> sidecar.get(item.key())));
        }
    }

    private Region regionOf(ItemId item) {
        var partition = new ShardMap(stores.etcd()).locate(item).home().partition();
        return stack.configuration().partition(partition).orElseThrow().region();
    }

    private void sendJson(ItemId item) throws ExecutionException, InterruptedException {
        sendJson(item, FAR);
    }

    private void sendJson(ItemId item, Region from) throws ExecutionException, InterruptedException {
        String line = "{\"customerId\":\"" + item.customerId() + "\",\"itemId\":\"" + item.itemId()
                + "\",\"timestamp\":" + System.currentTimeMillis() + ",\"region\":\"" + from + "\"}";
        producer.send(new ProducerRecord<>("access-logs", line)).get();
    }
}
