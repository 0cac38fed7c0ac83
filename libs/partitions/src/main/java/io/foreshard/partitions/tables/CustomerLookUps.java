package io.foreshard.partitions.tables;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.util.concurrent.RateLimiter;
import io.foreshard.configuration.LookUpColumn;
import io.foreshard.configuration.TableGroupConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.PartitionOptions;
import io.foreshard.partitions.postgres.PostgresPool;
import io.foreshard.partitions.postgres.Statements;
import io.foreshard.runtime.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the customers who have a value in a column of {@code lookUps}. No constraint spans the partitions, so it asks all of them at the same time, and needs
 * the answer of each. The values may be secrets: only their hashes are kept, and no message quotes one. Thread-safe; nothing blocks.
 *
 * <p>Strangers choose the values, so the questions are limited. While that limit is reached or a partition is unavailable, only values that were found before
 * are answered: for an hour, or for as long as another partition confirms their customer.
 */
public final class CustomerLookUps implements AutoCloseable {
    static final int QUESTIONS_PER_SECOND = 200;
    private static final int MAX_VALUE_CHARS = 1_024;
    private static final int MAX_CACHED = 50_000;
    private static final int CONNECTIONS = 4;
    private static final Duration FOUND_HOLDS = Duration.ofMinutes(1);

    /** A value that is in steady use is asked for again before it expires, so that no request waits for a distant partition. */
    private static final Duration RENEWED_AFTER = Duration.ofSeconds(45);

    private static final Duration UNKNOWN_HOLDS = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration TIMEOUT_OF_KNOWN = Duration.ofSeconds(1);
    private static final Duration MAX_OUTAGE = Duration.ofHours(1);
    private static final Duration FOUND_IS_KEPT = Duration.ofDays(7);

    private final Map<String, TableGroupConfiguration> groups;
    private final List<Partition> partitions;
    private final RateLimiter questions = RateLimiter.create(QUESTIONS_PER_SECOND);
    private final Cache<HashCode, Found> found = Caffeine.newBuilder()
            .maximumSize(MAX_CACHED)
            .expireAfterWrite(FOUND_IS_KEPT)
            .build();
    private final Cache<HashCode, CompletableFuture<Set<String>>> latest = Caffeine.newBuilder()
            .maximumSize(MAX_CACHED)
            .expireAfterWrite(UNKNOWN_HOLDS)
            .build();

    /** @param column as {@link LookUpColumn#name} */
    public record Query(String group, String column, String value) {
        HashCode hash() {
            return Hashing.sha256().hashString(this + "=" + value, UTF_8);
        }

        @Override
        public String toString() {
            return column + ":" + group;
        }
    }

    private record Found(String customer, long atNanos) {
        boolean isYoungerThan(Duration age) {
            return System.nanoTime() - atNanos < age.toNanos();
        }
    }

    /** Each partition has its own threads, so that a silent one holds up no other. */
    private static final class Partition {
        private final PartitionOptions options;
        private final ExecutorService threads;
        private final PostgresPool pool;

        Partition(PartitionOptions options, Function<PartitionOptions, PostgresPool> poolOf) {
            this.options = options.withMaximumConnections(CONNECTIONS);
            this.pool = poolOf.apply(this.options);
            this.threads = new ThreadPoolExecutor(
                    CONNECTIONS,
                    CONNECTIONS,
                    0,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(QUESTIONS_PER_SECOND),
                    DaemonThreads.named("look-up-" + options.id()));
        }

        CompletableFuture<List<String>> ask(Query query, Duration timeout) {
            return options.reachability()
                    .whileUp(() -> send(query))
                    .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        }

        private CompletableFuture<List<String>> send(Query query) {
            try {
                return CompletableFuture.<List<String>>supplyAsync(
                        () -> pool.read(connection -> Statements.list(
                                connection,
                                "SELECT foreshard_tables.look_up_customers(?, ?, ?)",
                                row -> row.getString(1),
                                query.group(),
                                query.column(),
                                query.value())),
                        threads);
            } catch (RejectedExecutionException full) {
                return CompletableFuture.failedFuture(options.overloaded());
            }
        }

        void close() {
            threads.shutdownNow();
            pool.close();
        }
    }

    public CustomerLookUps(Map<String, TableGroupConfiguration> groups, List<PartitionOptions> partitions) {
        this(groups, partitions, PostgresPool::new);
    }

