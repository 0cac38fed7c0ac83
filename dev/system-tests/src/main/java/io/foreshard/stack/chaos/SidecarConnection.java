package io.foreshard.stack.chaos;

import io.foreshard.core.ItemId;
import io.foreshard.stack.chaos.Operation.Kind;
import io.foreshard.stack.chaos.Operation.Result;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.SetParams;

/**
 * One client's way to the sidecar of its region: each operation is sent once, and goes into the history whatever became of it.
 * A connection that failed is replaced by a new one at the next operation. Not thread-safe.
 */
final class SidecarConnection implements AutoCloseable {

    static final int ANSWER_MILLIS = 8_000;

    private static final int CONNECT_MILLIS = 1_000;
    private static final int MAX_ERROR = 160;

    /** Error codes after which nothing was done. */
    private static final Set<String> REFUSALS = Set.of("TRYAGAIN", "UNAVAILABLE", "OVERLOADED");

    private static final AtomicLong CONNECTIONS = new AtomicLong();

    private final String client;
    private final int port;
    private final boolean strict;
    private final History history;
    private @Nullable Jedis open;
    private long number;
    private boolean scripts;
    private int increments;

    SidecarConnection(String client, int port, boolean strict, History history) {
        this.client = client;
        this.port = port;
        this.strict = strict;
        this.history = history;
    }

    /** From now on it also counts with scripts and transactions. */
    void useScripts() {
        scripts = true;
    }

    /** Adds one; empty if that is not known to have happened. */
    Optional<Value> increment(ItemId counter) {
        return perform(Kind.INCR, counter.key(), "", jedis -> {
            long count = increment(jedis, counter.key());
            return new Value(Long.toString(count), count);
        });
    }

    /** The script and the transaction take two steps, and leave a wrong count if only one of them is done. */
    private long increment(Jedis jedis, String key) {
        return switch (scripts ? increments++ % 4 : 0) {
            case 1 ->
                (Long) jedis.eval(
                        "redis.call('incrby', KEYS[1], 1000) return redis.call('decrby', KEYS[1], 999)", 1, key);
            case 3 -> {
                jedis.sendCommand(Protocol.Command.MULTI);
                jedis.sendCommand(Protocol.Command.INCRBY, key, "1000");
                jedis.sendCommand(Protocol.Command.DECRBY, key, "999");
                yield (Long) ((List<?>) jedis.sendCommand(Protocol.Command.EXEC)).get(1);
            }
            default -> jedis.incr(key);
        };
    }

    /** Appends; empty if that is not known to have happened. */
    Optional<Value> append(ItemId log, String token) {
        return perform(
                Kind.APPEND,
                log.key(),
                token,
                jedis -> new Value(token, jedis.append(log.key(), token) / Items.TOKEN_LENGTH));
    }

    /** Sets it with a time to live unless it is there; whether that was answered. */
    boolean setIfAbsent(ItemId item, String value) {
        SetParams parameters = new SetParams().nx().px(Items.TIME_TO_LIVE.toMillis());
        return setIf(Kind.SET_IF_ABSENT, item, value, parameters).isPresent();
    }

    /** Sets a register unless it has a value; empty if there was no answer. */
    Optional<Value> create(ItemId register, String token) {
        return setIf(Kind.CREATE, register, token, new SetParams().nx());
    }

    /** Sets a register if it has a value; empty if there was no answer. */
    Optional<Value> replace(ItemId register, String token) {
        return setIf(Kind.REPLACE, register, token, new SetParams().xx());
    }

    /** Deletes a register; empty if there was no answer. */
    Optional<Value> delete(ItemId register) {
        return perform(Kind.DELETE, register.key(), "", jedis -> new Value("", jedis.del(register.key())));
    }

    private Optional<Value> setIf(Kind kind, ItemId item, String value, SetParams parameters) {
        return perform(
                kind,
                item.key(),
                value,
                jedis -> new Value(value, jedis.set(item.key(), value, parameters) == null ? 0 : 1));
    }

    /** Reads in the connection's mode; empty if there was no answer. */
    Optional<Value> read(ItemId item) {
        Kind kind = strict ? Kind.READ_STRICT : Kind.READ_BOUNDED;
        return perform(kind, item.key(), "", jedis -> Value.of(item.key(), stored(jedis, item.key())));
    }

    /** The whole value. */
    Optional<String> readWhole(ItemId item) {
        return perform(Kind.FINAL, item.key(), "", jedis -> {
                    String stored = stored(jedis, item.key());
                    return new Value(stored, Value.of(item.key(), stored).version());
                })
                .map(Value::last);
    }

    private static String stored(Jedis jedis, String key) {
        return Optional.ofNullable(jedis.get(key)).orElse("");
    }

    private Optional<Value> perform(Kind kind, String key, String sent, Function<Jedis, Value> exchange) {
        long start = history.micros();
        Jedis jedis;
        try {
            jedis = connection();
        } catch (JedisException e) {
            close();
            record(kind, key, new Value(sent, 0), start, Result.UNSENT, message(e));
            return Optional.empty();
        }
        try {
            Value value = exchange.apply(jedis);
            record(kind, key, value, start, Result.OK, "");
            return Optional.of(value);
        } catch (JedisDataException e) {
            record(kind, key, new Value(sent, 0), start, resultOf(e), message(e));
        } catch (JedisException e) {
            // Its next answer could belong to this question.
            close();
            record(kind, key, new Value(sent, 0), start, Result.UNKNOWN, message(e));
        }
        return Optional.empty();
    }

    private static Result resultOf(JedisDataException e) {
        String code = message(e).split(" ", 2)[0];
        return REFUSALS.contains(code) ? Result.REFUSED : Result.UNKNOWN;
    }

    private static String message(JedisException e) {
        String message = String.valueOf(e.getMessage());
        return message.length() > MAX_ERROR ? message.substring(0, MAX_ERROR) : message;
    }

    private void record(Kind kind, String key, Value value, long start, Result result, String error) {
        history.add(new Operation(
                client, number, kind, key, value.last(), value.version(), start, history.micros(), result, error));
    }

    private Jedis connection() {
        Jedis existing = open;
        if (existing != null) {
            return existing;
        }
        number = CONNECTIONS.incrementAndGet();
        Jedis made = new Jedis(
                new HostAndPort("127.0.0.1", port),
                DefaultJedisClientConfig.builder()
                        .connectionTimeoutMillis(CONNECT_MILLIS)
                        .socketTimeoutMillis(ANSWER_MILLIS)
                        .build());
        open = made;
        if (strict) {
            made.readwrite();
        } else {
            made.readonly();
        }
        return made;
    }

    @Override
    public void close() {
        Jedis existing = open;
        open = null;
        if (existing != null) {
            try {
                existing.close();
            } catch (JedisException broken) {
                // It was broken before.
            }
        }
    }
}
