package io.foreshard.sidecar.regional;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.foreshard.runtime.Callbacks;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.RegionalCache.Found;
import io.foreshard.sidecar.resp.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What one event loop reads from the region's Redis, over a connection of its own. All keys of one turn of the loop go out together, in
 * MGETs of at most {@value #KEYS_PER_MGET}. Where nothing is found, a marker can be left whose token the fill must name. Belongs to its
 * event loop.
 */
final class RegionalReads {

    private static final Logger LOG = LoggerFactory.getLogger(RegionalReads.class);
    private static final int KEYS_PER_MGET = 100;
    private static final int MAX_PENDING = 10_000;
    private static final int RECENT = 1024;
    private static final byte[] MGET = "MGET".getBytes(US_ASCII);

    private final EventLoop loop;
    private final RegionalRedis redis;
    private final CacheEntryCodec entries;
    private final RedisCircuitBreaker breaker;
    private final RegionalCacheMetrics metrics;
    private final List<Read> unsent = new ArrayList<>();

    /** By hash of the key, so that a key that many ask for is fetched once; another key of the same place replaces it. */
    private final @Nullable Read[] recent = new Read[RECENT];

    private @Nullable PipelinedRedisConnection connection;
    private @Nullable PipelinedRedisConnection broken;
    private int pending;

    /** What a read does if it finds nothing. */
    enum OnMiss {
        LEAVE_MARKER,
        LEAVE_NOTHING
    }

    /** One key on its way, and the callers that have asked for it since. */
    private static final class Read {
        private final Key key;
        private Consumer<Found> then;
        private @Nullable Read joined;
        private OnMiss onMiss;

        Read(Key key, OnMiss onMiss, Consumer<Found> then) {
            this.onMiss = onMiss;
            this.key = key;
            this.then = then;
        }
    }

    RegionalReads(
            EventLoop loop,
            RegionalRedis redis,
            CacheEntryCodec entries,
            RedisCircuitBreaker breaker,
            RegionalCacheMetrics metrics) {
        this.loop = loop;
        this.redis = redis;
        this.entries = entries;
        this.breaker = breaker;
        this.metrics = metrics;
    }

    EventLoop loop() {
        return loop;
    }

    /** @param then called once, by this event loop; finds nothing and has no token if Redis is not available */
    void read(Key key, OnMiss onMiss, Consumer<Found> then) {
        Read read = new Read(key, onMiss, then);
        int place = place(key);
        Read running = recent[place];
        if (running != null && running.key.equals(key)) {
            read.joined = running.joined;
            running.joined = read;
            if (onMiss == OnMiss.LEAVE_MARKER) {
                running.onMiss = onMiss;
            }
        } else if (!breaker.isUp() || pending >= MAX_PENDING) {
            metrics.skipped.increment();
            then.accept(Found.NOTHING);
        } else {
            recent[place] = read;
            pending++;
            unsent.add(read);
            if (unsent.size() == 1) {
                loop.execute(this::send); // after everything that this turn of the loop has read
            }
        }
    }

    /** Runs a script that answers the key's value. Any thread may call it. It tries twice, because its caller has no other source left. */
    CompletableFuture<Optional<ItemCopy>> recall(Key key, List<byte[]> command) {
        return CompletableFuture.completedFuture(command)
                .thenComposeAsync(words -> connection().send(words), loop)
                .exceptionallyComposeAsync(failure -> connection().send(command), loop)
                .thenApply(reply ->
                        Optional.ofNullable(entries.decode(key, reply.get(0)).copy()))
                .exceptionally(failure -> {
                    metrics.failures.increment();
                    return Optional.empty();
                });
    }

    private static int place(Key key) {
        return (int) key.hash() & (RECENT - 1);
    }

    private void send() {
        PipelinedRedisConnection to = connection();
        for (int from = 0; from < unsent.size(); from += KEYS_PER_MGET) {
            int end = Math.min(unsent.size(), from + KEYS_PER_MGET);
            to.send(new Mget(to, unsent.subList(from, end).toArray(new Read[0])));
        }
        unsent.clear();
        to.flush();
    }

    /** Opened when it is needed, and again after a failure. */
    PipelinedRedisConnection connection() {
        connection = redis.usable(connection, loop);
        return connection;
    }

    private final class Mget implements PipelinedRedisConnection.Command {

        private final PipelinedRedisConnection to;
        private final Read[] reads;
        private final List<Read> missing = new ArrayList<>(0);
        private int next;
        private int hits;

        Mget(PipelinedRedisConnection to, Read[] reads) {
            this.to = to;
            this.reads = reads;
        }

        @Override
        public void write(ByteBuf out) {
            Reply.header(out, '*', 1 + reads.length);
            Reply.bulk(out, MGET);
            for (Read read : reads) {
                RegionalRedis.writeKey(out, read.key);
            }
        }

        @Override
        public void value(ByteBuf in, int from, int length) {
            if (next == reads.length) {
                throw new IllegalArgumentException("more values than keys");
            }
            Read read = reads[next++];
            Found found = length < 0 ? Found.NOTHING : entries.decode(read.key, in, from, length);
            hits += found.copy() == null ? 0 : 1;
            if (found.isKnown() || read.onMiss == OnMiss.LEAVE_NOTHING) {
                finish(read, found);
            } else {
                missing.add(read);
            }
        }

        @Override
        public void end(@Nullable String failure) {
            if (failure != null) {
                failed(to, failure);
                skip(missing);
                skip(List.of(reads).subList(next, reads.length));
                return;
            }
            breaker.answered();
            metrics.hits.increment(hits);
            metrics.misses.increment(reads.length - hits);
            if (!missing.isEmpty()) {
                leaveMarkers(to, missing);
            }
        }
    }

    private void leaveMarkers(PipelinedRedisConnection to, List<Read> missing) {
        List<byte[]> keys =
                missing.stream().map(read -> RegionalRedis.name(read.key)).toList();
        byte[] token = HexFormat.of()
                .toHexDigits(ThreadLocalRandom.current().nextLong())
                .getBytes(US_ASCII);
        Callbacks.whenDone(
                to.send(RegionalScript.READ.command(keys, List.of(token, RedisRegionalCache.MARKER_MILLIS))),
                (values, failure) -> {
                    if (failure != null) {
                        failed(to, String.valueOf(failure.getMessage()));
                        skip(missing);
                        return;
                    }
                    for (int i = 0; i < missing.size(); i++) {
                        Read read = missing.get(i);
                        finish(read, entries.decode(read.key, values.get(i)));
                    }
                });
    }

    /** A connection that breaks is one failure, however many commands it had. */
    private void failed(PipelinedRedisConnection on, String failure) {
        if (on != broken) {
            metrics.failures.increment();
            breaker.failed(failure);
        }
        if (on.isClosed()) {
            broken = on;
        }
    }

    private void skip(List<Read> reads) {
        for (Read read : reads) {
            metrics.skipped.increment();
            finish(read, Found.NOTHING);
        }
    }

    private void finish(Read read, Found found) {
        pending--;
        int place = place(read.key);
        if (recent[place] == read) {
            recent[place] = null;
        }
        for (Read caller = read; caller != null; caller = caller.joined) {
            try {
                Consumer<Found> then = caller.then;
                caller.then =
                        again -> {}; // the caller holds the value, and must not stay reachable until the MGET ends
                then.accept(found);
            } catch (RuntimeException e) {
                LOG.error("a value of the region's Redis was not processed", e);
            }
        }
    }

    void close() {
        if (connection != null) {
            connection.close("this process is stopping");
        }
    }
}
