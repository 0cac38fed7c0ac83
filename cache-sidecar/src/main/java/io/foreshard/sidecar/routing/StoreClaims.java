package io.foreshard.sidecar.routing;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.access.HomeClaim;
import io.foreshard.core.recovery.ItemRecord;
import io.foreshard.core.recovery.StoreRecords;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.OwnerRecords;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.runtime.LimitedLog;
import io.foreshard.workflows.recovery.StoreGuard;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks one store whether it owns items, in batches, and remembers its answers. A store that cannot be asked has no claim, so an empty result never proves that
 * the item is elsewhere. Thread-safe; nothing blocks, and no result fails.
 */
public final class StoreClaims implements AutoCloseable {

    /** An outdated claim costs an operation one refusal, so it is kept for this long. */
    static final Duration MAX_AGE = Duration.ofMinutes(1);

    /** Nothing corrects a denial, or a claim that is passed on to an application, so these are kept only for this long. */
    static final Duration RECENT = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(StoreClaims.class);
    private static final int MAX_REMEMBERED = 10_000;
    private static final int MAX_QUEUED = 20_000;
    private static final int MAX_BATCH = 256;

    private final StoreGuard guard;
    private final Set<String> tableGroups;
    private final LongSupplier ruleEpoch;
    private final BatchWorkerPool<Question> keys;

    /** A lock on an application's table can hold these up, so they have their own thread. */
    private final BatchWorkerPool<Question> rows;

    private final ExecutorService signUps;
    private final LimitedLog failures = LimitedLog.oncePer(Duration.ofSeconds(10), LOG);
    private final Cache<ItemId, Answer> remembered = Caffeine.newBuilder()
            .maximumSize(MAX_REMEMBERED)
            .expireAfterWrite(MAX_AGE)
            .executor(Runnable::run)
            .build();

    private record Question(ItemId item, Optional<String> server, CompletableFuture<Optional<HomeClaim>> claim) {}

    private record Answer(Optional<HomeClaim> claim, Optional<String> server, long atNanos) {

        boolean isYoungerThan(Duration maxAge) {
            long ageNanos = System.nanoTime() - atNanos;
            return ageNanos < maxAge.toNanos() && (claim.isPresent() || ageNanos < RECENT.toNanos());
        }
    }

    /** @param ruleEpoch of the default rule, which is that of rows that have never moved */
    public StoreClaims(StoreGuard guard, Set<String> tableGroups, LongSupplier ruleEpoch) {
        this.guard = guard;
        this.tableGroups = Set.copyOf(tableGroups);
        this.ruleEpoch = ruleEpoch;
        PartitionId id = guard.options().id();
        this.keys = new BatchWorkerPool<>(
                "key-claims-" + id, 1, MAX_QUEUED, MAX_BATCH, batch -> answer(batch, this::readKeys));
        this.rows = new BatchWorkerPool<>(
                "row-claims-" + id, 1, MAX_QUEUED, MAX_BATCH, batch -> answer(batch, this::readRows));
        this.signUps = DaemonThreads.boundedPool("signed-up-" + id, 1, MAX_BATCH);
    }

    boolean isDown() {
        return guard.options().reachability().isDown();
    }

    boolean isCredible() {
        return guard.credibleServer().isPresent();
    }

    /** Returns the claim of a store that cannot have gone back. */
    CompletableFuture<Optional<HomeClaim>> credible(ItemId item, Duration maxAge) {
        Optional<String> server = guard.credibleServer();
        return server.isEmpty()
                ? FirstAnswer.none()
                : ask(item, server, maxAge)
                        .thenApply(claim -> claim.filter(any -> HomeClaim.stillCounts(server, guard.credibleServer())));
    }

    /** Returns the claim even if the store is served without an audit. */
    CompletableFuture<Optional<HomeClaim>> unaudited(ItemId item, Duration maxAge) {
        return ask(item, guard.credibleServer(), maxAge);
    }

    /** Returns the home if the customer exists here, and no sign-up of it waits for a move. */
    CompletableFuture<Optional<Home>> settled(ItemId item) {
        if (!tableGroups.contains(item.itemId())) {
            return FirstAnswer.none();
        }
        return credible(item, Duration.ZERO)
                .thenApplyAsync(
                        claim -> claim.filter(HomeClaim::hasData)
                                .filter(held -> !held.isInherited() || wantsToStay(item))
                                .map(HomeClaim::home),
                        signUps)
                .exceptionally(failure -> {
                    warn(String.valueOf(failure.getMessage()));
                    return Optional.empty();
                });
    }

