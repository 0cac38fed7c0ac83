package io.foreshard.stack.demo;

import io.foreshard.stack.demo.DemoResult.Writes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * What the client of one item was promised. A write that failed without an answer may or may not have happened, at any later
 * time; it is never counted as lost or doubled. Not thread-safe: one worker at a time writes an item.
 */
final class ItemLedger {

    static final String SEPARATOR = ";";
    private static final int BALLAST_BYTES = 200;

    private final WriteKind kind;
    private final Set<String> unanswered = new LinkedHashSet<>();
    private final List<String> acknowledged = new ArrayList<>();
    private int writes;

    ItemLedger(WriteKind kind) {
        this.kind = kind;
    }

    WriteKind kind() {
        return kind;
    }

    /** What the next write writes, unique for the item. */
    String nextValue() {
        String token = kind.name().charAt(0) + Integer.toString(writes++);
        return switch (kind) {
            case SET -> token + ' ' + ballast();
            case INCR, APPEND -> token;
            case ORDER -> UUID.randomUUID().toString();
        };
    }

    /** Profiles have some weight, so that copies cost something. */
    private static String ballast() {
        return Long.toString(ThreadLocalRandom.current().nextLong(Long.MAX_VALUE), 36)
                .repeat(BALLAST_BYTES / 12);
    }

    void acknowledge(String token) {
        acknowledged.add(token);
    }

    void leaveOpen(String token) {
        unanswered.add(token);
    }

    /**
     * Holds what is read at the end against what was promised.
     *
     * @param stored the value read back, empty if there is none
     */
    Writes check(Optional<String> stored) {
        return switch (kind) {
            case SET -> checkLast(stored);
            case INCR -> checkCount(stored);
            case APPEND -> checkTokens(stored.orElse(""));
            case ORDER -> checkOrders(stored.orElse("0"));
        };
    }

    /** @param stored how many orders were paid for, and the orders */
    private Writes checkOrders(String stored) {
        String[] parts = stored.split(SEPARATOR, 2);
        String orders = parts.length > 1 ? parts[1] : "";
        long count = orders.isEmpty() ? 0 : orders.split(SEPARATOR).length;
        long unpaid = count - number(parts[0]);
        return checkTokens(orders).plus(new Writes(0, 0, Math.max(0, unpaid), Math.max(0, -unpaid)));
    }

    private Writes checkLast(Optional<String> stored) {
        if (acknowledged.isEmpty()) {
            return found(0, 0);
        }
        String last = acknowledged.getLast();
        boolean kept = stored.isPresent() && (stored.get().equals(last) || unanswered.contains(stored.get()));
        return found(kept ? 0 : 1, 0);
    }

    private Writes checkCount(Optional<String> stored) {
        long value = stored.map(ItemLedger::number).orElse(0L);
        long lost = Math.max(0, acknowledged.size() - value);
        long doubled = Math.max(0, value - acknowledged.size() - unanswered.size());
        return found(lost, doubled);
    }

    private static long number(String stored) {
        try {
            return Long.parseLong(stored);
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private Writes checkTokens(String stored) {
        Map<String, Integer> times = new HashMap<>();
        Arrays.stream(stored.split(SEPARATOR)).forEach(token -> times.merge(token, 1, Integer::sum));
        long lost =
                acknowledged.stream().filter(token -> !times.containsKey(token)).count();
        long doubled = times.values().stream().mapToLong(count -> count - 1).sum();
        return found(lost, doubled);
    }

    private Writes found(long lost, long doubled) {
        return new Writes(acknowledged.size(), unanswered.size(), lost, doubled);
    }
}
