package io.foreshard.partitions.redis;

import io.foreshard.configuration.TlsConfiguration;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.calls.BatchQueue;
import io.foreshard.partitions.tls.TlsSockets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.net.ssl.SSLParameters;
import org.apache.commons.pool2.impl.GenericObjectPoolConfig;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.DefaultRedisCredentials;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.exceptions.JedisNoScriptException;

/** Connections to one Redis, and one script on one of them. When a replica answers, they are given up and made anew. Thread-safe. */
final class RedisConnections implements AutoCloseable {

    private static final int MAX_BATCH = 64;
    private static final Duration IDLE_CHECK = Duration.ofSeconds(30);

    private final PartitionOptions options;
    private final GatedConnections pool;
    private final RedisClient client;
    private final BatchQueue<Call, Object> shared;
    private final BatchQueue<Call, Object> single;

    /**
     * One call of a script.
     *
     * @param reads whether it has no effect
     * @param urgent whether clients may be waiting for it
     */
    record Call(RedisScripts script, ScriptArguments arguments, boolean reads, boolean urgent) {

        static Call read(RedisScripts script, ScriptArguments arguments) {
            return new Call(script, arguments, /* reads= */ true, /* urgent= */ false);
        }

        static Call write(RedisScripts script, ScriptArguments arguments) {
            return new Call(script, arguments, /* reads= */ false, /* urgent= */ false);
        }

        static Call command(ScriptArguments arguments, boolean urgent) {
            return new Call(RedisScripts.EXECUTE, arguments, /* reads= */ false, urgent);
        }
    }

    RedisConnections(PartitionOptions options) {
        this.options = options;
        int connections = options.maximumConnections() / 2;
        this.shared = new BatchQueue<>(
                options.id().name(),
                MAX_BATCH,
                connections,
                calls -> leavingReplicas(() -> pipeline(calls)),
                options::overloaded);
        this.single = new BatchQueue<>(
                options.id().name(),
                1,
                connections,
                calls -> calls.stream().map(this::run).toList(),
                options::overloaded);
        HostAndPort address = new HostAndPort(options.host(), options.port());
        DefaultJedisClientConfig settings = clientConfig(options);
        this.pool = new GatedConnections(address, settings, poolConfig(options), options);
        this.client = RedisClient.builder()
                .clientConfig(settings)
                .connectionProvider(pool)
                .build();
    }

    static RedisClient client(PartitionOptions options) {
        return RedisClient.builder()
                .hostAndPort(new HostAndPort(options.host(), options.port()))
                .clientConfig(clientConfig(options))
                .poolConfig(poolConfig(options))
                .build();
    }

    /** Opens a connection that belongs to no pool. */
    static Jedis connect(PartitionOptions options) {
        return new Jedis(new HostAndPort(options.host(), options.port()), clientConfig(options));
    }

    RedisRows read(RedisScripts script, ScriptArguments arguments) {
        return RedisRows.of(run(Call.read(script, arguments)));
    }

    /**
     * Runs a script, on a second connection if the first is dead. The first attempt may have been applied, or may arrive later, so the script has to be
     * harmless in both cases.
     */
    Object write(RedisScripts script, ScriptArguments arguments) {
        return run(Call.write(script, arguments));
    }

    /** Runs a script at most once, for a caller that has to know of every unanswered attempt. */
    Object writeOnce(RedisScripts script, ScriptArguments arguments) {
        return attempt(false, () -> once(script, arguments));
    }

    /**
     * Runs a script without an effect several times in one pipeline, on a second connection if the first is dead.
     *
     * @return an answer for each, or a {@link StoreException} in its place
     */
    List<Object> readAll(RedisScripts script, List<ScriptArguments> arguments) {
        List<Call> calls =
                arguments.stream().map(each -> Call.read(script, each)).toList();
        List<Object> answers = withSecondAttempt(true, () -> pipeline(calls));
        List<Call> unloaded = IntStream.range(0, calls.size())
                .filter(i -> answers.get(i) instanceof JedisNoScriptException)
                .mapToObj(calls::get)
                .toList();
        Iterator<Object> repeated = loadAndRun(unloaded).iterator();
        List<Object> result = new ArrayList<>(answers.size());
        for (Object first : answers) {
            Object answer = first instanceof JedisNoScriptException ? repeated.next() : first;
            result.add(
                    answer instanceof JedisDataException refused ? RedisFailures.of(options, true, refused) : answer);
        }
        return result;
    }

