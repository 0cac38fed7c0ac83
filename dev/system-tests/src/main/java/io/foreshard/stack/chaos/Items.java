package io.foreshard.stack.chaos;

import io.foreshard.core.ItemId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * What is written. Forever: counters, whose value is the number of writes, and logs of tokens, whose value lists them. A log that
 * has become long makes way for a new one, in an item of its own. For a while: locks, and windows, which count for some seconds.
 * Registers are set under conditions and deleted, and make way for new ones after some seconds. Some return after their store may have forgotten them.
 * New customers appear all the time, in all regions at once, and each gets further counters for some seconds. Thread-safe.
 */
final class Items {

    /** Bytes of a token with its separator. */
    static final int TOKEN_LENGTH = 9;

    /** Of locks and windows. */
    static final Duration TIME_TO_LIVE = Duration.ofSeconds(2);

    private static final int EXPIRING = 6;

    /** So that the residency policy applies to some of them. */
    private static final int FIRST_EXPIRING = 7;

    /** With the first number of those that expire, the residency policy applies to one of them. */
    private static final int REGISTERS = 4;

    /** A write without an answer can take effect at any time, so the check of a register gets harder with each one. */
    private static final Duration REGISTER_LIFE = Duration.ofSeconds(10);

    /** A returning register is used at these ages, in lives of a register. Its first rest ends about when it is due to be forgotten, and its second one later. */
    private static final List<Integer> RETURNING_AGES = List.of(0, 8, 22);

    private static final int COUNTERS = 24;
    private static final int LOGS = 16;
    private static final int MAX_LOG = 250;
    private static final String NEWCOMER = "counter-new";
    private static final double NEWCOMERS_SHARE = 0.25;
    private static final Duration NEWCOMER_EVERY = Duration.ofSeconds(2);
    private static final int NEWCOMERS_IN_USE = 3;

    private final AtomicIntegerArray generations = new AtomicIntegerArray(LOGS);
    private final AtomicLong tokens = new AtomicLong();
    private final long startNanos = System.nanoTime();
    private final Set<ItemId> used = ConcurrentHashMap.newKeySet();
    private final Set<ItemId> registers = ConcurrentHashMap.newKeySet();

    /** The item that was picked last, for each customer of locks, windows and registers. */
    private final Map<String, ItemId> latest = new ConcurrentHashMap<>();

    /** One of those in use. */
    ItemId pick(Random random) {
        if (random.nextDouble() < NEWCOMERS_SHARE) {
            int age = random.nextInt(NEWCOMERS_IN_USE);
            ItemId item = new ItemId(newcomer(age), Integer.toString(random.nextInt(age + 1)));
            used.add(item);
            return item;
        }
        int choice = random.nextInt(COUNTERS + LOGS);
        ItemId item = choice < COUNTERS ? counter(choice) : log(choice - COUNTERS, generations.get(choice - COUNTERS));
        used.add(item);
        return item;
    }

    /** The residency policy applies to every other one. */
    private String newcomer(int age) {
        long number = (System.nanoTime() - startNanos) / NEWCOMER_EVERY.toNanos() + NEWCOMERS_IN_USE - age;
        return NEWCOMER + number + (number % 2 == 0 ? "-10" : "-20");
    }

    /** Counters of so many customers that every partition has some. */
    List<ItemId> probes() {
        List<ItemId> counters =
                IntStream.range(0, COUNTERS).mapToObj(Items::counter).toList();
        used.addAll(counters);
        return counters;
    }

    private static ItemId counter(int number) {
        return new ItemId("counter-" + number, "value");
    }

    ItemId pickLock(Random random) {
        return pickExpiring("lock-", random, "holder");
    }

    /** A counter that is used during half of its time to live. */
    ItemId pickWindow(Random random, long micros) {
        long number = 2 * micros / TimeUnit.NANOSECONDS.toMicros(TIME_TO_LIVE.toNanos());
        return pickExpiring("window-", random, Long.toString(number));
    }

    private ItemId pickExpiring(String prefix, Random random, String itemId) {
        ItemId item = new ItemId(prefix + (FIRST_EXPIRING + random.nextInt(EXPIRING)), itemId);
        latest.put(item.customerId(), item);
        return item;
    }

    ItemId pickRegister(Random random) {
        long generation = (System.nanoTime() - startNanos) / REGISTER_LIFE.toNanos();
        if (random.nextBoolean()) {
            return pickReturning(random, generation);
        }
        ItemId item = new ItemId("register-" + (FIRST_EXPIRING + random.nextInt(REGISTERS)), Long.toString(generation));
        registers.add(item);
        latest.put(item.customerId(), item);
        return item;
    }

    /** A store forgets only what no move has reached, so such a register is left to the migrations only in its last life. */
    private ItemId pickReturning(Random random, long generation) {
        List<Integer> ages =
                RETURNING_AGES.stream().filter(age -> age <= generation).toList();
        int life = random.nextInt(ages.size());
        int slot = random.nextInt(REGISTERS);
        ItemId item = new ItemId("register-" + (generation - ages.get(life)) + "-returning" + slot, "value");
        registers.add(item);
        if (life == RETURNING_AGES.size() - 1) {
            latest.put("returning" + slot, item);
        }
        return item;
    }

    /** Every register that has ever been picked. */
    List<ItemId> registers() {
        return List.copyOf(registers);
    }

    /** Every counter and log that has ever been picked. */
    List<ItemId> used() {
        return List.copyOf(used);
    }

    /** With the latest of the registers and of those that expire. */
    List<ItemId> all() {
        List<ItemId> all = new ArrayList<>(used);
        all.addAll(latest.values());
        return all;
    }

    /** Those that are picked at present, as far as they have been. */
    List<ItemId> current() {
        List<ItemId> current = new ArrayList<>(latest.values());
        List<String> newcomers =
                IntStream.range(0, NEWCOMERS_IN_USE).mapToObj(this::newcomer).toList();
        for (ItemId item : used) {
            boolean isCurrent = item.customerId().startsWith(NEWCOMER)
                    ? newcomers.contains(item.customerId())
                    : isCounter(item.key()) || item.equals(log(slot(item), generations.get(slot(item))));
            if (isCurrent) {
                current.add(item);
            }
        }
        return current;
    }

    /** Unique in the run, its separator included. */
    String nextToken() {
        return String.format("%08x;", tokens.incrementAndGet());
    }

    /** A log has this many tokens now. */
    void onLength(ItemId log, long length) {
        if (length >= MAX_LOG) {
            int generation = Integer.parseInt(log.itemId());
            generations.compareAndSet(slot(log), generation, generation + 1);
        }
    }

    static boolean isCounter(String key) {
        return key.startsWith("counter-");
    }

    static boolean isRegister(String key) {
        return key.startsWith("register-");
    }

    static boolean isExpiring(String key) {
        return key.startsWith("lock-") || key.startsWith("window-");
    }

    private static ItemId log(int slot, int generation) {
        return new ItemId("log-" + slot, Integer.toString(generation));
    }

    private static int slot(ItemId log) {
        return Integer.parseInt(log.customerId().substring("log-".length()));
    }
}
