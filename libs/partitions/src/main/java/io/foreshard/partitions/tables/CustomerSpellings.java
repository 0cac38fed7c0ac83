package io.foreshard.partitions.tables;

import com.github.benmanes.caffeine.cache.AsyncLoadingCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.runtime.DaemonThreads;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a customer of a table group the one spelling under which the shard map knows it: {@code 04} is {@code 4} if the key is a number.
 *
 * <p>Most ids are spelled in a way that no type of key changes, and cost nothing. For any other, the nearest partition that answers is
 * asked, since every partition knows the key's type. If none answers in time the id stays as it is. That is safe: it leads to a partition
 * whose fence spells the id itself, and refuses it unless it is the home. Thread-safe; nothing blocks.
 */
public final class CustomerSpellings implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CustomerSpellings.class);

    /** A plain number, a UUID in its standard form, or a word in lower case that can be neither. */
    private static final Pattern NEVER_RESPELLED = Pattern.compile(
            "0|-?[1-9][0-9]{0,18}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|([a-f][0-9a-f-]*)?[g-z][a-z0-9._@-]*");

    private static final int MAX_CACHED = 100_000;
    private static final int MAX_QUEUED = 1_000;
    private static final int CONNECTIONS = 2;

    /** The key's type changes only when the group is installed anew. */
    private static final Duration TIME_TO_LIVE = Duration.ofMinutes(10);

    /** How long a look-up waits for a spelling. One that arrives later still serves the next look-up. */
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    /** How long a partition is left out after it has failed, so that the others are not asked behind its timeouts. */
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(10);

    private final Set<String> groups;
    private final List<PartitionOptions> partitions;
    private final Function<PartitionOptions, PostgresPool> poolOf;
    private final Map<PartitionId, PostgresPool> pools = new ConcurrentHashMap<>();
    private final Map<PartitionId, Long> failedAtNanos = new ConcurrentHashMap<>();
    private final ExecutorService threads = new ThreadPoolExecutor(
            CONNECTIONS,
            CONNECTIONS,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_QUEUED),
            DaemonThreads.named("spelling"));
    private final AsyncLoadingCache<ItemId, @Nullable ItemId> known = Caffeine.newBuilder()
            .maximumSize(MAX_CACHED)
            .expireAfterWrite(TIME_TO_LIVE)
            .buildAsync((item, executor) -> load(item));

    /**
     * Opens no connection until an id needs one.
     *
     * @param groups the names of the table groups; other items have no spelling but their own
     * @param partitions the nearest first
     */
    public CustomerSpellings(Set<String> groups, List<PartitionOptions> partitions) {
        this(groups, partitions, PostgresPool::new);
    }

    /** @param poolOf returns a pool that this object closes */
    public CustomerSpellings(
            Set<String> groups, List<PartitionOptions> partitions, Function<PartitionOptions, PostgresPool> poolOf) {
        this.poolOf = poolOf;
        this.groups = Set.copyOf(groups);
        this.partitions = partitions.stream()
                .filter(partition -> partition.kind() == PartitionOptions.Kind.POSTGRES)
                .map(partition -> partition.withMaximumConnections(CONNECTIONS))
                .toList();
    }

    /** The item with its customer as the group's key spells it. The future never fails. */
    public CompletableFuture<ItemId> of(ItemId item) {
        if (!mayBeRespelled(item)) {
            return CompletableFuture.completedFuture(item);
        }
        return known.get(item)
                .handle((spelled, failure) -> spelled == null ? item : spelled)
                .completeOnTimeout(item, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** The same for a caller that waits as long as the partitions take. */
    public ItemId awaited(ItemId item) {
        return mayBeRespelled(item) ? Objects.requireNonNullElse(ask(item), item) : item;
    }

    private boolean mayBeRespelled(ItemId item) {
        return groups.contains(item.itemId())
                && !NEVER_RESPELLED.matcher(item.customerId()).matches();
    }

    /** Completes with null, which is not cached, if the spelling is not known. */
    private CompletableFuture<@Nullable ItemId> load(ItemId item) {
        try {
            return CompletableFuture.<@Nullable ItemId>supplyAsync(() -> ask(item), threads);
        } catch (RejectedExecutionException overloaded) {
            return CompletableFuture.<@Nullable ItemId>completedFuture(null);
        }
    }

    private @Nullable ItemId ask(ItemId item) {
        for (PartitionOptions partition : partitions) {
            Long failedAt = failedAtNanos.get(partition.id());
            if (failedAt == null || System.nanoTime() - failedAt > PAUSE_AFTER_FAILURE.toNanos()) {
                try {
                    return pools.computeIfAbsent(partition.id(), id -> poolOf.apply(partition))
                            .read(connection -> spell(connection, item));
                } catch (StoreException e) {
                    failedAtNanos.put(partition.id(), System.nanoTime());
                    LOG.warn(
                            "partition {} does not spell the customers of {}: {}",
                            partition.id(),
                            item.itemId(),
                            e.getMessage());
                }
            }
        }
        return null;
    }

    /** An id that the key cannot hold stays as it is: the fence names that error. */
    private static ItemId spell(Connection connection, ItemId item) throws SQLException {
        if (item.customerId().indexOf('\0') >= 0) {
            return item; // PostgreSQL refuses the parameter, which is no failure of the partition
        }
        try (PreparedStatement query = connection.prepareStatement("SELECT foreshard_tables.spelling(?, ?)")) {
            query.setString(1, item.itemId());
            query.setString(2, item.customerId());
            try (ResultSet row = query.executeQuery()) {
                String spelled = row.next() ? row.getString(1) : null;
                return spelled == null ? item : new ItemId(spelled, item.itemId());
            }
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        pools.values().forEach(PostgresPool::close);
    }
}
