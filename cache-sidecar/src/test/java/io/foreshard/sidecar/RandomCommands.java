package io.foreshard.sidecar;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * Commands over a few keys, so that they meet each other's effects, and now and then one with a word too few or too many. Times are
 * long enough not to matter in a test.
 */
final class RandomCommands {

    /**
     * In a pattern: {@code k} any key; {@code h}, {@code l}, {@code s} and {@code z} a key that is mostly a hash, a list, a set or a sorted set; {@code v} a
     * value, {@code f} a field or a member, {@code n} a number or none, {@code t} a time, {@code i} an index, {@code c} a count, {@code d} a score, and
     * {@code r} a bound of scores. The members of the sorted set {@code x} all have one score, and {@code b} is a bound of them.
     */
    private static final List<String> PATTERNS = List.of(
            "GET k",
            "GET k",
            "MGET k k k",
            "STRLEN k",
            "SET k v",
            "SET k v NX",
            "SET k v XX",
            "SET k v EX t GET",
            "SET k v KEEPTTL",
            "SET k v PX t",
            "SETEX k t v",
            "PSETEX k t v",
            "SETNX k v",
            "GETSET k v",
            "RENAME k k",
            "GETDEL k",
            "GETEX k EX t",
            "GETEX k PERSIST",
            "GETEX k",
            "MSET k v k v",
            "INCR k",
            "DECR k",
            "INCRBY k n",
            "DECRBY k n",
            "APPEND k v",
            "HGET k f",
            "HMGET k f f f",
            "HGETALL k",
            "HGETALL k",
            "HKEYS k",
            "HVALS k",
            "HEXISTS k f",
            "HLEN k",
            "HSTRLEN k f",
            "HSET k f v",
            "HSET k f v f v",
            "HSET k f n",
            "HMSET k f v f v",
            "HSETNX k f v",
            "HDEL k f",
            "HDEL k f f f",
            "HINCRBY k f n",
            "HINCRBY k f 1",
            "EXISTS k k k",
            "TTL k",
            "PTTL k",
            "TYPE k",
            "DEL k",
            "DEL k k",
            "UNLINK k k",
            "EXPIRE k t",
            "EXPIRE k -1",
            "EXPIRE k t NX",
            "EXPIRE k 900000 XX",
            "EXPIREAT k 4000000001 GT",
            "EXPIREAT k 3900000000 LT",
            "PEXPIRE k 900000000",
            "EXPIREAT k 4000000000",
            "PEXPIREAT k 1",
            "PERSIST k",
            "PING",
            "PING v",
            "ECHO v",
            "MSETNX k v k v",
            "GETRANGE k i i",
            "SUBSTR k i i",
            "SETRANGE k c v",
            "LCS k k",
            "LCS k k IDX MINMATCHLEN c WITHMATCHLEN",
            "LCS k k LEN",
            "GETBIT k c",
            "SETBIT k c 1",
            "BITCOUNT k",
            "BITCOUNT k i i BIT",
            "BITPOS k 0",
            "BITPOS k 1 i i",
            "BITOP XOR k k k",
            "BITOP NOT k k",
            "BITFIELD k INCRBY i5 c i OVERFLOW SAT SET u3 #1 i GET i9 c",
            "BITFIELD_RO k GET u7 c",
            "HRANDFIELD k 0",
            "HSCAN k 0 MATCH a*a COUNT 100000",
            "RENAMENX k k",
            "COPY k k",
            "COPY k k REPLACE",
            "MOVE k 0",
            "TOUCH k k",
            "EXPIRETIME k",
            "PEXPIRETIME k",
            "SORT l ALPHA DESC LIMIT c i",
            "SORT_RO l",
            "SORT s ALPHA STORE l",
            "LLEN l",
            "LINDEX l i",
            "LRANGE l i i",
            "LRANGE l 0 -1",
            "LPOS l f RANK i COUNT c",
            "LPUSH l f f",
            "RPUSH l f f v",
            "RPUSH l f",
            "LPUSHX l f",
            "RPUSHX l f",
            "LPOP l",
            "RPOP l c",
            "LSET l i v",
            "LINSERT l BEFORE f v",
            "LINSERT l AFTER f f",
            "LREM l i f",
            "LTRIM l i i",
            "LMOVE l l LEFT RIGHT",
            "RPOPLPUSH l l",
            "LMPOP 2 l l RIGHT COUNT c",
            "SCARD s",
            "SMEMBERS s",
            "SISMEMBER s f",
            "SMISMEMBER s f v",
            "SRANDMEMBER s 0",
            "SSCAN s 0 MATCH a*a COUNT 100000",
            "SINTERCARD 2 s s LIMIT c",
            "SADD s f v f",
            "SADD s f",
            "SREM s f f",
            "SPOP s 0",
            "SMOVE s s f",
            "SINTER s s",
            "SUNION s s",
            "SDIFF s s",
            "SINTERSTORE s s s",
            "SUNIONSTORE s s s",
            "SDIFFSTORE s s s",
            "ZCARD z",
            "ZSCORE z f",
            "ZMSCORE z f v",
            "ZRANK z f",
            "ZREVRANK z f",
            "ZCOUNT z r r",
            "ZADD x 0 f 0 v 0 v",
            "ZLEXCOUNT x b b",
            "ZRANDMEMBER z 0",
            "ZSCAN z 0 MATCH a*a COUNT 100000",
            "ZADD z d f d v d f",
            "ZADD z d f",
            "ZADD z GT CH d f",
            "ZADD z NX INCR d f",
            "ZINCRBY z d f",
            "ZREM z f f",
            "ZPOPMIN z",
            "ZPOPMAX z c",
            "ZMPOP 2 z z MIN COUNT c",
            "ZRANGE z i i WITHSCORES",
            "ZRANGE z 0 -1 WITHSCORES",
            "ZRANGE z r r BYSCORE REV LIMIT c i",
            "ZREVRANGE z i i",
            "ZRANGEBYSCORE z r r WITHSCORES LIMIT c i",
            "ZREVRANGEBYSCORE z r r",
            "ZRANGEBYLEX x b b LIMIT c i",
            "ZREVRANGEBYLEX x b b",
            "ZRANGESTORE z z i i",
            "ZREMRANGEBYRANK z i i",
            "ZREMRANGEBYSCORE z r r",
            "ZREMRANGEBYLEX x b b",
            "ZUNION 2 z s WEIGHTS 2 i WITHSCORES",
            "ZINTER 2 z z AGGREGATE MAX WITHSCORES",
            "ZDIFF 2 z z",
            "ZUNIONSTORE z 2 z z AGGREGATE MIN",
            "ZINTERSTORE z 2 z s",
            "ZDIFFSTORE z 2 z z",
            "ZINTERCARD 2 z z",
            "RENAME z z",
            "COPY l l REPLACE",
            "EXPIRE l t",
            "HGET h f",
            "HLEN h",
            "HSET h f v",
            "HDEL h f",
            "HGETALL h",
            "HINCRBY h f 1",
            "SELECT 0");

