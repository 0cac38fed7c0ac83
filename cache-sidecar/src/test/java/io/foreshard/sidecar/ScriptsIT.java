package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What scripts may not do, and what is left when they fail. {@code ScriptParityIT} compares what they may do with Redis. */
class ScriptsIT {

    private static final String WRITE = "redis.call('set', KEYS[1], 'half') ";

    private static ModelSidecar sidecar;

    @BeforeAll
    static void start() {
        sidecar = new ModelSidecar(
                List.of(ModelSidecar.EU_1),
                Map.of(
                        "sidecar.boundedKeys",
                        List.of(),
                        "sidecar.requestTimeout",
                        Duration.ofMinutes(1),
                        "shardMap.operationRetryWindow",
                        Duration.ofMinutes(5)));
    }

    @AfterAll
    static void stop() {
        sidecar.close();
    }

    private static void assertFailsWithoutEffect(String error, String script) throws IOException {
        try (RawConnection client = new RawConnection(sidecar.port())) {
            String reply = client.call("EVAL", WRITE + script, "1", "c:k");

            assertTrue(reply.startsWith("-") && reply.contains(error), script + ": " + reply);
            assertEquals(":0\r\n", client.call("EXISTS", "c:k", "d:other"), script);
        }
    }

    /** On a slow machine any script can reach the limit of time first. */
    private static void assertExceeds(String limit, String script) throws IOException {
        try (RawConnection client = new RawConnection(sidecar.port())) {
            String reply = client.call("EVAL", WRITE + script, "1", "c:k");
            assertTrue(
                    reply.matches("-UNSUPPORTED the script exceeded its limit of (" + limit + "|time), .*\r\n"),
                    script + ": " + reply);
            assertEquals(":0\r\n", client.call("EXISTS", "c:k"), script);
        }
    }

    @Test
    void a_script_that_runs_without_end_gets_an_error() throws IOException {
        assertExceeds("instructions", "for i = 1, 1100000 do end");
        assertExceeds("instructions", "while true do pcall(function() while true do end end) end");
        assertExceeds("instructions", "xpcall(function() while true do end end, function() while true do end end)");
        assertExceeds("instructions", "table.insert({}, -2^21, 1)");
        assertFailsWithoutEffect("-ERR stack overflow", "local function f() return 1 + f() end return f()");
    }

    @Test
    @Tag("release")
    void a_script_with_few_slow_instructions_gets_an_error() throws IOException {
        assertExceeds("time", "local s = ('x'):rep(2^20) while true do s:upper() end");
        assertExceeds("time", "return ('a'):rep(200):find(('a*'):rep(20) .. 'b')");
    }

    @Test
    void a_script_that_allocates_without_end_gets_an_error() throws IOException {
        assertExceeds("memory", "local s, t = ('x'):rep(2^20), {} for i = 1, 100 do t[i] = s .. i end");
        assertExceeds("memory", "local s = 'x' while true do s = s .. s end");
        assertExceeds("memory", "local s, t = ('x'):rep(2^20), {} for i = 1, 100 do t[i] = s end return t");
        assertExceeds("memory", "local t = {} t[1] = t return t");
    }

    /** The name of the function in the error shows that the memory was never taken. */
    @Test
    void a_function_that_would_allocate_too_much_does_not_start() throws IOException {
        String many = "local s, t = ('x'):rep(2^20), {} for i = 1, 100 do t[i] = s end ";
        assertExceeds("memory in string.rep", many + "return #s:rep(100)");
        assertExceeds("memory in string.gsub", many + "return #('x'):rep(100):gsub('.', s)");
        assertExceeds("memory in string.format", many + "return #('%s'):rep(100):format(unpack(t))");
        assertExceeds("memory in table.concat", many + "return #table.concat(t)");
        assertExceeds("memory in a command", many + "return redis.call('hmget', KEYS[1], unpack(t))");
    }

    @Test
    void a_script_that_replaces_library_functions_keeps_its_limits() throws IOException {
        String replaced = "local s = ('x'):rep(2^20) math.abs = function() return 0 end math.max = math.abs ";
        assertExceeds("memory in string.rep", replaced + "return #s:rep(100)");
        assertExceeds("instructions", replaced + "table.insert({}, -2^21, 1)");
    }

