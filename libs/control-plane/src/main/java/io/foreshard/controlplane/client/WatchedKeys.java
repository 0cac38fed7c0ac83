package io.foreshard.controlplane.client;

import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.watch.WatchEvent;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All values under a prefix, kept up to date by {@link PrefixWatch}, for prefixes that hold few keys. A value that cannot be
 * read is logged and left out. Thread-safe.
 *
 * @param <T> an immutable value
 */
public final class WatchedKeys<T> implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(WatchedKeys.class);
    private static final Duration RELIST_EVERY = Duration.ofMinutes(1);

    private final String prefix;
    private final Function<KeyValue, T> decoder;
    private final Consumer<Snapshot<T>> listener;
    private final CountDownLatch firstListing = new CountDownLatch(1);
    private final PrefixWatch watch;
    private volatile Snapshot<T> latest = new Snapshot<>(Map.of(), 0, true);

    /**
     * All values at one revision. Immutable.
     *
     * @param values by what follows the prefix in their keys
     * @param revision 0 before the first listing
     * @param inDoubt whether changes may have been missed since
     */
    public record Snapshot<T>(Map<String, T> values, long revision, boolean inDoubt) {}

    /** @param listener gets every change; must not block */
    public WatchedKeys(
            EtcdClient client, String prefix, Function<KeyValue, T> decoder, Consumer<Snapshot<T>> listener) {
        this(prefix, decoder, listener, follower -> PrefixWatch.listing(client, prefix, RELIST_EVERY, follower));
    }

    private WatchedKeys(
            String prefix,
            Function<KeyValue, T> decoder,
            Consumer<Snapshot<T>> listener,
            Function<PrefixWatch.Follower, PrefixWatch> start) {
        this.prefix = prefix;
        this.decoder = decoder;
        this.listener = listener;
        this.watch = start.apply(new Applying());
    }

    /** Watches keys that come and go in great numbers. They are not listed every minute, because a listing makes etcd walk through the deleted ones too. */
    public static <T> WatchedKeys<T> shortLived(EtcdClient client, String prefix, Function<KeyValue, T> decoder) {
        return new WatchedKeys<>(
                prefix,
                decoder,
                changed -> {},
                follower -> PrefixWatch.listingOnce(client, prefix, PrefixWatch.SILENCE, follower));
    }

    public Snapshot<T> current() {
        return latest;
    }

    /** Waits until the listener has had the first listing, and returns whether that was in time. */
    public boolean awaitListing(Duration timeout) {
        try {
            return firstListing.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        watch.close();
    }

    private final class Applying implements PrefixWatch.Follower {

        private final Map<String, T> values = new HashMap<>();

        @Override
        public void onListing(PagedRange.Content content) {
            values.clear();
            content.entries().forEach(entry -> apply(entry, true));
            publish(content.revision(), false);
        }

        @Override
        public void onEvents(List<WatchEvent> events, long revision) {
            events.forEach(event -> apply(event.getKeyValue(), event.getEventType() == WatchEvent.EventType.PUT));
            publish(revision, false);
        }

        @Override
        public void onDoubt(ControlPlaneException why) {
            if (!latest.inDoubt()) {
                LOG.info("{}; listing again", why.getMessage());
                publish(latest.revision(), true);
            }
        }

        private void apply(KeyValue entry, boolean exists) {
            String name = EtcdKeys.text(entry.getKey()).substring(prefix.length());
            values.remove(name);
            try {
                if (exists) {
                    values.put(name, decoder.apply(entry));
                }
            } catch (RuntimeException e) {
                LOG.warn("{}", e.getMessage());
            }
        }

        private void publish(long revision, boolean inDoubt) {
            latest = new Snapshot<>(Collections.unmodifiableMap(new HashMap<>(values)), revision, inDoubt);
            try {
                listener.accept(latest);
            } catch (RuntimeException e) {
                LOG.error("a listener of {} failed", prefix, e);
            } finally {
                firstListing.countDown();
            }
        }
    }
}
