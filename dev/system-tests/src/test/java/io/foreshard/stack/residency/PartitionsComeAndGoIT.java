package io.foreshard.stack.residency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.stack.Tasks;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/** The life of partitions, as an operator sees it: one is added, two are evacuated under load and removed, and one grows beyond its capacity. */
@Tag("stack")
class PartitionsComeAndGoIT {

    private static final int CUSTOMERS = 30;
    private static final List<String> LEAVING = List.of("eu-1", "eu-redis");

    /** The acknowledged increments of each counter and each account. */
    private final Map<ItemId, Long> acknowledged = new ConcurrentHashMap<>();

    private final AtomicInteger newcomers = new AtomicInteger();
    private volatile boolean stopped;

    @Test
    @SuppressWarnings("try") // an interrupted test ends all the same
    void nothing_is_lost_when_partitions_are_added_evacuated_and_removed() throws Exception {
        try (ShopDeployment deployment = new ShopDeployment("eu-1", "eu-redis", "us-1")) {
            deployment.restart("eu");
            ForeshardDataSource shop = deployment.dataSource("eu");
            fill(deployment, shop);

            deployment.add("eu-2");
            deployment.restart("eu");
            assertNewCustomersArriveAtTheNewPartition(deployment, shop);
            deployment.run("policy", "set", "still", "--customers", "old-1?", "--exclude");
            evacuateUnderLoad(deployment, shop);

            for (String partition : LEAVING) {
                deployment.remove(partition);
            }
            deployment.restart("eu");
            deployment.run("drain", "eu-1", "--end");
            assertNothingIsLost(deployment, shop);
            assertAFullPartitionHandsCustomersToItsRegion(deployment);
            assertABlockedEvacuationNamesItsObstacle(deployment);
        }
    }

    /** Some customers have items in two partitions, a deleted item, or no rows yet. */
    private void fill(ShopDeployment deployment, ForeshardDataSource shop) throws SQLException {
        try (Jedis sidecar = deployment.connect("eu")) {
            for (int i = 0; i < CUSTOMERS; i++) {
                increment(sidecar, new ItemId("old-" + i, "counter"));
                increment(sidecar, new ItemId("old-" + i, "away"));
                sidecar.set("old-" + i + ":deleted", "gone");
                sidecar.del("old-" + i + ":deleted");
                pay(shop, "old-" + i);
            }
        }
        shop.signUp("without-rows");
        deployment.run("migrate", "old-0:shop", "--to", "us-1", "--wait");
        List<ItemId> away = IntStream.range(0, CUSTOMERS)
                .mapToObj(i -> new ItemId("old-" + i, "away"))
                .toList();
        deployment.owners(away).entrySet().stream()
                .filter(one -> LEAVING.containsAll(one.getValue()))
                .limit(4)
                .forEach(one -> deployment.run("migrate", one.getKey().key(), "--to", "us-1", "--wait"));
    }

    private void assertNewCustomersArriveAtTheNewPartition(ShopDeployment deployment, ForeshardDataSource shop)
            throws Exception {
        assertEquals("eu-2", shop.signUp("signed-up").partition());
        pay(shop, "signed-up");
        assertEquals(List.of("signed-up"), deployment.sql("eu-2", "SELECT id FROM public.accounts"));
        try (Jedis sidecar = deployment.connect("eu")) {
            for (int i = 0; i < 2 * CUSTOMERS; i++) {
                increment(sidecar, new ItemId("arrived-" + i, "counter"));
            }
        }
        assertNotEquals(List.of(), deployment.sql("eu-2", "SELECT item FROM foreshard.item WHERE version > 0"));
    }

    private void evacuateUnderLoad(ShopDeployment deployment, ForeshardDataSource shop) throws Exception {
        try (Tasks load = new Tasks("load", 2)) {
            load.start(() -> {
                try (Jedis sidecar = deployment.connect("eu")) {
                    repeat(customer -> increment(sidecar, new ItemId(customer, "counter")));
                }
            });
            load.start(() -> repeat(customer -> pay(shop, customer)));
            assertEquals(
                    3,
                    deployment
                            .attempt("drain", "eu-redis", "--evacuate", "--timeout", "0")
                            .code());
            for (String partition : LEAVING) {
                String progress = deployment.run("drain", partition, "--evacuate", "--timeout", "300");

                assertTrue(progress.contains(partition + " is empty and can be removed"), progress);
            }
            int before = newcomers.get();
            deployment.await("customers that are created afterwards", () -> newcomers.get() > before + 10);
            stopped = true;
            load.awaitAll(Duration.ofMinutes(3));
        }
        assertEquals(List.of(), deployment.sql("eu-1", "SELECT id FROM public.accounts"));
        assertEquals(List.of(), deployment.sql("eu-1", "SELECT customer FROM foreshard_tables.old_row"));
        assertEquals(List.of(), deployment.sql("eu-1", "SELECT item FROM foreshard.item WHERE version > 0"));
    }