    @Test
    @Tag("release")
    void other_clients_are_served_while_scripts_run() throws IOException {
        try (ModelSidecar own = new ModelSidecar(
                        List.of(ModelSidecar.EU_1),
                        Map.of("sidecar.boundedKeys", List.of(), "sidecar.requestTimeout", Duration.ofSeconds(20)));
                RawConnection busy = new RawConnection(own.port());
                RawConnection one = new RawConnection(own.port());
                RawConnection two = new RawConnection(own.port())) {
            for (int i = 0; i < 400; i++) {
                busy.send(RawConnection.encode(List.of("EVAL", "while true do end", "1", "c:busy")));
            }
            busy.send(RawConnection.encode(List.of("SET", "c:busy", "finished")));
            assertTrue(busy.reply().startsWith("-UNSUPPORTED"));

            // There are two event loops, so one of these clients shares its loop with the busy one.
            for (RawConnection client : List.of(one, two)) {
                assertEquals(":1\r\n", client.call("EVAL", "return 1", "1", "c:free"));
                assertEquals("$-1\r\n", client.call("GET", "c:busy"));
            }
        }
    }

    @Test
    void a_script_reaches_nothing_but_its_customers_keys() throws IOException {
        for (String name : List.of(
                "java",
                "os",
                "io",
                "debug",
                "package",
                "require",
                "load",
                "loadstring",
                "loadfile",
                "dofile",
                "getfenv",
                "setfenv",
                "newproxy",
                "coroutine",
                "print",
                "_G")) {
            assertFailsWithoutEffect("nonexistent global variable '" + name + "'", "return " + name);
        }
        assertFailsWithoutEffect("its keys must belong to one customer", "redis.pcall('set', 'd:other', 1) return 1");
        assertFailsWithoutEffect("UNSUPPORTED messages and streams", "redis.pcall('publish', 'a', 'b') return 1");
        assertFailsWithoutEffect("UNSUPPORTED 'select' cannot be called", "redis.call('select', 1)");
        assertFailsWithoutEffect("-UNSUPPORTED scripts cannot use the library 'struct'", "return struct.pack('b', 1)");
        assertFailsWithoutEffect("mine", "error('mine')");
        try (RawConnection client = new RawConnection(sidecar.port())) {
            assertTrue(
                    client.call("EVALSHA", "f".repeat(40), "2", "c:a", "d:b").startsWith("-UNSUPPORTED"),
                    "NOSCRIPT would make clients load it");
            assertTrue(
                    client.call("EVAL", "return redis.call('get', 'c:k')", "0").startsWith("-UNSUPPORTED"));
            assertTrue(client.call("EVAL", "\033Lua", "0").contains("bytecode is not accepted"));
            client.call("EVAL", "string.len = nil", "0");
            assertEquals(":1\r\n", client.call("EVAL", "return string.len('a')", "0"));
        }
    }

    @Test
    void a_script_can_store_the_largest_value_that_a_client_may_send() throws IOException {
        try (RawConnection client = new RawConnection(sidecar.port())) {
            assertEquals(
                    ":" + (8 << 20) + "\r\n",
                    client.call(
                            "EVAL",
                            "redis.call('set', KEYS[1], ARGV[1]) return #redis.call('get', KEYS[1])",
                            "1",
                            "c:large",
                            "v".repeat(8 << 20)));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "if redis.acl_check_cmd and not redis.acl_check_cmd('INCR', KEYS[1]) then return 0 end",
                "if redis.acl_check_cmd and not redis.acl_check_cmd('PUBLISH', 'a', 'b') then return 0 end",
                "if not pcall(redis.acl_check_cmd, 'GET', KEYS[1]) then return 0 end",
                "if redis.setresp then redis.setresp(3) end",
                "if redis.set_repl then redis.set_repl(redis.REPL_NONE) end",
                "if redis.REPL_NONE then redis.set_repl(redis.REPL_NONE) end",
                "if (redis.REDIS_VERSION_NUM or 0) >= 0x060000 then redis.setresp(3) end",
                "if string.dump then string.dump(function() end) end",
                "if table.foreach then table.foreach({1}, function() end) end",
                "if table.foreachi then table.foreachi({1}, function() end) end",
                "local s = ('x'):rep(2^25) if redis.setresp then redis.setresp(3) end",
                "if redis.setresp then redis.setresp(3) end local s = ('x'):rep(2^25)"
            })
    void a_script_that_asks_whether_a_function_exists_takes_effect_once(String probe) throws IOException {
        try (RawConnection client = new RawConnection(sidecar.port())) {
            client.call("DEL", "c:probed");
            String script = "redis.call('incr', KEYS[1]) " + probe + " return redis.call('get', KEYS[1])";

            assertEquals("$1\r\n1\r\n", client.call("EVAL", script, "1", "c:probed"));
            assertEquals("$1\r\n1\r\n", client.call("GET", "c:probed"));
        }
    }

