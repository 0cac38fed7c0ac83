package io.foreshard.sidecar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.partitions.redis.KeyFile;
import io.foreshard.partitions.redis.SidecarClient;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What transactions do where Redis is no reference: refusals, and several sidecars that compete for a key. */
class TransactionsIT {

    private static final Map<String, Object> PATIENT = Map.of(
            "sidecar.requestTimeout",
            Duration.ofMinutes(1),
            "shardMap.operationRetryWindow",
            Duration.ofMinutes(5),
            "sidecar.stalenessBound",
            Duration.ofHours(1));

    @Test
    void a_watch_ends_before_its_key_could_have_been_forgotten() throws IOException {
        AtomicReference<Duration> ahead = new AtomicReference<>(Duration.ZERO);
        try (ModelSidecar sidecar = new ModelSidecar(
                        List.of(ModelSidecar.EU_1), () -> Instant.now().plus(ahead.get()));
                RawConnection client = new RawConnection(sidecar.port())) {
            last(client, "SET c:n 10", "WATCH c:n");
            ahead.set(Duration.ofMinutes(29));
            assertEquals("*1\r\n:11\r\n", last(client, "MULTI", "INCR c:n", "EXEC"));

            last(client, "WATCH c:n");
            ahead.set(Duration.ofMinutes(60));
            assertEquals("*-1\r\n", last(client, "MULTI", "INCR c:n", "EXEC"));
        }
    }

    /** Sends all commands without waiting, as many clients do, and returns the last reply. */
    static String last(RawConnection client, String... commands) throws IOException {
        client.send((String.join("\r\n", commands) + "\r\n").getBytes(UTF_8));
        String reply = "";
        for (int i = 0; i < commands.length; i++) {
            reply = client.reply();
        }
        return reply;
    }

    @Test
    void what_spans_customers_is_refused_before_anything_is_done() throws IOException {
        try (ModelSidecar plain = new ModelSidecar(List.of(ModelSidecar.EU_1));
                ModelSidecar batching = plain.with(Map.of("sidecar.multiAsBatch", true));
                RawConnection one = new RawConnection(plain.port());
                RawConnection other = new RawConnection(batching.port())) {
            assertTrue(last(one, "MULTI", "SET c:a 1", "SET d:b 1", "EXEC")
                    .matches("-EXECABORT .*sidecar.multiAsBatch.*\r\n"));
            assertTrue(last(one, "MULTI", "EXISTS c:a", "EXISTS d:b", "EXEC").contains("set sidecar.multiAsBatch"));
            for (String second :
                    List.of("GET d:b", "SET d:b 1 NX", "GETDEL d:b", "BLPOP c:a 1", "SELECT 1", "RENAME c:a d:b")) {
                assertTrue(
                        last(other, "MULTI", "SET c:a 1", second, "EXEC")
                                .startsWith("-EXECABORT Transaction discarded: "),
                        second);
            }
            for (String pair : List.of(
                    "DECR c:a;INCR d:b",
                    "HINCRBY c:a n -1;HINCRBY d:b n 1",
                    "HSET c:a f 1;HSET d:b f 1",
                    "HDEL c:a f;HDEL d:b f",
                    "APPEND c:a x;APPEND d:b x",
                    "SET c:a 1;INCR d:b",
                    "SET c:a 1;DEL d:b",
                    "SET c:a 1;EXPIRE d:b 100",
                    "SET c:a 1;SET d:b 1 KEEPTTL",
                    "MSET c:a 1 d:b 1;INCR c:a",
                    "GET c:a;GET d:b")) {
                String reply = last(other, ("MULTI;" + pair + ";EXEC").split(";"));
                assertTrue(reply.matches("-EXECABORT .*one customer.*\r\n"), pair + ": " + reply);
            }
            assertTrue(last(other, "WATCH d:b", "MULTI", "SET c:a 1", "EXEC").startsWith("-EXECABORT"));
            assertTrue(
                    last(other, "WATCH c:a d:b", "MULTI", "SET c:a 1", "EXEC").startsWith("-EXECABORT"));

            assertEquals(":0\r\n", other.call("EXISTS", "c:a", "d:b"));
        }
    }

    @Test
    void a_watching_client_reads_no_cached_value_and_notices_an_expiry() throws IOException {
        try (ModelSidecar here = new ModelSidecar(List.of(ModelSidecar.EU_1), PATIENT);
                ModelSidecar there = here.with(PATIENT);
                RawConnection watcher = new RawConnection(here.port());
                RawConnection writer = new RawConnection(there.port())) {
            last(watcher, "SET c:n 1", "WATCH c:n", "GET c:n");
            writer.call("SET", "c:n", "2");
            assertEquals("$1\r\n2\r\n", watcher.call("GET", "c:n"));
            assertEquals("*-1\r\n", last(watcher, "MULTI", "SET c:n 3", "EXEC"));

            for (int millis = 50;
                    !last(watcher, "UNWATCH", "PSETEX c:n " + millis + " 1", "WATCH c:n", "EXISTS c:n")
                            .equals(":1\r\n"); ) {
                millis *= 2;
            }
            while (watcher.call("EXISTS", "c:n").equals(":1\r\n")) {
                Thread.onSpinWait();
            }
            assertEquals("*-1\r\n", last(watcher, "MULTI", "SET c:n 3", "EXEC"));
        }
    }

