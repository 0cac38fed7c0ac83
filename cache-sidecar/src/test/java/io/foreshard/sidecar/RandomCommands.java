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

    /** In a pattern: {@code k} a key, {@code v} a value, {@code f} a field, {@code n} a number or none, {@code t} a time. */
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
            "SELECT 0");

    private static final String[] VALUES = {
        "", "0", "7", "-3", "007", "abc", "9223372036854775807", "1.5", "x\r\ny", "$3\r\n", "\u00ff\u0000"
    };
    private static final String[] NUMBERS = {
        "1", "-1", "0", "9223372036854775807", "-9223372036854775808", "x", "", "1.0"
    };
    private static final String[] FIELDS = {"a", "b", "c", "", "\u00ac\u00ed\u0000", "\r\n"};

    private RandomCommands() {}

    static String[] next(Random random, String customer) {
        List<String> call = new ArrayList<>();
        String[] pattern = one(random, PATTERNS.toArray(new String[0])).split(" ", -1);
        for (String word : pattern) {
            call.add(word(random, customer, word));
        }
        int slip = random.nextInt(40);
        if (slip == 0) {
            call.remove(call.size() - 1);
        } else if (slip == 1) {
            call.add(word(random, customer, "k"));
        }
        return call.isEmpty() ? new String[] {"PING"} : call.toArray(new String[0]);
    }

    /** A command that can be part of a transaction on this key, and whose reply depends neither on the time nor on the order of fields. */
    static String[] onOneKey(Random random, String key) {
        String[] patterns = PATTERNS.stream()
                .filter(pattern -> !pattern.matches("(RENAME|SELECT|P?TTL|HGETALL|HKEYS|HVALS) .*"))
                .toArray(String[]::new);
        return Arrays.stream(one(random, patterns).split(" ", -1))
                .map(word -> word.equals("k") ? key : word(random, "", word))
                .toArray(String[]::new);
    }

    private static String word(Random random, String customer, String word) {
        return switch (word) {
            case "k" -> customer + random.nextInt(2) + ":k" + random.nextInt(5);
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
