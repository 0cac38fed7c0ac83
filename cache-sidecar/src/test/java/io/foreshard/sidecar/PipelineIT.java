package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.AbstractPipeline;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.Response;
import redis.clients.jedis.params.SetParams;

/** Pipelines to homes that are far away, or on the move. */
class PipelineIT {

    private static final PartitionId HOME = ModelSidecar.EU_1;
    private static final PartitionId OTHER = ModelSidecar.US_1;

    private static String[] strings(IntFunction<String> one, int count) {
        return IntStream.range(0, count).mapToObj(one).toArray(String[]::new);
    }

    /** The home answers after half a second, so that calls which can overlap do so on a busy machine too. */
    private static void fiveHundred(int roundTrips, IntFunction<List<String>> command, IntFunction<String> reply)
            throws IOException {
        long distanceMillis = 500;
        try (ModelSidecar sidecar = new ModelSidecar(List.of(HOME), Map.of(), (int) distanceMillis);
                RawConnection client = new RawConnection(sidecar.port())) {
            List<String> replies =
                    client.pipeline(IntStream.range(0, 500).mapToObj(command).toList());
            assertEquals(List.of(strings(reply, 500)), replies);
            assertTrue(sidecar.roundTrips.get() < roundTrips, sidecar.roundTrips + " round trips");
        }
    }

    @Test
    void five_hundred_writes_of_different_customers_take_less_than_five_round_trips() throws IOException {
        fiveHundred(5, i -> List.of("SET", "c" + i + ":i", "v" + i), i -> "+OK\r\n");
    }

    @Test
    void five_hundred_increments_of_one_item_take_less_than_five_round_trips() throws IOException {
        fiveHundred(5, i -> List.of("INCR", "c:i"), i -> ":" + (i + 1) + "\r\n");
    }

    @Test
    void five_hundred_writes_of_one_customer_take_less_than_five_round_trips() throws IOException {
        fiveHundred(5, i -> List.of("SET", "c:i" + i, "v" + i), i -> "+OK\r\n");
    }

    @Test
    void five_hundred_mixed_writes_of_one_customer_take_less_than_five_round_trips() throws IOException {
        fiveHundred(
                5,
                i -> i % 2 == 0 ? List.of("HSET", "c:i" + i / 2, "f", "v") : List.of("EXPIRE", "c:i" + i / 2, "100"),
                i -> ":1\r\n");
    }

    @Test
    void reads_see_the_writes_before_them_and_none_after_them() throws IOException {
        fiveHundred(
                15,
                i -> i % 4 == 0
                        ? List.of("GET", "c" + i / 4 + ":i")
                        : i % 4 == 1
                                ? List.of("SET", "c" + i / 4 + ":i", "v" + i)
                                : i % 4 == 2 ? List.of("GET", "c" + i / 4 + ":i") : List.of("DEL", "c" + i / 4 + ":i"),
                i -> i % 4 == 0
                        ? "$-1\r\n"
                        : i % 4 == 1
                                ? "+OK\r\n"
                                : i % 4 == 2 ? "$" + ("v" + (i - 1)).length() + "\r\nv" + (i - 1) + "\r\n" : ":1\r\n");
    }

