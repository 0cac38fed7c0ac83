package io.foreshard.sidecar.items;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.Mutation;
import io.foreshard.runtime.LimitedLog;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when one customer collects so many items that it is probably the prefix of a framework, such as {@code sess}. All its keys then share a first home, a
 * policy and the control group. Thread-safe.
 */
public final class CrowdedCustomers {

    /** New items of one customer, counted by one sidecar since its start. */
    static final int CROWDED = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(CrowdedCustomers.class);
    private static final int MAX_CUSTOMERS = 10_000;

    /** The cache keeps the customers that it sees most often, and those are the ones that matter. */
    private final Cache<String, AtomicLong> created =
            Caffeine.newBuilder().maximumSize(MAX_CUSTOMERS).build();

    private final Consumer<String> warning;

    public CrowdedCustomers() {
        this(logOncePerMinute());
    }

    CrowdedCustomers(Consumer<String> warning) {
        this.warning = warning;
    }

    private static Consumer<String> logOncePerMinute() {
        LimitedLog log = LimitedLog.oncePer(Duration.ofMinutes(1), LOG);
        return text -> log.warn("{}", text);
    }

    /** Counts a write if it is the first one of its item. */
    public void note(WriteResult written) {
        if (!ForgettingRules.isFirst(written.version()) || written.reply() instanceof Mutation.Reply.NotPerformed) {
            return;
        }
        String customer = written.key().item().customerId();
        if (created.get(customer, id -> new AtomicLong()).incrementAndGet() == CROWDED) {
            warning.accept("customer '" + customer.replaceAll("\\p{Cntrl}", "?") + "' has got " + CROWDED
                    + " new keys. If that is a prefix which the keys of all your users share,"
                    + " they share one first home and one policy;"
                    + " say in sidecar.keyRules which part of a key is the customer; see docs/guides/redis-clients.md");
        }
    }
}