    @Test
    void a_script_that_needs_a_lacking_function_is_told_its_name() throws IOException {
        assertFailsWithoutEffect("-UNSUPPORTED scripts cannot use 'redis.setresp'", "redis.setresp(3)");
        assertFailsWithoutEffect("-UNSUPPORTED scripts cannot use 'string.dump'", "pcall(string.dump, type)");
    }

    /** The tests' heap of 1 GiB gives a script 21 MiB beside others. */
    @Test
    void scripts_that_exceed_their_share_of_memory_take_effect_once_and_in_order() throws IOException {
        String large = "redis.call('append', KEYS[1], ARGV[1]) local s = ('x'):rep(12 * 2^20) return #(s .. 'y')"
                + " -- .. ".repeat(20);
        try (RawConnection client = new RawConnection(sidecar.port())) {
            client.send(RawConnection.encode(List.of("SET", "c:ordered", "a")));
            client.send(RawConnection.encode(List.of("EVAL", large, "1", "c:ordered", "b")));
            client.send(RawConnection.encode(List.of("APPEND", "c:ordered", "c")));
            client.send(RawConnection.encode(List.of("EVAL", large, "1", "c:ordered", "d")));
            client.send(RawConnection.encode(List.of("APPEND", "c:ordered", "e")));

            String length = ":" + ((12 << 20) + 1) + "\r\n";
            for (String expected : List.of("+OK\r\n", length, ":3\r\n", length, ":5\r\n")) {
                assertEquals(expected, client.reply());
            }
            assertEquals("$5\r\nabcde\r\n", client.call("GET", "c:ordered"));
            assertEquals(":" + (40 << 20) + "\r\n", client.call("EVAL", "return #('x'):rep(40 * 2^20)", "0"));
        }
    }

    @Test
    void strings_that_would_be_too_large_together_are_not_joined() throws IOException {
        assertExceeds("memory in a concatenation", "local s = ('x'):rep(2^24) return #(s" + " .. s".repeat(19) + ")");
    }

    @Test
    void every_byte_reaches_a_script_unchanged() throws IOException {
        String bytes = IntStream.range(0, 512)
                .mapToObj(i -> String.valueOf((char) (i % 256)))
                .collect(Collectors.joining());
        try (RawConnection client = new RawConnection(sidecar.port())) {
            assertEquals(client.call("ECHO", bytes), client.call("EVAL", "return ARGV[1]", "0", bytes));
        }
    }

    @Test
    void scripts_are_a_right_and_need_the_right_to_their_key() throws IOException {
        Map<String, Object> users = Map.of(
                "sidecar.users.alice.password",
                "wonder",
                "sidecar.users.bob.password",
                "builder",
                "sidecar.users.bob.scripts",
                true,
                "sidecar.users.bob.keyPatterns",
                List.of("bob:*", "%R~shared:*"));
        try (ModelSidecar guarded = sidecar.with(users);
                RawConnection client = new RawConnection(guarded.port())) {
            client.call("AUTH", "alice", "wonder");
            assertTrue(client.call("EVAL", "return 1", "0").matches("-NOPERM .*scripts: true\r\n"));
            assertTrue(client.call("SCRIPT", "FLUSH").startsWith("-NOPERM"));

            client.call("AUTH", "bob", "builder");
            assertEquals(":1\r\n", client.call("EVAL", "return 1", "1", "bob:a"));
            assertTrue(client.call("EVAL", "return 1", "1", "shared:a").startsWith("-NOPERM"));
            String rights = "return {redis.acl_check_cmd('get', 'shared:a'), redis.acl_check_cmd('del', 'shared:a')}";
            assertEquals("*2\r\n:1\r\n$-1\r\n", client.call("EVAL", rights, "0"));
        }
    }

    @Test
    void scripts_on_a_hot_key_share_their_round_trips() throws IOException {
        try (ModelSidecar distant = new ModelSidecar(
                List.of(ModelSidecar.EU_1),
                Map.of(
                        "sidecar.requestTimeout",
                        Duration.ofMinutes(1),
                        "shardMap.operationRetryWindow",
                        Duration.ofMinutes(5)),
                300)) {
            List<RawConnection> clients = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                clients.add(new RawConnection(distant.port()));
            }
            for (RawConnection client : clients) {
                client.send(RawConnection.encode(List.of("EVAL", "return redis.call('incr', KEYS[1])", "1", "c:hot")));
            }
            Set<String> counts = new HashSet<>();
            for (RawConnection client : clients) {
                counts.add(client.reply());
                client.close();
            }

            assertEquals(
                    IntStream.rangeClosed(1, 30).mapToObj(i -> ":" + i + "\r\n").collect(Collectors.toSet()), counts);
            assertTrue(distant.roundTrips.get() <= 20, "instead of 60: " + distant.roundTrips);
        }
    }
}