    private boolean wantsToStay(ItemId item) {
        PartitionId self = guard.options().id();
        return guard.store()
                .tables()
                .orElseThrow()
                .signUp(item, self)
                .orElse(self)
                .equals(self);
    }

    private CompletableFuture<Optional<HomeClaim>> ask(ItemId item, Optional<String> server, Duration maxAge) {
        if (isDown()) {
            return FirstAnswer.none();
        }
        Answer known = remembered.getIfPresent(item);
        if (known != null && known.server().equals(server) && known.isYoungerThan(maxAge)) {
            return CompletableFuture.completedFuture(known.claim());
        }
        Question question = new Question(item, server, new CompletableFuture<>());
        if (!(tableGroups.contains(item.itemId()) ? rows : keys).offer(question)) {
            warn(MAX_QUEUED + " questions are waiting");
            return FirstAnswer.none();
        }
        return question.claim();
    }

    private void answer(List<Question> batch, Function<Set<ItemId>, Map<ItemId, Holding>> read) {
        try {
            guard.options().reachability().requireUp();
            Map<ItemId, Holding> held =
                    read.apply(batch.stream().map(Question::item).collect(Collectors.toSet()));
            batch.forEach(question ->
                    Optional.ofNullable(held.get(question.item())).ifPresent(holding -> complete(question, holding)));
        } catch (StoreException e) {
            warn(String.valueOf(e.getMessage()));
        } finally {
            batch.forEach(question -> question.claim().complete(Optional.empty()));
        }
    }

    /** An item that is being moved may be this store's in a moment, so that answer is not remembered. */
    private void complete(Question question, Holding holding) {
        Optional<HomeClaim> claim = HomeClaim.of(guard.options().id(), holding);
        if (claim.isPresent() || holding.effective().role() == Role.RELEASED) {
            remembered.put(question.item(), new Answer(claim, question.server(), System.nanoTime()));
        } else {
            remembered.invalidate(question.item());
        }
        question.claim().complete(claim);
    }

    private Map<ItemId, Holding> readKeys(Set<ItemId> items) {
        Map<ItemId, CompletableFuture<Holding>> asked =
                items.stream().collect(Collectors.toMap(item -> item, guard.store()::holdingAsync));
        Map<ItemId, Holding> held = new HashMap<>();
        asked.forEach((item, answer) -> held.put(item, AsyncPartitionStore.join(answer)));
        return held;
    }

    /**
     * The fence is asked where a group is adopted, since that may have changed after this process has started. That comes first, because a partition learns
     * which customers are elsewhere before it takes a group over. PostgreSQL would refuse the whole batch for one id with a zero byte.
     */
    private Map<ItemId, Holding> readRows(Set<ItemId> items) {
        Map<ItemId, Holding> held = new HashMap<>();
        items.stream()
                .filter(item -> item.customerId().indexOf('\0') < 0)
                .collect(Collectors.groupingBy(ItemId::itemId))
                .forEach((group, ofGroup) -> guard.store()
                        .tables()
                        .flatMap(tables -> tables.home(group))
                        .ifPresent(adopted -> held.putAll(readGroup(group, adopted, ofGroup))));
        return held;
    }

    private Map<ItemId, Holding> readGroup(String group, PartitionId adopted, List<ItemId> items) {
        Optional<OwnerRecords> installed = guard.store().records(Optional.of(group));
        if (installed.isEmpty()) {
            return Map.of();
        }
        Map<String, StoreRecords> records =
                installed.get().read(items.stream().collect(Collectors.toMap(ItemId::customerId, Set::of)));
        DefaultRule rule = new DefaultRule(List.of(adopted), ruleEpoch.getAsLong());
        return items.stream().collect(Collectors.toMap(item -> item, item -> {
            ItemRecord held =
                    records.getOrDefault(item.customerId(), StoreRecords.NONE).of(item);
            OwnerRecord effective =
                    OwnerRules.effective(guard.options().id(), item.customerId(), held.own(), Optional.empty(), rule);
            return new Holding(held.own(), effective, held.version());
        }));
    }

    private void warn(String why) {
        failures.warn(
                "partition '{}' cannot be asked which items it owns: {}",
                guard.options().id(),
                why);
    }

    @Override
    public void close() {
        keys.close();
        rows.close();
        signUps.shutdownNow();
    }
}
