package io.foreshard.stack.chaos;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.StoreException;
import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.StackException;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.chaos.Violation.Kind;
import io.foreshard.stack.shop.Shop;
import io.foreshard.stack.shop.ShopCustomer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * New customers of the shop, each created from all regions at once while the policies change. Every second one is a resident, whom a policy keeps
 * out of the adopted partition from the start; half of the residents are created by an application that does not sign them up. For one thread.
 */
final class Newcomers implements AutoCloseable {

    private static final String RESIDENT = "resident.";
    private static final String VISITOR = "visitor.";
    private static final long STEP_MILLIS = 1_000;
    private static final long POLICY_MILLIS = 10_000;
    private static final int MAX_CUSTOMERS = 200;
    private static final int MIGRATED = 8;

    /** Longer than any fault, with the deadlines and backoffs that follow it. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final LocalStack stack;
    private final List<ForeshardDataSource> dataSources;
    private final Random random;
    private final OpenRegions regions;
    private final DirectStores forbidden;
    private final Tasks threads = new Tasks("chaos-newcomers", 2);
    private final Tasks instances;
    private final List<Shopper> created = new CopyOnWriteArrayList<>();
    private final Map<String, Violation> violations = new ConcurrentHashMap<>();
    private volatile boolean stopped;

    /** Sets the residents' policy. No fault may be under way, since the command waits for every process. */
    Newcomers(LocalStack stack, List<ForeshardDataSource> dataSources, OpenRegions regions, long seed) {
        this.stack = stack;
        this.dataSources = dataSources;
        this.random = new Random(seed);
        this.regions = regions;
        Region allowed = regions.staying();
        this.forbidden = DirectStores.open(stack.configuration(), region -> !region.equals(allowed));
        this.instances = new Tasks("chaos-sign-up", dataSources.size());
        if (!foreshard(
                "policy",
                "set",
                "residents",
                "--exempt-from=" + Residency.POLICY,
                "--customers",
                RESIDENT + "*",
                "--regions",
                allowed.name(),
                "--timeout",
                "120")) {
            throw new StackException("the policy of the shop's residents cannot be set");
        }
    }

    /** The rows of the first customers, for migrations that race with their sign-ups. */
    static List<ItemId> firstItems() {
        return IntStream.range(0, MIGRATED)
                .mapToObj(number -> Shop.item(id(number)))
                .toList();
    }

    private static String id(int number) {
        return (number % 2 == 0 ? RESIDENT : VISITOR) + number;
    }

    /** Tries until the customer's first row exists, and returns whether this call has written it. */
    static boolean open(ShopCustomer customer, boolean signsUp) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            Optional<Boolean> written = customer.open(signsUp);
            if (written.isPresent()) {
                return written.get();
            }
            if (System.nanoTime() - deadline > 0) {
                throw new StackException(customer.item() + " cannot be created: " + customer.failure());
            }
            TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
        }
    }

    void start() {
        threads.start(() -> {
            for (int number = 0; number < MAX_CUSTOMERS && !stopped; number++) {
                create(id(number), number % 4 != 0);
                lookForResidents();
                TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
            }
        });
        threads.start(this::changePolicies);
    }

    private void create(String id, boolean signsUp) throws InterruptedException {
        AtomicInteger firstRows = new AtomicInteger();
        for (ForeshardDataSource shop : dataSources) {
            instances.start(() -> {
                try {
                    firstRows.addAndGet(open(new ShopCustomer(id, shop), signsUp) ? 1 : 0);
                } catch (StackException e) {
                    note(Kind.STUCK, id, String.valueOf(e.getMessage()));
                }
            });
        }
        instances.awaitAll(TIMEOUT.multipliedBy(2));
        if (firstRows.get() > 1) {
            note(Kind.DOUBLE_OWNER, id, "its first row was written " + firstRows + " times");
        }
        Shopper shopper =
                new Shopper(new ShopCustomer(id, dataSources.get(random.nextInt(dataSources.size()))), random);
        shopper.buyAndPause();
        created.add(shopper);
    }

    /** The visitors' region changes, and a narrower policy for some residents comes and goes, which must not free them. A fault may spoil any step. */
    private void changePolicies() throws InterruptedException {
        for (int round = 0; !stopped; round++) {
            switch (round % 4) {
                case 0 -> foreshard("policy", "set", "patient", "--customers", RESIDENT + "*0", "--cooldown", "1h");
                case 1 ->
                    regions.change(
                            round / 4,
                            region -> foreshard(
                                    "policy",
                                    "set",
                                    "visitors",
                                    "--exempt-from=visitors," + Residency.POLICY,
                                    "--customers",
                                    VISITOR + "*",
                                    "--regions",
                                    region.name()));
                case 2 -> foreshard("policy", "remove", "patient");
                default -> foreshard("policy", "remove", "visitors");
            }
            TimeUnit.MILLISECONDS.sleep(POLICY_MILLIS);
        }
        // An evacuation that has not begun yet may be waiting for this policy to end.
        foreshard("policy", "remove", "visitors");
    }

    private boolean foreshard(String... words) {
        return stack.installed().foreshard(stack.configurationFile(), words).exitCode() == 0;
    }

    /** Also finds the old copy of a resident who was created in a forbidden place and has been moved since, for as long as the cooldown lasts. */
    private void lookForResidents() {
        forbidden.byPartition().forEach((partition, store) -> {
            try {
                String cursor = ItemPage.START;
                do {
                    ItemPage page = store.listAll(cursor, PartitionStore.MAX_PAGE);
                    page.items().stream()
                            .map(listed -> listed.item().customerId())
                            .filter(id -> id.startsWith(RESIDENT))
                            .forEach(id -> note(Kind.MISPLACED, id, "partition " + partition + " has rows of it"));
                    cursor = page.next();
                } while (!cursor.equals(ItemPage.END));
            } catch (StoreException away) {
                // The next look asks again.
            }
        });
    }

    private void note(Kind kind, String id, String story) {
        violations.putIfAbsent(
                kind + " " + id, new Violation(kind, Shop.item(id).key(), story));
    }

    /** Returns those who were created. */
    List<Shopper> stop() throws InterruptedException {
        stopped = true;
        threads.awaitAll(TIMEOUT.multipliedBy(2));
        lookForResidents();
        return List.copyOf(created);
    }

    List<Violation> violations() {
        return List.copyOf(violations.values());
    }

    @Override
    public void close() {
        stopped = true;
        threads.close();
        instances.close();
        forbidden.close();
    }
}