    @Test
    void transactions_of_two_sidecars_are_never_half_done_or_done_twice() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (ModelSidecar here = new ModelSidecar(List.of(ModelSidecar.EU_1), PATIENT, 1);
                ModelSidecar there = here.with(PATIENT);
                RawConnection audit = new RawConnection(here.port())) {
            List<Callable<Void>> clients = IntStream.range(0, 8)
                    .<Callable<Void>>mapToObj(i -> () -> {
                        try (RawConnection client = new RawConnection(i % 2 == 0 ? here.port() : there.port())) {
                            for (int round = 0; round < 50; round++) {
                                String reply = last(client, "MULTI", "HINCRBY c:h a 1", "HINCRBY c:h b 1", "EXEC");
                                assertTrue(reply.matches("\\*2\r\n(:\\d+\r\n)\\1"), reply);
                            }
                        }
                        return null;
                    })
                    .toList();
            for (Future<Void> client : threads.invokeAll(clients)) {
                client.get();
            }

            assertEquals("*2\r\n$3\r\n400\r\n$3\r\n400\r\n", last(audit, "READWRITE", "HMGET c:h a b"));
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void a_time_to_live_in_a_transaction_counts_by_the_clock_of_the_home() throws IOException {
        try (ModelSidecar right = new ModelSidecar(List.of(ModelSidecar.EU_1));
                ModelSidecar ahead = right.withClock(Duration.ofHours(1));
                RawConnection writer = new RawConnection(ahead.port());
                RawConnection reader = new RawConnection(right.port())) {
            last(writer, "MULTI", "INCR c:n", "EXPIRE c:n 1000", "INCR c:n", "EXEC");

            assertEquals("*1\r\n:3\r\n", last(writer, "MULTI", "INCR c:n", "EXEC"));
            assertTrue(reader.call("TTL", "c:n").matches(":(1000|9\\d\\d)\r\n"));
        }
    }

    @Test
    void an_import_writes_values_that_exceed_the_limits_of_one_command() throws IOException {
        Map<Bytes, Bytes> fields = new HashMap<>();
        IntStream.range(0, 170_000).forEach(i -> fields.put(Bytes.utf8("f" + i), Bytes.utf8("v")));
        byte[] string = new byte[(9 << 20) + 1];
        new Random(1).nextBytes(string);
        try (ModelSidecar sidecar = new ModelSidecar(List.of(ModelSidecar.EU_1), PATIENT);
                SidecarClient client = new SidecarClient(URI.create("redis://127.0.0.1:" + sidecar.port()))) {
            PartitionStore home = Objects.requireNonNull(sidecar.stores.get(ModelSidecar.EU_1));
            for (ItemValue value :
                    List.of(ItemValue.CollectionValue.hash(fields), new ItemValue.StringValue(Bytes.wrap(string)))) {
                ItemId item = new ItemId("c", value.type().name());
                OptionalLong expiry = OptionalLong.of(4_102_444_800_000L);

                assertTrue(client.write(new KeyFile.Entry(0, Bytes.utf8(item.key()), value, expiry), false));

                ItemSnapshot stored = home.inspect(item).snapshot().orElseThrow();
                assertTrue(stored.value().equals(Optional.of(value)), item::key);
                assertEquals(expiry, stored.expiresAtMillis());
            }
        }
    }

    @Test
    void rename_loses_no_write_to_the_old_key() throws Exception {
        try (ModelSidecar sidecar = new ModelSidecar(List.of(ModelSidecar.EU_1, ModelSidecar.US_1), PATIENT, 2);
                RawConnection renamer = new RawConnection(sidecar.port());
                RawConnection writer = new RawConnection(sidecar.port())) {
            for (int i = 0; i < 30; i++) {
                renamer.call("HSET", "old:" + i, "a", "1");
                renamer.send(RawConnection.encode(List.of("RENAME", "old:" + i, "new:" + i)));
                Thread.sleep(i % 6);
                writer.call("HSET", "old:" + i, "b", "1");
                assertEquals("+OK\r\n", renamer.reply());

                String found =
                        last(writer, "READWRITE", "HEXISTS old:" + i + " b") + writer.call("HEXISTS", "new:" + i, "b");
                assertTrue(found.equals(":1\r\n:0\r\n") || found.equals(":0\r\n:1\r\n"), found);
            }
        }
    }
}
