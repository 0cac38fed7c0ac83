package io.foreshard.benchmarks.tables;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** Buys for one customer without a pause, wherever the customer is, and notes how long it had to wait. One thread. */
final class RestlessWriter implements Runnable {

    static final Set<String> ELSEWHERE = Set.of("FS001", "FS002", "55P03");
    private static final double NANOS_PER_MILLI = 1e6;

    private final List<Connection> connections;
    private final long customer;
    private volatile boolean stops;
    private final AtomicLong purchases = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();
    private final AtomicLong refusedNanos = new AtomicLong();

    /** @param connections to both shops, without autocommit; they stay open */
    RestlessWriter(List<Connection> connections, long customer) {
        this.connections = connections;
        this.customer = customer;
    }

    @Override
    public void run() {
        try {
            int home = 0;
            boolean refused = false;
            long last = System.nanoTime();
            while (!stops) {
                if (!buys(connections.get(home))) {
                    home = 1 - home;
                    refused = true;
                    continue;
                }
                long now = System.nanoTime();
                longestNanos.accumulateAndGet(now - last, Math::max);
                if (refused) {
                    refusedNanos.accumulateAndGet(now - last, Math::max);
                    refused = false;
                }
                last = now;
                purchases.incrementAndGet();
            }
        } catch (SQLException e) {
            throw new IllegalStateException("the writer of the benchmark failed", e);
        }
    }

    private boolean buys(Connection connection) throws SQLException {
        try {
            Shop.purchase(connection, customer);
            return true;
        } catch (SQLException e) {
            connection.rollback();
            if (ELSEWHERE.contains(e.getSQLState())) {
                return false;
            }
            throw e;
        }
    }

    /** Between two purchases since the last call. */
    double takeLongestMillis() {
        return longestNanos.getAndSet(0) / NANOS_PER_MILLI;
    }

    /** The same of purchases that had a refusal between them. */
    double takeRefusedMillis() {
        return refusedNanos.getAndSet(0) / NANOS_PER_MILLI;
    }

    long purchases() {
        return purchases.get();
    }

    void stop() {
        stops = true;
    }
}
