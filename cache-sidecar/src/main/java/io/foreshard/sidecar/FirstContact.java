package io.foreshard.sidecar;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.residency.RuleHandover;
import io.foreshard.runtime.DaemonThreads;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives every partition the default rule before the first request is accepted, all of them in parallel. One that does not answer gets it
 * later from {@link PartitionWork}, and until then its items are unavailable. Stateless.
 */
final class FirstContact {

    private static final Logger LOG = LoggerFactory.getLogger(FirstContact.class);

    private FirstContact() {}

    /** The newest rule that any of the stores goes by, but not one that only closes its own store. */
    static Optional<DefaultRule> heldRule(Collection<? extends PartitionStore> stores, Duration patience)
            throws InterruptedException {
        Queue<DefaultRule> held = new ConcurrentLinkedQueue<>();
        all(stores, patience, store -> store.heldRule().ifPresent(held::add));
        return RuleHandover.newestOpen(held);
    }

    /** @param patience with those that do not answer */
    static void initialize(Collection<? extends PartitionStore> stores, DefaultRule rule, Duration patience)
            throws InterruptedException {
        all(stores, patience, store -> store.initialize(rule));
    }

    private static void all(
            Collection<? extends PartitionStore> stores, Duration patience, Consumer<PartitionStore> task)
            throws InterruptedException {
        ExecutorService threads =
                Executors.newFixedThreadPool(Math.max(1, stores.size()), DaemonThreads.named("first-contact"));
        try {
            threads.invokeAll(
                    stores.stream()
                            .map(store -> Executors.callable(() -> contact(store, task)))
                            .toList(),
                    patience.toMillis(),
                    TimeUnit.MILLISECONDS);
        } finally {
            List<Runnable> unused = threads.shutdownNow();
        }
    }

    private static void contact(PartitionStore store, Consumer<PartitionStore> task) {
        try {
            task.accept(store);
        } catch (StoreException e) {
            LOG.info("partition '{}' is not available yet: {}", store.id(), e.getMessage());
        }
    }
}
