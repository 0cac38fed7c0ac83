package io.foreshard.sidecar.access;

import io.foreshard.core.ItemId;
import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.access.Routing;
import io.foreshard.core.store.KeyReservation;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.routing.Deadline;
import io.foreshard.sidecar.routing.HomeException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One attempt of some updates on the same keys. It reads the keys at their home, runs the updates on {@link Drafts}, and writes the results together if all keys
 * that they have used are still as they were read. After a conflict nothing has happened. A move between the read and the write counts as one. Belongs to one
 * thread at a time; nothing blocks.
 */
final class Round {

    /** The write of a later round reserves its keys if it meets a conflict too. */
    private static final int CONFLICTS_WITHOUT_RESERVATION = 1;

    private final List<Key> keys;
    private final List<Pending> updates;
    private final History history;
    private final WritePath writes;
    private final RoundMemory memory;
    private final long startedNanos = System.nanoTime();

    /** @param before the result of the update that it follows, and without which it is not done */
    record Pending(
            Updates.Work work,
            CompletableFuture<Updates.Done> result,
            Optional<CompletableFuture<Updates.Done>> before) {}

    /** What the rounds of updates that are repeated have in common. */
    static final class History {

        final ReadSet wanted;
        private final long holder = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        private int conflicts;

        History(Collection<Key> keys) {
            this.wanted = new ReadSet(keys);
        }
    }

    /** What an update has answered in a round that is not committed yet. */
    private record Tentative(Pending update, Reply reply, Set<Key> used, Set<Key> changed) {}

    Round(List<Key> keys, List<Pending> updates, History history, WritePath writes, RoundMemory memory) {
        this.keys = keys;
        this.updates = updates;
        this.history = history;
        this.writes = writes;
        this.memory = memory;
    }

    /**
     * Answers the updates, unless its write meets a conflict. The values that were read, the drafts and the replies stay in memory until then.
     *
     * @param maxWeight nothing is done if the values that were read take more
     */
    CompletableFuture<Void> run(SnapshotReads snapshots, Executor executor, long maxWeight) {
        history.wanted.beginRound();
        BooleanSupplier isLate = () ->
                updates.stream().allMatch(update -> update.work().deadline().isOver());
        Function<Drafts, List<Tentative>> all = drafts -> drafts.weight() > maxWeight
                ? List.of()
                : updates.stream()
                        .flatMap(update -> run(update, drafts).stream())
                        .toList();
        return snapshots
                .run(history.wanted, all, new SnapshotReads.Reader(false, isLate, memory::holdValues, executor))
                .thenCompose(this::commit)
                .whenComplete((_, _) -> memory.release());
    }

    /** Empty if the update has failed, which leaves the drafts as they were. */
    private Optional<Tentative> run(Pending update, Drafts drafts) {
        Optional<Throwable> obstacle = obstacleTo(update);
        obstacle.ifPresent(update.result()::completeExceptionally);
        if (update.result().isDone()) {
            return Optional.empty();
        }
        Drafts.Savepoint before = drafts.savepoint();
        try {
            Reply reply = update.work().function().apply(drafts);
            Optional<Drafts.Excess> excess = drafts.takeExcess();
            if (excess.equals(Optional.of(Drafts.Excess.MEMORY)) || (!drafts.hasMissed() && !memory.holdReply(reply))) {
                throw HomeException.noRoom();
            }
            excess.ifPresent(_ -> drafts.restore(before));
            Set<Key> used = drafts.takeUsed();
            Set<Key> changed = used.stream()
                    .filter(key -> drafts.isChangedSince(before, key))
                    .collect(Collectors.toSet());
            return Optional.of(new Tentative(update, excess.isPresent() ? Drafts.TOO_LARGE : reply, used, changed));
        } catch (RuntimeException e) {
            drafts.restore(before);
            update.result().completeExceptionally(e);
            return Optional.empty();
        }
    }

