package io.foreshard.sidecar.server;

import io.foreshard.core.access.Routing;
import io.foreshard.core.store.Mutation;
import io.foreshard.runtime.Callbacks;
import io.foreshard.schemas.codec.CopyHeader;
import io.foreshard.sidecar.access.Drafts;
import io.foreshard.sidecar.access.LargeCollections;
import io.foreshard.sidecar.access.Lookup;
import io.foreshard.sidecar.access.ReadPath;
import io.foreshard.sidecar.access.SnapshotReads;
import io.foreshard.sidecar.access.Updates;
import io.foreshard.sidecar.access.WritePath;
import io.foreshard.sidecar.command.GetAmongWrites;
import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.command.Replies;
import io.foreshard.sidecar.command.WriteReply;
import io.foreshard.sidecar.items.CrowdedCustomers;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.resp.ReplySize;
import io.foreshard.sidecar.routing.Delivery;
import io.foreshard.sidecar.routing.HomeException;
import io.foreshard.sidecar.routing.WriteSequence;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Carries plans out, and logs every item accessed. Thread-safe; nothing blocks. */
public final class CommandRunner {

    /** A larger copy is logged immediately, so that it does not stay in memory until its reply is written. */
    private static final int MAX_HIT_BYTES = 4 << 10;

    private static final long MAX_RUN_BYTES = 1 << 20;

    private final ReadPath reads;
    private final WritePath writes;
    private final Updates updates;
    private final SnapshotReads snapshots;
    private final LargeCollections large;
    private final RequestLog log;
    private final InstantSource clock;
    private final long maxReplyBytes;
    private final CrowdedCustomers crowded = new CrowdedCustomers();

    public CommandRunner(ReadPath reads, WritePath writes, Updates updates, RequestLog log, long maxReplyBytes) {
        this.updates = updates;
        this.snapshots = new SnapshotReads(reads, writes);
        this.large = new LargeCollections(reads);
        this.reads = reads;
        this.writes = writes;
        this.log = log;
        this.clock = writes.clock();
        this.maxReplyBytes = maxReplyBytes;
    }

    /** Gets a reply; called once, on any thread. */
    @FunctionalInterface
    interface Receiver {

        /** @param hit the copy in a cache that is the whole answer, if it is one: the receiver logs it */
        void reply(Reply reply, @Nullable ReadResult hit);
    }

    /** Returns a sequence for the plain writes that one connection starts together. */
    WriteSequence newSequence() {
        return writes.newSequence();
    }

    /**
     * @param pending with any plan but an answer, which needs no work
     * @param sequence which the caller starts afterwards
     */
    void run(PendingCommand pending, WriteSequence sequence, Receiver receiver) {
        if (pending.inheritedRefusal != null) {
            receiver.reply(pending.inheritedRefusal, null);
        } else if (pending.doubts.isEmpty()) {
            carryOut(pending, sequence, receiver);
        } else {
            runAfterCancelling(pending, receiver);
        }
    }

    private void runAfterCancelling(PendingCommand pending, Receiver receiver) {
        Callbacks.whenDone(writes.homes().cancel(pending.doubts, pending.deadline), (done, failure) -> {
            if (failure == null) {
                WriteSequence own = newSequence();
                carryOut(pending, own, receiver);
                own.start(/* alone= */ true);
            } else {
                receiver.reply(Replies.failed(HomeException.behindUnknown(pending.keys.get(0))), null);
            }
        });
    }

    /** Lets older copies answer a read whose deadline has passed, where a key rule allows that. */
    void stopWaiting(PendingCommand pending) {
        pending.lookups.forEach(reads::stopWaiting);
        pending.lookups = List.of();
    }

    /** Returns the reply for a command that has none in time. Unless that is UNKNOWN, none of its writes will ever take effect. */
    Reply giveUp(PendingCommand pending) {
        pending.deadline.close();
        List<Key> written = pending.deadline.deliveries().stream()
                .filter(Delivery::mayHaveHappened)
                .map(Delivery::key)
                .toList();
        written.forEach(writes::discard);
        if (!written.isEmpty()) {
            String why = "it has not been confirmed within sidecar.requestTimeout";
            return Replies.failed(HomeException.of(written.get(0), Routing.Reason.UNKNOWN, why));
        }
        return Replies.failed(
                pending.doubts.stream().anyMatch(Delivery::mayStillArrive)
                        ? HomeException.behindUnknown(pending.keys.get(0))
                        : HomeException.late());
    }

