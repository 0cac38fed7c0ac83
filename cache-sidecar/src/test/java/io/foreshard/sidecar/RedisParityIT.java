package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every command beside a real Redis 7.0: the same bytes come back. */
class RedisParityIT {

    @TempDir
    static Path folder;

    private static RedisServer redis;
    private static ModelSidecar sidecar;

    @BeforeAll
    static void start() {
        redis = RedisServer.start(
                folder.resolve("redis"), RedisOptions.cache(64L << 20).with("databases", "16"));
        sidecar = new ModelSidecar(List.of(ModelSidecar.EU_1, ModelSidecar.US_1));
    }

    @AfterAll
    static void stop() {
        sidecar.close();
        redis.close();
    }

    private static final String[] SCRIPT = {
        "GET c:none",
        "SET c:a 1",
        "GET c:a",
        "SET c:a 2 NX",
        "SET c:a 2 XX",
        "SET c:b 2 XX",
        "SET c:a 3 GET",
        "SET c:b 3 GET",
        "SET c:b 4 NX GET",
        "SET c:new 4 NX GET",
        "GET c:new",
        "SET c:a 1 NX XX",
        "SET c:a 1 EX",
        "SET c:a 1 EX 0",
        "SET c:a 1 EX -1",
        "SET c:a 1 EX x",
        "SET c:a 1 PX 99999999999999999999",
        "SET c:a 1 EX 9223372036854775807",
        "SET c:a 1 PX 9223372036854775807",
        "SET c:a 1 EX 100 PX 100",
        "SET c:a 1 EX 100 EX 200",
        "TTL c:a",
        "SET c:a 1 KEEPTTL",
        "TTL c:a",
        "SET c:a 1 KEEPTTL EX 10",
        "SET c:a 1 PERSIST",
        "SET c:a 1 EXAT 4000000000",
        "SET c:a 1 PXAT 1",
        "GET c:a",
        "SET c:a 1 BOGUS",
        "SETEX c:s 100 v",
        "TTL c:s",
        "SETEX c:s 0 v",
        "SETEX c:s x v",
        "PSETEX c:s 100000 v",
        "PSETEX c:s -5 v",
        "SETNX c:s w",
        "SETNX c:t w",
        "GETDEL c:t",
        "GETDEL c:t",
        "GETEX c:s",
        "GETEX c:s EX 50",
        "TTL c:s",
        "GETEX c:s PERSIST",
        "TTL c:s",
        "GETEX c:s EX 0",
        "GETEX c:none EX 0",
        "GETEX c:s NX",
        "GETEX c:s PXAT 1",
        "EXISTS c:s",
        "DEL c:s",
        "SET c:x v",
        "DEL c:x c:x c:none",
        "UNLINK c:none",
        "EXISTS c:a c:a c:none",
        "MSET c:m1 1 d:m2 2 e:m3 3",
        "MGET c:m1 d:m2 e:m3 c:none",
        "MSET c:m1",
        "MSET c:m1 1 c:m2",
        "MSET c:m1 1 c:m1 2",
        "GET c:m1",
        "INCR c:n",
        "INCR c:n",
        "DECR c:n",
        "INCRBY c:n 41",
        "DECRBY c:n 2",
        "INCRBY c:n x",
        "INCRBY c:n 01",
        "INCRBY c:n 9223372036854775807",
        "DECRBY c:n -9223372036854775808",
        "SET c:big 9223372036854775807",
        "INCR c:big",
        "SET c:txt abc",
        "INCR c:txt",
        "STRLEN c:txt",
        "STRLEN c:none",
        "APPEND c:txt def",
        "APPEND c:fresh xyz",
        "GET c:txt",
        "TTL c:txt",
        "PTTL c:txt",
        "TTL c:none",
        "PTTL c:none",
        "EXPIRE c:txt 100",
        "TTL c:txt",
        "EXPIRE c:none 100",
        "EXPIRE c:txt x",
        "EXPIRE c:txt 9223372036854775807",
        "PEXPIRE c:txt 9223372036854775807",
        "PERSIST c:txt",
        "PERSIST c:txt",
        "EXPIRE c:txt 100 GT",
        "EXPIRE c:txt 100 XX",
        "EXPIRE c:txt 100 XX LT",
        "EXPIRE c:txt 100 NX",
        "EXPIRE c:txt 200 nx",
        "EXPIRE c:txt 200 XX GT",
        "PEXPIRE c:txt 150000 gt",
        "EXPIRE c:txt 300 LT",
        "TTL c:txt",
        "EXPIRE c:txt 50 LT XX",
        "EXPIRE c:txt -1 GT",
        "EXPIRE c:none 100 NX",
        "EXPIRE c:txt x NX XX",
        "EXPIRE c:txt 100 NX LT",
        "EXPIRE c:txt 100 GT LT",
        "EXPIRE c:txt 100 XX NY",
        "EXPIREAT c:txt 4000000000 GT",
        "TTL c:txt",
        "PERSIST c:txt",
        "EXPIRE c:txt 100 LT",
        "PERSIST c:none",
        "EXPIRE c:txt -1",
        "GET c:txt",
        "SET c:txt v",
        "PEXPIRE c:txt 0",
        "EXISTS c:txt",
        "EXPIREAT c:m1 4000000000",
        "PEXPIREAT c:m1 1",
        "HSET c:h a 1",
        "HSET c:h a 2 b x c 3",
        "HSET c:h a",
        "HSET c:h a 1 b",
        "HGET c:h a",
        "HGET c:h none",
        "HGET c:none a",
        "HMGET c:h a none c",
        "HMGET c:none a b",
        "HGETALL c:h",
        "HGETALL c:none",
        "HKEYS c:h",
        "HVALS c:h",
        "HKEYS c:none",
        "HEXISTS c:h a",
        "HEXISTS c:h none",
        "HLEN c:h",
        "HLEN c:none",
        "HSTRLEN c:h b",
        "HSETNX c:h a 9",
        "HSETNX c:h d 9",
        "HMSET c:h e 5",
        "HMSET c:h e",
        "HINCRBY c:h a 40",
        "HINCRBY c:h b 1",
        "HINCRBY c:h a x",
        "HINCRBY c:h a 9223372036854775807",
        "HINCRBY c:new a -5",
        "TYPE c:h",
        "GET c:h",
        "STRLEN c:h",
        "MGET c:h c:n",
        "APPEND c:h x",
        "INCR c:h",
        "GETDEL c:h",
        "GETEX c:h PERSIST",
        "SET c:h x GET",
        "EXPIRE c:h 1000",
        "HSET c:h a 1",
        "TTL c:h",
        "HGET c:n a",
        "HGETALL c:n",
        "HSET c:n a 1",
        "HDEL c:n a",
        "HINCRBY c:n a 1",
        "HLEN c:n",
        "HDEL c:h a a none",
        "HDEL c:h b c d e",
        "EXISTS c:h",
        "HDEL c:h b",
        "TYPE c:n",
        "TYPE c:none",
        "PING",
        "PING hello",
        "PING a b",
        "ECHO hi",
        "ECHO",
        "SELECT 0",
        "SELECT 99",
        "SELECT x",
        "SELECT 15",
        "GET c:n",
        "SET c:n other",
        "KEYS c:n*",
        "SELECT 16",
        "SELECT 0",
        "GET c:n",
        "KEYS c:fres?",
        "KEYS nobody*",
        "SET c:\u00ff\u0000 binary",
        "GET c:\u00ff\u0000",
        "SET c: empty",
        "GET c:",
        "SET nocolon 1",
        "GET nocolon",
        "SET :1:a 1",
        "GET :1:a",
        "AUTH secret",
        "AUTH default secret",
        "AUTH nobody secret",
        "CLIENT SETNAME me",
        "CLIENT GETNAME",
        "CLIENT SETNAME",
        "CLIENT NOSUCH",
        "CONFIG GET save",
        "CONFIG GET appendonly",
        "HELLO 4",
        "HELLO x",
        "HELLO 2 BOGUS",
        "NOSUCH",
        "NOSUCH with some args",
        "GET",
        "GET a b",
        "SET c:a",
        "SCAN",
        "SCAN x",
        "SCAN 0 MATCH",
        "SCAN 0 COUNT 0",
        "SLOWLOG",
        "SLOWLOG RESET",
        "SLOWLOG LEN 1",
        "SLOWLOG GET x",
        "SLOWLOG GET -2",
        "SLOWLOG NOSUCH",
        "ACL WHOAMI",
        "ACL NOSUCH",
        "EXEC",
        "DISCARD",
        "MULTI",
        "MULTI",
        "DISCARD",
        "UNWATCH",
        "RESET",
        "CLIENT GETNAME",
    };

