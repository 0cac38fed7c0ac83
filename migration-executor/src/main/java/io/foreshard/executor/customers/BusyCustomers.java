package io.foreshard.executor.customers;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;

/**
 * Remembers the customers that write too many keys for one pause. Their keys move one by one, so that a policy, an evacuation or an operator still gets its
 * way. A new leader finds that out again. Thread-safe.
 */
public final class BusyCustomers {

    /** One long pause may be due to a slow store, and moving keys one by one leaves an entry in etcd for each. */
    private static final int ATTEMPTS = 3;

    private static final int MAX_REMEMBERED = 10_000;

    private final Cache<String, Integer> longPauses = Caffeine.newBuilder()
            .maximumSize(MAX_REMEMBERED)
            .expireAfterAccess(Duration.ofHours(1))
            .build();

    void onOutcome(String customerId, MoveTracker.Result result) {
        if (result == MoveTracker.Result.TOO_BUSY) {
            longPauses.asMap().merge(customerId, 1, Integer::sum);
        } else if (result == MoveTracker.Result.ARRIVED) {
            forget(customerId);
        }
    }

    boolean contains(String customerId) {
        return longPauses.asMap().getOrDefault(customerId, 0) >= ATTEMPTS;
    }

    /** The customer has moved, so its next move begins with one migration again. */
    void forget(String customerId) {
        longPauses.invalidate(customerId);
    }
}
