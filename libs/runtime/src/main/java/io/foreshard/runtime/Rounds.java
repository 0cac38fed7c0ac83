package io.foreshard.runtime;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the rounds of one {@link Task}: it checks the precondition, campaigns, runs the work and chooses the pause. One thread runs it, and any may read it. */
final class Rounds {

    private static final Logger LOG = LoggerFactory.getLogger(Rounds.class);

    /** A campaign is a request to etcd, which a task with a short interval must not cause in every round. */
    private static final Duration CAMPAIGN_EVERY = Duration.ofSeconds(1);

    /** A term ends with its lease. The leader still campaigns, so that two do not lead for long after a key was deleted or restored. */
    private static final Duration CONFIRM_EVERY = Duration.ofSeconds(3);

    /** Some rounds last for a whole term. One that still makes progress after this time, which exceeds the timeouts of its calls, has overcome the failure before it. */
    private static final Duration RECOVERED_AFTER = Duration.ofMinutes(1);

    private final Task task;
    private final Ticker ticker;
    private final Predicate<RuntimeException> isOutage;
    private final LimitedLog outages = LimitedLog.oncePerOutage(LOG);
    private final TaskProgress progress;
    private volatile TaskState state = TaskState.WAITING;

    private final AtomicLong idleInARow = new AtomicLong();
    private long failuresInARow;
    private long campaignDueNanos;

    /** This is also true after a campaign without an answer, which may have won. */
    private boolean mayLead;

    Rounds(Task task, Ticker ticker, Predicate<RuntimeException> isOutage) {
        this.task = task;
        this.ticker = ticker;
        this.isOutage = isOutage;
        this.progress = new TaskProgress(ticker, RECOVERED_AFTER);
        this.campaignDueNanos = ticker.nanos();
    }

    TaskState state() {
        return progress.stateOr(state);
    }

    TaskProgress progress() {
        return progress;
    }

    long failures() {
        return progress.failures();
    }

    String consequence() {
        return task.consequence;
    }

    /** Takes one round, and returns the pause before the next. */
    Duration next() throws InterruptedException {
        try {
            CurrentTask.run(progress, () -> state = attempt());
            progress.returned();
            recoverUnlessFailing();
            return pauseAfterSuccess();
        } catch (RuntimeException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException("the task was stopped during a call: " + e);
            }
            fail(e);
            return task.backoff.after(failuresInARow);
        }
    }

    private Duration pauseAfterSuccess() {
        if (!progress.wasIdle() || task.maxIdlePause.compareTo(task.interval) <= 0) {
            idleInARow.set(0);
            return task.interval;
        }
        return Backoff.doubling(task.interval, task.maxIdlePause).after(idleInARow.incrementAndGet());
    }

    /** Brings the interval back, and returns whether the task had backed off beyond it. Any thread may call it. */
    boolean endIdleness() {
        return idleInARow.get() > 0 && idleInARow.getAndSet(0) > 1;
    }

    private TaskState attempt() throws InterruptedException {
        Leadership election = task.election;
        if (!task.precondition.getAsBoolean()) {
            task.otherwise.run();
            if (election != null && mayLead) {
                election.resign();
                mayLead = false;
            }
            return TaskState.WAITING;
        }
        if (election != null && !leads(election)) {
            task.otherwise.run();
            return TaskState.STANDBY;
        }
        state = TaskState.RUNNING;
        task.round.run();
        return TaskState.RUNNING;
    }

    private boolean leads(Leadership election) {
        if (!task.campaigns) {
            return election.term().isPresent();
        }
        long now = ticker.nanos();
        boolean isUnknown = mayLead && election.term().isEmpty();
        if (isUnknown || now - campaignDueNanos >= 0) {
            campaignDueNanos = now + CAMPAIGN_EVERY.toNanos();
            mayLead = true; // stays so if the call fails
            mayLead = election.campaign();
            campaignDueNanos = now + (mayLead ? CONFIRM_EVERY : CAMPAIGN_EVERY).toNanos();
        }
        return mayLead && election.term().isPresent();
    }

    private void recoverUnlessFailing() {
        if (progress.isFailing()) {
            return;
        }
        failuresInARow = 0;
        if (outages.recovered() && state == TaskState.RUNNING) {
            LOG.info("task {} works again", task.name);
        }
    }

    private void fail(RuntimeException failure) {
        recoverUnlessFailing();
        failuresInARow++;
        idleInARow.set(0);
        progress.threw(failure);
        if (isOutage.test(failure)) {
            outages.warn("task {}: {}: {}", task.name, task.consequence, failure.getMessage());
        } else {
            LOG.error("task {}: {}", task.name, task.consequence, failure);
        }
    }
}
