package io.foreshard.sidecar;

import static io.foreshard.sidecar.ModelSidecar.EU_1;
import static io.foreshard.sidecar.ModelSidecar.US_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.Durability;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.servers.Await;
import io.foreshard.sidecar.server.FullBudgets;
import io.foreshard.simulation.ModelPartitionStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order and the deadlines of one customer's commands. The key c:far is behind a link that the test controls, and all others are near. */
@SuppressWarnings("NullAway.Init") // each test starts its sidecar with options of its own
class CustomerOrderIT {

    private static final DefaultRule RULE = new DefaultRule(List.of(EU_1), 1);
    private static final Set<String> CLIENT_CALLS = Set.of("apply", "inquire", "readUpTo");
    private static final Await SOON = Await.atMost(Duration.ofSeconds(30));
    private static final Map<String, Object> PATIENT = Map.of("sidecar.requestTimeout", "30s");
    private static final String HELD = "$4\r\nheld\r\n";
    private static final String ZERO = "$1\r\n0\r\n";

    private final CountDownLatch opened = new CountDownLatch(1);
    private final Semaphore held = new Semaphore(0);
    private final Semaphore delivered = new Semaphore(0);
    private volatile Link link = Callable::call;
    private ModelSidecar sidecar;
    private RawConnection client;
    private RawConnection other;

    /** Carries a call to the distant store. */
    private interface Link {
        Object carry(Callable<Object> call) throws Exception;
    }

