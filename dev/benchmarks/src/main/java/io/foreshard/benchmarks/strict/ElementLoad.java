package io.foreshard.benchmarks.strict;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Transaction;

/** A small command on collections of one size. Each request goes to the next of several keys, so that their sizes hardly change. For one thread. */
final class ElementLoad {
    private static final int ELEMENTS_PER_COMMAND = 2_000;

    /** LPOP takes away what RPUSH has added, and so follows it. */
    enum Operation {
        HSET,
        HGET,
        SADD,
        SISMEMBER,
        RPUSH,
        LPOP,
        ZADD,
        ZSCORE,
        /** A sliding window: ZREMRANGEBYSCORE, ZADD, ZCARD and EXPIRE. */
        TRANSACTION
    }

    private final Jedis jedis;
    private final int size;
    private final int keys;
    private final Random random = new Random(1);
    private int transactions;

    ElementLoad(Jedis jedis, int size) {
        this.jedis = jedis;
        this.size = size;
        this.keys = Math.max(1, 10_000 / size);
        for (int key = 0; key < keys; key++) {
            for (int from = 0; from < size; from += ELEMENTS_PER_COMMAND) {
                fill(
                        key,
                        IntStream.range(from, Math.min(size, from + ELEMENTS_PER_COMMAND))
                                .boxed()
                                .toList());
            }
        }
    }

    private void fill(int key, List<Integer> numbers) {
        String[] names = numbers.stream().map(ElementLoad::name).toArray(String[]::new);
        Map<String, Double> scores =
                numbers.stream().collect(Collectors.toMap(ElementLoad::name, Integer::doubleValue));
        jedis.hset(key("hash", key), numbers.stream().collect(Collectors.toMap(ElementLoad::name, ElementLoad::name)));
        jedis.sadd(key("set", key), names);
        jedis.rpush(key("list", key), names);
        jedis.zadd(key("zset", key), scores);
        jedis.zadd(key("window", key), scores);
    }

    private String key(String type, int request) {
        return "elements:" + type + "-" + size + "-" + request % keys;
    }

    private static String name(int number) {
        return "element-%06d".formatted(number);
    }

    void send(Operation operation, int requests) {
        for (int i = 0; i < requests; i++) {
            String present = name(random.nextInt(size));
            switch (operation) {
                case HSET -> jedis.hset(key("hash", i), present, name(random.nextInt(1_000_000)));
                case HGET -> Objects.requireNonNull(jedis.hget(key("hash", i), present));
                case SADD -> jedis.sadd(key("set", i), name(size + i));
                case SISMEMBER -> jedis.sismember(key("set", i), present);
                case RPUSH -> jedis.rpush(key("list", i), present);
                case LPOP -> Objects.requireNonNull(jedis.lpop(key("list", i)));
                case ZADD -> jedis.zadd(key("zset", i), random.nextInt(size), name(size + i));
                case ZSCORE -> Objects.requireNonNull(jedis.zscore(key("zset", i), present));
                case TRANSACTION -> slide(key("window", transactions), transactions++ / keys);
            }
        }
    }

    private void slide(String key, int oldest) {
        Transaction transaction = jedis.multi();
        transaction.zremrangeByScore(key, Double.NEGATIVE_INFINITY, oldest);
        transaction.zadd(key, size + (double) oldest, name(size + oldest));
        transaction.zcard(key);
        transaction.expire(key, 3_600);
        List<Object> replies = transaction.exec();
        if (!replies.equals(List.of(1L, 1L, (long) size, 1L))) {
            throw new IllegalStateException("the transaction on " + key + " has answered " + replies);
        }
    }

    /** Removes the members that so many requests of SADD and ZADD have added. */
    void restore(int requests) {
        for (int key = 0; key < Math.min(keys, requests); key++) {
            String[] added = IntStream.iterate(key, i -> i < requests, i -> i + keys)
                    .mapToObj(i -> name(size + i))
                    .toArray(String[]::new);
            jedis.srem(key("set", key), added);
            jedis.zrem(key("zset", key), added);
        }
    }
}
