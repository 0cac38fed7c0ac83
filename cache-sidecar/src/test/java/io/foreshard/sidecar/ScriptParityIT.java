package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lua scripts get the same bytes from the sidecar as from a real Redis 7.0. */
class ScriptParityIT {

    @RegisterExtension
    static final RedisAndSidecar SERVERS = new RedisAndSidecar();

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
            "return string.match('123e4567-e89b-12d3-a456-426614174000', '^%x+-%x+-%x+-%x+-%x+$')",
            "return {string.match('2026-03-04T05:06:07.123456+00:00', '(%d+)-(%d+)-(%d+)T(%d+):(%d+):(%d+)')}",
            "return #string.match(string.rep('x ', 30000), '^%s*(.-)%s*$')",
            "return {string.match(string.rep('a=1,', 500) .. 'id = (x(y))', '.*%f[%a](%a+)%s*=%s*(%b())()')}",
            "return {string.find('', ''), string.find(1221, '(%d)%1'), (pcall(string.find, 'a', '[a')), string.find('abab', 'a.', -2)}",
            "redis.setresp(2) redis.set_repl(redis.REPL_ALL) return {redis.sha1hex(1), redis.sha1hex({}), (pcall(redis.sha1hex))}",
            "return {redis.acl_check_cmd('incr', KEYS[1]), redis.acl_check_cmd('get', 'other')}",
            "local t = {} table.foreachi({'a', 'b'}, function(i, v) t[i] = v .. i end) return {t, table.foreach({x = 7}, function(k, v) return k .. v end)}",
            "return {cjson.encode({1, 'a/b', true, cjson.null, 0.1, 1e15, {x = {}}}), cjson.encode(ARGV[1]), cjson.encode({[1] = 1, [3] = 3})}",
            "local v = cjson.decode('{\"a\":[1,2.5,null,\"\\\\u00e9\\\\n\"],\"b\":false}') return {v.a[1], tostring(v.a[2]), v.a[3] == cjson.null, v.a[4], v.b, #v.a}",
            "return {(pcall(cjson.decode, '{')), (pcall(cjson.decode, '1 2')), (pcall(cjson.encode, 1/0)), (pcall(cjson.encode, type))}",
            "return {cmsgpack.pack({1, -1, 300, -70000, 2^40, 1.5, 0.1, 'a', true, {k = 'v'}, {}}), cmsgpack.pack(ARGV[1], nil, 2)}",
            "return {cmsgpack.unpack(cmsgpack.pack({1, {2, 'x'}}, ARGV[1], 7))}",
            "return {bit.band(12, 10, 15), bit.bor(1, 2), bit.bxor(5, 3), bit.bnot(0), bit.lshift(1, 31), bit.rshift(-1, 28), bit.arshift(-256, 4)}",
            "return {bit.rol(0x12345678, 8), bit.ror(1, 1), bit.bswap(0x12345678), bit.tobit(2^32 + 5), bit.tohex(255), bit.tohex(255, -4)}",
            "error('mine')",
            "return nosuch",
            "leak = 1",
            "return 1 +",
            "return redis.call('nosuch')",
            "return redis.call('get')",
            "return redis.call('get', {})");

    @Test
    void scripts_get_the_same_bytes() throws IOException {
        try (RawConnection ours = SERVERS.toSidecar();
                RawConnection theirs = SERVERS.toRedis()) {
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
    void every_name_and_command_of_redis_is_there_or_voids_the_script() throws IOException {
        String listing = """
                local names = {}
                for name, value in pairs(_G) do
                  table.insert(names, name)
                  for field in pairs(type(value) == 'table' and name ~= '_G' and value or {}) do table.insert(names, name .. '.' .. field) end
                end
                return names""";
        try (RawConnection ours = SERVERS.toSidecar();
                RawConnection theirs = SERVERS.toRedis()) {
            List<String> names = words(theirs.call("EVAL", listing, "0"));
            assertTrue(names.contains("cjson.decode"), names.toString());
            List<String> hidden = new ArrayList<>();
            for (String name : names) {
                String source = "local ok, value = pcall(function() return " + name + " end) return ok and type(value)";
                String answer = ours.call("EVAL", source, "0");
                if (!answer.startsWith("-UNSUPPORTED") && !answer.equals(theirs.call("EVAL", source, "0"))) {
                    hidden.add(name);
                }
            }
            for (String command : words(theirs.call("COMMAND", "LIST"))) {
                if (!command.contains("|")
                        && !theirs.call("COMMAND", "INFO", command).contains("+noscript")
                        && ours.call("EVAL", "return redis.pcall(ARGV[1])", "0", command)
                                .contains("Unknown Redis command")) {
                    hidden.add(command);
                }
            }
            assertEquals(List.of(), hidden);
        }
    }

    private static List<String> words(String array) {
        return array.lines()
                .filter(line -> !line.startsWith("*") && !line.startsWith("$"))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pcall(function() return struct.pack('b', 1) end)",
                "pcall(loadstring, '')",
                "pcall(redis.setresp, 3)",
                "xpcall(function() return _G end, tostring)",
                "redis.pcall('object', 'encoding', KEYS[1])",
                "return {double = 1.5}",
                "return {1, {map = {a = 1}}}"
            })
    void what_the_sidecar_lacks_voids_a_script_even_if_that_catches_the_error(String lacking) throws IOException {
        try (RawConnection ours = SERVERS.toSidecar()) {
            ours.call("SET", "lua:valid", "1");

            String answer = ours.call("EVAL", "redis.call('del', KEYS[1]) " + lacking, "1", "lua:valid");

            assertTrue(answer.startsWith("-UNSUPPORTED"), answer);
            assertEquals(":1\r\n", ours.call("INCRBY", "lua:valid", "0"));
        }
    }
}