    private static final String[] VALUES = {
        "", "0", "7", "-3", "007", "abc", "9223372036854775807", "1.5", "x\r\ny", "$3\r\n", "\u00ff\u0000"
    };
    private static final String[] NUMBERS = {
        "1", "-1", "0", "9223372036854775807", "-9223372036854775808", "x", "", "1.0"
    };
    private static final String[] FIELDS = {"a", "b", "c", "", "\u00ac\u00ed\u0000", "\r\n"};

    private static final String[] SCORES = {"0", "1", "2", "-1.5", "0.1", "1e10", "inf", "-inf", "x"};
    private static final String[] BOUNDS = {"-inf", "-inf", "+inf", "+inf", "0", "(1", "2", "(40", "-1.5"};

    /** Their replies depend on the time or on an order that Redis leaves open, or transactions and scripts may not have them. */
    private static final String INDEFINITE =
            "(SELECT|MOVE|P?TTL|P?EXPIRETIME|HGETALL|HKEYS|HVALS|SMEMBERS|SINTER|SUNION|SDIFF) .*";

    private RandomCommands() {}

    /** A command whose keys belong to one of two customers. */
    static String[] next(Random random, String prefix) {
        return ofOneCustomer(random, prefix + random.nextInt(2));
    }

    static String[] ofOneCustomer(Random random, String customer) {
        List<String> call = new ArrayList<>(List.of(fill(random, customer, PATTERNS)));
        int slip = random.nextInt(40);
        // Without their count of 0, some commands pick an element by chance.
        if (slip == 0 && !call.getLast().equals("0")) {
            call.remove(call.size() - 1);
        } else if (slip == 1) {
            call.add(word(random, customer, "k"));
        }
        return call.isEmpty() ? new String[] {"PING"} : call.toArray(new String[0]);
    }

    /** A command that can be part of a transaction or a script, and has only one right reply. */
    static String[] definite(Random random, String customer) {
        return fill(
                random,
                customer,
                PATTERNS.stream()
                        .filter(pattern -> !pattern.matches(INDEFINITE))
                        .toList());
    }

    /** A command that makes a collection larger than a store sends whole. */
    static List<String> large(Random random, String customer) {
        String[] pattern = one(random, new String[] {"HSET h", "RPUSH l", "SADD s", "ZADD z"})
                .split(" ", -1);
        List<String> call = new ArrayList<>(List.of(pattern[0], word(random, customer, pattern[1])));
        for (int i = 0; i < 150; i++) {
            call.add(Integer.toString(random.nextInt(200)));
            call.add("a rather long element " + random.nextInt(500));
        }
        return call;
    }

    private static String[] fill(Random random, String customer, List<String> patterns) {
        return Arrays.stream(patterns.get(random.nextInt(patterns.size())).split(" ", -1))
                .map(word -> word(random, customer, word))
                .toArray(String[]::new);
    }

    private static String word(Random random, String customer, String word) {
        return switch (word) {
            case "k" ->
                customer + ":"
                        + (random.nextInt(20) == 0 ? "hlsz".charAt(random.nextInt(4)) + "0" : "k" + random.nextInt(5));
            case "h", "l", "s", "z" -> customer + ":" + (random.nextInt(20) == 0 ? "k" : word) + random.nextInt(3);
            case "i" -> Integer.toString(random.nextInt(10) == 0 ? random.nextInt(-400, 400) : random.nextInt(-5, 6));
            case "c" -> Integer.toString(random.nextInt(4));
            case "x" -> customer + ":names";
            case "b" -> one(random, new String[] {"-", "+", "[a", "(a", "[c", "(7", "[", "x"});
            case "d" -> one(random, SCORES);
            case "r" -> one(random, BOUNDS);
            case "v" -> one(random, VALUES);
            case "f" -> one(random, FIELDS);
            case "n" -> one(random, NUMBERS);
            case "t" -> Integer.toString(800_000 + random.nextInt(5));
            default -> random.nextBoolean() ? word : word.toLowerCase(Locale.ROOT);
        };
    }

    private static String one(Random random, String[] from) {
        return from[random.nextInt(from.length)];
    }

    /** The names of all that may come, in lower case. */
    static Set<String> names() {
        Set<String> names = new TreeSet<>();
        PATTERNS.forEach(pattern ->
                names.add(pattern.substring(0, (pattern + " ").indexOf(' ')).toLowerCase(Locale.ROOT)));
        return names;
    }
}
