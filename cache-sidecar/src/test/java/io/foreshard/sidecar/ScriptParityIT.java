package io.foreshard.sidecar;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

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
}