    /** A server that has restarted knows no script. The first call brings its source along, so that all of them share one further round trip. */
    private List<Object> loadAndRun(List<Call> calls) {
        if (calls.isEmpty()) {
            return List.of();
        }
        try {
            return attempt(true, () -> pipeline(calls.subList(0, 1), calls.subList(1, calls.size())));
        } catch (StoreException e) {
            return Collections.nCopies(calls.size(), e);
        }
    }

    /**
     * A script in one pipeline with others: for calls that are small both ways, since they wait for each other.
     */
    CompletableFuture<RedisRows> shared(Call call) {
        return shared.call(call, call.urgent())
                .exceptionallyCompose(failure -> failure instanceof JedisException first
                        ? afterFailure(first, call)
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(answer -> {
                    if (answer instanceof JedisNoScriptException) {
                        return single.call(call, call.urgent());
                    }
                    return answer instanceof JedisDataException refused
                            ? CompletableFuture.failedFuture(RedisFailures.of(options, call.reads(), refused))
                            : CompletableFuture.completedFuture(answer);
                })
                .thenApply(RedisRows::of);
    }

    private CompletableFuture<Object> afterFailure(JedisException first, Call call) {
        if (RedisFailures.isFromReplica(first)) {
            return single.call(call, call.urgent());
        }
        if (!RedisFailures.isDeadConnection(first)) {
            return CompletableFuture.failedFuture(RedisFailures.of(options, call.reads(), first));
        }
        return single.call(call, call.urgent())
                .exceptionallyCompose(second -> CompletableFuture.failedFuture(
                        second instanceof StoreException failure ? afterTwo(call.reads(), failure) : second));
    }

    /** A script alone, with arguments or an answer of any size. */
    CompletableFuture<RedisRows> single(Call call) {
        return single.call(call, call.urgent()).thenApply(RedisRows::of);
    }

    /** Runs commands that have no effect, without a script. A replica would answer them too, so a script has to succeed after them on their connection. */
    <T> T ask(Function<Jedis, T> commands) {
        return withSecondAttempt(true, () -> {
            try (Jedis connection = new Jedis(pool.getConnection())) {
                T answer = commands.apply(connection);
                var _ = connection.eval(RedisScripts.PING.source());
                return answer;
            }
        });
    }

    /** Notes whether the server is durable. */
    void examineDurability() {
        var _ = withSecondAttempt(true, () -> {
            try (Connection connection = pool.getConnection()) {
                RedisDurability.examine(connection, options.durability());
                return true;
            }
        });
    }

    @Override
    public void close() {
        shared.close();
        single.close();
        client.close();
    }

    private Object run(Call call) {
        return withSecondAttempt(call.reads(), () -> once(call.script(), call.arguments()));
    }

    private <T> T withSecondAttempt(boolean reads, Supplier<T> work) {
        try {
            return leavingReplicas(work);
        } catch (JedisException first) {
            if (RedisFailures.isFromReplica(first)) {
                return attempt(reads, work);
            }
            if (!RedisFailures.isDeadConnection(first)) {
                throw RedisFailures.of(options, reads, first);
            }
        }
        // The server went away meanwhile: what idles in the pool is as dead as this one was.
        pool.evictAll();
        try {
            return attempt(reads, work);
        } catch (StoreException second) {
            throw afterTwo(reads, second);
        }
    }

    /** After a dead connection, the next attempt gets a new one. */
    private <T> T attempt(boolean reads, Supplier<T> work) {
        try {
            return leavingReplicas(work);
        } catch (JedisException e) {
            if (RedisFailures.isDeadConnection(e)) {
                pool.evictAll();
            }
            throw RedisFailures.of(options, reads, e);
        }
    }

    private <T> T leavingReplicas(Supplier<T> work) {
        try {
            return work.get();
        } catch (JedisDataException refused) {
            if (RedisFailures.isFromReplica(refused)) {
                pool.evictAll();
            }
            throw refused;
        }
    }

    /** Of two attempts the first may have got through. */
    private static StoreException afterTwo(boolean reads, StoreException second) {
        return reads ? second : new StoreException(Code.OUTCOME_UNKNOWN, String.valueOf(second.getMessage()), second);
    }

    private Object once(RedisScripts script, ScriptArguments arguments) {
        try {
            return client.evalsha(script.digest(), 0, arguments.toArray());
        } catch (JedisNoScriptException notLoadedYet) {
            return client.eval(script.source(), 0, arguments.toArray());
        }
    }

    /** One packet there, one flush of the log, one packet back. */
    private List<Object> pipeline(List<Call> calls) {
        return pipeline(List.of(), calls);
    }

    private List<Object> pipeline(List<Call> withSource, List<Call> byDigest) {
        try (Pipeline pipeline = client.pipelined()) {
            withSource.forEach(call ->
                    pipeline.eval(call.script().source(), 0, call.arguments().toArray()));
            byDigest.forEach(call ->
                    pipeline.evalsha(call.script().digest(), 0, call.arguments().toArray()));
            return requireFromPrimary(pipeline.syncAndReturnAll());
        }
    }

    /** A pipeline is repeated as a whole, which keeps its order. If the server was demoted in the middle, that is like a connection that broke there. */
    static List<Object> requireFromPrimary(List<Object> answers) {
        List<Object> refusals =
                answers.stream().filter(RedisFailures::isFromReplica).toList();
        if (refusals.isEmpty()) {
            return answers;
        }
        JedisDataException first = (JedisDataException) refusals.get(0);
        throw refusals.size() == answers.size()
                ? first
                : new JedisConnectionException("it has become a replica", first);
    }

    private static GenericObjectPoolConfig<Connection> poolConfig(PartitionOptions options) {
        GenericObjectPoolConfig<Connection> config = new GenericObjectPoolConfig<>();
        config.setMaxTotal(options.maximumConnections());
        config.setMaxIdle(options.maximumConnections());
        config.setMaxWait(options.timeouts().connect());
        // Firewalls forget idle connections silently.
        config.setTestWhileIdle(true);
        config.setTimeBetweenEvictionRuns(IDLE_CHECK);
        config.setNumTestsPerEvictionRun(-1);
        config.setMinEvictableIdleDuration(IDLE_CHECK.multipliedBy(2));
        config.setJmxEnabled(false);
        return config;
    }

    private static DefaultJedisClientConfig clientConfig(PartitionOptions options) {
        DefaultJedisClientConfig.Builder config = DefaultJedisClientConfig.builder()
                .resp2()
                .database(Integer.parseInt(options.database()))
                .clientName("foreshard")
                .connectionTimeoutMillis((int) options.timeouts().connect().toMillis())
                .socketTimeoutMillis((int) options.timeouts().socket().toMillis());
        options.password()
                .ifPresent(password -> config.credentialsProvider(
                        () -> new DefaultRedisCredentials(options.user().orElse(null), password.value())));
        if (options.tls().enabled()) {
            secure(config, options.tls());
        }
        return config.build();
    }

    /** The server's certificate must be of the host that was asked for. */
    @SuppressWarnings("deprecation") // what replaces it reads files of key stores only
    private static void secure(DefaultJedisClientConfig.Builder config, TlsConfiguration tls) {
        SSLParameters named = new SSLParameters();
        named.setEndpointIdentificationAlgorithm("HTTPS");
        config.ssl(true).sslSocketFactory(new TlsSockets(tls)).sslParameters(named);
    }
}
