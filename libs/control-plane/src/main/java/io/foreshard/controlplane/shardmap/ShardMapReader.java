package io.foreshard.controlplane.shardmap;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import io.etcd.jetcd.options.GetOption;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.EtcdKeys;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.controlplane.client.WatchedKeys;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shard map as a process needs it: customers are loaded on first demand, then kept up to date by watches, and the least
 * used are forgotten beyond a bound. While etcd is down it still answers what it knows and how old that is. What it
 * answers may be stale at any time; stores refuse stale epochs, and {@link #refresh} then reads the truth. Thread-safe;
 * nothing blocks.
 */
public final class ShardMapReader implements AutoCloseable {

    /** What an entry with a short name takes on the heap, or a customer without entries. */
    public static final int BYTES_PER_ENTRY = 250;

    private static final Logger LOG = LoggerFactory.getLogger(ShardMapReader.class);
    private static final Duration CONTACT_EVERY = Duration.ofSeconds(1);
    private static final Duration SAME_USE = Duration.ofSeconds(1);
    private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    /**
     * Further customers are refused at once, and their callers {@link #guess}. A longer queue would let its answers time out, and delay the renewal of the lease.
     */
    static final int MAX_LOADS = EtcdClient.MAX_IN_FLIGHT / 4;

    private final EtcdClient client;
    private final Semaphore loadPermits = new Semaphore(MAX_LOADS);
    private final Cache<String, CustomerEntries> customers;
    private final long sameUseNanos;
    private final AtomicReferenceArray<@Nullable MapBucket> buckets = new AtomicReferenceArray<>(EtcdKeys.BUCKETS);
    private final List<Consumer<ShardMapChange>> listeners = new CopyOnWriteArrayList<>();
    private final AwaitedHomes awaited = new AwaitedHomes();
    private final WatchedKeys<DefaultRule> rules;

    private volatile @Nullable DefaultRule rule;
    private volatile long trustedUntilNanos = System.nanoTime();
    private volatile long answeredAtNanos = System.nanoTime();
    /** Of etcd at the latest contact; contacts follow one another. */
    private volatile long lastRevision;

    private volatile boolean closed;

    /** @param maxEntries entries held at most, one being counted for each customer besides his items' */
    public ShardMapReader(EtcdClient client, long maxEntries) {
        this(client, maxEntries, FOREVER);
    }

    /** @param keptWithoutEntries how long after its last use a customer is held of which the map has nothing, such as an ended session */
    public ShardMapReader(EtcdClient client, long maxEntries, Duration keptWithoutEntries) {
        this.client = client;
        this.sameUseNanos = Math.min(SAME_USE.toNanos(), TimeUnit.NANOSECONDS.convert(keptWithoutEntries) / 16);
        this.customers = Caffeine.newBuilder()
                .maximumWeight(maxEntries)
                .weigher((String id, CustomerEntries entries) -> entries.weight())
                .expireAfter(Expiry.accessing(
                        (String id, CustomerEntries entries) -> entries.isEmpty() ? keptWithoutEntries : FOREVER))
                .executor(Runnable::run)
                .build();
        this.rules = new WatchedKeys<>(client, client.keys().rule(), MapCodec::rule, this::ruleChanged);
        later(Duration.ZERO);
    }

    /** The item's owner as far as this process knows; asks etcd on the first demand for a customer. */
    public CompletableFuture<Located> locate(ItemId item) {
        Optional<Located> known = peek(item);
        return known.isPresent()
                ? CompletableFuture.completedFuture(known.get())
                : located(item, bucket(item).load(item.customerId()));
    }

    /** The same if it is known without asking. */
    public Optional<Located> peek(ItemId item) {
        DefaultRule now = rule;
        CustomerEntries entries = held(item.customerId());
        return now == null || entries == null
                ? Optional.empty()
                : Optional.of(entries.locate(item, now, bucket(item).seenRevision()));
    }

    /** Noting a use costs the cache more than the look-up, so it learns of a busy customer only now and then. */
    private @Nullable CustomerEntries held(String customerId) {
        CustomerEntries entries = customers.policy().getIfPresentQuietly(customerId);
        return entries != null && entries.isUseNew(System.nanoTime(), sameUseNanos)
                ? customers.getIfPresent(customerId)
                : entries;
    }

    /**
     * A home to try when etcd cannot be asked: what is known, else what the rule gives. Safe, since a store that does not own
     * the item at this epoch refuses; empty until the rule was read once.
     */
    public Optional<Located> guess(ItemId item) {
        DefaultRule now = rule;
        Optional<Located> known = peek(item);
        return known.isPresent() || now == null
                ? known
                : Optional.of(new Located(now.homeOf(item), Located.Level.RULE, 0, 0));
    }

    /**
     * After a store answered with an epoch that is newer than what was located: reads etcd, unless the map has caught up
     * already. The answer's epoch is still lower if the store knows more than the map, as before a commit.
     */
    public CompletableFuture<Located> refresh(ItemId item, long minEpoch) {
        Optional<Located> known = peek(item);
        if (known.isPresent() && known.get().home().epoch() >= minEpoch) {
            return CompletableFuture.completedFuture(known.get());
        }
        // Without a minimum, a read that is under way will do.
        return minEpoch <= 0 ? locate(item) : located(item, bucket(item).loadAnew(item.customerId()));
    }

    /**
     * Completes as soon as the map is seen to name a home of the item at this epoch or a later one; complete it yourself to stop waiting. A watch reports it, so it
     * costs nothing meanwhile; it may have ended unnoticed, so {@link #refresh} after a while.
     */
    public CompletableFuture<Home> awaitHome(ItemId item, long minEpoch) {
        return awaited.add(item, minEpoch, () -> peek(item).map(Located::home));
    }

    /** The default rule, once it was read. */
    public Optional<DefaultRule> rule() {
        return Optional.ofNullable(rule);
    }

    /** Goes by this rule until etcd has given one: for a start while etcd does not answer. */
    public void assumeRule(DefaultRule held) {
        if (rule == null) {
            rule = held;
        }
    }

    /** Waits for the rule; returns whether it came in time. For the start of a process. */
    public boolean awaitRule(Duration timeout) {
        return rules.awaitListing(timeout) && rule != null;
    }

    /**
     * Hears of every change of the rule, of every change of the buckets in use, and after a gap of what differs for the
     * customers held. Called on a thread that must not block.
     */
    public void listen(Consumer<ShardMapChange> listener) {
        listeners.add(listener);
    }

    /** How old the map may be: zero while etcd answers and every watch in use runs. */
    public Duration staleness() {
        long silentNanos = System.nanoTime() - trustedUntilNanos;
        return Duration.ofNanos(Math.max(0, silentNanos - 2 * CONTACT_EVERY.toNanos()));
    }

    /** For how long etcd has not answered: zero while it does, even if a watch is being renewed. */
    public Duration silence() {
        return Duration.ofNanos(Math.max(0, System.nanoTime() - answeredAtNanos - 2 * CONTACT_EVERY.toNanos()));
    }

    /** Entries held now, about. */
    public long heldCustomers() {
        return customers.estimatedSize();
    }

    private CompletableFuture<Located> located(ItemId item, CompletableFuture<CustomerEntries> loaded) {
        return loaded.thenCombine(
                requireRule(),
                (entries, now) -> entries.locate(
                        item, now, Math.max(entries.loadedAt(), bucket(item).seenRevision())));
    }

    private CompletableFuture<DefaultRule> requireRule() {
        DefaultRule now = rule;
        if (now != null) {
            return CompletableFuture.completedFuture(now);
        }
        return client.get(client.keys().rule(), GetOption.DEFAULT)
                .thenApply(answer -> Ops.first(answer).map(MapCodec::rule).orElseThrow(new ShardMap(client)::noRule));
    }

    private MapBucket bucket(ItemId item) {
        int number = EtcdKeys.bucket(item.customerId());
        MapBucket bucket = buckets.get(number);
        if (bucket != null) {
            return bucket;
        }
        MapBucket created = new MapBucket(number, client, loadPermits, customers, this::publish);
        if (buckets.compareAndSet(number, null, created)) {
            return created;
        }
        return bucket(item);
    }

    private void ruleChanged(WatchedKeys.Snapshot<DefaultRule> snapshot) {
        DefaultRule next = snapshot.values().get("");
        DefaultRule known = rule;
        if (next != null && (known == null || known.epoch() < next.epoch())) {
            rule = next;
            publish(List.of(new ShardMapChange.OfRule(next, snapshot.revision())));
        }
    }

    private void publish(List<ShardMapChange> changes) {
        for (ShardMapChange change : changes) {
            awaited.changed(change);
            for (Consumer<ShardMapChange> listener : listeners) {
                try {
                    listener.accept(change);
                } catch (RuntimeException e) {
                    LOG.error("a listener of the shard map failed", e);
                }
            }
        }
    }

    /** Watches are silent when nothing changes, so contact is proved by a small linearizable read. */
    private void contact() {
        long askedAt = System.nanoTime();
        GetOption countOnly = GetOption.builder().withCountOnly(true).build();
        EtcdClient.whenDone(
                client.get(client.keys().rule(), countOnly),
                answer -> {
                    requireSameHistory(answer.getHeader().getRevision());
                    answeredAtNanos = System.nanoTime();
                    if (!isInDoubt()) {
                        trustedUntilNanos = askedAt;
                    }
                    later(CONTACT_EVERY);
                },
                failure -> later(CONTACT_EVERY));
    }

    /** Successive linearizable reads never go back, unless etcd was restored: then nothing that is known here counts. */
    private void requireSameHistory(long revision) {
        if (revision < lastRevision) {
            LOG.warn(
                    "etcd went back from revision {} to {}, as after a restore from a backup; the shard map is read anew",
                    lastRevision,
                    revision);
            for (int i = 0; i < EtcdKeys.BUCKETS; i++) {
                MapBucket before = buckets.getAndSet(i, null);
                if (before != null) {
                    before.close();
                }
            }
            customers.invalidateAll();
        }
        lastRevision = revision;
    }

    /** Whether a watch in use has not come back yet; each is listed again automatically. */
    private boolean isInDoubt() {
        return rules.current().inDoubt() || bucketsInUse().anyMatch(MapBucket::isInDoubt);
    }

    private Stream<MapBucket> bucketsInUse() {
        return IntStream.range(0, EtcdKeys.BUCKETS).mapToObj(buckets::get).filter(Objects::nonNull);
    }

    private void later(Duration delay) {
        if (!closed) {
            client.later(delay, this::contact);
        }
    }

    @Override
    public void close() {
        closed = true;
        rules.close();
        bucketsInUse().forEach(MapBucket::close);
    }
}
