package io.foreshard.stack.chaos;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.StackException;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.shop.Shop;
import io.foreshard.stack.shop.ShopCustomer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/** Customers of a shop who buy all the time while their rows migrate, and the check of all that they saw. For one thread. */
public final class ShopClients implements AutoCloseable {

    private static final int CUSTOMERS = 8;
    private static final Duration END_TIMEOUT = Duration.ofMinutes(1);

    /** Longer than any deadline and any backoff. */
    private static final long TIMEOUT_MILLIS = 30_000;

    private final LocalStack stack;
    private final List<ForeshardDataSource> dataSources;
    private final List<Shopper> shoppers = new ArrayList<>();
    private final Tasks threads = new Tasks("chaos-shopper", CUSTOMERS);
    private volatile boolean stopped;

    /** The customers buy in one region each. */
    public ShopClients(LocalStack stack, long seed) {
        this.stack = stack;
        List<Region> regions = stack.configuration().regions();
        Shop shop = Shop.open(stack);
        this.dataSources = regions.stream().map(shop::dataSource).toList();
        for (int customer = 0; customer < CUSTOMERS; customer++) {
            ShopCustomer buyer =
                    new ShopCustomer(Integer.toString(customer), dataSources.get(customer % regions.size()));
            open(buyer);
            shoppers.add(new Shopper(buyer, new Random(seed * 37 + customer)));
        }
    }

    /** Without signing up, so these customers start in the partition that has adopted the group. */
    private static void open(ShopCustomer customer) {
        try {
            Newcomers.open(customer, false);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StackException("interrupted while the shop's customers were created", e);
        }
    }

    /** One for each region. */
    List<ForeshardDataSource> dataSources() {
        return dataSources;
    }

    /** Includes further customers, who have stopped buying, in the check. */
    void include(List<Shopper> others) {
        shoppers.addAll(others);
    }

    /** All rows of each customer. */
    public static List<ItemId> items() {
        return IntStream.range(0, CUSTOMERS)
                .mapToObj(customer -> Shop.item(Integer.toString(customer)))
                .toList();
    }

    /** Starts the purchases. */
    public void start() {
        shoppers.forEach(shopper -> threads.start(() -> work(shopper)));
    }

    private void work(Shopper shopper) throws InterruptedException {
        while (!stopped) {
            shopper.buyAndPause();
        }
    }

    public void stop() throws InterruptedException {
        stopped = true;
        threads.awaitAll(END_TIMEOUT);
    }

    public long purchases() {
        return shoppers.stream().mapToLong(Shopper::purchases).sum();
    }

    /** No migration is under way any more. */
    public List<Violation> check() throws InterruptedException {
        List<Violation> violations = new ArrayList<>();
        Map<String, FinalState.Item> found = new HashMap<>();
        long timeout = TIMEOUT_MILLIS;
        try (DirectStores stores = DirectStores.open(stack.configuration())) {
            for (Shopper shopper : shoppers) {
                ItemId item = shopper.item();
                boolean writable = shopper.buysWithin(timeout);
                timeout = writable ? timeout : 0; // the others are likely to fail for the same reason
                found.put(item.key(), FinalState.Item.of(item, Optional.of("rows"), writable, stores));
                violations.addAll(shopper.violations());
            }
        }
        violations.addAll(new FinalState(found, List.of()).violations());
        return violations;
    }

    @Override
    public void close() {
        stopped = true;
        threads.close();
        dataSources.forEach(ForeshardDataSource::close);
    }
}
