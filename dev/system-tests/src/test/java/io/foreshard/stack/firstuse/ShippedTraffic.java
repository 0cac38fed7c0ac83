package io.foreshard.stack.firstuse;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.servers.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** Customers who send about five requests per second to the nginx of each region that they are in, while a test waits. Not thread-safe. */
final class ShippedTraffic {

    private static final long PAUSE_MILLIS = 200;

    private final Map<Region, ShippingRegion> regions;
    private final Map<String, List<Region>> places = new LinkedHashMap<>();

    ShippedTraffic(Map<Region, ShippingRegion> regions) {
        this.regions = regions;
    }

    /** Returns the time from which the item's customer is in these regions. */
    Instant place(ItemId item, Region... in) {
        places.put(item.customerId(), List.of(in));
        return Instant.now();
    }

    void sendFor(Duration duration) {
        Instant end = Instant.now().plus(duration);
        sendUntil(
                end.plus(Duration.ofMinutes(1)),
                "the end of " + duration,
                () -> Instant.now().isAfter(end));
    }

    void sendUntil(Instant deadline, String what, Callable<Boolean> condition) {
        Await.atMost(Duration.between(Instant.now(), deadline))
                .everyMillis(PAUSE_MILLIS)
                .until(what, () -> {
                    places.forEach((customer, in) -> in.forEach(
                            region -> requireNonNull(regions.get(region)).request(customer)));
                    return condition.call();
                });
    }

    /** Waits until {@code foreshard explain} shows for each region exactly as many accesses as its nginx has written lines. */
    void awaitAllCounted(Operator operator) throws Exception {
        for (String customer : places.keySet()) {
            JsonNode _ = operator.explain(customer, answer -> counted(answer).equals(logged(customer)));
            System.out.println("the lines of " + customer + " are counted: " + logged(customer));
        }
    }

    private Map<String, Long> logged(String customer) {
        Map<String, Long> lines = new HashMap<>();
        regions.forEach((region, server) -> lines.put(region.name(), server.linesOf(customer)));
        return lines;
    }

    /** The lines of nginx count for the customer as a whole. Other items have the accesses that sidecars report. */
    private static Map<String, Long> counted(JsonNode explanation) {
        Map<String, Long> accesses = new HashMap<>();
        for (JsonNode item : explanation.path("items")) {
            if (item.path("item").asText().endsWith("*")) {
                item.path("demand")
                        .forEach(demand -> accesses.put(
                                demand.path("region").asText(),
                                demand.path("observed").findValues("accesses").stream()
                                        .mapToLong(JsonNode::asLong)
                                        .sum()));
            }
        }
        return accesses;
    }
}
