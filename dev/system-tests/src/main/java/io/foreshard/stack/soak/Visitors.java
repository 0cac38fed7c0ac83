package io.foreshard.stack.soak;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.params.ScanParams;

/**
 * Clients that come, use what a sidecar offers on the items of one of a fixed number of customers, and go; every fourth leaves in
 * the middle of a request. They work until this is closed.
 */
final class Visitors implements AutoCloseable {

    private static final int THREADS = 4;
    private static final int CUSTOMERS = 1_000;
    private static final int ITEMS = 10;
    private static final long PAUSE_NANOS = 50_000_000;

    private final List<Integer> ports;
    private final int sharedKeys;
    private final AtomicLong visits = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private volatile boolean closed;

    /** @param sharedKeys of {@link Keys}, which they write again as they are */
    Visitors(List<Integer> ports, int sharedKeys, ExecutorService threads) {
        this.ports = ports;
        this.sharedKeys = sharedKeys;
        for (int i = 0; i < THREADS; i++) {
            threads.execute(this::work);
        }
    }

    long visits() {
        return visits.get();
    }

    long failures() {
        return failures.get();
    }

    private void work() {
        while (!closed) {
            long number = visits.incrementAndGet();
            int port = ports.get((int) (number % ports.size()));
            try {
                visit(port, "visitor" + ThreadLocalRandom.current().nextInt(CUSTOMERS));
                if (number % 4 == 0) {
                    leaveInTheMiddle(port);
                }
            } catch (IOException | JedisException e) {
                if (failures.incrementAndGet() == 1) {
                    System.err.println("first failed visit: " + e);
                }
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void visit(int port, String customer) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        try (Jedis jedis = Keys.connect(port)) {
            String[] items = new String[ITEMS];
            for (int i = 0; i < ITEMS; i++) {
                items[i] = customer + ":item" + i;
                var _ = jedis.get(items[i]);
            }
            Object unused = jedis.mget(items);
            unused = jedis.set(items[random.nextInt(ITEMS)], "v".repeat(random.nextInt(2_000)));
            unused = jedis.del(items[random.nextInt(ITEMS)]);
            unused = jedis.hset(customer + ":profile", Map.of("name", customer, "last", Long.toString(visits.get())));
            unused = jedis.hincrBy(customer + ":profile", "visits", 1);
            unused = jedis.hgetAll(customer + ":profile");
            unused = jedis.scan("0", new ScanParams().match(customer + ":*"));
            int shared = random.nextInt(sharedKeys);
            unused = jedis.set(Keys.name(shared), Keys.value(shared));
        }
    }

    private static void leaveInTheMiddle(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write("*3\r\n$3\r\nSET\r\n$9\r\nvisi".getBytes(US_ASCII));
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
