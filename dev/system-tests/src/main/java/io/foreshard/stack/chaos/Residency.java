package io.foreshard.stack.chaos;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.stack.LocalStack;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A placement policy that arrives while customers' items lie in all regions. Once {@code foreshard policy violations} finds none, no
 * value of these customers may be anywhere else, at any moment until the end. One thread of its own.
 */
public final class Residency implements AutoCloseable {

    static final String POLICY = "chaos-residency";

    /** About two fifths of the customers: counters, logs and what expires. */
    private static final String CUSTOMERS = "*-1?";

    private static final long STEP_MILLIS = 1_000;

    /** Longer than any deadline and any backoff. */
    private static final long TIMEOUT_MILLIS = 120_000;

    private final LocalStack stack;
    private final Items items;
    private final Region allowed;
    private final ForbiddenPlaces places;
    private final Consumer<String> log;
    private final Map<ItemId, Violation> violations = new LinkedHashMap<>();
    private final Thread thread = DaemonThreads.of("chaos-residency", this::run);
    private final Set<ItemId> relocated = ConcurrentHashMap.newKeySet();
    private volatile boolean enforced;
    private volatile boolean stopped;

    /** @param seed decides which region is allowed */
    public Residency(LocalStack stack, CheckedLoad load, long seed, Consumer<String> log) {
        this(stack, load, regionOf(stack, seed), log);
    }

    Residency(LocalStack stack, CheckedLoad load, Region allowed, Consumer<String> log) {
        this.stack = stack;
        this.items = load.items();
        this.log = log;
        this.allowed = allowed;
        this.places = ForbiddenPlaces.outside(stack.configuration(), allowed);
    }

    static Region regionOf(LocalStack stack, long seed) {
        List<Region> regions = stack.configuration().regions();
        return regions.get(Math.floorMod(seed, regions.size()));
    }

    /** Sets the policy. */
    public void begin() {
        thread.start();
    }

    /** How many items were seen where the policy forbids them before it was observed. */
    int relocated() {
        return relocated.size();
    }

    private void countRelocated() {
        relocated.addAll(places.find(resident()).keySet());
    }

    /** Waits for the policy to be in force, and returns whether it is. */
    public boolean awaitEnforced() throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        while (!enforced && thread.isAlive() && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
        }
        return enforced;
    }

    /** Everything has converged: the policy must be in force by now. */
    public List<Violation> end() throws InterruptedException {
        awaitEnforced();
        stopped = true;
        thread.join(TIMEOUT_MILLIS);
        if (!enforced) {
            return List.of(new Violation(
                    Violation.Kind.MISPLACED,
                    POLICY,
                    "'foreshard policy violations' does not find that it is observed"));
        }
        note(places.findInAll(resident(), ForbiddenPlaces.ANY_CONTENT));
        return List.copyOf(violations.values());
    }

    private void run() {
        try {
            repeat(() -> {}, "policy", "set", POLICY, "--customers", CUSTOMERS, "--regions", allowed.name());
            log.accept("policy: data of " + CUSTOMERS + " only in " + allowed);
            countRelocated();
            repeat(this::countRelocated, "policy", "violations", POLICY);
            enforced = !stopped;
            log.accept("policy: every item is where it may be; " + relocated.size() + " had to move");
            while (!stopped) {
                note(places.find(resident()));
                TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void note(Map<ItemId, String> misplaced) {
        misplaced.forEach((item, place) -> violations.putIfAbsent(
                item, new Violation(Violation.Kind.MISPLACED, item.key(), "allowed in " + allowed + ": " + place)));
    }

    private List<ItemId> resident() {
        Glob customers = new Glob(CUSTOMERS);
        return items.all().stream()
                .filter(item -> customers.matches(item.customerId()))
                .toList();
    }

    /** Performs {@code foreshard WORDS} until it succeeds: faults may hold up what it needs. */
    private void repeat(Runnable meanwhile, String... words) throws InterruptedException {
        while (!stopped
                && stack.installed().foreshard(stack.configurationFile(), words).exitCode() != 0) {
            meanwhile.run();
            TimeUnit.MILLISECONDS.sleep(STEP_MILLIS);
        }
    }

    @Override
    public void close() {
        stopped = true;
        places.close();
    }
}
