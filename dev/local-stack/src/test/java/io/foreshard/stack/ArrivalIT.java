package io.foreshard.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Region;
import io.foreshard.servers.Await;
import io.foreshard.servers.TemporaryFolder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** A customer turns up in a region that has none of their items, and the distance is real. */
@Tag("release")
class ArrivalIT {

    private static final Region HOME = new Region("eu-west");
    private static final Region ELSEWHERE = new Region("us-east");
    private static final int ITEMS = 10;
    private static final int CUSTOMERS = 12;
    private static final int CLIENT_TIMEOUT_MILLIS = 60_000;

    /** So long that a busy machine is no round trip. */
    private static final Duration ROUND_TRIP = Duration.ofMillis(400);

    @Test
    void whoever_arrives_with_ten_items_waits_for_at_most_two_round_trips() throws Exception {
        try (TemporaryFolder folder = TemporaryFolder.create("arrival-it");
                LocalStack stack = LocalStack.start(options(folder), Progress.SILENT);
                Jedis home = new Jedis("127.0.0.1", stack.sidecarPort(HOME), CLIENT_TIMEOUT_MILLIS);
                Jedis elsewhere = new Jedis("127.0.0.1", stack.sidecarPort(ELSEWHERE), CLIENT_TIMEOUT_MILLIS)) {
            awaitChangesUntil(
                    System.currentTimeMillis(), stack); // what was written before it listened, nobody here knows
            List<String> customers = customersOf(home);
            awaitChangesUntil(System.currentTimeMillis(), stack);
            awaitCopies(elsewhere);
            var _ = arrive(elsewhere, customers.get(0)); // the first one finds cold connections
            List<Long> waits = new ArrayList<>();
            for (String customer : customers.subList(1, customers.size())) {
                waits.add(arrive(elsewhere, customer));
            }
            assertTrue(waits.stream().allMatch(each -> each >= 1 && each <= 2), () -> "round trips of each: " + waits);
        }
    }

    private static StackOptions options(TemporaryFolder folder) {
        List<Region> regions = List.of(HOME, ELSEWHERE);
        return StackOptions.defaults(folder.resolve("run")).with(stack -> {
            stack.regions = regions;
            stack.roundTrips = RegionDistances.between(regions, Map.of("eu-west:us-east", ROUND_TRIP));
            stack.store = StoreKind.REDIS;
            stack.flink = FlinkMode.NONE;
            stack.executors = 0;
            stack.sidecars = true;
            stack.settings.put("controlGroup.share", "0");
            stack.settings.put("sidecar.boundedKeys", "*:item*,somebody:else");
        });
    }

    /** Until copies may be kept here, which they may not before the policies were read. */
    private static void awaitCopies(Jedis client) throws InterruptedException {
        Await.atMost(Duration.ofMinutes(1)).everyMillis(50).until("a copy is kept", () -> {
            var _ = client.get("somebody:else");
            return count(client, "reads_local_cache") > 0;
        });
    }

    /** With ten items each, and all of them at home in the one region. */
    private static List<String> customersOf(Jedis home) {
        List<String> customers = new ArrayList<>();
        for (int i = 0; customers.size() < CUSTOMERS; i++) {
            String customer = "traveller" + i;
            long before = count(home, "reads_local_home");
            String unused = home.get(customer + ":item0");
            if (count(home, "reads_local_home") > before) {
                for (int item = 0; item < ITEMS; item++) {
                    unused = home.set(customer + ":item" + item, Integer.toString(item));
                }
                customers.add(customer);
            }
        }
        return customers;
    }

    /**
     * Reads all items of a customer one after the other, and returns how many reads waited for the other region.
     *
     * <p>The sidecar's counter alone would overstate that. The copies of one prefetch are handed out one by one, and a read that comes between two
     * of them counts as remote although the round trip is over. So a read also has to take a good part of a round trip.
     */
    private static long arrive(Jedis client, String customer) {
        long roundTrips = 0;
        for (int item = 0; item < ITEMS; item++) {
            long remoteBefore = count(client, "reads_remote_home");
            long begin = System.nanoTime();
            assertEquals(Integer.toString(item), client.get(customer + ":item" + item));
            boolean waited = System.nanoTime() - begin >= ROUND_TRIP.toNanos() / 2;
            if (waited && count(client, "reads_remote_home") > remoteBefore) {
                roundTrips++;
            }
        }
        return roundTrips;
    }

    private static long count(Jedis client, String name) {
        return client.info("stats")
                .lines()
                .filter(line -> line.startsWith(name + ":"))
                .mapToLong(
                        line -> Long.parseLong(line.substring(name.length() + 1).strip()))
                .sum();
    }

    /** Until the sidecar elsewhere has heard of every change made before. */
    private static void awaitChangesUntil(long writtenMillis, LocalStack stack) throws Exception {
        int port = stack.configuration().sidecar(ELSEWHERE).orElseThrow().metricsPort();
        Await.atMost(Duration.ofMinutes(1))
                .everyMillis(100)
                .until(
                        "the change log is followed",
                        () -> 1000 * lagSeconds(port) <= System.currentTimeMillis() - writtenMillis);
    }

    private static double lagSeconds(int port) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                .build();
        String metrics = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
        return metrics.lines()
                .filter(line -> line.startsWith("foreshard_changes_lag_seconds"))
                .mapToDouble(line -> Double.parseDouble(
                        line.substring(line.lastIndexOf(' ') + 1).replace("+Inf", "Infinity")))
                .max()
                .orElse(Double.POSITIVE_INFINITY);
    }
}