    private void start(Map<String, Object> options) throws IOException {
        PartitionStore far = store(US_1);
        PartitionStore linked = (PartitionStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PartitionStore.class},
                (proxy, method, given) -> CLIENT_CALLS.contains(method.getName())
                        ? link.carry(() -> method.invoke(far, given))
                        : method.invoke(far, given));
        sidecar = ModelSidecar.on(RULE, Map.of(EU_1, store(EU_1), US_1, linked), options, PartitionStore::apply);
        client = new RawConnection(sidecar.port());
        other = new RawConnection(sidecar.port());
        assertEquals("+OK\r\n", client.call("READWRITE"));
        assertEquals("+OK\r\n", other.call("READWRITE"));
        assertEquals("+OK\r\n", client.call("MSET", "c:far", "0", "c:near", "0", "c:lock", "held"));
        sidecar.move(new ItemId("c", "far"), 2);
    }

    private static PartitionStore store(PartitionId id) {
        PartitionStore store = new ModelPartitionStore(id, ModelSidecar.CLOCK, Duration.ofMinutes(1));
        store.initialize(RULE);
        return store;
    }

    @AfterEach
    void stop() throws IOException {
        opened.countDown();
        client.close();
        other.close();
        sidecar.close();
    }

    private Object hold(Callable<Object> call) throws Exception {
        held.release();
        opened.await();
        try {
            return call.call();
        } finally {
            delivered.release(); // A store answers a cancelled batch with an error.
        }
    }

    /** Sends the commands in one go, and returns their number. */
    private int send(String commands) throws IOException {
        String[] lines = commands.split(";", -1);
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Arrays.stream(lines).forEach(line -> all.writeBytes(RawConnection.encode(List.of(line.split(" ", -1)))));
        client.send(all.toByteArray());
        return lines.length;
    }

    private List<String> replies(int count) throws IOException {
        List<String> replies = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            replies.add(client.reply());
        }
        return replies;
    }

    private static List<String> errors(List<String> replies) {
        return replies.stream().filter(reply -> reply.startsWith("-")).toList();
    }

    private void awaitOtherCustomer() throws Exception {
        SOON.until(
                "the other customer's write is done",
                () -> other.call("EXISTS", "d:x").equals(":1\r\n"));
        Thread.sleep(50);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET c:far 1;DEL c:lock",
                "GET c:far;DEL c:lock",
                "MGET c:near c:far;DEL c:lock e:x",
                "MSET e:x 1 c:far 1;DEL c:lock",
                "INCR c:far;EXPIRE c:far 100;DEL c:lock",
                "SET c:lock held;SET c:far 1;GET c:lock;DEL c:lock",
                "INCR c:near;GET c:near;INCR c:near;GET c:near;INCR c:near;GET c:far;DEL c:lock",
                "MULTI;INCR c:far;EXEC;DEL c:lock",
                "RENAME c:far e:new;DEL c:lock",
                "SET c:far 1;MULTI;DEL c:lock;EXEC",
                "EVAL return(redis.call('incr',KEYS[1])) 1 c:far;DEL c:lock"
            })
    void a_lock_is_released_only_after_the_commands_before_it(String commands) throws Exception {
        start(PATIENT);
        link = this::hold;
        int count = send(commands + ";SET d:x 1");

        awaitOtherCustomer();
        assertEquals(HELD, other.call("GET", "c:lock"));
        opened.countDown();
        assertEquals(List.of(), errors(replies(count)));
        assertEquals(":0\r\n", other.call("EXISTS", "c:lock"));
    }

    @Test
    void gets_between_writes_keep_their_places_and_share_the_round_trips() throws Exception {
        start(PATIENT);
        assertEquals(":1\r\n", client.call("HSET", "c:hash", "f", "1"));
        sidecar.move(new ItemId("c", "hash"), 2);
        sidecar.move(new ItemId("c", "near"), 2);
        AtomicInteger calls = new AtomicInteger();
        link = call -> {
            calls.incrementAndGet();
            return call.call();
        };

        List<String> replies = replies(
                send("INCR c:far;GET c:near;INCR c:near;GET c:far;".repeat(30) + "DEL c:near;GET c:near;GET c:hash"));

        for (int n = 1; n <= 30; n++) {
            assertEquals(
                    List.of(":" + n + "\r\n", bulk(n - 1), ":" + n + "\r\n", bulk(n)),
                    replies.subList(4 * n - 4, 4 * n));
        }
        assertEquals("$-1\r\n", replies.get(121));
        assertTrue(replies.get(122).startsWith("-WRONGTYPE"), replies.get(122));
        assertTrue(calls.get() <= 20, calls + " round trips");
    }

    @Test
    void a_get_between_writes_is_never_in_doubt() throws Exception {
        start(Map.of("sidecar.requestTimeout", "1s", "sidecar.freezeWaitBound", "100ms"));
        link = this::hold;

        List<String> replies = replies(send("INCR c:near;GET c:near;".repeat(2) + "INCR c:far;GET c:far"));

        assertTrue(replies.get(4).startsWith("-UNKNOWN "), replies.toString());
        assertTrue(replies.get(5).matches("(?s)-(UNAVAILABLE|OVERLOADED) .*"), replies.toString());
    }

    private static String bulk(int number) {
        return "$" + Integer.toString(number).length() + "\r\n" + number + "\r\n";
    }

    @Test
    void a_store_that_does_not_sync_refuses_writes_with_a_code_that_promises_no_effect() throws Exception {
        start(PATIENT);
        PartitionOptions options = PartitionOptions.of(US_1, PartitionOptions.Kind.REDIS, "127.0.0.1", 1, "0")
                .withDurability(true);
        options.durability().note(Optional.of("set appendfsync always"));
        link = call -> {
            throw Durability.refusalOf(options).orElseThrow();
        };

        String reply = client.call("SET", "c:far", "1");

        assertTrue(reply.matches("(?s)-UNAVAILABLE .*set appendfsync always.*"), reply);
    }

    @Test
    void a_strict_read_waits_for_the_write_before_it() throws Exception {
        start(PATIENT);
        link = this::hold;
        int count = send("GET c:near;SET c:far mine XX;GET c:near;SET d:x 1");
        assertEquals(ZERO, client.reply());

        awaitOtherCustomer();
        assertEquals("+OK\r\n", other.call("SET", "c:near", "7"));
        opened.countDown();
        assertEquals("$1\r\n7\r\n", replies(count - 1).get(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET c:near 1", "SET c:other 1;SET c:near 1", "MULTI;INCR c:near;EXEC"})
    void a_write_behind_a_frozen_key_of_the_same_home_is_refused_with_it(String commands) throws Exception {
        start(Map.of("sidecar.requestTimeout", "30s", "sidecar.freezeWaitBound", "100ms"));
        sidecar.freeze(new ItemId("c", "near"));

        List<String> replies = replies(send(commands + ";DEL c:lock"));

        assertTrue(replies.getLast().startsWith("-TRYAGAIN "), replies.toString());
        assertEquals(HELD, other.call("GET", "c:lock"));
        assertEquals(":1\r\n", client.call("DEL", "c:lock"));
    }

    private void assertRefusedUntilRepeated(String code, List<String> replies) throws Exception {
        String last = replies.getLast();
        assertTrue(last.matches("(?s)-(" + code + ") .*"), last);
        assertEquals(HELD, other.call("GET", "c:lock"));
        SOON.until("the repetition is done", () -> client.call("DEL", "c:lock").equals(":1\r\n"));
    }

    /** The lock's release is unparsed or in the socket when the first write fails. */
    @ParameterizedTest
    @ValueSource(strings = {"LARGE", "LARGE;SET d:x VALUE", "SET c:near 1;MANY", "SET c:near 1;KEYS d:*"})
    void a_refusal_reaches_the_writes_that_have_not_been_read(String commands) throws Exception {
        start(Map.of("sidecar.requestTimeout", "30s", "sidecar.freezeWaitBound", "100ms"));
        sidecar.freeze(new ItemId("c", "near"));
        String all = commands.replace("LARGE", "SET c:near VALUE")
                .replace("MANY", "INCR d:x;".repeat(600) + "PING")
                .replace("VALUE", "v".repeat(1 << 20));

        assertRefusedUntilRepeated("TRYAGAIN|UNAVAILABLE", replies(send(all + ";DEL c:lock")));
    }

    @Test
    void a_refusal_ends_on_a_connection_that_always_has_more_input() throws Exception {
        start(Map.of("sidecar.requestTimeout", "1s", "sidecar.freezeWaitBound", "100ms"));
        sidecar.freeze(new ItemId("c", "near"));
        client.send("INCR c:near\r\nDEL c:lo".getBytes(US_ASCII));
        assertTrue(client.reply().startsWith("-"));
        Callable<String> next = () -> {
            client.send("ck\r\nDEL c:lo".getBytes(US_ASCII));
            return client.reply();
        };

        assertTrue(next.call().startsWith("-"));
        SOON.until("the repetition is done", () -> next.call().startsWith(":"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET c:near VALUE", "MULTI;SET c:near VALUE;EXEC"})
    void a_write_that_finds_no_room_stops_the_writes_behind_it(String commands) throws Exception {
        start(PATIENT);
        FullBudgets.ofArrivingRequests(sidecar.listeners.server());

        assertRefusedUntilRepeated(
                "OVERLOADED", replies(send(commands.replace("VALUE", "v".repeat(1 << 20)) + ";DEL c:lock")));
    }

    @Test
    void a_pipeline_that_gets_no_turn_is_refused() throws Exception {
        start(Map.of("sidecar.requestTimeout", "1s", "sidecar.freezeWaitBound", "100ms"));
        Runnable giveBack = FullBudgets.ofCommands(sidecar.listeners.server());

        List<String> replies = replies(send("INCR c:near;GET c:near;".repeat(20) + "DEL c:lock"));

        assertTrue(replies.stream().allMatch(reply -> reply.startsWith("-OVERLOADED ")), replies.toString());
        assertEquals(0, sidecar.listeners.server().waitingConnections());
        giveBack.run();
        assertEquals(ZERO, other.call("GET", "c:near"));
        assertRefusedUntilRepeated("OVERLOADED", replies);
    }

    /** Its client would otherwise give up, and send all of it again. */
    @Test
    void a_short_pipeline_gets_no_further_time_for_taking_turns() throws Exception {
        start(Map.of("sidecar.requestTimeout", "1s", "sidecar.freezeWaitBound", "100ms"));
        FullBudgets.almostOfCommands(sidecar.listeners.server());
        link = call -> {
            Thread.sleep(100);
            return call.call();
        };

        List<String> replies = replies(send("INCR c:far;INCR c:near;".repeat(20) + "DEL c:lock"));

        assertTrue(replies.get(40).matches("(?s)-(UNAVAILABLE|OVERLOADED) .*"), replies.toString());
        assertEquals(HELD, other.call("GET", "c:lock"));
    }

    @Test
    void a_key_that_has_moved_unnoticed_keeps_its_place_in_a_batch() throws Exception {
        start(PATIENT);
        sidecar.exceptions.clear();
        link = this::hold;
        int count = send("SET c:near 1;SET c:far 1;DEL c:lock;SET d:x 1");

        awaitOtherCustomer();
        assertEquals(HELD, other.call("GET", "c:lock"));
        opened.countDown();
        assertEquals(List.of("+OK\r\n", "+OK\r\n", ":1\r\n", "+OK\r\n"), replies(count));
    }

    @Test
    void a_repeated_batch_gives_no_write_an_effect_after_the_one_behind_it() throws Exception {
        start(PATIENT);
        assertEquals("+OK\r\n", client.call("SET", "c:flag", "0"));
        sidecar.move(new ItemId("c", "flag"), 2);
        AtomicBoolean isFirst = new AtomicBoolean(true);
        link = call -> {
            boolean isLost = isFirst.getAndSet(false);
            Object answer = call.call();
            if (isLost) {
                held.release();
                opened.await();
                throw new StoreException(StoreException.Code.OUTCOME_UNKNOWN, "the test has lost the reply", null);
            }
            return answer;
        };
        int count = send("SETNX c:far 1;SET c:flag 1");
        held.acquire();
        SOON.until("the flag is set", () -> other.call("GET", "c:flag").equals("$1\r\n1\r\n"));
        assertEquals(":1\r\n", other.call("DEL", "c:far"));
        opened.countDown();

        assertEquals(List.of(":0\r\n", "+OK\r\n"), replies(count));
        assertEquals(":0\r\n", other.call("EXISTS", "c:far"));
    }

    @Test
    void a_lock_is_released_after_an_unknown_write_only_once_that_cannot_happen_any_more() throws Exception {
        start(Map.of());
        link = this::hold;
        assertTrue(client.call("SET", "c:far", "1").startsWith("-UNKNOWN "));
        link = call -> {
            throw new StoreException(StoreException.Code.UNREACHABLE, "the test has cut the link", null);
        };
        assertTrue(client.call("DEL", "c:lock").startsWith("-UNAVAILABLE "));
        assertEquals("+OK\r\n", client.call("SET", "d:x", "1"));
        assertEquals(HELD, client.call("GET", "c:lock"));

        link = Callable::call;
        assertEquals(":1\r\n", client.call("DEL", "c:lock"));
        opened.countDown();
        delivered.acquire();
        assertEquals(ZERO, client.call("GET", "c:far"));
    }

    /** The pipeline is longer than what the sidecar reads at once, and mixes all kinds of commands. */
    private List<String> repliesOfSilentHome() throws IOException {
        link = this::hold;
        return replies(send("INCR c:far;"
                + "INCR c:near;GET c:far;EVAL return(redis.call('incr',KEYS[1])) 1 c:far;".repeat(400) + "DEL c:lock"));
    }

    @Test
    void a_silent_home_delays_no_answer_and_a_refused_write_never_happens() throws Exception {
        start(Map.of());
        List<String> replies = repliesOfSilentHome();

        assertTrue(replies.get(0).startsWith("-UNKNOWN "), replies.get(0));
        assertTrue(replies.stream().skip(1).allMatch(reply -> reply.matches("(?s)-(UNAVAILABLE|OVERLOADED) .*")));
        opened.countDown();
        assertTrue(delivered.tryAcquire(held.availablePermits(), 30, TimeUnit.SECONDS));
        Thread.sleep(200);
        assertEquals("*2\r\n" + ZERO + HELD, other.call("MGET", "c:near", "c:lock"));
        assertTrue(Set.of(ZERO, "$1\r\n1\r\n").contains(other.call("GET", "c:far")));
    }

    /** go-redis and redis-py send a pipeline again after five seconds. */
    @Test
    @Tag("release")
    void a_whole_pipeline_is_answered_before_clients_send_it_again() throws Exception {
        start(Map.of());
        long began = System.nanoTime();

        assertFalse(errors(repliesOfSilentHome()).isEmpty());
        assertTrue(System.nanoTime() - began < 5e9, (System.nanoTime() - began) / 1e9 + " s");
    }

    /** The part that the sidecar reads at once takes longer than a command may. */
    @Test
    void a_long_pipeline_that_makes_progress_is_not_refused() throws Exception {
        start(Map.of());
        link = call -> {
            Thread.sleep(15);
            return call.call();
        };

        assertEquals(List.of(), errors(replies(send("INCR c:far;INCR c:near;".repeat(280) + "PING"))));
    }
}
