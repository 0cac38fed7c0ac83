package io.foreshard.sidecar.items;

import io.foreshard.core.access.Routing;
import io.foreshard.core.store.Mutation;
import io.foreshard.runtime.DaemonThreads;
import io.foreshard.sidecar.resp.Reply;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs scripts and transactions on one item each, atomically and exactly once. A round reads the item at its home, runs the work on a {@link Draft}, and writes
 * the result if the item is still as it was read. After a conflict nothing has happened, so the round is simply repeated.
 *
 * <p>A round takes two round trips to the home, and rate limiters make hot keys. All updates that wait for an item therefore share its next round, in which
 * they run one after the other. Thread-safe; nothing blocks; results fail with {@link HomeException}.
 */
public final class Updates implements AutoCloseable {

    private static final int THREADS = 4;
    private static final int MAX_PER_ROUND = 128;
    private static final int MAX_PENDING = 10_000;

    private final ReadPath reads;
    private final WritePath writes;
    private final long timeoutNanos;
    private final Semaphore places = new Semaphore(MAX_PENDING);

    /** Its queue holds at most one task for each pending update and each connection. */
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS, DaemonThreads.named("update"));

    /** The items with a round under way, and the updates that wait for the next one. */
    private final Map<Key, Deque<Pending>> waiting = new HashMap<>();

    /**
     * An update that has taken effect.
     *
     * @param written empty if the update changed nothing
     */
    public record Done(Reply reply, Served read, Optional<Written> written) {}

    private record Pending(Function<Draft, Reply> work, long startedNanos, CompletableFuture<Done> result) {}

    /** What an update has answered in a round that is not committed yet. */
    private record Tentative(Pending update, Reply reply, boolean changed) {}

    /** @param timeout after which an update is no longer started or repeated */
    public Updates(ReadPath reads, WritePath writes, Duration timeout) {
        this.reads = reads;
        this.writes = writes;
        this.timeoutNanos = timeout.toNanos();
    }

    /** @param work may run several times, and must have no effect but on the draft */
    public CompletableFuture<Done> update(Key key, Function<Draft, Reply> work) {
        if (!places.tryAcquire()) {
            return CompletableFuture.failedFuture(
                    HomeException.of(key, Routing.Reason.OVERLOADED, "too many scripts and transactions are waiting"));
        }
        Pending update = new Pending(work, System.nanoTime(), new CompletableFuture<>());
        var unused = update.result().whenComplete((done, failure) -> places.release());
        boolean isFirst;
        synchronized (this) {
            isFirst = !waiting.containsKey(key);
            waiting.computeIfAbsent(key, none -> new ArrayDeque<>()).add(update);
        }
        if (isFirst) {
            nextRound(key, List.of());
        }
        return update.result();
    }

    /** Runs a script without a key on the same threads. A connection has only one of these at a time. */
    public CompletableFuture<Reply> compute(Supplier<Reply> work) {
        return CompletableFuture.supplyAsync(work, threads);
    }

    /** The members of a round are chosen before its read, so that none is answered from a state older than its request. */
    private void nextRound(Key key, List<Pending> repeated) {
        List<Pending> round = take(key, repeated);
        if (round.isEmpty()) {
            return;
        }
        var unused = reads.read(List.of(key), true)
                .get(0)
                .thenComposeAsync(read -> run(round, read), threads)
                .whenCompleteAsync(
                        (ended, failure) -> {
                            if (failure != null) {
                                round.forEach(update -> update.result().completeExceptionally(failure));
                            }
                            nextRound(
                                    key,
                                    round.stream()
                                            .filter(update -> !update.result().isDone())
                                            .toList());
                        },
                        threads);
    }

    private synchronized List<Pending> take(Key key, List<Pending> repeated) {
        List<Pending> round = new ArrayList<>(repeated);
        Deque<Pending> queue = Objects.requireNonNull(waiting.get(key));
        while (round.size() < MAX_PER_ROUND && !queue.isEmpty()) {
            round.add(queue.remove());
        }
        if (round.isEmpty()) {
            waiting.remove(key);
        }
        return round;
    }

    /** Answers the updates of the round, unless its write meets a conflict. */
    private CompletableFuture<Void> run(List<Pending> round, Served read) {
        Draft draft = new Draft(read.copy(), writes.clock().millis());
        List<Tentative> answers = new ArrayList<>();
        round.forEach(update -> run(update, draft).ifPresent(answers::add));
        Optional<Mutation> commit = draft.commit();
        if (commit.isEmpty()) {
            answer(answers, read, Optional.empty());
            return CompletableFuture.completedFuture(null);
        }
        return writes.write(List.of(new WritePath.Change(draft.key(), commit.get())), writes.newSequence())
                .get(0)
                .thenAccept(written -> {
                    if (written.reply() instanceof Mutation.Reply.Done) {
                        answer(answers, read, Optional.of(written));
                    }
                });
    }

    /** Empty if the update has failed, which leaves the draft as it was. */
    private Optional<Tentative> run(Pending update, Draft draft) {
        if (System.nanoTime() - update.startedNanos() > timeoutNanos) {
            update.result()
                    .completeExceptionally(new HomeException(
                            Routing.Reason.OVERLOADED,
                            "TRYAGAIN nothing was done within sidecar.requestTimeout, because '" + draft.key()
                                    + "' or this sidecar is too busy"));
            return Optional.empty();
        }
        Draft.State before = draft.state();
        try {
            Reply reply = update.work().apply(draft);
            return Optional.of(new Tentative(update, reply, draft.state().changes() > before.changes()));
        } catch (RuntimeException e) {
            draft.restore(before);
            update.result().completeExceptionally(e);
            return Optional.empty();
        }
    }

    private static void answer(List<Tentative> answers, Served read, Optional<Written> written) {
        answers.forEach(one -> one.update()
                .result()
                .complete(new Done(one.reply(), read, one.changed() ? written : Optional.empty())));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
