package io.foreshard.stack.chaos;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.foreshard.core.ItemId;
import io.foreshard.servers.PortLease;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.chaos.TimedRequest.Outcome;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.PushConsumerChainImpl;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.util.RedisInputStream;

/** Sends reads on one connection at a steady rate without waiting for their replies, as Lettuce and ioredis do for an application's threads. Used once. */
final class PipelinedReads {

    static final Duration INTERVAL = Duration.ofMillis(50);

    private final List<ItemId> keys;
    private final AtomicLongArray sentNanos;
    private final List<Read> reads = new ArrayList<>();

    record Read(Duration latency, Outcome outcome) {}

    PipelinedReads(List<ItemId> keys) {
        this.keys = keys;
        this.sentNanos = new AtomicLongArray(keys.size());
    }

    /** Returns one result per key. It waits at most {@code timeout} after the last read was due. */
    List<Read> run(int port, Duration timeout) {
        long deadline = System.nanoTime()
                + INTERVAL.multipliedBy(keys.size()).plus(timeout).toNanos();
        try (Socket socket = new Socket(PortLease.loopback(), port);
                Tasks sender = new Tasks("game-day-pipeline", 1)) {
            socket.setTcpNoDelay(true);
            RedisInputStream replies = new RedisInputStream(socket.getInputStream());
            sender.start(() -> send(socket));
            for (int i = 0; i < keys.size(); i++) {
                socket.setSoTimeout((int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime())));
                Outcome outcome = receive(replies);
                reads.add(new Read(Duration.ofNanos(System.nanoTime() - sentNanos.get(i)), outcome));
            }
        } catch (IOException | JedisException broken) {
            reads.addAll(Collections.nCopies(keys.size() - reads.size(), new Read(timeout, Outcome.FAILED)));
        }
        return reads;
    }

    private void send(Socket socket) throws InterruptedException {
        long start = System.nanoTime();
        try {
            for (int i = 0; i < keys.size(); i++) {
                TimeUnit.NANOSECONDS.sleep(start + i * INTERVAL.toNanos() - System.nanoTime());
                sentNanos.set(i, System.nanoTime());
                socket.getOutputStream().write(("GET " + keys.get(i).key() + "\r\n").getBytes(US_ASCII));
            }
        } catch (IOException broken) {
            // The receiver counts the reads that get no reply.
        }
    }

    private static Outcome receive(RedisInputStream replies) {
        try {
            return Outcome.ofAnswer(Protocol.read(replies, PushConsumerChainImpl.of()) != null);
        } catch (JedisDataException refused) {
            return Outcome.FAILED;
        }
    }
}
