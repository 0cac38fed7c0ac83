package io.foreshard.partitions.calls;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.Durability;
import io.foreshard.partitions.PartitionOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Sends clients' writes with what this process knows of a store: its default rule, and its clock for the writes' deadline. A store does not judge a write
 * for which that is outdated, and says so. Such a write has certainly not happened, so it is sent once more with fresh knowledge. Nothing else is repeated
 * here. A store that lacks {@link Durability} gets no write. Thread-safe; calls block.
 *
 * @param readClock asks the store for its time
 */
public record WriteSender(PartitionOptions options, KnownRule rule, Runnable readClock, Call call) {

    /** One round trip to the store. */
    @FunctionalInterface
    public interface Call {
        /** Returns an outcome for each write, which is empty if the store has not judged it. */
        List<Optional<WriteOutcome>> send(DefaultRule rule, List<Write> writes);
    }

    /** @throws StoreException if the write has failed */
    public WriteOutcome sendOne(Write write) {
        WriteOutcome outcome = send(List.of(write)).get(0);
        if (outcome instanceof WriteOutcome.Failed failed) {
            throw failed.failure();
        }
        return outcome;
    }

    /** @throws StoreException if the first round trip has failed, which concerns all writes */
    public List<WriteOutcome> send(List<Write> writes) {
        List<Optional<WriteOutcome>> first = send(rule.get(), writes);
        List<Write> unjudged = IntStream.range(0, writes.size())
                .filter(i -> first.get(i).isEmpty())
                .mapToObj(writes::get)
                .toList();
        Iterator<WriteOutcome> second = sendAgain(unjudged).iterator();
        List<WriteOutcome> outcomes = new ArrayList<>(writes.size());
        first.forEach(outcome -> outcomes.add(outcome.orElseGet(second::next)));
        return outcomes;
    }

    /** A store skips a write that follows one which it has not accepted, so its answer to that write means nothing. */
    private List<Optional<WriteOutcome>> send(DefaultRule known, List<Write> writes) {
        List<Optional<WriteOutcome>> outcomes = new ArrayList<>(sendIfDurable(known, writes));
        for (int i = 1; i < writes.size(); i++) {
            if (writes.get(i).follows() && !isAccepted(outcomes.get(i - 1))) {
                if (isAccepted(outcomes.get(i))) {
                    throw new IllegalStateException("a write has overtaken the one that it follows");
                }
                outcomes.set(i, outcomes.get(i - 1).map(WriteSender::behind));
            }
        }
        return outcomes;
    }

    /** A call that has failed without an answer may have done all of its writes. */
    private static WriteOutcome behind(WriteOutcome before) {
        return before instanceof WriteOutcome.Failed failed
                        && failed.failure().code().mayHaveHappened()
                ? before
                : WriteOutcome.notTried();
    }

    private static boolean isAccepted(Optional<WriteOutcome> outcome) {
        return outcome.orElse(null) instanceof WriteOutcome.Accepted;
    }

    private List<Optional<WriteOutcome>> sendIfDurable(DefaultRule known, List<Write> writes) {
        return Durability.refusalOf(options)
                .map(failure -> writes.stream()
                        .map(write -> Optional.of(refused(write, failure)))
                        .toList())
                .orElseGet(() -> call.send(known, writes));
    }

    /** A customer who may be new is offered another home first. If it has data here after all, its write comes again, and fails then. */
    private static WriteOutcome refused(Write write, StoreException failure) {
        return write.onlyIfKnown()
                ? new WriteOutcome.Refused(new Refusal.UnknownCustomer())
                : new WriteOutcome.Failed(failure);
    }

    private static StoreException notJudged() {
        return new StoreException(
                StoreException.Code.OVERLOADED,
                "the write has come too late, or the partition is changing its default rule",
                null);
    }

    /** A failure concerns only these writes, because the others of their batch may have been applied. */
    private List<WriteOutcome> sendAgain(List<Write> writes) {
        if (writes.isEmpty()) {
            return List.of();
        }
        try {
            readClock.run();
            return send(rule.read(), writes).stream()
                    .map(outcome -> outcome.orElseGet(() -> new WriteOutcome.Failed(notJudged())))
                    .toList();
        } catch (StoreException e) {
            return Collections.nCopies(writes.size(), new WriteOutcome.Failed(e));
        }
    }
}