    private void carryOut(PendingCommand pending, WriteSequence sequence, Receiver receiver) {
        if (pending.plan instanceof Plan.Read read) {
            read(read, pending, receiver);
        } else if (pending.plan instanceof Plan.Write write) {
            write(write, sequence, pending, receiver);
        } else if (pending.plan instanceof Plan.Update update) {
            answer(new LoggedItems(sequence, pending).update(update.keys(), update.work()), pending, receiver);
        } else if (pending.plan instanceof Plan.Steps steps) {
            answer(
                    steps.run().apply(new LoggedItems(sequence, pending)).thenApply(PipelineRetryRule::ofBatch),
                    pending,
                    receiver);
        } else if (pending.plan instanceof Plan.Computation computation) {
            answer(updates.compute(computation.work(), pending.deadline), pending, receiver);
        } else if (pending.plan instanceof Plan.Inquiry inquiry) {
            answer(inquiry.answer().get(), pending, receiver);
        }
    }

    /** Carries out a {@link KeyRun}. The result never fails. It has a reply for each command, or none if nothing was done and they have to run one by one. */
    CompletableFuture<List<Reply>> run(List<PendingCommand> run) {
        return (run.get(0).plan instanceof Plan.Read ? readOnce(run) : updateOnce(run))
                .exceptionally(failure -> afterFailure(run, failed(run.get(0), failure)));
    }

    /** A bounded read behind a write that has found its key moving gets a turn of its own, since a copy may answer it. The write stays refused. */
    private static List<Reply> afterFailure(List<PendingCommand> run, Reply.Failure reply) {
        boolean runsOneByOne = reply.kind() == Reply.Failure.Kind.MOVING
                && run.get(0).isWrite()
                && run.stream().anyMatch(PendingCommand::isBoundedRead);
        if (!runsOneByOne) {
            return Collections.nCopies(run.size(), reply);
        }
        run.get(0).inheritedRefusal = reply;
        return List.of();
    }

    private CompletableFuture<List<Reply>> readOnce(List<PendingCommand> run) {
        PendingCommand first = run.get(0);
        boolean hasQueries = run.stream()
                .anyMatch(pending -> ((Plan.Read) pending.plan).answer().readsElements());
        if (hasQueries && isReadInPart(first)) {
            return query(run);
        }
        List<Lookup> found = lookUp(first, run.stream().anyMatch(pending -> ((Plan.Read) pending.plan).needsValues()));
        first.lookups = found;
        return found.get(0)
                .thenApply(served ->
                        repliesOf(run, pending -> replyOf((Plan.Read) pending.plan, List.of(served), pending)));
    }

    /** Returns none if the replies would take too much memory together, which is counted only when each is complete. */
    private static List<Reply> repliesOf(List<PendingCommand> run, Function<PendingCommand, Reply> answer) {
        List<Reply> replies = new ArrayList<>(run.size());
        long bytes = 0;
        for (PendingCommand pending : run) {
            if (bytes > MAX_RUN_BYTES) {
                replies.clear();
                break;
            }
            Reply reply = answer.apply(pending);
            boolean isOwn = reply instanceof Reply.Aggregate
                    || ((Plan.Read) pending.plan).answer().readsElements();
            bytes += isOwn && !replies.isEmpty() && !ReplySize.shareTheirValue(replies.getLast(), reply)
                    ? ReplySize.onHeap(reply)
                    : 0;
            replies.add(reply);
        }
        return replies;
    }

    private boolean isReadInPart(PendingCommand pending) {
        return pending.strict || pending.keys.stream().anyMatch(key -> large.isReadInPart(key, clock.millis()));
    }

    /** Answers reads of the same keys at their home, from the elements that they need. */
    private CompletableFuture<List<Reply>> query(List<PendingCommand> run) {
        PendingCommand first = run.get(0);
        return snapshots
                .query(
                        first.keys,
                        drafts -> repliesOf(run, pending -> pending.plan.runOn(drafts)),
                        first.isDemand,
                        first.deadline)
                .thenApply(done -> {
                    for (ReadResult read : done.reads()) {
                        run.subList(0, done.result().size()).forEach(pending -> logRead(read, pending));
                        if (!first.strict) {
                            large.note(read.copy());
                        }
                    }
                    return done.result();
                });
    }

