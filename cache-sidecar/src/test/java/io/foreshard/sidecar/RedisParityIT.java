package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.servers.RedisOptions;
import io.foreshard.servers.RedisServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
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
        sidecar = new ModelSidecar(List.of(ModelSidecar.EU_1, ModelSidecar.US_1), Map.of("sidecar.multiAsBatch", true));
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
        "EVAL return(1) 2 c:a",
        "EVAL return(1) -1",
        "EVAL return(1) x",
        "EVALSHA ffffffffffffffffffffffffffffffffffffffff 0",
        "SCRIPT LOAD return(ARGV[1])",
        "EVALSHA c5bb426fae3cfbe52508dff16057f911d4eaa1df 1 c:a b",
        "SCRIPT EXISTS c5bb426fae3cfbe52508dff16057f911d4eaa1df ffff",
        "SCRIPT FLUSH",
        "EVALSHA c5bb426fae3cfbe52508dff16057f911d4eaa1df 1 c:a b",
        "SCRIPT LOAD",
        "SCRIPT NOSUCH",
        "SCRIPT LOAD return(",
        "MULTI",
        "SET c:e 1",
        "EVAL return(redis.call('incr',KEYS[1])) 1 c:e",
        "EXEC",
        "GETSET c:g 1",
        "GETSET c:g 2",
        "INCRBYFLOAT c:g 0.5",
        "INCRBYFLOAT c:g 5.0e3",
        "INCRBYFLOAT c:g -5002.5",
        "INCRBYFLOAT c:g x",
        "INCRBYFLOAT c:float 10.1",
        "INCRBYFLOAT c:fresh 1",
        "HINCRBYFLOAT c:hf a 1.25",
        "HINCRBYFLOAT c:hf a x",
        "HSET c:hf b x",
        "HINCRBYFLOAT c:hf b 1",
        "HINCRBYFLOAT c:g a 1",
        "INCRBYFLOAT c:hf 1",
        "GETSET c:hf 1",
        "HSCAN c:hf 0",
        "HSCAN c:hf 0 MATCH b* COUNT 5",
        "HSCAN c:none 0",
        "HSCAN c:hf x",
        "HSCAN c:g 0",
        "EXPIRE c:hf 1000",
        "RENAME c:hf d:renamed",
        "EXISTS c:hf",
        "TTL d:renamed",
        "HGETALL d:renamed",
        "RENAME c:g d:renamed",
        "TTL d:renamed",
        "RENAME d:renamed d:renamed",
        "GET d:renamed",
        "RENAME c:none c:g",
        "RENAME c:none c:none",
        "CONFIG GET databases",
        "MULTI",
        "EXEC",
        "MULTI",
        "SET c:tx 0 EX 60 NX",
        "INCRBY c:tx 1",
        "HGET c:tx f",
        "SET c:tx 1 BOGUS",
        "TTL c:tx",
        "PING",
        "UNWATCH",
        "WATCH c:tx",
        "EXEC",
        "MULTI",
        "INCR c:tx",
        "GET",
        "INCR c:tx",
        "EXEC",
        "MULTI",
        "INCR c:tx",
        "NOSUCH",
        "EXEC",
        "WATCH c:tx",
        "GET c:tx",
        "MULTI",
        "INCR c:tx",
        "EXEC",
        "WATCH c:tx",
        "INCR c:tx",
        "WATCH c:tx",
        "MULTI",
        "INCR c:tx",
        "EXEC",
        "WATCH c:tx",
        "INCR c:tx",
        "UNWATCH",
        "MULTI",
        "DEL c:tx",
        "EXEC",
        "WATCH c:tx",
        "SET c:tx 1",
        "DEL c:tx",
        "MULTI",
        "EXEC",
        "MULTI",
        "MSET c:b1 1 d:b2 2",
        "EXPIRE c:b1 100",
        "EXPIRE d:b2 200",
        "INCR e:b3",
        "HSET c:b1 f v",
        "DEL e:b3 c:none",
        "EXEC",
        "TTL d:b2",
        "RESET",
        "CLIENT GETNAME",
    };

    /** What describes the server, or is Redis Cluster's. */
    private static final Set<String> DIFFERENT_BY_NATURE =
            Set.of("command", "info", "hello", "quit", "readonly", "readwrite", "time");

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
    void random_transactions_on_one_key_get_the_same_bytes() throws IOException {
        long seed = Long.getLong("foreshard.test.seed", System.nanoTime());
        Random random = new Random(seed);
        try (RawConnection ours = new RawConnection(sidecar.port());
                RawConnection theirs = new RawConnection(redis.port())) {
            for (int round = 0; round < 500; round++) {
                List<String[]> calls = new ArrayList<>();
                calls.add(new String[] {"MULTI"});
                for (int i = random.nextInt(6); i > 0; i--) {
                    calls.add(RandomCommands.onOneKey(random, "t" + seed + ":k"));
                }
                calls.add(new String[] {"EXEC"});
                calls.add(new String[] {"TTL", "t" + seed + ":k"});
                for (String[] call : calls) {
                    String expected = theirs.call(call);
                    String actual = ours.call(call);
                    assertTrue(
                            ReplyComparison.same(call, actual, expected),
                            () -> "seed " + seed + ": " + Arrays.deepToString(calls.toArray()) + ": " + expected
                                    + actual);
                }
            }
        }
    }

    /** They run one after the other on one key. */
    private static final List<String> LUA = List.of(
            "return {KEYS[1], ARGV[1], #ARGV[1], #KEYS, 3.99, -3.99, true, false, {1, {}}, nil, 2}",
            "",
            "return {ok = 'fine'}",
            "return redis.status_reply('fine')",
            "return redis.error_reply('MINE went wrong')",
            "return redis.error_reply('wrong')",
            "return {err = 'MINE went wrong'}",
            "return {type(redis.call('get', KEYS[1])), redis.call('set', KEYS[1], ARGV[1]), redis.call('get', KEYS[1])}",
            "return redis.pcall('incr', KEYS[1])",
            "\n\nreturn redis.call('hget', KEYS[1], 'f')",
            "return {pcall(redis.call, 'incr', KEYS[1])}",
            "redis.call('set', KEYS[1], 1798266040618.5) return redis.call('get', KEYS[1])",
            "redis.call('set', KEYS[1], 0.1, 'EX', 100) return {redis.call('get', KEYS[1]), redis.call('ttl', KEYS[1])}",
            "redis.call('del', KEYS[1]) redis.call('hset', KEYS[1], 'a', 1, 'b', '') return redis.call('hgetall', KEYS[1])",
            "return {redis.call('hmget', KEYS[1], 'none', 'a'), redis.call('ttl', KEYS[1]), redis.call('type', KEYS[1]).ok}",
            "return {tostring(1798266040618.5), tostring(2^53), 10 / 2 .. '', unpack({1, 2})}",
            "return {string.format('%d %5.2f %s', 3, 2.5, 'x'), ('ab'):rep(2), table.concat({1, 'b'}, ','), math.ceil(1.5)}",
            "return {string.match('12:34', '^(%d+):(%d+)$'), string.find('a.b', '.', 1, true), (('abc'):gsub('%w', '%0%0'))}",
            "local t = {} for w in string.gmatch('c,a,b', '[^,]+') do table.insert(t, 1, w) end table.sort(t) return {table.remove(t, 1), t}",
            "return {(('abc'):gsub('.', {a = 'x'})), (('abc'):gsub('b', string.upper))}",
            "return {xpcall(function() error('inner', 0) end, function(e) return 'got ' .. e end)}",
            "return {redis.sha1hex(''), #redis.call('time'), redis.replicate_commands()}",
            "error('mine')",
            "return nosuch",
            "leak = 1",
            "return 1 +",
            "return redis.call('nosuch')",
            "return redis.call('get')",
            "return redis.call('get', {})");

    @Test
    void scripts_get_the_same_bytes() throws IOException {
        try (RawConnection ours = new RawConnection(sidecar.port());
                RawConnection theirs = new RawConnection(redis.port())) {
            for (String protocol : List.of("2", "3")) {
                theirs.call("HELLO", protocol);
                ours.call("HELLO", protocol);
                List<Executable> comparisons = new ArrayList<>();
                for (String source : LUA) {
                    String[] call = {"EVAL", source, "1", "lua:" + protocol, "\u0000\u00ff\"\\1\r\n"};
                    String expected = theirs.call(call);
                    String actual = ours.call(call);
                    comparisons.add(() -> assertEquals(expected, actual, source));
                }
                assertAll(comparisons);
            }
        }
    }

    @Test
    void time_has_the_same_form() throws IOException {
        try (RawConnection ours = new RawConnection(sidecar.port());
                RawConnection theirs = new RawConnection(redis.port())) {
            for (RawConnection server : List.of(theirs, ours)) {
                assertTrue(server.call("TIME").matches("\\*2\r\n\\$10\r\n\\d{10}\r\n\\$\\d\r\n\\d{1,6}\r\n"));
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
