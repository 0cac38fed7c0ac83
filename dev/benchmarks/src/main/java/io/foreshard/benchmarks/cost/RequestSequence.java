package io.foreshard.benchmarks.cost;

import io.foreshard.schemas.Operation;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The requests of a plan in the order of time, without end, and the same in every run. History and live traffic are parts of this one sequence, so that the
 * live traffic is no anomaly. Thread-safe.
 *
 * <p>Items are created throughout the week before the six weeks of history, which spreads the weekly fitting of their models over all days.
 */
final class RequestSequence {
    private static final long WEEK_MILLIS = 7 * CostPlan.DAY_MILLIS;
    private static final long BEGIN_MILLIS = CostPlan.PRESENT.toEpochMilli() - 7 * WEEK_MILLIS;
    private static final double WRITE_SHARE = 0.15;
    private static final double CUSTOMER_SKEW = 0.8;
    private static final int MEAN_SESSION_REQUESTS = 10;

    /** This is by the clock. The analyzer counts together what it fetches together, so it would get a faster session for the price of one access. */
    private static final int SESSION_REQUESTS_PER_SECOND = 5;

    /** A region's demand swings by this share around its mean in the course of a day. */
    private static final double DAILY_SWING = 0.8;

    private static final int CUSTOMERS_PER_TRAVELLER = 10;
    private static final int DAYS_BETWEEN_DEPARTURES = 6;
    private static final int DAYS_AWAY = 2;

    private final CostPlan plan;
    private final SplittableRandom random = new SplittableRandom(1);
    private final double[] cumulativeWeights;
    private final List<List<CustomerRequest>> creations;
    private final Queue<CustomerRequest> scheduled =
            new PriorityQueue<>(Comparator.comparingLong(CustomerRequest::eventMillis));

    /** This holds the next request of each open session. The sessions take turns. */
    private final Queue<CustomerRequest> sessions = new ArrayDeque<>();

    private long turns;

    RequestSequence(CostPlan plan) {
        this.plan = plan;
        cumulativeWeights = IntStream.rangeClosed(1, plan.customers())
                .mapToDouble(rank -> Math.pow(rank, -CUSTOMER_SKEW))
                .toArray();
        Arrays.parallelPrefix(cumulativeWeights, Double::sum);
        creations = IntStream.range(0, plan.customers()).mapToObj(this::create).toList();
        for (CustomerRequest creation : creations()) {
            scheduled.add(creation);
            // Without a second write, the analyzer would have forgotten the rarest items.
            scheduled.add(creation.at(creation.eventMillis() + random.nextLong(2 * WEEK_MILLIS, 6 * WEEK_MILLIS)));
        }
        while (sessions.size() < plan.requestsPerSecond() / SESSION_REQUESTS_PER_SECOND) {
            sessions.add(beginSession(nextTurnMillis()));
        }
    }

    private List<CustomerRequest> create(int customer) {
        int home = CustomerRequest.homeOf(customer);
        return IntStream.range(0, plan.itemsOf(customer))
                .mapToObj(item -> new CustomerRequest(
                        BEGIN_MILLIS + random.nextLong(WEEK_MILLIS), customer, item, home, Operation.WRITE))
                .toList();
    }

    /** Returns the first write of each item. */
    List<CustomerRequest> creations() {
        return creations.stream().flatMap(List::stream).toList();
    }

    synchronized CustomerRequest next() {
        while (scheduled.isEmpty()
                || scheduled.element().eventMillis() > sessions.element().eventMillis()) {
            CustomerRequest request = sessions.remove();
            sessions.add(after(request, nextTurnMillis()));
            if (request.eventMillis()
                    >= creations.get(request.customer()).get(request.item()).eventMillis()) {
                return request;
            }
        }
        return scheduled.remove();
    }

    private long nextTurnMillis() {
        return BEGIN_MILLIS + turns++ * CostPlan.DAY_MILLIS / plan.requestsPerDay();
    }

    private CustomerRequest after(CustomerRequest last, long millis) {
        if (random.nextInt(MEAN_SESSION_REQUESTS) == 0) {
            return beginSession(millis);
        }
        int item = random.nextBoolean() ? last.item() : drawItem(last.customer());
        return new CustomerRequest(millis, last.customer(), item, last.region(), drawOperation());
    }

    private CustomerRequest beginSession(long millis) {
        double day = (double) millis / CostPlan.DAY_MILLIS;
        while (true) {
            int customer = drawCustomer();
            int region = regionOf(customer, day);
            double localDay = day + (double) region / CostPlan.REGIONS.size();
            if (random.nextDouble(1 + DAILY_SWING) < 1 + DAILY_SWING * Math.cos(2 * Math.PI * localDay)) {
                return new CustomerRequest(millis, customer, drawItem(customer), region, drawOperation());
            }
        }
    }

    /** The travellers leave at different times, so that all days have about as many trips. */
    private static int regionOf(int customer, double day) {
        boolean travels = (customer + 1) % CUSTOMERS_PER_TRAVELLER == 0;
        boolean away = travels && (day + customer * Math.sqrt(2)) % DAYS_BETWEEN_DEPARTURES < DAYS_AWAY;
        return (CustomerRequest.homeOf(customer) + (away ? 1 : 0)) % CostPlan.REGIONS.size();
    }

    private int drawCustomer() {
        int found = Arrays.binarySearch(
                cumulativeWeights, random.nextDouble(cumulativeWeights[cumulativeWeights.length - 1]));
        return found >= 0 ? found : -found - 1;
    }

    /** The chance of an item falls about inversely with its number. */
    private int drawItem(int customer) {
        return (int) Math.pow(plan.itemsOf(customer) + 1, random.nextDouble()) - 1;
    }

    private Operation drawOperation() {
        return random.nextDouble() < WRITE_SHARE ? Operation.WRITE : Operation.READ;
    }
}
