package io.foreshard.stack.chaos;

import io.foreshard.core.ItemId;
import io.foreshard.stack.Tasks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Clients that write and read all the time, one operation after the other, with half of them strict and half of them bounded in
 * each region. Thread-safe.
 */
final class ChaosClients implements AutoCloseable {

    private static final double STRICT_WRITES = 0.6;
    private static final double BOUNDED_WRITES = 0.25;
    private static final double EXPIRING = 0.1;
    private static final int THINK_MILLIS = 30;
    private static final int FAILED_MILLIS = 100;
    private static final int MAX_CLIENTS = 1_000;
    private static final Duration END_TIMEOUT = Duration.ofMinutes(1);

    private final Items items;
    private final List<Integer> ports;
    private final History history;
    private final Tasks threads = new Tasks("chaos-client", MAX_CLIENTS);
    private volatile boolean stopped;

    /** @param ports of the sidecars */
    ChaosClients(Items items, List<Integer> ports, History history) {
        this.items = items;
        this.ports = List.copyOf(ports);
        this.history = history;
    }

    void start(int clients, long seed) {
        IntStream.range(0, clients).forEach(i -> threads.start(() -> work(i, new Random(seed * 31 + i))));
    }

    private void work(int index, Random random) throws InterruptedException {
        int port = ports.get(index % ports.size());
        boolean strict = index / ports.size() % 2 == 0;
        try (SidecarConnection connection = new SidecarConnection("client-" + index, port, strict, history)) {
            while (!stopped) {
                boolean answered = random.nextDouble() < EXPIRING
                        ? lockOrCount(connection, random)
                        : writeOrRead(connection, random, strict ? STRICT_WRITES : BOUNDED_WRITES);
                TimeUnit.MILLISECONDS.sleep(answered ? random.nextInt(2 * THINK_MILLIS) : FAILED_MILLIS);
            }
        }
    }

    private boolean writeOrRead(SidecarConnection connection, Random random, double writes) {
        boolean write = random.nextDouble() < writes;
        ItemId item = items.pick(random);
        Optional<Value> answer = write ? write(connection, item) : connection.read(item);
        return answer.isPresent();
    }

    /** As services do it: whoever sets a lock has it until it expires; a window is set before it is counted up. */
    private boolean lockOrCount(SidecarConnection connection, Random random) {
        if (random.nextBoolean()) {
            return connection.setIfAbsent(items.pickLock(random), items.nextToken());
        }
        ItemId window = items.pickWindow(random, history.micros());
        return connection.setIfAbsent(window, "0")
                && connection.increment(window).isPresent();
    }

    private Optional<Value> write(SidecarConnection connection, ItemId item) {
        if (Items.isCounter(item.key())) {
            return connection.increment(item);
        }
        Optional<Value> written = connection.append(item, items.nextToken());
        written.ifPresent(value -> items.onLength(item, value.version()));
        return written;
    }

    /** Waits for what is under way; a client that failed for a reason of ours makes this fail. */
    void stop() throws InterruptedException {
        stopped = true;
        threads.awaitAll(END_TIMEOUT);
    }

    @Override
    public void close() {
        stopped = true;
        threads.close();
    }
}
