package io.foreshard.sidecar.access;

import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.access.Routing;
import io.foreshard.core.store.Mutation;
import io.foreshard.runtime.Callbacks;
import io.foreshard.runtime.DaemonThreads;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs scripts and transactions on one item each, atomically and exactly once. A round reads the item at its home, runs the work on a {@link Draft}, and writes
 * the result if the item is still as it was read. After a conflict nothing has happened, so the round is simply repeated. A move
 * between the read and the write counts as one.
 *
 * <p>A round takes two round trips to the home, and rate limiters make hot keys. All updates that wait for an item therefore share its next round, in which
 * they run one after the other. Thread-safe; nothing blocks; results fail with {@link HomeException}.
 */
public final class Updates implements AutoCloseable {

    private static final int THREADS = 4;
    private static final int MAX_PER_ROUND = 128;
    private static final int MAX_PENDING = 10_000;
    private static final long MAX_PLAIN_BYTES = 64 << 10;

    private final ReadPath reads;
    private final WritePath writes;
    private final Semaphore places = new Semaphore(MAX_PENDING);
    private final ByteBudget drafts = new ByteBudget(HeapShare.DRAFTS.bytes());

    /** Its queue holds at most one task for each of the places. */
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS, DaemonThreads.named("update"));

    /** The items with a round under way, and the updates that wait for the next one. */
    private final Map<Key, Deque<List<Pending>>> waiting = new HashMap<>();

    /**
     * An update that has taken effect.
     *
     * @param written empty if the update changed nothing
     */
    public record Done(Reply reply, ReadResult read, Optional<WriteResult> written) {}

    /**
     * What one command does with its item.
     *
     * @param function may run several times, and must have no effect but on the draft
     * @param deadline after which it is no longer started or repeated
     */
    public record Work(Function<Draft, Reply> function, Deadline deadline) {}

    /** @param before the result of the update that it follows, and without which it is not done */
    private record Pending(Work work, CompletableFuture<Done> result, Optional<CompletableFuture<Done>> before) {}

    /** What an update has answered in a round that is not committed yet. */
    private record Tentative(Pending update, Reply reply, boolean changed) {}

    public Updates(ReadPath reads, WritePath writes) {
        this.reads = reads;
        this.writes = writes;
    }

    public CompletableFuture<Done> update(Key key, Work work) {
        return updateAll(key, List.of(work)).get(0);
    }

    /** Runs several updates in their order and in the same round, so that none takes effect after one that has failed or whose outcome is unknown. */
    public List<CompletableFuture<Done>> updateAll(Key key, List<Work> works) {
        if (!places.tryAcquire(works.size())) {
            return Collections.nCopies(
                    works.size(),
                    CompletableFuture.failedFuture(HomeException.of(
                            key, Routing.Reason.OVERLOADED, "too many scripts and transactions are waiting")));
        }
        List<Pending> updates = pending(works);
        for (Pending update : updates) {
            Callbacks.whenDone(update.result(), (done, failure) -> places.release());
        }
        boolean isFirst;
        synchronized (this) {
            isFirst = !waiting.containsKey(key);
            waiting.computeIfAbsent(key, none -> new ArrayDeque<>()).add(updates);
        }
        if (isFirst) {
            nextRound(key, List.of());
        }
        return updates.stream().map(Pending::result).toList();
    }

    /**
     * Gives commands with plain writes among them a single round of their own. They can also go to the home one by one, where no conflict stops them and
     * a large value is not sent whole.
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
        Executor executor = hasScripts ? threads : Runnable::run;
        List<Pending> round = pending(works);
        List<CompletableFuture<Done>> results =
                round.stream().map(Pending::result).toList();
        return reads.peek(List.of(key), true)
                .get(0)
                .thenCompose(read -> read.copy().size() > MAX_PLAIN_BYTES
                        ? CompletableFuture.completedFuture(null)
                        : runWithinBudget(round, read, executor))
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
    private void nextRound(Key key, List<Pending> repeated) {
        List<Pending> round = take(key, repeated);
        if (round.isEmpty()) {
            return;
        }
        Callbacks.reportFailureOf(reads.peek(List.of(key), true)
                .get(0)
                .thenCompose(read -> runWithinBudget(round, read, threads))
                .handleAsync(
                        (ended, failure) -> {
                            if (failure != null) {
                                round.forEach(update -> update.result().completeExceptionally(failure));
                            }
                            nextRound(
                                    key,
                                    round.stream()
                                            .filter(update -> !update.result().isDone())
                                            .toList());
                            return true;
                        },
                        threads));
    }

    private synchronized List<Pending> take(Key key, List<Pending> repeated) {
        List<Pending> round = new ArrayList<>(repeated);
        Deque<List<Pending>> queue = Objects.requireNonNull(waiting.get(key));
        while (round.size() < MAX_PER_ROUND && !queue.isEmpty()) {
            round.addAll(queue.remove());
        }
        if (round.isEmpty()) {
            waiting.remove(key);
        }
        return round;
    }

    /** The value that was read, the draft and the replies stay in memory until the round's write has ended. */
    private CompletableFuture<Void> runWithinBudget(List<Pending> round, ReadResult read, Executor executor) {
        RoundMemory memory = new RoundMemory(drafts.newHolding());
        if (!memory.add(read.copy(), Reply.OK)) {
            return CompletableFuture.failedFuture(HomeException.noRoom());
        }
        return CompletableFuture.completedFuture(read)
                .thenComposeAsync(same -> run(round, read, memory), executor)
                .whenComplete((ended, failure) -> memory.release());
    }

    /** Answers the updates of the round, unless its write meets a conflict. */
    private CompletableFuture<Void> run(List<Pending> round, ReadResult read, RoundMemory memory) {
        Draft draft = new Draft(read.copy(), writes.clock().millis());
        List<Tentative> answers = new ArrayList<>();
        round.forEach(update -> run(update, draft, memory).ifPresent(answers::add));
        if (!draft.siblingReaders().isEmpty()) {
            return readSibling(draft.key())
                    .thenAccept(sibling -> draft.siblingReaders().forEach(reader -> reader.accept(sibling)));
        }
        Optional<Mutation> commit = draft.commit();
        if (commit.isEmpty()) {
            answer(answers, read, Optional.empty());
            return CompletableFuture.completedFuture(null);
        }
        List<Deadline> deadlines =
                answers.stream().map(one -> one.update().work().deadline()).toList();
        return writes.write(new WritePath.Change(draft.key(), commit.get()), deadlines)
                .thenAccept(written -> {
                    if (written.reply() instanceof Mutation.Reply.Done) {
                        answer(answers, read, Optional.of(written));
                    }
                })
                .exceptionallyCompose(failure -> failLateOnes(answers, failure));
    }

    /** The write of a round is given up at the earliest of its deadlines. If nothing was done, the updates that have time left get another round. */
    private static CompletableFuture<Void> failLateOnes(List<Tentative> answers, Throwable failure) {
        List<Pending> late = answers.stream()
                .map(Tentative::update)
                .filter(update -> update.work().deadline().isOver())
                .toList();
        if (late.isEmpty()
                || !(failure.getCause() instanceof HomeException given)
                || given.reason() == Routing.Reason.UNKNOWN) {
            return CompletableFuture.failedFuture(failure);
        }
        late.forEach(update -> update.result().completeExceptionally(given));
        return CompletableFuture.completedFuture(null);
    }

    /** The customer's home may be down while the key's is not, which must not fail the round's other updates. */
    private CompletableFuture<Optional<ItemVersion>> readSibling(Key key) {
        Key sibling = Key.of(new ItemId(key.item().customerId(), ItemId.WHOLE_CUSTOMER));
        return writes.homes()
                .read(List.of(sibling))
                .get(0)
                .handle((copy, failure) -> failure == null ? Optional.of(copy.itemVersion()) : Optional.empty());
    }

    /** Empty if the update has failed, which leaves the draft as it was. */
    private Optional<Tentative> run(Pending update, Draft draft, RoundMemory memory) {
        Optional<CompletableFuture<Done>> failed = update.before().filter(CompletableFuture::isCompletedExceptionally);
        if (failed.isPresent()) {
            update.result()
                    .completeExceptionally(
                            failed.get().handle((done, failure) -> failure).join());
            return Optional.empty();
        }
        if (update.work().deadline().isOver()) {
            update.result()
                    .completeExceptionally(new HomeException(
                            Routing.Reason.OVERLOADED,
                            "TRYAGAIN nothing was done within sidecar.requestTimeout, because '" + draft.key()
                                    + "' or this sidecar is too busy"));
            return Optional.empty();
        }
        Draft.State before = draft.state();
        try {
            Reply reply = update.work().function().apply(draft);
            if (!memory.add(draft.copy(), reply)) {
                throw HomeException.noRoom();
            }
            return Optional.of(new Tentative(update, reply, draft.state().changes() > before.changes()));
        } catch (RuntimeException e) {
            draft.restore(before);
            update.result().completeExceptionally(e);
            return Optional.empty();
        }
    }

    private static void answer(List<Tentative> answers, ReadResult read, Optional<WriteResult> written) {
        answers.forEach(one -> one.update()
                .result()
                .complete(new Done(one.reply(), read, one.changed() ? written : Optional.empty())));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
