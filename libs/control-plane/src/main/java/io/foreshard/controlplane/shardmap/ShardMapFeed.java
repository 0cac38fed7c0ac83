package io.foreshard.controlplane.shardmap;

import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.watch.WatchEvent;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.ControlPlaneException.Code;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.PagedRange;
import io.foreshard.controlplane.client.PrefixWatch;
import io.foreshard.controlplane.members.Election;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Every change of the whole shard map from a revision on, for its elected publisher. After a compaction, or from revision 0,
 * all entries are delivered as they are, then the changes since. Such a listing does not show which entries were removed, see
 * {@link #takeLostRemovals}. A reader that is slow makes the feed go back to etcd, not its queue grow. For one thread;
 * {@link #poll} blocks.
 */
public final class ShardMapFeed implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ShardMapFeed.class);
    private static final String PUBLISHER = "shard-map";
    private static final int QUEUED_BATCHES = 1_000;

    private final EtcdClient client;
    private final EtcdKeys keys;
    private final MapCodec codec;
    private final BlockingQueue<Batch> queue = new ArrayBlockingQueue<>(QUEUED_BATCHES);

    private long deliveredTo;
    private boolean hasLostRemovals;
    /** What is left of a listing, at its one revision. */
    private @Nullable PagedRange listing;

    private @Nullable PrefixWatch watch;
    private volatile @Nullable ControlPlaneException ended;

    /**
     * @param completeTo revision up to which everything is delivered with this batch; unchanged until a listing is through
     */
    public record Batch(List<ShardMapChange> changes, long completeTo) {}

    /** @param publishedTo revision up to which everything was delivered before, 0 for all that there is */
    public ShardMapFeed(EtcdClient client, long publishedTo) {
        this.client = client;
        this.keys = client.keys();
        this.codec = new MapCodec(keys);
        this.deliveredTo = publishedTo;
        // A revision that is still to come means another etcd, or one restored from a backup.
        if (publishedTo == 0 || publishedTo > client.revision()) {
            listing = PagedRange.of(keys.map(), 0);
        }
    }

    /** The revision that {@link #published(EtcdClient, Election, long)} stored last, 0 if none. */
    public static long published(EtcdClient client) {
        Optional<KeyValue> stored = client.find(client.keys().published(PUBLISHER));
        return stored.map(entry -> Json.number(entry, "revision")).orElse(0L);
    }

    /** Stores how far the map is published, if this process still leads; answers whether it does. */
    public static boolean published(EtcdClient client, Election election, long revision) {
        Op put = Ops.put(client.keys().published(PUBLISHER), Json.of("revision", revision));
        return client.change("store the published revision", List.of(election.holds()), put)
                .isSucceeded();
    }

    /**
     * The changes that wait, up to about a page of them, in the order of their revisions (a listing's in the order of its
     * keys), or an empty batch if none came in time. So a reader that takes long for each batch keeps up with many moves.
     *
     * @throws ControlPlaneException if etcd cannot be read; call again later
     */
    public Batch poll(Duration timeout) {
        if (listing != null) {
            return nextPage(listing);
        }
        if (watch == null) {
            ended = null;
            watch = PrefixWatch.untilDoubt(client, keys.map(), deliveredTo + 1, new Queueing());
        }
        Batch first = take(timeout);
        if (first != null) {
            Batch batch = withMoreWaiting(first);
            deliveredTo = batch.completeTo();
            return batch;
        }
        ControlPlaneException why = ended;
        if (why != null) {
            restart(why);
        }
        return new Batch(List.of(), deliveredTo);
    }

    /** Returns true once after each listing that has taken the place of compacted changes. The reader then has to compare what it holds with the map. */
    public boolean takeLostRemovals() {
        boolean isDue = hasLostRemovals && listing == null;
        hasLostRemovals &= !isDue;
        return isDue;
    }

    private @Nullable Batch take(Duration timeout) {
        try {
            return ended == null ? queue.poll(timeout.toMillis(), TimeUnit.MILLISECONDS) : queue.poll();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ControlPlaneException(Code.TIMEOUT, "interrupted while waiting for the shard map", e);
        }
    }

    /** Up to about a page: after an outage millions may wait, and readers have bounded room. */
    private Batch withMoreWaiting(Batch first) {
        List<ShardMapChange> changes = new ArrayList<>(first.changes());
        long completeTo = first.completeTo();
        while (changes.size() < PagedRange.PAGE) {
            Batch next = queue.poll();
            if (next == null) {
                break;
            }
            changes.addAll(next.changes());
            completeTo = next.completeTo();
        }
        return new Batch(List.copyOf(changes), completeTo);
    }

    private void restart(ControlPlaneException why) {
        LOG.info("the feed of the shard map continues after revision {}: {}", deliveredTo, why.getMessage());
        close();
        hasLostRemovals |= why.code() == Code.COMPACTED;
        if (why.code() == Code.COMPACTED || client.revision() < deliveredTo) {
            listing = PagedRange.of(keys.map(), 0);
        }
    }

    private Batch nextPage(PagedRange at) {
        GetResponse page;
        try {
            page = client.await(client.get(at.from(), at.onePage()));
        } catch (ControlPlaneException e) {
            if (e.code() == Code.COMPACTED) {
                listing = PagedRange.of(keys.map(), 0);
            }
            throw e;
        }
        listing = page.isMore() ? at.after(page) : null;
        deliveredTo = page.isMore() ? deliveredTo : at.revisionOf(page);
        return new Batch(
                page.getKvs().stream()
                        .flatMap(stored -> decode(stored, false).stream())
                        .toList(),
                deliveredTo);
    }

    private Optional<ShardMapChange> decode(KeyValue stored, boolean removed) {
        try {
            return Optional.of(codec.change(stored, removed));
        } catch (RuntimeException e) {
            LOG.warn("left out of the shard map's feed: {}", e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        queue.clear();
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }

    private final class Queueing implements PrefixWatch.Follower {

        @Override
        public void onListing(PagedRange.Content content) {
            throw new IllegalStateException("this watch does not list");
        }

        @Override
        public void onEvents(List<WatchEvent> events, long revision) {
            if (ended != null) {
                return;
            }
            List<ShardMapChange> changes = new ArrayList<>();
            long last = 0;
            for (WatchEvent event : events) {
                boolean removed = event.getEventType() == WatchEvent.EventType.DELETE;
                decode(event.getKeyValue(), removed).ifPresent(changes::add);
                last = Math.max(last, event.getKeyValue().getModRevision());
            }
            if (!queue.offer(new Batch(List.copyOf(changes), last))) {
                ended = new ControlPlaneException(Code.OVERLOADED, QUEUED_BATCHES + " batches are waiting");
            }
        }

        @Override
        public void onDoubt(ControlPlaneException why) {
            if (ended == null) {
                ended = why;
            }
        }
    }
}
