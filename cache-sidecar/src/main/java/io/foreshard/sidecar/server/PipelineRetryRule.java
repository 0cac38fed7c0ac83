package io.foreshard.sidecar.server;

import io.foreshard.sidecar.resp.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Keeps clients from repeating a pipeline of which a write was done. A Redis that answers {@code TRYAGAIN} to the first command refuses the others too, so
 * go-redis then sends all of them again. The sidecar refuses single keys. It therefore gives that code to a first command only if nothing behind it can have
 * had an effect, and otherwise {@code UNAVAILABLE}, which promises the same and which no client repeats.
 */
final class PipelineRetryRule {

    /** The protocol does not mark the end of a pipeline, so a refusal waits this long for the rest of it. */
    static final Duration GRACE = Duration.ofMillis(50);

    private static final String REPEATED_CODE = "TRYAGAIN";
    private static final String FINAL_CODE = "UNAVAILABLE";

    private PipelineRetryRule() {}

    /** Returns whether the reply of this command can make a client repeat the commands behind it. */
    static boolean invitesRetry(PendingCommand pending) {
        return pending.opensPipeline
                && pending.isNotDone()
                && pending.reply instanceof Reply.Failure failure
                && failure.code().equals(REPEATED_CODE);
    }

    /** Returns the reply of a batch. go-redis repeats a whole transaction whose first result has the code, although the other keys have been written. */
    static Reply ofBatch(Reply reply) {
        if (!(reply instanceof Reply.Array batch)
                || batch.elements().isEmpty()
                || !(batch.elements().get(0) instanceof Reply.Failure first)
                || !first.code().equals(REPEATED_CODE)) {
            return reply;
        }
        List<Reply> results = new ArrayList<>(batch.elements());
        results.set(0, first.withCode(FINAL_CODE));
        return new Reply.Array(results);
    }

    /**
     * Gives the first command's refusal its final code, unless that depends on writes that are still in work. Only those that came with it are waited for,
     * because a connection that many threads share may never run out of writes.
     *
     * @param all the commands that the client has no reply to, including the first
     * @param hasUnseen whether the client may have sent further commands
     * @return whether the reply may be sent
     */
    static boolean decide(PendingCommand first, Collection<PendingCommand> all, boolean hasUnseen) {
        boolean mayHaveWritten = hasUnseen;
        boolean isOpen = false;
        for (PendingCommand pending : all) {
            if (pending.isWrite() && !pending.isNotDone()) {
                boolean isAwaited =
                        pending.reply == null && pending.startedNanos - first.startedNanos < GRACE.toNanos();
                isOpen |= isAwaited;
                mayHaveWritten |= !isAwaited;
            }
        }
        if (mayHaveWritten && first.reply instanceof Reply.Failure failure) {
            first.reply = failure.withCode(FINAL_CODE);
        }
        return mayHaveWritten || !isOpen;
    }
}
