package io.foreshard.controlplane.client;

import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import io.foreshard.runtime.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Follows all keys under a prefix: what is listed at one revision, then every event after it, in order and without a gap.
 * On any doubt (error, end, compaction, no leader, no answer) it lists again. The watch that jetcd resumes automatically may
 * leave a gap, so an error ends it here and a new one is made. A watch can also stop without an error, so a small prefix is
 * listed every few minutes, and one with many present or deleted keys when etcd has been silent about it for long. Thread-safe.
 */
public final class PrefixWatch implements AutoCloseable {

    /** Half of this is longer than the time between two of etcd's progress reports, so a healthy watch is never taken to have stopped. */
    public static final Duration SILENCE = Duration.ofMinutes(50);

    private static final Backoff RETRIES = Backoff.doubling(Duration.ofMillis(100), Duration.ofSeconds(3));

    private final EtcdClient client;
    private final String prefix;
    private final Duration relistEvery;
    private final boolean onlyIfSilent;
    private final Follower follower;

    private Watch.@Nullable Watcher watcher;
    private long generation;
    private int failures;
    private boolean closed;

    /** Called one at a time; must neither block nor throw. */
    public interface Follower {

        /** All that there is at this revision; replaces everything known. */
        void onListing(PagedRange.Content content);

        /** What changed since, all events of a revision together. */
        void onEvents(List<WatchEvent> events, long revision);

        /** What is known may be old until the next listing. */
        void onDoubt(ControlPlaneException why);
    }

    /**
     * @param relistEvery zero for a watch that never lists
     * @param onlyIfSilent whether a listing is left out if the watch has reported anything since the last one was due
     */
    private PrefixWatch(
            EtcdClient client, String prefix, Duration relistEvery, boolean onlyIfSilent, Follower follower) {
        this.client = client;
        this.prefix = prefix;
        this.relistEvery = relistEvery;
        this.onlyIfSilent = onlyIfSilent;
        this.follower = follower;
    }

    /** Lists, then watches. */
    public static PrefixWatch listing(EtcdClient client, String prefix, Duration relistEvery, Follower follower) {
        return new PrefixWatch(client, prefix, relistEvery, false, follower).listFirst();
    }

    /**
     * Lists, then watches, and lists again only on doubt or after a silence.
     *
     * @param silence as for {@link #from}
     */
    static PrefixWatch listingOnce(EtcdClient client, String prefix, Duration silence, Follower follower) {
        return new PrefixWatch(client, prefix, silence, true, follower).listFirst();
    }

    private synchronized PrefixWatch listFirst() {
        list(++generation);
        return this;
    }

    /**
     * Watches from this revision on, inclusive, and lists only on doubt or after a silence. etcd reports its progress to a watch without events, by default
     * every 10 to 22 minutes.
     *
     * @param silence a watch that has reported nothing for between half of this time and twice this time is taken to have stopped
     */
    public static PrefixWatch from(
            EtcdClient client, String prefix, long revision, Duration silence, Follower follower) {
        PrefixWatch watch = new PrefixWatch(client, prefix, silence, true, follower);
        synchronized (watch) {
            watch.watch(++watch.generation, revision);
        }
        return watch;
    }

    /** Watches from this revision on, inclusive; the first doubt ends it. */
    public static PrefixWatch untilDoubt(EtcdClient client, String prefix, long revision, Follower follower) {
        return from(client, prefix, revision, Duration.ZERO, follower);
    }

    private void list(long expected) {
        EtcdClient.whenDone(
                PagedRange.read(client, prefix),
                content -> listed(expected, content),
                failure -> doubt(expected, failure));
    }

    private synchronized void listed(long expected, PagedRange.Content content) {
        if (closed || expected != generation) {
            return;
        }
        failures = 0;
        follower.onListing(content);
        if (closed) {
            return;
        }
        watch(expected, content.revision() + 1);
    }

    private void watch(long expected, long revision) {
        WatchOption option = WatchOption.builder()
                .isPrefix(true)
                .withRevision(revision)
                .withRequireLeader(true)
                .withCreateNotify(true)
                .withProgressNotify(onlyIfSilent)
                .build();
        Events events = new Events(expected);
        try {
            watcher = client.watch(prefix, option, events);
        } catch (RuntimeException e) {
            later(Duration.ZERO, () -> doubt(expected, e));
            return;
        }
        later(client.options().callTimeout(), () -> requireCreated(expected, events));
        if (!relistEvery.isZero()) {
            later(jittered(relistEvery), () -> listUnlessHeard(expected, events));
        }
    }

    private void requireCreated(long expected, Events events) {
        if (!events.created) {
            doubt(expected, new ControlPlaneException(Code.TIMEOUT, "watch of " + prefix + ": no answer from etcd"));
        }
    }

    /** The watch ends first: so the listing holds all that it reported, and what is known never goes back. */
    private synchronized void listUnlessHeard(long expected, Events events) {
        if (closed || expected != generation) {
            return;
        }
        if (onlyIfSilent && events.heard.getAndSet(false)) {
            later(jittered(relistEvery), () -> listUnlessHeard(expected, events));
            return;
        }
        long next = ++generation;
        stopWatcher();
        list(next);
    }

    private synchronized void received(long expected, WatchResponse response) {
        if (closed || expected != generation || response.getEvents().isEmpty()) {
            return;
        }
        follower.onEvents(response.getEvents(), response.getHeader().getRevision());
    }

    private synchronized void doubt(long expected, Throwable cause) {
        if (closed || expected != generation) {
            return;
        }
        long next = ++generation;
        stopWatcher();
        follower.onDoubt(client.failure(cause, "watch of " + prefix));
        if (relistEvery.isZero()) {
            closed = true;
            return;
        }
        later(jittered(RETRIES.after(++failures)), () -> listIfCurrent(next));
    }

    private synchronized void listIfCurrent(long expected) {
        if (!closed && expected == generation) {
            list(expected);
        }
    }

    /** On another thread: jetcd calls the listener from within the closing. */
    private void stopWatcher() {
        Watch.Watcher old = watcher;
        watcher = null;
        if (old != null) {
            later(Duration.ZERO, old::close);
        }
    }

    private void later(Duration delay, Runnable task) {
        if (!client.later(delay, task)) {
            // The client is closed, and this with it.
            closed = true;
        }
    }

    private static Duration jittered(Duration delay) {
        return Duration.ofMillis(
                (long) (delay.toMillis() * ThreadLocalRandom.current().nextDouble(0.5, 1.0)));
    }

    @Override
    public synchronized void close() {
        closed = true;
        generation++;
        stopWatcher();
    }

    private final class Events implements Watch.Listener {

        private final long expected;
        private final AtomicBoolean heard = new AtomicBoolean();
        private volatile boolean created;

        Events(long expected) {
            this.expected = expected;
        }

        @Override
        public void onNext(WatchResponse response) {
            heard.set(true);
            created = true;
            received(expected, response);
        }

        @Override
        public void onError(Throwable failure) {
            later(Duration.ZERO, () -> doubt(expected, failure));
        }

        @Override
        public void onCompleted() {
            later(Duration.ZERO, () -> doubt(expected, new ControlPlaneException(Code.UNREACHABLE, "the watch ended")));
        }
    }
}