    private CompletableFuture<List<Reply>> updateOnce(List<PendingCommand> run) {
        Key key = run.get(0).keys.get(0);
        List<Updates.Work> works = run.stream()
                .map(pending -> new Updates.Work(pending.plan::runOn, pending.deadline))
                .toList();
        boolean hasScripts = run.stream().anyMatch(pending -> pending.plan instanceof Plan.Update);
        boolean hasPlainWrites = run.stream().anyMatch(pending -> pending.plan instanceof Plan.Write);
        return (hasPlainWrites
                        ? updates.tryOnce(key, works, hasScripts)
                        : CompletableFuture.completedFuture(updates.updateAll(List.of(key), works)))
                .thenCompose(results -> {
                    List<CompletableFuture<Reply>> replies = IntStream.range(0, results.size())
                            .mapToObj(i -> results.get(i)
                                    .thenApply(done -> logged(done, run.get(i)))
                                    .exceptionally(failure -> failed(run.get(i), failure)))
                            .toList();
                    return all(replies)
                            .thenApply(ended -> replies.stream()
                                    .map(CompletableFuture::join)
                                    .toList());
                });
    }

    private static void answer(CompletableFuture<Reply> result, PendingCommand pending, Receiver receiver) {
        Callbacks.whenDone(
                result, (reply, failure) -> receiver.reply(failure == null ? reply : failed(pending, failure), null));
    }

    private static Reply.Failure failed(PendingCommand pending, Throwable failure) {
        return pending.isWrite() ? Replies.failedWrite(failure) : Replies.failed(failure);
    }

    /** The operations of one command. */
    private final class LoggedItems implements Plan.Items {

        private final WriteSequence sequence;
        private final PendingCommand pending;

        LoggedItems(WriteSequence sequence, PendingCommand pending) {
            this.sequence = sequence;
            this.pending = pending;
        }

        @Override
        public CompletableFuture<ItemCopy> read(Key key) {
            return lookUp(List.of(key), true, pending).get(0).thenApply(served -> {
                logRead(served, pending);
                return served.copy();
            });
        }

        @Override
        public CompletableFuture<WriteResult> write(Key key, Mutation mutation) {
            return writes.write(List.of(new WritePath.Change(key, mutation)), sequence, List.of(pending.deadline))
                    .get(0)
                    .thenApply(written -> {
                        log(sizeOf(mutation), written, pending);
                        return written;
                    });
        }

        @Override
        public CompletableFuture<Reply> update(List<Key> keys, Function<Drafts, Reply> work) {
            return updates.update(keys, new Updates.Work(work, pending.deadline))
                    .thenApply(done -> logged(done, pending));
        }
    }

    private void read(Plan.Read plan, PendingCommand pending, Receiver receiver) {
        if (plan.answer().readsElements() && isReadInPart(pending)) {
            answer(query(List.of(pending)).thenApply(List::getFirst), pending, receiver);
        } else if (pending.strict && pending.keys.size() > 1 && Plan.canBeAtomic(pending.keys)) {
            answer(
                    snapshots
                            .read(() -> lookUp(pending, plan.needsValues()), pending.deadline::isOver)
                            .thenApply(found -> replyOf(plan, found, pending)),
                    pending,
                    receiver);
        } else {
            readEach(plan, pending, receiver);
        }
    }

    private void readEach(Plan.Read plan, PendingCommand pending, Receiver receiver) {
        List<Lookup> results = lookUp(pending, plan.needsValues());
        pending.lookups = results;
        Callbacks.whenDone(all(results), (done, failure) -> {
            if (failure != null) {
                receiver.reply(Replies.failed(failure), null);
                return;
            }
            ReadResult first = results.get(0).join();
            if (results.size() == 1
                    && first.tier().isCache()
                    && pending.isDemand
                    && first.copy().valueWeight() <= MAX_HIT_BYTES) {
                receiver.reply(plan.answer().of(List.of(first.copy()), clock.millis()), first);
            } else {
                receiver.reply(replyOf(plan, results.stream().map(Lookup::join).toList(), pending), null);
            }
        });
    }