    private Optional<Throwable> obstacleTo(Pending update) {
        Optional<CompletableFuture<Updates.Done>> failed =
                update.before().filter(CompletableFuture::isCompletedExceptionally);
        if (failed.isPresent() || !update.work().deadline().isOver()) {
            return failed.map(result -> result.handle((_, failure) -> failure).join());
        }
        return Optional.of(new HomeException(
                Routing.Reason.OVERLOADED,
                "TRYAGAIN nothing was done within sidecar.requestTimeout, because '" + keys.getFirst()
                        + "' or this sidecar is too busy"));
    }

    private CompletableFuture<Void> commit(SnapshotReads.Run<List<Tentative>> run) {
        Drafts drafts = run.drafts();
        if (!drafts.siblingReaders().isEmpty()) {
            return readSibling()
                    .thenAccept(sibling -> drafts.siblingReaders().forEach(reader -> reader.accept(sibling)));
        }
        List<Key> used = run.result().stream()
                .flatMap(one -> one.used().stream())
                .distinct()
                .toList();
        boolean hasReserved = history.conflicts > CONFLICTS_WITHOUT_RESERVATION && !used.isEmpty();
        if (!hasReserved && used.stream().map(drafts::peek).noneMatch(Draft::hasToBeWritten)) {
            answer(run, Map.of());
            return CompletableFuture.completedFuture(null);
        }
        KeyReservation.Request reservation = history.conflicts < CONFLICTS_WITHOUT_RESERVATION
                ? KeyReservation.Request.NONE
                : KeyReservation.Request.forRound(
                        history.holder, TimeUnit.NANOSECONDS.toMillis(2 * (System.nanoTime() - startedNanos)));
        List<WritePath.Change> changes = used.stream()
                .map(key -> new WritePath.Change(key, drafts.peek(key).commit(reservation)))
                .toList();
        List<Deadline> deadlines =
                run.result().stream().map(one -> one.update().work().deadline()).toList();
        return writes.write(changes, deadlines)
                .thenAccept(written -> afterWrite(run, written))
                .exceptionallyCompose(failure -> failLateOnes(run.result(), failure));
    }

    private void afterWrite(SnapshotReads.Run<List<Tentative>> run, List<WriteResult> written) {
        switch (written.getFirst().reply()) {
            case Mutation.Reply.NotPerformed _ -> history.conflicts++;
            case Mutation.Reply.Failed(Mutation.Failure failure) ->
                throw failure == Mutation.Failure.NOT_UPGRADED
                        ? HomeException.notUpgraded()
                        : new HomeException(Routing.Reason.BROKEN, Drafts.TOO_LARGE.text());
            default -> answer(run, written.stream().collect(Collectors.toMap(WriteResult::key, result -> result)));
        }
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

    /** The customer's home may be down while the keys' is not, which must not fail the round's other updates. */
    private CompletableFuture<Optional<ItemVersion>> readSibling() {
        Key sibling = Key.of(new ItemId(keys.getFirst().item().customerId(), ItemId.WHOLE_CUSTOMER));
        return writes.homes()
                .read(List.of(sibling))
                .get(0)
                .handle((copy, failure) -> failure == null ? Optional.of(copy.itemVersion()) : Optional.empty());
    }

    private void answer(SnapshotReads.Run<List<Tentative>> run, Map<Key, WriteResult> written) {
        for (Tentative one : run.result()) {
            List<Updates.Access> accesses = new ArrayList<>();
            for (int i = 0; i < run.reads().size(); i++) {
                ReadResult read = run.reads().get(i);
                Key key = read.copy().key();
                if (i < keys.size() || one.used().contains(key)) {
                    accesses.add(new Updates.Access(
                            read,
                            Optional.ofNullable(written.get(key))
                                    .filter(_ -> one.changed().contains(key))));
                }
            }
            one.update().result().complete(new Updates.Done(one.reply(), accesses));
        }
    }
}
