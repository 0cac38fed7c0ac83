package io.foreshard.controlplane.shardmap;

import com.github.benmanes.caffeine.cache.Cache;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.watch.WatchEvent;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.PagedRange;
import io.foreshard.controlplane.client.PrefixWatch;
import io.foreshard.runtime.Callbacks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One bucket of the shard map as far as it is in use: loads customers on demand and keeps them up to date by one watch,
 * which begins where the first load was read. Events that arrive while a customer is being loaded wait for the load.
 * Thread-safe; the bucket's lock is never held over I/O.
 */
final class MapBucket implements PrefixWatch.Follower, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MapBucket.class);

    private static final int MAX_LOAD_ATTEMPTS = 3;

    private final int number;
    private final Semaphore loadPermits;
    private final EtcdClient client;
    private final MapCodec codec;
    private final Cache<String, CustomerEntries> customers;
    private final Consumer<List<ShardMapChange>> changes;
    private final ConcurrentMap<String, Load> loads = new ConcurrentHashMap<>();
    private final AtomicLong seenRevision = new AtomicLong();

    private @Nullable PrefixWatch watch;
    /** The revision from which on no event is missed. */
    private long watchedFrom = Long.MAX_VALUE;

    private volatile boolean inDoubt;
    private volatile boolean closed;

    /** A load under way, and what happened meanwhile, which the bucket's lock guards. */
    private record Load(CompletableFuture<CustomerEntries> result, List<ShardMapChange> meanwhile) {}

    MapBucket(
            int number,
            EtcdClient client,
            Semaphore loadPermits,
            Cache<String, CustomerEntries> customers,
            Consumer<List<ShardMapChange>> changes) {
        this.number = number;
        this.loadPermits = loadPermits;
        this.client = client;
        this.codec = new MapCodec(client.keys());
        this.customers = customers;
        this.changes = changes;
    }

    boolean isInDoubt() {
        return inDoubt;
    }

    /** The highest revision this bucket heard of. */
    long seenRevision() {
        return seenRevision.get();
    }

    /**
     * Reads a customer from etcd; callers of one time share one read. Does not wait for the lock, which a listing of a large bucket
     * holds for long: event loops call this.
     */
    CompletableFuture<CustomerEntries> load(String customerId) {
        Load load = new Load(new CompletableFuture<>(), new ArrayList<>());
        Load running = loads.putIfAbsent(customerId, load);
        if (running != null) {
            return running.result().copy();
        }
        if (!loadPermits.tryAcquire()) {
            String why = "the shard map of " + ShardMapReader.MAX_LOADS + " customers is being read already";
            fail(customerId, load, new ControlPlaneException(ControlPlaneException.Code.OVERLOADED, why));
            return load.result().copy();
        }
        Callbacks.whenDone(load.result(), (entries, failure) -> loadPermits.release());
        // Elsewhere: the answer may be there before this thread continues, and taking it in waits for the lock.
        if (!client.later(Duration.ZERO, () -> read(customerId, load, 1))) {
            fail(customerId, load, client.failure(new IllegalStateException("closed"), "the shard map of a customer"));
        }
        return load.result().copy();
    }

    /** As {@link #load}, but read from now on: what is under way may have begun before a change. */
    CompletableFuture<CustomerEntries> loadAnew(String customerId) {
        Load running = loads.get(customerId);
        return running == null
                ? load(customerId)
                : running.result().handle((entries, failure) -> customerId).thenCompose(this::load);
    }

    private void read(String customerId, Load load, int attempt) {
        EtcdClient.whenDone(
                CustomerEntries.read(client, codec, customerId),
                entries -> loaded(customerId, load, entries, attempt),
                failure -> fail(customerId, load, failure));
    }

    private void fail(String customerId, Load load, Throwable failure) {
        loads.remove(customerId, load);
        load.result().completeExceptionally(failure);
    }

    private void loaded(String customerId, Load load, CustomerEntries read, int attempt) {
        Optional<CustomerEntries> entries = accept(customerId, load, read);
        if (entries.isPresent()) {
            load.result().complete(entries.get());
        } else if (attempt < MAX_LOAD_ATTEMPTS) {
            read(customerId, load, attempt + 1);
        } else {
            String why = "the shard map of a customer changed faster than it was read; try again";
            fail(customerId, load, new ControlPlaneException(ControlPlaneException.Code.OVERLOADED, why));
        }
    }

    /** Empty if the watch began after what was read, so that an event in between may be missing. */
    private synchronized Optional<CustomerEntries> accept(String customerId, Load load, CustomerEntries read) {
        if (closed) {
            loads.remove(customerId, load);
            return Optional.of(read); // but not kept: no watch would change it
        }
        if (watch == null) {
            watchedFrom = read.loadedAt() + 1;
            // A long silence does no harm: a stale entry is safe, and is read again when a store refuses it.
            watch = PrefixWatch.from(client, client.keys().mapBucket(number), watchedFrom, PrefixWatch.SILENCE, this);
        }
        if (read.loadedAt() + 1 < watchedFrom) {
            return Optional.empty();
        }
        load.meanwhile().forEach(read::apply);
        seen(read.loadedAt());
        customers.put(customerId, read);
        loads.remove(customerId, load);
        return Optional.of(read);
    }

    @Override
    public void onEvents(List<WatchEvent> events, long revision) {
        List<ShardMapChange> applied = new ArrayList<>();
        synchronized (this) {
            for (WatchEvent event : events) {
                decode(event).ifPresent(change -> {
                    apply(change);
                    applied.add(change);
                });
            }
            seen(revision);
        }
        changes.accept(applied);
    }

    private Optional<ShardMapChange> decode(WatchEvent event) {
        try {
            return Optional.of(codec.change(event));
        } catch (RuntimeException e) {
            LOG.warn("change of the shard map left out: {}", e.getMessage());
            return Optional.empty();
        }
    }

    private void apply(ShardMapChange change) {
        String customerId = customerOf(change);
        Load load = loads.get(customerId);
        if (load != null) {
            load.meanwhile().add(change);
        }
        customers.asMap().computeIfPresent(customerId, (id, entries) -> entries.apply(change));
    }

    private static String customerOf(ShardMapChange change) {
        return change instanceof ShardMapChange.OfItem item
                ? item.item().customerId()
                : ((ShardMapChange.OfCustomer) change).customerId();
    }

    @Override
    public void onListing(PagedRange.Content content) {
        List<ShardMapChange> differences = new ArrayList<>();
        synchronized (this) {
            Set<String> held = held();
            Map<String, CustomerEntries> listed = listed(content, held);
            for (String customerId : held) {
                CustomerEntries now = listed.getOrDefault(customerId, new CustomerEntries(content.revision()));
                customers.asMap().computeIfPresent(customerId, (id, known) -> {
                    if (known.loadedAt() > content.revision()) {
                        return known;
                    }
                    differences.addAll(known.changesTo(now, id));
                    return now;
                });
            }
            watchedFrom = content.revision() + 1;
            loads.values().forEach(load -> load.meanwhile().clear());
            inDoubt = false;
            seen(content.revision());
            endIfUnused(held);
        }
        changes.accept(differences);
    }

    /** Called from the watch, which holds its own lock already. */
    private void endIfUnused(Set<String> held) {
        if (held.isEmpty() && loads.isEmpty() && watch != null) {
            watch.close();
            watch = null;
            watchedFrom = Long.MAX_VALUE;
        }
    }

    /** Of the bucket's content only the customers that are held. */
    private Map<String, CustomerEntries> listed(PagedRange.Content content, Set<String> held) {
        Map<String, CustomerEntries> byCustomer = new HashMap<>();
        for (KeyValue stored : content.entries()) {
            try {
                ShardMapChange change = codec.change(stored, false);
                String customerId = customerOf(change);
                if (held.contains(customerId)) {
                    byCustomer
                            .computeIfAbsent(customerId, id -> new CustomerEntries(content.revision()))
                            .put(change);
                }
            } catch (RuntimeException e) {
                LOG.warn("entry of the shard map left out: {}", e.getMessage());
            }
        }
        return byCustomer;
    }

    private Set<String> held() {
        return customers.asMap().keySet().stream()
                .filter(customerId -> EtcdKeys.bucket(customerId) == number)
                .collect(Collectors.toSet());
    }

    @Override
    public void onDoubt(ControlPlaneException why) {
        if (!inDoubt) {
            LOG.debug("shard map, bucket {}: {}", number, why.getMessage());
        }
        inDoubt = true;
    }

    private void seen(long revision) {
        seenRevision.accumulateAndGet(revision, Math::max);
    }

    @Override
    public void close() {
        @Nullable PrefixWatch last;
        synchronized (this) {
            closed = true;
            last = watch;
            watch = null;
        }
        // Not under the lock: an event under way holds the watch and waits for the lock.
        if (last != null) {
            last.close();
        }
    }
}