    /** @param poolOf returns a pool that this object closes */
    public CustomerLookUps(
            Map<String, TableGroupConfiguration> groups,
            List<PartitionOptions> partitions,
            Function<PartitionOptions, PostgresPool> poolOf) {
        this.groups = Map.copyOf(groups);
        boolean hasLookUps =
                groups.values().stream().anyMatch(group -> !group.lookUps().isEmpty());
        this.partitions = partitions.stream()
                .filter(one -> hasLookUps && one.kind() == PartitionOptions.Kind.POSTGRES)
                .map(one -> new Partition(one, poolOf))
                .toList();
    }

    /**
     * Returns nobody, the only customer who has the value, or some of several. The future fails if that could not be established.
     *
     * @param isAboutToCreate whether the caller creates the value if it is unknown, so that no remembered answer will do, and this one must not be remembered as unknown
     * @throws IllegalArgumentException if the group has no such look-up
     */
    public CompletableFuture<Set<String>> find(Query query, boolean isAboutToCreate) {
        TableGroupConfiguration group = groups.get(query.group());
        List<String> columns = group == null
                ? List.of()
                : group.lookUpColumns().stream().map(LookUpColumn::name).toList();
        if (!columns.contains(query.column())) {
            throw new IllegalArgumentException("expected a column of the table group's lookUps, which are " + columns);
        }
        if (query.value().isEmpty()
                || query.value().length() > MAX_VALUE_CHARS
                || query.value().indexOf(0) >= 0) {
            return CompletableFuture.completedFuture(Set.of());
        }
        HashCode hash = query.hash();
        if (isAboutToCreate) {
            latest.invalidate(hash);
            return ask(query);
        }
        Found known = found.getIfPresent(hash);
        if (known != null && known.isYoungerThan(RENEWED_AFTER)) {
            return CompletableFuture.completedFuture(Set.of(known.customer()));
        }
        CompletableFuture<Set<String>> asked = latest.get(hash, same -> ask(query));
        if (known != null && known.isYoungerThan(FOUND_HOLDS)) {
            return CompletableFuture.completedFuture(Set.of(known.customer()));
        }
        return asked.exceptionallyCompose(failure -> {
            Found last = found.getIfPresent(hash);
            return last != null && last.isYoungerThan(MAX_OUTAGE)
                    ? CompletableFuture.completedFuture(Set.of(last.customer()))
                    : asked;
        });
    }

    private CompletableFuture<Set<String>> ask(Query query) {
        if (!questions.tryAcquire()) {
            return CompletableFuture.failedFuture(new StoreException(
                    StoreException.Code.OVERLOADED,
                    "more than " + QUESTIONS_PER_SECOND + " new values are looked up per second",
                    null));
        }
        Duration timeout = found.getIfPresent(query.hash()) == null ? TIMEOUT : TIMEOUT_OF_KNOWN;
        List<CompletableFuture<List<String>>> answers = partitions.stream()
                .map(partition -> partition.ask(query, timeout))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .handle((_, failure) -> conclude(query, customersIn(answers), failure));
    }

    /** A customer who is being moved is in two partitions, and counts once. */
    private static Set<String> customersIn(List<CompletableFuture<List<String>>> answers) {
        return answers.stream()
                .filter(answer -> !answer.isCompletedExceptionally())
                .flatMap(answer -> answer.resultNow().stream())
                .collect(Collectors.toSet());
    }

    /** @param failure that of a partition which has not answered, and in which another customer may have the value */
    private Set<String> conclude(Query query, Set<String> customers, @Nullable Throwable failure) {
        HashCode hash = query.hash();
        Found known = found.getIfPresent(hash);
        boolean isConfirmed = known != null && customers.contains(known.customer());
        if (failure != null && customers.size() < 2 && !isConfirmed) {
            if (!customers.isEmpty()) {
                found.invalidate(hash);
            }
            throw failure instanceof CompletionException wrapped ? wrapped : new CompletionException(failure);
        }
        if (customers.size() > 1) {
            found.invalidate(hash);
            return customers;
        }
        Optional<String> customer = customers.stream()
                .findAny()
                .filter(id -> ItemId.violation(id, query.group()).isEmpty());
        customer.ifPresentOrElse(id -> found.put(hash, new Found(id, System.nanoTime())), () -> found.invalidate(hash));
        return customer.map(Set::of).orElse(Set.of());
    }

    @Override
    public void close() {
        partitions.forEach(Partition::close);
    }
}
