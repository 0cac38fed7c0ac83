package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.servers.Programs;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.KeyScanCursor;
import io.lettuce.core.KeyValue;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.protocol.ProtocolVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisDataException;

/** Client libraries that bring their own ideas of a connection: Lettuce, Jedis, redis-py, and node-redis and ioredis, which npm fetches once. */
@Tag("release")
class ClientSuitesIT {

    private static final Path NODE = Path.of("target", "node-suite");

    private static final String FROZEN = "frozen:n";
    private static final int PIPELINES = 10;

    private static ModelSidecar sidecar;

    @BeforeAll
    static void start() throws Exception {
        sidecar = new ModelSidecar(
                List.of(ModelSidecar.EU_1, ModelSidecar.US_1),
                Map.of("sidecar.requestTimeout", "30s", "sidecar.freezeWaitBound", "100ms"));
        try (RawConnection client = new RawConnection(sidecar.port())) {
            assertEquals(":1\r\n", client.call("INCR", FROZEN));
        }
        sidecar.freeze(new ItemId("frozen", "n"));
        installNodeClients();
    }

    @AfterAll
    static void stop() {
        sidecar.close();
    }

    @Test
    void lettuce_speaks_both_protocols() {
        for (ProtocolVersion version : ProtocolVersion.values()) {
            RedisClient client = RedisClient.create("redis://127.0.0.1:" + sidecar.port());
            client.setOptions(ClientOptions.builder().protocolVersion(version).build());
            try (StatefulRedisConnection<String, String> connection = client.connect()) {
                lettuce(connection.sync(), "lettuce-" + version);
            }
            client.shutdown();
        }
    }

    private static void lettuce(RedisCommands<String, String> redis, String customer) {
        String text = customer + ":text";
        String hash = customer + ":hash";
        assertEquals("OK", redis.set(text, "1", SetArgs.Builder.ex(100)));
        assertEquals(42, redis.incrby(text, 41));
        assertTrue(redis.ttl(text) > 90);
        assertEquals(List.of(KeyValue.just(text, "42"), KeyValue.empty(hash)), redis.mget(text, hash));
        assertEquals(2, redis.hset(hash, Map.of("name", "Ann", "visits", "1")));
        assertEquals(2, redis.hincrby(hash, "visits", 1));
        assertEquals(Map.of("name", "Ann", "visits", "2"), redis.hgetall(hash));
        assertThrows(RedisCommandExecutionException.class, () -> redis.get(hash));
        KeyScanCursor<String> found = redis.scan(ScanArgs.Builder.matches(customer + ":*"));
        assertTrue(found.isFinished());
        assertEquals(List.of(hash, text), found.getKeys().stream().sorted().toList());
        transaction(redis, customer + ":one", "other-" + customer + ":one");
    }

    /** A transaction on one key is done. One on two customers leaves nothing done, and a connection that continues. */
    private static void transaction(RedisCommands<String, String> redis, String key, String other) {
        assertEquals("OK", redis.multi());
        assertNull(redis.set(key, "1"));
        assertNull(redis.set(other, "1"));
        Exception refusal = assertThrows(RedisCommandExecutionException.class, redis::exec);
        assertTrue(String.valueOf(refusal.getMessage()).contains("sidecar.multiAsBatch"), refusal.toString());
        assertNull(redis.get(key));

        assertEquals("OK", redis.multi());
        assertNull(redis.incr(key));
        assertNull(redis.expire(key, 100));
        assertEquals(List.of(1L, true), redis.exec().stream().toList());
    }

    private static void installNodeClients() throws IOException, InterruptedException {
        Files.createDirectories(NODE);
        for (String file : List.of("package.json", "package-lock.json", "suite.mjs", "refusals.mjs")) {
            try (InputStream source = ClientSuitesIT.class.getResourceAsStream("/node/" + file)) {
                Files.write(
                        NODE.resolve(file), Objects.requireNonNull(source, file).readAllBytes());
            }
        }
        if (!Files.isDirectory(NODE.resolve("node_modules/ioredis"))) {
            run("npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts");
        }
    }

    @Test
    void node_redis_speaks_both_protocols() throws Exception {
        assertEquals("ok", run("node", "suite.mjs", Integer.toString(sidecar.port())));
    }

    @ParameterizedTest
    @ValueSource(strings = {"node-redis", "ioredis"})
    void a_node_client_repeats_no_write_behind_a_refusal(String client) throws Exception {
        String times = Integer.toString(PIPELINES);
        assertEquals(
                times,
                run("node", "refusals.mjs", Integer.toString(sidecar.port()), client, FROZEN, client + ":n", times));
    }

    @Test
    void redis_py_repeats_no_write_behind_a_refusal() throws Exception {
        String program = """
            import redis
            client = redis.Redis('127.0.0.1', %d)
            for _ in range(%d):
                refusal, count = client.pipeline(transaction=False).incr('%s').incr('py:n').execute(raise_on_error=False)
                assert 'is changing' in str(refusal), refusal
            print(count)
            """.formatted(sidecar.port(), PIPELINES, FROZEN);
        String python = Programs.require("/usr/bin/python3", "python3").toString();
        assertEquals(Integer.toString(PIPELINES), run(python, "-c", program));
    }

    @Test
    void lettuce_repeats_no_write_behind_a_refusal() throws Exception {
        try (RedisClient client = RedisClient.create("redis://127.0.0.1:" + sidecar.port());
                StatefulRedisConnection<String, String> connection = client.connect()) {
            for (long count = 1; count <= PIPELINES; count++) {
                RedisFuture<Long> refused = connection.async().incr(FROZEN);
                assertEquals(count, connection.async().incr("lettuce:n").get());
                assertThrows(ExecutionException.class, refused::get);
            }
        }
    }

    @Test
    void jedis_repeats_no_write_behind_a_refusal() {
        try (Jedis client = new Jedis("127.0.0.1", sidecar.port(), 60_000)) {
            for (long count = 1; count <= PIPELINES; count++) {
                try (Pipeline pipeline = client.pipelined()) {
                    Response<Long> refused = pipeline.incr(FROZEN);
                    Response<Long> counted = pipeline.incr("jedis:n");
                    pipeline.sync();
                    assertEquals(count, counted.get());
                    assertThrows(JedisDataException.class, refused::get);
                }
            }
        }
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(NODE.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        assertEquals(0, process.waitFor(), output);
        return output;
    }
}
