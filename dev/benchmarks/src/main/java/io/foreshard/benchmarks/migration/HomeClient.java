package io.foreshard.benchmarks.migration;

import static java.util.Objects.requireNonNull;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.migrations.ParkedRecords;
import io.foreshard.controlplane.shardmap.Located;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.controlplane.shardmap.ShardMapReader;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.access.Routing;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.PartitionStore.ItemPage;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.stack.DirectStores;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** Writes and strictly reads items at their homes, as a service does: a former home names the new one. Thread-safe. */
final class HomeClient implements AutoCloseable {

    private static final Duration MAX = Duration.ofSeconds(30);

    private static final long MAP_ENTRIES = 1_000_000;

    /** As a sidecar goes after an item that moves, but for its timeout. */
    private static final Routing ROUTING = new Routing(MAX, MAX, Duration.ofMillis(2), Duration.ofMillis(50));

    private final DirectStores stores;
    private final Map<ItemId, Home> homes = new ConcurrentHashMap<>();
    private final ShardMapReader map;

    HomeClient(ForeshardConfiguration configuration) {
        stores = DirectStores.open(configuration);
        map = new ShardMapReader(stores.etcd(), MAP_ENTRIES);
    }

    /** Where an item was when it was last written or read. */
    Home homeOf(ItemId item) {
        return homes.computeIfAbsent(item, first -> stores.rule().homeOf(first.customerId()));
    }

    /** Looks it up in the map, as a sidecar that serves it has done, and follows its moves from then on. */
    void locate(ItemId item) {
        homes.put(item, map.locate(item).join().home());
    }

    private PartitionStore store(Home home) {
        return requireNonNull(stores.byPartition().get(home.partition()), home::toString);
    }

    /** Whether an executor holds any migration. */
    boolean hasActiveRecords() {
        return !new MigrationRecordStore(stores.etcd()).list().records().isEmpty();
    }

    /** Whether the item's customer has followed it, so that its later items would be created at the same home. */
    boolean isFollowed(ItemId item) {
        ShardMap now = new ShardMap(stores.etcd());
        return now.homeOfCustomer(item.customerId())
                .partition()
                .equals(now.locate(item).home().partition());
    }

    /** How many migrations wait in etcd for the end of their cooldown. */
    long parkedRecords() {
        return new ParkedRecords(stores.etcd()).count();
    }

    /** How many old copies the stores hold, by their own listings. */
    long oldCopies() {
        long count = 0;
        for (PartitionStore store : stores.byPartition().values()) {
            String cursor = ItemPage.START;
            do {
                ItemPage page = store.listAll(cursor, PartitionStore.MAX_PAGE);
                count += page.items().stream()
                        .filter(listed -> listed.role() == Role.RELEASED)
                        .count();
                cursor = page.next();
            } while (!cursor.equals(ItemPage.END));
        }
        return count;
    }

    /** Writes until a home has taken it. */
    void write(ItemId item, ItemValue value) {
        Mutation put = new Mutation.Put(value, new Mutation.Expiry.Never(), Mutation.Condition.ALWAYS, false);
        untilAnswered(item, home -> {
            WriteOutcome outcome = store(home).apply(item, home.epoch(), put);
            return outcome instanceof WriteOutcome.Refused refused ? Optional.of(refused.refusal()) : Optional.empty();
        });
    }

    /** Reads until a home has answered. */
    void read(ItemId item) {
        untilAnswered(item, home -> readAt(home, item));
    }

    /** Whether its home answers a strict read. If not, the next operation follows the home's refusal. */
    boolean isAnswered(ItemId item) {
        return ask(item, home -> readAt(home, item), 1, System.nanoTime());
    }

    private Optional<Refusal> readAt(Home home, ItemId item) {
        ReadOutcome outcome = store(home).read(item, home.epoch());
        return outcome instanceof ReadOutcome.Refused refused ? Optional.of(refused.refusal()) : Optional.empty();
    }

    private void untilAnswered(ItemId item, Function<Home, Optional<Refusal>> call) {
        long begin = System.nanoTime();
        int attempt = 1;
        while (!ask(item, call, attempt, begin)) {
            attempt++;
        }
    }

    /** Calls the item's home once, and follows its refusal. @return whether it answered */
    private boolean ask(ItemId item, Function<Home, Optional<Refusal>> call, int attempt, long beginNanos) {
        Home asked = homeOf(item);
        long askedNanos = System.nanoTime();
        Refusal refusal = call.apply(asked).orElse(null);
        if (refusal == null) {
            return true;
        }
        Routing.Step step = ROUTING.afterRefusal(refusal, asked, attempt, millisSince(beginNanos));
        switch (step) {
            case Routing.Step.AskHome named -> homes.put(item, named.home());
            case Routing.Step.AskMap look ->
                homes.put(item, homeAfter(item, asked, look.pauseMillis(), beginNanos, askedNanos));
            case Routing.Step.Repeat again -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(again.pauseMillis()));
            default ->
                throw new IllegalStateException("no home of " + item + " answered within " + MAX + ": " + refusal);
        }
        return false;
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /** The next one as soon as the map is seen to name it, else what it names after the pause, if that is worth asking. */
    private Home homeAfter(ItemId item, Home asked, long firstPauseMillis, long beginNanos, long askedNanos) {
        long refusedNanos = System.nanoTime();
        CompletableFuture<Home> next = map.awaitHome(item, asked.epoch() + 1);
        long pauseMillis = firstPauseMillis;
        while (true) {
            Home now = next.copy()
                    .completeOnTimeout(asked, pauseMillis, TimeUnit.MILLISECONDS)
                    .join();
            if (now.equals(asked)) {
                now = next.applyToEither(map.refresh(item, asked.epoch() + 1).thenApply(Located::home), home -> home)
                        .join();
            }
            if (ROUTING.isWorthAsking(asked, now, refusedNanos - askedNanos, System.nanoTime() - refusedNanos)) {
                next.complete(now);
                return now;
            }
            pauseMillis = ROUTING.whileMovingMillis(millisSince(beginNanos));
        }
    }

    @Override
    public void close() {
        map.close();
        stores.close();
    }
}
