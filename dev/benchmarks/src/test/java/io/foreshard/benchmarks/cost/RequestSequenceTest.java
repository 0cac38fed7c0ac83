package io.foreshard.benchmarks.cost;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.ItemId;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestSequenceTest {
    private static final CostPlan PLAN = new CostPlan(100, 60, 5_000, 0, 2);
    private static final long PRESENT = CostPlan.PRESENT.toEpochMilli();
    private static final long WEEK = Duration.ofDays(7).toMillis();

    private static Stream<CustomerRequest> until(long millis) {
        return Stream.generate(new RequestSequence(PLAN)::next).takeWhile(request -> request.eventMillis() < millis);
    }

    @Test
    void everyItemIsSixWeeksOldAndWasUsedSince() {
        var times = until(PRESENT)
                .collect(Collectors.groupingBy(
                        CustomerRequest::id, Collectors.summarizingLong(CustomerRequest::eventMillis)));
        assertEquals(PLAN.items(), times.size());
        assertTrue(times.values().stream()
                .allMatch(item -> item.getMin() <= PRESENT - 6 * WEEK && item.getMax() >= PRESENT - 5 * WEEK));

        var items = times.keySet().stream().collect(Collectors.groupingBy(ItemId::customerId, Collectors.counting()));
        assertEquals(1, Collections.min(items.values()));
        assertEquals(5_000, Collections.max(items.values()));
    }

    @Test
    void liveTrafficHasTheRateTheWritesAndTheTravellersOfThePlan() {
        List<CustomerRequest> week = until(PRESENT + WEEK)
                .filter(request -> request.eventMillis() >= PRESENT)
                .toList();
        assertEquals(100 * 60 * 7, week.size());
        assertEquals(
                0.15, (double) week.stream().filter(CustomerRequest::isWrite).count() / week.size(), 0.01);
        long travellers = week.stream()
                .filter(request -> request.region() != CustomerRequest.homeOf(request.customer()))
                .map(CustomerRequest::customer)
                .distinct()
                .count();
        assertEquals(PLAN.customers() / 10, travellers);
    }

    @Test
    void requestsAreInTheOrderOfTimeAndTheSameInEveryRun() {
        long end = PRESENT - 6 * WEEK;
        assertEquals(
                until(end)
                        .sorted(Comparator.comparingLong(CustomerRequest::eventMillis))
                        .toList(),
                until(end).toList());
    }
}
