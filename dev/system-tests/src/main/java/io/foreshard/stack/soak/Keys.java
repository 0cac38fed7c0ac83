package io.foreshard.stack.soak;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.foreshard.stack.Tasks;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.ClientSetInfoConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;

/**
 * The keys of the benchmark, and operations on all of them by many clients in parallel. For one thread.
 *
 * @param port of a server on this machine that speaks Redis's protocol
 */
public record Keys(int port, int count) {

    /** As redis-benchmark writes it; it puts a number of twelve digits for the middle. */
    static final String PATTERN = "cust__rand_int__:x";

    /** Of each key. */
    public static final int VALUE_BYTES = 512;

    private static final int CLIENTS = 32;
    private static final int PIPELINE = 64;
    private static final int TIMEOUT_MILLIS = 30_000;

    public static byte[] name(int number) {
        return String.format(Locale.ROOT, "cust%012d:x", number).getBytes(US_ASCII);
    }

    /** Another one for each key. */
    static byte[] value(int number) {
        byte[] value = new byte[VALUE_BYTES];
        for (int i = 0; i < value.length; i++) {
            value[i] = (byte) ('a' + (number + i) % 26);
        }
        return value;
    }

    /** Opens a connection without a greeting, which a plain proxy would refuse. */
    public static Jedis connect(int port) {
        return new Jedis(
                new HostAndPort("127.0.0.1", port),
                DefaultJedisClientConfig.builder()
                        .serverDefaultProtocol()
                        .clientSetInfoConfig(ClientSetInfoConfig.DISABLED)
                        .timeoutMillis(TIMEOUT_MILLIS)
                        .build());
    }

    /** Writes them all. */
    public void write() throws InterruptedException {
        each((pipeline, number) -> pipeline.set(name(number), value(number)), (number, reply) -> reply.equals("OK"));
    }

    /** Reads them all, and compares. */
    public void read() throws InterruptedException {
        each(
                (pipeline, number) -> pipeline.get(name(number)),
                (number, reply) -> Arrays.equals((byte[]) reply, value(number)));
    }

    /**
     * @param request sends what is asked of a key
     * @param check whether a key's reply is right
     */
    private void each(BiFunction<Pipeline, Integer, Response<?>> request, BiPredicate<Integer, Object> check)
            throws InterruptedException {
        try (Tasks clients = new Tasks("client", CLIENTS)) {
            IntStream.range(0, CLIENTS).forEach(client -> clients.start(() -> work(client, request, check)));
            clients.awaitAll(ChronoUnit.FOREVER.getDuration()); // each request has its own timeout
        }
    }

    private void work(
            int client, BiFunction<Pipeline, Integer, Response<?>> request, BiPredicate<Integer, Object> check) {
        try (Jedis jedis = connect(port);
                Pipeline pipeline = jedis.pipelined()) {
            int from = client;
            while (from < count) {
                List<Response<?>> replies = new ArrayList<>();
                int next = from;
                for (; next < count && replies.size() < PIPELINE; next += CLIENTS) {
                    replies.add(request.apply(pipeline, next));
                }
                pipeline.sync();
                for (int i = 0; i < replies.size(); i++) {
                    verify(from + i * CLIENTS, replies.get(i).get(), check);
                }
                from = next;
            }
        }
    }

    private static void verify(int number, @Nullable Object reply, BiPredicate<Integer, Object> check) {
        if (reply == null || !check.test(number, reply)) {
            throw new IllegalStateException("key " + new String(name(number), US_ASCII) + ": a wrong reply: " + reply);
        }
    }
}
