package io.foreshard.distribution;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.runtime.DaemonThreads;
import io.foreshard.servers.Await;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** Increments a counter of its own in a thread, and connects again when it is cut off. Every answer shows whether an earlier write was lost or doubled. */
final class CountingClient {

    private final AtomicLong acknowledged = new AtomicLong();
    private final FutureTask<String> outcome;
    private volatile boolean stops;

    /** @param connect has to succeed at any time */
    CountingClient(String key, Supplier<Jedis> connect) {
        outcome = new FutureTask<>(() -> count(key, connect));
        DaemonThreads.start(key, outcome);
    }

    private String count(String key, Supplier<Jedis> connect) throws InterruptedException {
        long last = 0;
        long unanswered = 0;
        while (!stops) {
            Jedis client = connect.get();
            try (client) {
                while (!stops) {
                    long value = client.incr(key);
                    assertTrue(
                            value > last && value <= acknowledged.incrementAndGet() + unanswered,
                            key + ": " + value + " after " + last);
                    last = value;
                    Thread.sleep(20);
                }
            } catch (JedisException e) {
                unanswered++;
            }
        }
        assertTrue(unanswered > 0, key + " has met no restart");
        return key + ": " + acknowledged + " acknowledged, " + unanswered + " unanswered, " + last + " stored";
    }

    void awaitProgress() {
        long enough = acknowledged.get() + 10;
        Await.atMost(Duration.ofMinutes(2)).until("writes", () -> outcome.isDone() || acknowledged.get() >= enough);
    }

    void stop() {
        stops = true;
    }

    /** Returns the counts, or throws what went wrong. */
    String verify() throws InterruptedException, ExecutionException {
        return outcome.get();
    }
}