    /** What describes the server, or is Redis Cluster's. */
    private static final Set<String> DIFFERENT_BY_NATURE =
            Set.of("command", "info", "hello", "quit", "readonly", "readwrite");

    @Test
    void a_script_over_all_commands_gets_the_same_bytes() throws IOException {
        try (RawConnection ours = new RawConnection(sidecar.port());
                RawConnection theirs = new RawConnection(redis.port())) {
            for (String line : SCRIPT) {
                String[] call = line.split(" ");
                assertEquals(theirs.call(call), ours.call(call), line);
            }
        }
    }

    @Test
    void the_same_in_the_third_version_of_the_protocol() throws IOException {
        try (RawConnection ours = new RawConnection(sidecar.port());
                RawConnection theirs = new RawConnection(redis.port())) {
            theirs.call("HELLO", "3");
            ours.call("HELLO", "3");
            for (String line : SCRIPT) {
                String[] call = line.replace("c:", "c3:").replace("d:", "d3:").split(" ");
                assertEquals(theirs.call(call), ours.call(call), line);
            }
        }
    }

    @Test
    void thousands_of_random_sequences_get_the_same_bytes_in_both_protocols() throws IOException {
        long seed = Long.getLong("foreshard.test.seed", System.nanoTime());
        Random random = new Random(seed);
        int rounds = Integer.getInteger("foreshard.test.sequences", 4000);
        for (int round = 0; round < rounds; round += 100) {
            try (RawConnection ours = new RawConnection(sidecar.port());
                    RawConnection theirs = new RawConnection(redis.port())) {
                if (random.nextBoolean()) {
                    theirs.call("HELLO", "3");
                    ours.call("HELLO", "3");
                }
                for (int i = 0; i < 100; i++) {
                    comparePipelined(random, "r" + seed, ours, theirs);
                }
            }
        }
    }

