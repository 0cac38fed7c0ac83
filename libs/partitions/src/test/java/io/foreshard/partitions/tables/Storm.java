package io.foreshard.partitions.tables;

import static io.foreshard.partitions.tables.TwoShops.EU;
import static io.foreshard.partitions.tables.TwoShops.US;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;

/** Writers of every kind on customers who are frozen, thawed and moved all the time; then the search for every acknowledged write. */
final class Storm {

    static final int CUSTOMERS = 10;
    private static final int WRITERS = 8;
    private static final int MOVERS = 2;

    final TwoShops shops;
    /** As the shard map has it. */
    final AtomicReferenceArray<PartitionId> homes = new AtomicReferenceArray<>(CUSTOMERS);
    /** What was acknowledged: by order its customer and its number of lines, by visit its customer, by customer the points. */
    final Map<String, int[]> orders = new ConcurrentHashMap<>();

    final Map<String, Integer> visits = new ConcurrentHashMap<>();
    /** Visits without an answer: they may be there. */
    final Set<String> unsure = ConcurrentHashMap.newKeySet();

    final LongAdder[] points = new LongAdder[CUSTOMERS];
    final Map<String, LongAdder> counts = new ConcurrentHashMap<>();
    volatile boolean stops;

    Storm(TwoShops shops) throws SQLException {
        this.shops = shops;
        for (PartitionId id : List.of(EU, US)) {
            shops.execute(id, "CREATE TABLE IF NOT EXISTS marks (id uuid PRIMARY KEY)");
            shops.execute(
                    id,
                    "CREATE OR REPLACE FUNCTION reward(c bigint) RETURNS SETOF bigint LANGUAGE sql"
                            + " AS 'UPDATE customers SET points = points + 1 WHERE id = c RETURNING id'");
        }
        for (int i = 0; i < CUSTOMERS; i++) {
            homes.set(i, EU);
            points[i] = new LongAdder();
            shops.execute(EU, "INSERT INTO customers (id, name) VALUES (" + i + ", 'c')");
            String order = firstOrder(i);
            shops.execute(
                    EU,
                    "INSERT INTO orders VALUES ('%1$s', %2$s, 0); INSERT INTO order_lines (order_id, article) VALUES ('%1$s', 'first')"
                            .formatted(order, i));
            orders.put(order, new int[] {i, 1});
        }
    }

    /** No writer changes it: a partition shows it, its line and its customer, or none of them. */
    static String firstOrder(int customer) {
        return new UUID(0, customer).toString();
    }

    void count(String what) {
        counts.computeIfAbsent(what, _ -> new LongAdder()).increment();
    }

    void run(int seconds) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                running.add(threads.submit(new StormWriter(this, i)));
            }
            List<Future<?>> moving = new ArrayList<>();
            for (int i = 0; i < MOVERS; i++) {
                moving.add(threads.submit(new StormMover(this, i, MOVERS)));
            }
            moving.add(threads.submit(new StormCrashes(this)));
            Thread.sleep(seconds * 1000L);
            // On a busy machine no move may have got through yet.
            for (int more = 0; more < 120 && !counts.containsKey("moved"); more++) {
                Thread.sleep(1000);
            }
            stops = true;
            for (Future<?> one : running) {
                one.get();
            }
            for (Future<?> one : moving) {
                one.get();
            }
        } finally {
            stops = true;
            threads.shutdownNow();
        }
        System.out.println("storm: " + new TreeMap<>(counts));
        assertTrue(counts.containsKey("committed") && counts.containsKey("moved"), "nothing happened: " + counts);
    }

    /** Differences between what was acknowledged and what the homes hold. */
    List<String> wrong() throws SQLException {
        for (PartitionId id : List.of(EU, US)) {
            shops.execute(id, "ANALYZE orders, order_lines"); // the crashes have kept autovacuum away
        }
        List<String> wrong = new ArrayList<>();
        for (int customer = 0; customer < CUSTOMERS; customer++) {
            int of = customer;
            PartitionId home = homes.get(customer);
            List<String> expected = new ArrayList<>();
            expected.add("(" + points[customer] + ")");
            orders.forEach((id, order) -> {
                if (order[0] == of) {
                    expected.add("(" + id + "," + order[1] + ")");
                }
            });
            visits.forEach((page, visitor) -> {
                if (visitor == of) {
                    expected.add("(" + page + ")");
                }
            });
            List<String> held =
                    new ArrayList<>(shops.rows(home, "SELECT points FROM customers WHERE id = " + customer));
            held.addAll(shops.rows(
                    home,
                    "SELECT id, (SELECT count(*) FROM order_lines WHERE order_id = id) FROM orders WHERE customer_id = "
                            + customer));
            held.addAll(shops.rows(home, "SELECT page FROM visits WHERE customer_id = " + customer));
            held.removeAll(unsure);
            difference("lost", expected, held, customer, wrong);
            difference("not acknowledged, or doubled", held, expected, customer, wrong);
        }
        return wrong;
    }

    private static void difference(
            String what, List<String> these, List<String> others, int customer, List<String> to) {
        Map<String, Integer> left = new TreeMap<>();
        others.forEach(one -> left.merge(one, 1, Integer::sum));
        for (String one : these) {
            if (left.merge(one, -1, Integer::sum) < 0) {
                to.add(what + " of " + customer + ": " + one);
            }
        }
    }

    static PartitionId other(PartitionId home) {
        return home.equals(EU) ? US : EU;
    }
}
