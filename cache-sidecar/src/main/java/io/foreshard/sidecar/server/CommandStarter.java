package io.foreshard.sidecar.server;

import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.routing.AnswerBatch;
import io.foreshard.sidecar.routing.WriteSequence;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadEventLoop;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Hands the commands of one connection whose turn has come to {@link CommandRunner}, and brings their replies back. Belongs to the event loop. */
final class CommandStarter {

    /** Gets the reply of a command, on the event loop. */
    @FunctionalInterface
    interface Completion {
        /** @param hit see {@link PendingCommand#hit} */
        void complete(PendingCommand pending, Reply reply, @Nullable ReadResult hit);
    }

    private final Channel channel;
    private final Pipeline pipeline;
    private final CommandRunner runner;
    private final DeadlineWatch deadlines;
    private final Completion completion;
    private boolean isStarting;

    CommandStarter(
            Channel channel, Pipeline pipeline, CommandRunner runner, DeadlineWatch deadlines, Completion completion) {
        this.channel = channel;
        this.pipeline = pipeline;
        this.runner = runner;
        this.deadlines = deadlines;
        this.completion = completion;
    }

    /** A command that is done immediately may let others start: they come next in this loop, not within it. */
    void startReady() {
        if (isStarting) {
            return;
        }
        isStarting = true;
        try {
            while (pipeline.hasReady()) {
                startRound();
                deadlines.watch();
            }
        } finally {
            isStarting = false;
        }
    }

    /** The plain writes of a round are sent only at its end, so that they can share batches. */
    private void startRound() {
        WriteSequence writes = runner.newSequence();
        for (List<PendingCommand> run = pipeline.pollReady(); !run.isEmpty(); run = pipeline.pollReady()) {
            if (run.size() == 1) {
                carryOut(run.get(0), writes);
            } else {
                carryOut(run);
            }
        }
        writes.start(!pipeline.hasSeveralWrites());
    }

    private void carryOut(PendingCommand pending, WriteSequence writes) {
        if (pending.inheritedRefusal == null && deadlines.isTooLate(pending)) {
            completion.complete(pending, DeadlineWatch.NOT_STARTED, null);
            return;
        }
        runner.run(pending, writes, (reply, hit) -> {
            EventLoop loop = channel.eventLoop();
            Runnable complete = () -> completion.complete(pending, reply, hit);
            if (loop.inEventLoop()) {
                complete.run();
            } else if (loop instanceof SingleThreadEventLoop queue && AnswerBatch.wakesLater(loop)) {
                queue.lazyExecute(complete);
            } else {
                loop.execute(complete);
            }
        });
    }

    private void carryOut(List<PendingCommand> run) {
        var _ = runner.run(run)
                .thenAcceptAsync(replies -> complete(run, replies), channel.eventLoop())
                .exceptionally(failure -> {
                    channel.pipeline().fireExceptionCaught(failure);
                    return null;
                });
    }

    private void complete(List<PendingCommand> run, List<Reply> replies) {
        if (replies.isEmpty()) {
            pipeline.separate(run);
            startReady();
        }
        for (int i = 0; i < replies.size(); i++) {
            completion.complete(run.get(i), replies.get(i), null);
        }
    }
}