    /** The first command may arrive by itself, as from a client that does not collect them. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET c:k",
                "INCR c:k;EXPIRE c:k 100;TTL c:k",
                "SETNX c:k 1;GET c:k;DEL c:k",
                "EVAL return(redis.call('incr',KEYS[1])) 1 c:k",
                "MULTI;INCR c:k;EXEC"
            })
    void thirty_commands_on_one_distant_key_take_at_most_four_round_trips(String cycle) throws Exception {
        String[] lines = cycle.split(";", -1);
        List<List<String>> commands = IntStream.range(0, 30)
                .mapToObj(i -> List.of(lines[i % lines.length].split(" ", -1)))
                .toList();
        try (ModelSidecar sidecar = new ModelSidecar(List.of(OTHER), Map.of("sidecar.boundedKeys", List.of()), 400);
                RawConnection client = new RawConnection(sidecar.port())) {
            client.send(RawConnection.encode(commands.get(0)));
            Thread.sleep(50);
            List<String> replies = new ArrayList<>(client.pipeline(commands.subList(1, 30)));
            replies.add(client.reply());

            assertTrue(replies.stream().noneMatch(reply -> reply.startsWith("-")), replies.toString());
            assertTrue(sidecar.roundTrips.get() <= 4, sidecar.roundTrips + " round trips");
        }
    }

    @Test
    void mixed_writes_of_a_key_that_its_own_region_writes_all_the_time_are_each_done_once() throws Exception {
        try (ModelSidecar far = new ModelSidecar(List.of(OTHER), Map.of(), 50);
                ModelSidecar near = far.with(Map.of());
                RawConnection client = new RawConnection(far.port());
                RawConnection rival = new RawConnection(near.port())) {
            List<List<String>> commands = IntStream.range(0, 10)
                    .mapToObj(i -> i % 2 == 0 ? List.of("INCRBY", "c:k", "1000000") : List.of("EXPIRE", "c:k", "100"))
                    .toList();
            FutureTask<List<String>> replies = new FutureTask<>(() -> client.pipeline(commands));
            new Thread(replies).start();
            int increments = 0;
            for (; !replies.isDone(); increments++) {
                rival.call("INCR", "c:k");
            }

            assertTrue(
                    replies.get().stream().allMatch(reply -> reply.startsWith(":")),
                    replies.get().toString());
            assertEquals(":" + (5_000_000 + increments) + "\r\n", rival.call("INCRBY", "c:k", "0"));
        }
    }

    @Test
    void a_plain_write_beside_a_script_is_done_although_the_key_changes_all_the_time() throws Exception {
        try (ModelSidecar far = new ModelSidecar(List.of(OTHER), Map.of(), 200);
                ModelSidecar near = far.with(Map.of());
                RawConnection client = new RawConnection(far.port());
                RawConnection rival = new RawConnection(near.port())) {
            List<List<String>> commands = List.of(
                    List.of("INCR", "c:k"), List.of("EVAL", "return redis.call('exists', KEYS[1])", "1", "c:k"));
            FutureTask<List<String>> replies = new FutureTask<>(() -> client.pipeline(commands));
            new Thread(replies).start();
            while (!replies.isDone()) {
                rival.call("INCR", "c:k");
            }

            assertTrue(
                    replies.get().stream().allMatch(reply -> reply.startsWith(":")),
                    replies.get().toString());
        }
    }

    @Test
    void the_text_of_a_scripts_own_error_cancels_no_write() throws IOException {
        try (ModelSidecar sidecar = new ModelSidecar(List.of(OTHER), Map.of(), 50);
                RawConnection client = new RawConnection(sidecar.port())) {
            List<String> replies = client.pipeline(List.of(
                    List.of("EVAL", "return {err = 'UNKNOWN user'}", "1", "c:k"),
                    List.of("MSET", "c:k", "1", "c:other", "2")));

            assertEquals(List.of("-UNKNOWN user\r\n", "+OK\r\n"), replies);
        }
    }

    @Test
    void a_key_may_be_named_twice_in_one_command() throws IOException {
        try (ModelSidecar sidecar = new ModelSidecar(List.of(HOME));
                RawConnection client = new RawConnection(sidecar.port())) {
            List<String> replies = client.pipeline(List.of(
                    List.of("MSET", "c:k", "1", "c:k", "2"),
                    List.of("MGET", "c:k", "c:k"),
                    List.of("DEL", "c:k", "c:k"),
                    List.of("EXISTS", "c:k", "c:k")));
            assertEquals(List.of("+OK\r\n", "*2\r\n$1\r\n2\r\n$1\r\n2\r\n", ":1\r\n", ":0\r\n"), replies);
        }
    }

    /** As redis-cli --pipe and many libraries do: nothing is read before all is sent. */
    @Test
    void a_client_may_send_everything_before_it_reads_anything() throws IOException {
        int count = 30_000;
        try (ModelSidecar sidecar = new ModelSidecar(List.of(HOME));
                RawConnection client = new RawConnection(sidecar.port())) {
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            for (int i = 0; i < count; i++) {
                all.writeBytes(RawConnection.encode(List.of("SET", "c" + i % 5_000 + ":i", "v" + i)));
            }
            client.send(all.toByteArray());
            for (int i = 0; i < count; i++) {
                assertEquals("+OK\r\n", client.reply());
            }
            assertEquals("$6\r\nv29999\r\n", client.call("GET", "c4999:i"));
        }
    }

    /** One pipeline of many commands, and what each must answer. */
    private static final class Model {
        private final Map<String, StringBuilder> texts = new HashMap<>();
        private final List<Response<?>> given = new ArrayList<>();
        private final List<@Nullable Object> expected = new ArrayList<>();

        void add(AbstractPipeline pipeline, String key, Random random, int sequence) {
            @Nullable StringBuilder text = texts.get(key);
            int choice = random.nextInt(10);
            if (choice < 6) {
                String suffix = sequence + ",";
                text = texts.computeIfAbsent(key, absent -> new StringBuilder()).append(suffix);
                expect(pipeline.append(key, suffix), (long) text.length());
            } else if (choice < 8) {
                expect(pipeline.get(key), text == null ? null : text.toString());
            } else if (choice == 8) {
                expect(pipeline.set(key, "x", SetParams.setParams().nx()), text == null ? "OK" : null);
                texts.putIfAbsent(key, new StringBuilder("x"));
            } else {
                expect(pipeline.del(key), text == null ? 0L : 1L);
                texts.remove(key);
            }
        }

        private void expect(Response<?> response, @Nullable Object reply) {
            given.add(response);
            expected.add(reply);
        }

        void check(String what) {
            for (int i = 0; i < given.size(); i++) {
                assertEquals(expected.get(i), given.get(i).get(), what + ", command " + i);
            }
            given.clear();
            expected.clear();
        }
    }

    /** What APPEND leaves shows losses, doubles and a wrong order. */
    @Test
    void random_pipelines_over_items_that_move_answer_as_one_command_at_a_time() throws Exception {
        AtomicBoolean running = new AtomicBoolean(true);
        try (ModelSidecar sidecar = new ModelSidecar(List.of(HOME), Map.of("sidecar.boundedKeys", List.of()), 1);
                RedisClient client = RedisClient.builder()
                        .hostAndPort("127.0.0.1", sidecar.port())
                        .clientConfig(DefaultJedisClientConfig.builder()
                                .socketTimeoutMillis(60_000)
                                .build())
                        .build()) {
            Thread mover = new Thread(() -> {
                Random random = new Random(1);
                for (long epoch = 2; running.get(); epoch++) {
                    sidecar.move(new ItemId("c" + random.nextInt(500), "i"), epoch);
                }
            });
            mover.start();
            try {
                Model model = new Model();
                for (int seed = 0; seed < 12; seed++) {
                    Random random = new Random(seed);
                    try (AbstractPipeline pipeline = client.pipelined()) {
                        for (int i = 0; i < 1_500; i++) {
                            // A few keys are used often.
                            int customer = random.nextInt(random.nextBoolean() ? 500 : 5);
                            model.add(pipeline, "c" + customer + ":i", random, i);
                        }
                        pipeline.sync();
                    }
                    model.check("seed " + seed);
                }
            } finally {
                running.set(false);
                mover.join();
            }
        }
    }
}
