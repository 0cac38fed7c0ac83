package io.foreshard.operations.ledger;

import static java.util.Objects.requireNonNull;

import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.StoreException;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.PendingAnswer;
import io.foreshard.operations.Servers;
import io.foreshard.operations.ledger.AdvisedMove.Basis;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.DaemonThreads;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks the stores whether advised items exist. The planner cannot know that: it sees only accesses and the shard map, which names a home for every id.
 * Answers are kept for the items of the latest call, so repeated calls work through a long list. Not thread-safe.
 */
public final class AdvisedHomes {

    private static final Duration RECHECK_INTERVAL = Duration.ofMinutes(10);

    /** The questions about so many items are under way together, and share their round trips. */
    private static final int BATCH_SIZE = 32;

    private final Servers servers;
    private final Duration budget;
    private final Map<ItemAt, Checked> known = new ConcurrentHashMap<>();

    /** The latest round of questions, which a silent server may keep running beyond its call. */
    private @Nullable PendingAnswer<Optional<String>> asking;

    private record ItemAt(String customer, String item, String region) {

        static ItemAt of(AdvisedMove move) {
            return new ItemAt(move.customer(), move.item(), move.home());
        }
    }

    private record Checked(Basis basis, Instant time) {

        static final Checked NEVER = new Checked(Basis.UNCHECKED, Instant.MIN);
    }

    /** @param budget after this time, a call returns what it has found out */
    public AdvisedHomes(Servers servers, Duration budget) {
        this.servers = servers;
        this.budget = budget;
    }

    /** Returns the advice with the basis of each move. The highest savings are checked first. A server that fails causes no exception. */
    public Advice check(Advice advice, Instant now) {
        List<ItemAt> all = advice.moves().stream().map(ItemAt::of).toList();
        known.keySet().retainAll(new HashSet<>(all));
        List<ItemAt> due = all.stream()
                .filter(item -> checked(item).time().isBefore(now.minus(RECHECK_INTERVAL)))
                .sorted(Comparator.comparing(item -> checked(item).time()))
                .toList();
        Optional<String> failure = due.isEmpty() ? Optional.empty() : askWithinBudget(due, now);
        List<AdvisedMove> moves = advice.moves().stream()
                .map(move -> move.withBasis(checked(ItemAt.of(move)).basis()))
                .toList();
        return new Advice(moves, failure.orElse(null));
    }

    private Checked checked(ItemAt item) {
        return known.getOrDefault(item, Checked.NEVER);
    }

    private Optional<String> askWithinBudget(List<ItemAt> items, Instant now) {
        if (asking != null && !asking.endsWithin(Duration.ZERO)) {
            return Optional.empty();
        }
        asking = PendingAnswer.ask(task -> DaemonThreads.start("advised-homes", task), () -> askAll(items, now));
        return asking.endsWithin(budget) ? asking.get() : Optional.empty();
    }

    /** Returns why a server could not be asked, if one has failed. */
    private Optional<String> askAll(List<ItemAt> items, Instant now) {
        try {
            ShardMap map = new ShardMap(servers.etcd());
            DefaultRule rule = map.rule().orElseThrow(map::noRule);
            servers.follow(rule);
            return askStores(items, rule, now);
        } catch (ControlPlaneException e) {
            return Optional.of(OperationException.describe(e));
        }
    }

    /** A region that has failed is not asked again in this call, and the others still are. */
    private Optional<String> askStores(List<ItemAt> items, DefaultRule rule, Instant now) {
        Map<String, String> failures = new TreeMap<>();
        long deadline = System.nanoTime() + budget.toNanos();
        for (int next = 0; next < items.size() && System.nanoTime() - deadline < 0; next += BATCH_SIZE) {
            Map<String, List<ItemAt>> byRegion = items.subList(next, Math.min(items.size(), next + BATCH_SIZE)).stream()
                    .filter(item -> !failures.containsKey(item.region()))
                    .collect(Collectors.groupingBy(ItemAt::region));
            byRegion.forEach((region, batch) -> {
                try {
                    askRegion(region, batch, rule, now);
                } catch (StoreException | OperationException e) {
                    failures.put(region, OperationException.describe(e));
                }
            });
        }
        return failures.values().stream().findFirst();
    }

    private void askRegion(String region, List<ItemAt> items, DefaultRule rule, Instant now) {
        Set<ItemAt> stored = new HashSet<>();
        for (PartitionConfiguration partition :
                servers.configuration().partitions().values()) {
            if (partition.region().name().equals(region)) {
                stored.addAll(servers.ask(partition.id(), store -> storedOf(items, store, rule)));
            }
        }
        items.forEach(item -> known.put(item, new Checked(stored.contains(item) ? Basis.STORED : Basis.ASSUMED, now)));
    }

    private static List<ItemAt> storedOf(List<ItemAt> items, AsyncPartitionStore store, DefaultRule rule) {
        Map<ItemAt, CompletableFuture<Boolean>> answers = new HashMap<>();
        items.forEach(item -> answers.put(item, holds(store, new ItemId(item.customer(), item.item()), rule)));
        return items.stream()
                .filter(item -> AsyncPartitionStore.join(requireNonNull(answers.get(item))))
                .toList();
    }

    /** A whole customer is stored if any of its keys or rows is. */
    private static CompletableFuture<Boolean> holds(AsyncPartitionStore store, ItemId item, DefaultRule rule) {
        if (!item.itemId().equals(ItemId.WHOLE_CUSTOMER)) {
            return store.holdingAsync(item).thenApply(Holding::hasCopy);
        }
        boolean hasKey = !store.list(item.customerId(), Optional.empty(), 1).isEmpty();
        CompletableFuture<Boolean> any = CompletableFuture.completedFuture(hasKey);
        for (String group : rule.tableGroups().keySet()) {
            any = any.thenCombine(holds(store, new ItemId(item.customerId(), group), rule), Boolean::logicalOr);
        }
        return any;
    }
}