    private static void comparePipelined(Random random, String customer, RawConnection ours, RawConnection theirs)
            throws IOException {
        int depth = 1 + random.nextInt(20);
        String[][] calls = new String[depth][];
        ByteArrayOutputStream requests = new ByteArrayOutputStream();
        for (int i = 0; i < depth; i++) {
            calls[i] = RandomCommands.next(random, customer);
            requests.writeBytes(RawConnection.encode(List.of(calls[i])));
        }
        ours.send(requests.toByteArray());
        theirs.send(requests.toByteArray());
        for (String[] call : calls) {
            String expected = theirs.reply();
            String actual = ours.reply();
            if (!ReplyComparison.same(call, actual, expected)) {
                assertEquals(expected, actual, "customer " + customer + ": " + String.join(" ", call));
            }
        }
    }

    @Test
    void every_command_that_there_is_was_compared() throws IOException {
        Set<String> compared = new TreeSet<>(RandomCommands.names());
        Arrays.stream(SCRIPT)
                .forEach(line -> compared.add(
                        line.substring(0, (line + " ").indexOf(' ')).toLowerCase(Locale.ROOT)));
        compared.addAll(DIFFERENT_BY_NATURE);
        try (RawConnection ours = new RawConnection(sidecar.port())) {
            Matcher names = Pattern.compile("\\$\\d+\r\n(\\w+)\r\n").matcher(ours.call("COMMAND", "LIST"));
            while (names.find()) {
                assertTrue(compared.contains(names.group(1)), names.group(1));
            }
        }
    }
}
