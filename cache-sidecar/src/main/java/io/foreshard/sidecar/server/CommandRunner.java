package io.foreshard.sidecar.server;

import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.items.CrowdedCustomers;
import io.foreshard.sidecar.items.HomeException;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.ReadPath;
import io.foreshard.sidecar.items.Served;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.sidecar.items.WritePath;
import io.foreshard.sidecar.items.WriteSequence;
import io.foreshard.sidecar.items.Written;
import io.foreshard.sidecar.resp.Reply;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries plans out, and logs every item accessed. Thread-safe; nothing blocks. */
public final class CommandRunner {

    private static final Logger LOG = LoggerFactory.getLogger(CommandRunner.class);

    private final ReadPath reads;
    private final WritePath writes;
    private final RequestLog log;
    private final InstantSource clock;
    private final long maxReplyBytes;
    private final CrowdedCustomers crowded = new CrowdedCustomers();

    public CommandRunner(ReadPath reads, WritePath writes, RequestLog log, InstantSource clock, long maxReplyBytes) {
        this.reads = reads;
        this.writes = writes;
        this.log = log;
        this.clock = clock;
        this.maxReplyBytes = maxReplyBytes;
    }

    /** Gets a reply; called once, on any thread. */
    @FunctionalInterface
    interface Receiver {

        /** @param hit the copy in a cache that is the whole answer, if it is one: the receiver logs it */
        void reply(Reply reply, @Nullable Served hit);
    }

    /** For the writes of one connection. */
    WriteSequence newSequence() {
        return writes.newSequence();
    }

    /**
     * @param slot with any plan but an answer, which needs no work
     * @param sequence of the connection
     */
    void run(Slot slot, WriteSequence sequence, Receiver receiver) {
        if (slot.plan instanceof Plan.Read read) {
            read(read, slot.strict, slot.startedNanos, receiver);
        } else if (slot.plan instanceof Plan.Write write) {
            write(write, sequence, slot.startedNanos, receiver);
        } else if (slot.plan instanceof Plan.Inquiry inquiry) {
            var unused = inquiry.answer()
                    .get()
                    .whenComplete((reply, failure) -> receiver.reply(failure == null ? reply : failed(failure), null));
        }
    }

    private void read(Plan.Read plan, boolean strict, long startedNanos, Receiver receiver) {
        List<? extends CompletableFuture<Served>> results = reads.read(plan.keys(), strict);
        var unused = all(results).whenComplete((done, failure) -> {
            if (failure != null) {
                receiver.reply(failed(failure), null);
                return;
            }
            Served first = results.get(0).join();
            if (results.size() == 1 && first.tier().isCache()) {
                receiver.reply(plan.answer().of(List.of(first.copy()), clock.millis()), first);
            } else {
                receiver.reply(replyOf(plan, results, System.nanoTime() - startedNanos), null);
            }
        });
    }

    private Reply replyOf(Plan.Read plan, List<? extends CompletableFuture<Served>> results, long nanos) {
        List<ItemCopy> copies = new ArrayList<>(results.size());
        long bytes = 0;
        for (CompletableFuture<Served> result : results) {
            Served served = result.join();
            log.read(served.copy(), served.tier(), nanos);
            copies.add(served.copy());
            bytes += served.copy().size();
        }
        return copies.size() > 1 && bytes > maxReplyBytes
                ? new Reply.Failure("ERR the reply has more than the " + maxReplyBytes
                        + " bytes of sidecar.limits.outputBuffer; request fewer keys per command")
                : plan.answer().of(copies, clock.millis());
    }

    private void write(Plan.Write plan, WriteSequence sequence, long startedNanos, Receiver receiver) {
        List<CompletableFuture<Written>> results = writes.write(plan.changes(), sequence);
        var unused = all(results).whenComplete((done, failure) -> {
            long nanos = System.nanoTime() - startedNanos;
            List<Mutation.Reply> replies = new ArrayList<>(results.size());
            for (int i = 0; i < results.size(); i++) {
                if (!results.get(i).isCompletedExceptionally()) {
                    Written written = results.get(i).join();
                    log(plan.changes().get(i).mutation(), written, nanos);
                    replies.add(written.reply());
                }
            }
            receiver.reply(failure == null ? plan.answer().of(replies) : failed(failure), null);
        });
    }

    private void log(Mutation mutation, Written written, long nanos) {
        long bytes = mutation instanceof Mutation.Put put ? put.value().size() : 0;
        Tier tier = writes.homes().tierOf(written.home().partition());
        log.written(written.key(), tier, bytes, nanos);
        crowded.note(written);
    }

    private static CompletableFuture<?> all(List<? extends CompletableFuture<?>> results) {
        return results.size() == 1
                ? results.get(0)
                : CompletableFuture.allOf(results.toArray(new CompletableFuture<?>[0]));
    }

    private static Reply failed(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof HomeException) {
            return new Reply.Failure(String.valueOf(cause.getMessage()));
        }
        LOG.error("a command failed", cause);
        return new Reply.Failure("ERR internal error; see the sidecar's log");
    }
}