    /** Writes for an old customer and for a new one in turn. */
    private void repeat(Consumer<String> write) throws InterruptedException {
        for (int i = 0; !stopped; i++) {
            write.accept("old-" + i % CUSTOMERS);
            write.accept("new-" + newcomers.incrementAndGet());
            TimeUnit.MILLISECONDS.sleep(150);
        }
    }

    private void increment(Jedis sidecar, ItemId item) {
        try {
            long value = sidecar.incr(item.key());
            assertEquals(acknowledged.merge(item, 1L, Long::sum), value, item.key());
        } catch (JedisDataException e) {
            // These answers promise that the write did not happen.
            assertTrue(String.valueOf(e.getMessage()).matches("(TRYAGAIN|OVERLOADED|UNAVAILABLE) .*"), e.getMessage());
        }
    }

    /** As an application that does not sign its customers up. */
    private void pay(ForeshardDataSource shop, String customer) {
        try {
            List<String> balance = ShopDeployment.sql(
                    shop,
                    customer,
                    "INSERT INTO public.accounts AS a VALUES ('" + customer
                            + "', 1, repeat('x', 1000)) ON CONFLICT (id) DO UPDATE SET balance = a.balance + 1 RETURNING balance");
            assertEquals(
                    List.of(acknowledged
                            .merge(new ItemId(customer, "shop"), 1L, Long::sum)
                            .toString()),
                    balance,
                    customer);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void assertNothingIsLost(ShopDeployment deployment, ForeshardDataSource shop) throws SQLException {
        try (Jedis sidecar = deployment.connect("eu")) {
            for (Map.Entry<ItemId, Long> one : acknowledged.entrySet()) {
                String customer = one.getKey().customerId();
                String found = one.getKey().itemId().equals("shop")
                        ? String.join(
                                ",",
                                ShopDeployment.sql(
                                        shop,
                                        customer,
                                        "SELECT balance FROM public.accounts WHERE id = '" + customer + "'"))
                        : sidecar.get(one.getKey().key());
                assertEquals(one.getValue().toString(), found, one.getKey().key());
            }
            for (int i = 0; i < CUSTOMERS; i++) {
                assertNull(sidecar.get("old-" + i + ":deleted"));
                assertEquals(1, sidecar.incr("old-" + i + ":deleted"));
                assertEquals(1, sidecar.incr("old-" + i + ":later"));
                assertEquals(1, sidecar.incr("later-" + i + ":counter"));
            }
        }
        pay(shop, "without-rows");
        pay(shop, "later");
        List<ItemId> all = new ArrayList<>(acknowledged.keySet());
        IntStream.range(0, CUSTOMERS)
                .forEach(i -> all.addAll(List.of(new ItemId("old-" + i, "deleted"), new ItemId("old-" + i, "unborn"))));
        deployment
                .owners(all)
                .forEach((item, owners) -> assertEquals(1, owners.size(), item + " is owned by " + owners));
        IllegalStateException refused = assertThrows(
                IllegalStateException.class,
                () -> deployment.sql("eu-2", "INSERT INTO public.accounts VALUES ('old-0')"));
        assertTrue(String.valueOf(refused.getMessage()).startsWith("FS001"), refused.getMessage());
    }

    /** Each account has a kilobyte, and the items weigh next to nothing, so only a size that counts the tables exceeds the capacity. */
    private void assertAFullPartitionHandsCustomersToItsRegion(ShopDeployment deployment) throws Exception {
        String count = "SELECT count(*) FROM public.accounts";
        int accounts = Integer.parseInt(deployment.sql("eu-2", count).get(0));
        deployment.add("eu-3");
        deployment.limit("eu-2", accounts * 3 / 4 + "KiB");
        deployment.restart();
        deployment.await(
                "a quarter of the accounts in eu-3",
                () -> Integer.parseInt(deployment.sql("eu-3", count).get(0)) >= accounts / 4);
        deployment.await(
                "the end of the round",
                () -> deployment
                        .run("migrations")
                        .lines()
                        .allMatch(line -> !line.contains("eu-3") || line.contains("COOLDOWN")));
        List<String> moved = deployment.sql("eu-3", "SELECT id FROM public.accounts");
        assertTrue(moved.size() <= accounts / 2, moved.size() + " of " + accounts);
        assertEquals(
                List.of(), moved.stream().filter(id -> id.matches("old-1.")).toList(), "a policy excludes them");
        assertEquals(List.of("old-0"), deployment.sql("us-1", "SELECT id FROM public.accounts"));
    }

    /** A transaction that stays open keeps the only account of us-1 from being frozen. */
    private void assertABlockedEvacuationNamesItsObstacle(ShopDeployment deployment) throws Exception {
        try (Connection connection = deployment.connectToPartition("us-1");
                Statement statement = connection.createStatement()) {
            statement.execute("BEGIN; UPDATE public.accounts SET note = 'open' WHERE id = 'old-0'");
            Callable<String> progress = () -> deployment
                    .attempt("drain", "us-1", "--evacuate", "--timeout", "1")
                    .text();
            deployment.await(
                    "the obstacle",
                    () -> progress.call()
                            .matches(
                                    "(?s).*held up by: (?!ABORT_REQUESTED)[^;]*the move of customer old-0 waits for an open transaction.*"));
        }
    }
}