    private static boolean holdsValues(Reply reply) {
        return !(reply instanceof Reply.Amount || reply instanceof Reply.Simple || reply instanceof Reply.Failure);
    }

    private Reply replyOf(Plan.Read plan, List<ReadResult> results, PendingCommand pending) {
        List<ItemCopy> copies = new ArrayList<>(results.size());
        long bytes = 0;
        for (ReadResult served : results) {
            if (plan.answer().readsElements()) {
                large.note(served.copy());
            }
            logRead(served, pending);
            copies.add(served.copy());
            bytes += served.copy().size();
        }
        Reply reply = plan.answer().of(copies, clock.millis());
        return copies.size() > 1 && bytes > maxReplyBytes && holdsValues(reply)
                ? new Reply.Failure("ERR the reply has more than the " + maxReplyBytes
                        + " bytes of sidecar.limits.outputBuffer; request fewer keys per command")
                : reply;
    }

    private void write(Plan.Write plan, WriteSequence sequence, PendingCommand pending, Receiver receiver) {
        List<CompletableFuture<WriteResult>> results =
                writes.write(plan.changes(), sequence, List.of(pending.deadline));
        Callbacks.whenDone(all(results), (done, failure) -> {
            List<CompletableFuture<Mutation.Reply>> answers = new ArrayList<>(results.size());
            for (int i = 0; i < results.size(); i++) {
                long bytes = sizeOf(plan.changes().get(i).mutation());
                answers.add(results.get(i).thenApply(written -> {
                    if (GetAmongWrites.isOne(plan)) {
                        logGet(written, pending);
                    } else {
                        log(bytes, written, pending);
                    }
                    return written.reply();
                }));
            }
            receiver.reply(WriteReply.of(plan, answers), null);
        });
    }

    private static long sizeOf(Mutation mutation) {
        return mutation instanceof Mutation.Put put ? put.value().size() : 0;
    }

    private Reply logged(Updates.Done done, PendingCommand pending) {
        for (Updates.Access access : done.accesses()) {
            ReadResult read = access.read();
            // A round serves several connections, so its own read counts for none of them.
            if (pending.isDemand) {
                reads.demanded(read.copy().key());
            }
            access.written()
                    .ifPresentOrElse(
                            written -> log(read.copy().size(), written, pending), () -> logRead(read, pending));
        }
        return done.reply();
    }

    private void log(long bytes, WriteResult written, PendingCommand pending) {
        Tier tier = writes.homes().tierOf(written.home().partition());
        long nanos = System.nanoTime() - pending.startedNanos;
        crowded.note(written);
        if (!pending.isDemand) {
            log.writtenWithoutDemand(written, tier, nanos);
            return;
        }
        log.written(written, tier, bytes, nanos);
        reads.demanded(written.key());
        if (!pending.readMode.isStrict(written.key())) {
            reads.usage().wrote(written);
        }
    }

    private void logGet(WriteResult read, PendingCommand pending) {
        Tier tier = writes.homes().tierOf(read.home().partition());
        if (pending.isDemand) {
            reads.demanded(read.key());
            reads.countStrictRead(tier);
        }
        logRead(new ReadResult(GetAmongWrites.copyOf(read, clock.millis()), tier, CopyHeader.NONE), pending);
    }

    private List<Lookup> lookUp(PendingCommand pending, boolean needsValues) {
        return pending.strict && !needsValues
                ? reads.outline(pending.keys, pending.isDemand)
                : lookUp(pending.keys, pending.strict, pending);
    }

    private List<Lookup> lookUp(List<Key> keys, boolean strict, PendingCommand pending) {
        return pending.isDemand ? reads.read(keys, strict) : reads.peek(keys, strict);
    }

    private void logRead(ReadResult served, PendingCommand pending) {
        if (pending.isDemand) {
            log.read(served, System.nanoTime() - pending.startedNanos);
        } else {
            log.readWithoutDemand(served.tier());
        }
    }

    private static CompletableFuture<?> all(List<? extends CompletableFuture<?>> results) {
        return results.size() == 1
                ? results.get(0)
                : CompletableFuture.allOf(results.toArray(new CompletableFuture<?>[0]));
    }
}
