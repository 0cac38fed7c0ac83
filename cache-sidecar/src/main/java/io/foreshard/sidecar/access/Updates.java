package io.foreshard.sidecar.access;

import io.foreshard.core.access.Routing;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.sidecar.access.Round.Pending;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.memory.ByteBudget;
import io.foreshard.sidecar.memory.HeapShare;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.routing.Deadline;
import io.foreshard.sidecar.routing.HomeException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs commands that compute their writes from what they read, atomically and exactly once: scripts, transactions, and most commands on collections. A
 * {@link Round} that meets a conflict is simply repeated.
 *
 * <p>A round takes two round trips to the home, and rate limiters make hot keys. All updates that wait for the same keys therefore share their next round, in which
 * they run one after the other. Thread-safe; nothing blocks; results fail with {@link HomeException}.
 */
public final class Updates implements AutoCloseable {

    private static final int THREADS = 4;
    private static final int MAX_PER_ROUND = 128;
    private static final int MAX_PENDING = 10_000;
    private static final long MAX_PLAIN_BYTES = 64 << 10;

    private final SnapshotReads snapshots;
    private final WritePath writes;
    private final Semaphore places = new Semaphore(MAX_PENDING);
    private final ByteBudget drafts = new ByteBudget(HeapShare.DRAFTS.bytes());

    /** Its queue holds at most one task for each of the places. */
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS, DaemonThreads.named("update"));

    /** The keys with a round under way, and the updates that wait for the next one. */
    private final Map<Set<Key>, Deque<List<Pending>>> waiting = new HashMap<>();

    /** An update that has taken effect. */
    public record Done(Reply reply, List<Access> accesses) {}

    /** @param written empty if the update has not changed this key */
    public record Access(ReadResult read, Optional<WriteResult> written) {}

    /**
     * What one command does with its keys.
     *
     * @param function may run several times, and must have no effect but on the drafts
     * @param deadline after which it is no longer started or repeated
     */
    public record Work(Function<Drafts, Reply> function, Deadline deadline) {}

    public Updates(ReadPath reads, WritePath writes) {
        this.snapshots = new SnapshotReads(reads, writes);
        this.writes = writes;
    }

    /** @param keys of one customer */
    public CompletableFuture<Done> update(List<Key> keys, Work work) {
        return updateAll(keys, List.of(work)).get(0);
    }

    /** Runs several updates in their order and in the same round, so that none takes effect after one that has failed or whose outcome is unknown. */
    public List<CompletableFuture<Done>> updateAll(List<Key> keys, List<Work> works) {
        if (!places.tryAcquire(works.size())) {
            return Collections.nCopies(
                    works.size(),
                    CompletableFuture.failedFuture(HomeException.of(
                            keys.getFirst(),
                            Routing.Reason.OVERLOADED,
                            "too many scripts and transactions are waiting")));
        }
        List<Pending> updates = pending(works);
        for (Pending update : updates) {
            Callbacks.whenDone(update.result(), (done, failure) -> places.release());
        }
        Set<Key> distinct = new LinkedHashSet<>(keys);
        boolean isFirst;
        synchronized (this) {
            isFirst = !waiting.containsKey(distinct);
            waiting.computeIfAbsent(distinct, none -> new ArrayDeque<>()).add(updates);
        }
        if (isFirst) {
            nextRound(distinct, List.of(), new Round.History(distinct));
        }
        return updates.stream().map(Pending::result).toList();
    }

    /**
     * Gives commands with plain writes among them a single round of their own. They can also go to the home one by one, where no conflict stops them and
     * a large string is not sent whole.
     *
     * @param hasScripts whether they need the threads for scripts, for which plain commands never wait
     * @return their results, or none if nothing was done. It fails if that is unknown, and if the item's home kept changing, for which the commands should not
     *     wait a second time
     */
    public CompletableFuture<List<CompletableFuture<Done>>> tryOnce(Key key, List<Work> works, boolean hasScripts) {
        int needed = hasScripts ? works.size() : 0;
        if (!places.tryAcquire(needed)) {
            return CompletableFuture.completedFuture(List.of());
        }
        List<Pending> round = pending(works);
        List<CompletableFuture<Done>> results =
                round.stream().map(Pending::result).toList();
        Round.History history = new Round.History(List.of(key));
        return roundOf(Set.of(key), round, 0, history)
                .run(snapshots, hasScripts ? threads : Runnable::run, MAX_PLAIN_BYTES)
                .handle((ended, failure) -> {
                    places.release(needed);
                    if (failure != null
                            && !(failure.getCause() instanceof HomeException refused
                                    && refused.reason() != Routing.Reason.UNKNOWN
                                    && !refused.foundHomeChanging())) {
                        throw new CompletionException(failure.getCause());
                    }
                    return results.stream().allMatch(CompletableFuture::isDone) ? results : List.of();
                });
    }

    private static List<Pending> pending(List<Work> works) {
        List<Pending> group = new ArrayList<>(works.size());
        Optional<CompletableFuture<Done>> before = Optional.empty();
        for (Work work : works) {
            CompletableFuture<Done> result = new CompletableFuture<>();
            group.add(new Pending(work, result, before));
            before = Optional.of(result);
        }
        return group;
    }

    /** Runs a script without a key on the same threads, unless its time is over when one of them is free. */
    public CompletableFuture<Reply> compute(Supplier<Reply> work, Deadline deadline) {
        if (!places.tryAcquire()) {
            return CompletableFuture.failedFuture(HomeException.noRoom());
        }
        Supplier<Reply> inTime = () -> {
            if (deadline.isOver()) {
                throw HomeException.notStarted();
            }
            return work.get();
        };
        return CompletableFuture.supplyAsync(inTime, threads).whenComplete((reply, failure) -> places.release());
    }

    /** The members of a round are chosen before its read, so that none is answered from a state older than its request. */
    private void nextRound(Set<Key> keys, List<Pending> repeated, Round.History history) {
        List<Pending> round = take(keys, repeated);
        if (round.isEmpty()) {
            return;
        }
        Callbacks.reportFailureOf(CompletableFuture.completedFuture(round)
                .thenCompose(
                        _ -> roundOf(keys, round, repeated.size(), history).run(snapshots, threads, Long.MAX_VALUE))
                .handleAsync(
                        (ended, failure) -> {
                            if (failure != null) {
                                round.forEach(update -> update.result().completeExceptionally(failure));
                            }
                            List<Pending> left = round.stream()
                                    .filter(update -> !update.result().isDone())
                                    .toList();
                            nextRound(keys, left, left.isEmpty() ? new Round.History(keys) : history);
                            return true;
                        },
                        threads));
    }

    /** @param known how many of the first updates have already said which elements they need */
    private Round roundOf(Set<Key> keys, List<Pending> updates, int known, Round.History history) {
        Drafts unread = Drafts.unread(history.wanted);
        for (Pending update : updates.subList(known, updates.size())) {
            try {
                var _ = update.work().function().apply(unread);
            } catch (RuntimeException _) {
                // This run only chooses what is read. If the update fails in the round too, it fails alone.
            }
        }
        return new Round(List.copyOf(keys), updates, history, writes, new RoundMemory(drafts.newHolding()));
    }

    private synchronized List<Pending> take(Set<Key> keys, List<Pending> repeated) {
        List<Pending> round = new ArrayList<>(repeated);
        Deque<List<Pending>> queue = Objects.requireNonNull(waiting.get(keys));
        while (round.size() < MAX_PER_ROUND && !queue.isEmpty()) {
            round.addAll(queue.remove());
        }
        if (round.isEmpty()) {
            waiting.remove(keys);
        }
        return round;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
