package io.foreshard.sidecar.server;

import io.foreshard.sidecar.command.Replies;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.routing.HomeException;
import io.foreshard.sidecar.transport.EventLoops;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Answers the commands of one connection that are still in work shortly after their deadline, whatever they are waiting for. Deadlines come in the order of
 * the commands, so one timer serves all. A command that has not started is refused when its turn comes. Belongs to the event loop.
 */
final class DeadlineWatch {

    static final Reply NOT_STARTED = Replies.failed(HomeException.notStarted());

    /** Overdue commands are checked this many times within the grace. */
    private static final int CHECKS = 10;

    private final EventLoop loop;
    private final Pipeline pipeline;
    private final CommandRunner runner;
    private final long graceNanos;
    private final BiConsumer<PendingCommand, Reply> complete;
    private boolean isScheduled;
    private boolean isWakeUpScheduled;

    DeadlineWatch(
            EventLoop loop,
            Pipeline pipeline,
            CommandRunner runner,
            long graceNanos,
            BiConsumer<PendingCommand, Reply> complete) {
        this.loop = loop;
        this.pipeline = pipeline;
        this.runner = runner;
        this.graceNanos = graceNanos;
        this.complete = complete;
    }

    /** Returns whether a command must be refused instead of started. A read may use the grace, since it sends no write. */
    boolean isTooLate(PendingCommand pending) {
        return pending.deadline.leftNanos(System.nanoTime()) <= (pending.isWrite() ? 0 : -graceNanos);
    }

    /** Makes sure that a check is coming for the commands in work. */
    void watch() {
        if (!isScheduled) {
            pipeline.inWork().findFirst().ifPresent(oldest -> {
                isScheduled = true;
                long delay = Math.max(oldest.deadline.leftNanos(System.nanoTime()), graceNanos / CHECKS);
                EventLoops.schedule(loop, this::check, delay, TimeUnit.NANOSECONDS);
            });
        }
    }

    /** Makes sure that a command which waits outside the pipeline is offered again by its deadline. */
    void watchWaiting(PendingCommand waiting, Runnable offer) {
        if (!isWakeUpScheduled) {
            isWakeUpScheduled = true;
            Runnable wakeUp = () -> {
                isWakeUpScheduled = false;
                offer.run();
            };
            EventLoops.schedule(loop, wakeUp, waiting.deadline.leftNanos(System.nanoTime()), TimeUnit.NANOSECONDS);
        }
    }

    private void check() {
        long now = System.nanoTime();
        List<PendingCommand> overdue = pipeline.inWork()
                .takeWhile(pending -> pending.deadline.leftNanos(now) <= 0)
                .toList();
        try {
            overdue.forEach(pending -> check(pending, -pending.deadline.leftNanos(now)));
        } finally {
            isScheduled = false;
        }
        watch();
    }

    /** The router knows better why a command has failed, so it gets a moment to report that. */
    private void check(PendingCommand pending, long overdueNanos) {
        if (pending.stage != PendingCommand.Stage.STARTED || pending.reply != null) {
            return;
        }
        if (overdueNanos >= graceNanos) {
            complete.accept(pending, runner.giveUp(pending));
        } else if (overdueNanos >= graceNanos / 4) {
            runner.stopWaiting(pending);
        }
    }
}
