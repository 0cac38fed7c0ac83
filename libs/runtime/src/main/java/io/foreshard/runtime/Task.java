package io.foreshard.runtime;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Describes work that a {@link Supervisor} repeats. One thread builds it and then passes it to the supervisor.
 *
 * <pre>{@code
 * supervisor.start(Task.every("policy-enforcer", Duration.ofSeconds(1), enforcer::runRound)
 *         .when(policies::areKnown)
 *         .whileLeading(election)
 *         .failureMeans("the placement policies are not enforced at present"));
 * }</pre>
 *
 * <p>A deployment without requests should ask little of its servers, and still react quickly. A task that finds nothing can therefore double its pause up
 * to a limit ({@link #idlingUpTo}), and whatever gives it work brings its interval back. A round that finds nothing counts as progress, so the task stays
 * healthy.
 *
 * <p>A task that looks for something that nothing announces, or that an operator waits for, keeps its pace instead. While nothing changes, most such tasks
 * only read: an election writes to etcd only if there is no leader, and a lease is renewed outside Raft, four times per time to live. Only the stamps, the
 * status of the partitions and the policies in the fences are written again. A task such as {@code clock-watch} or {@code cancellations} asks no server
 * until it finds work in the memory of its process.
 */
public final class Task {

    /** Work has to resume soon after an outage, so the pause after failures grows to this, or stays at a longer interval. */
    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

    static final String DEFAULT_CONSEQUENCE = "its work is not done at present";

    final String name;
    final Duration interval;
    final Round round;
    Duration delay = Duration.ZERO;
    BooleanSupplier precondition = () -> true;

    @Nullable
    Leadership election;

    boolean campaigns;

    Runnable otherwise = () -> {};
    Backoff backoff;
    Duration maxIdlePause;
    String consequence = DEFAULT_CONSEQUENCE;

    /** One round of the work. It may block, and it reports a failure by throwing. A round that may take minutes reports its progress to {@link CurrentTask}. */
    @FunctionalInterface
    public interface Round {
        void run() throws InterruptedException;
    }

    private Task(String name, Duration interval, Round round) {
        this.name = name;
        this.interval = interval;
        this.round = round;
        this.maxIdlePause = interval;
        this.backoff = Backoff.doubling(interval, interval.compareTo(MAX_PAUSE) > 0 ? interval : MAX_PAUSE);
    }

    /**
     * Describes a task whose first round begins immediately.
     *
     * @param name names its thread and labels its metrics
     * @param interval the pause between two rounds
     */
    public static Task every(String name, Duration interval, Round round) {
        return new Task(name, interval, round);
    }

    /** Delays the first round. */
    public Task after(Duration delay) {
        this.delay = delay;
        return this;
    }

    /** Runs rounds only while this holds. Otherwise the process does not campaign and resigns, so that it keeps the task from no process that can do it. */
    public Task when(BooleanSupplier precondition) {
        this.precondition = precondition;
        return this;
    }

    /** Campaigns, and runs rounds only while this process leads. A long round has to check the term itself. */
    public Task electedBy(Leadership election) {
        this.campaigns = true;
        return whileLeading(election);
    }

    /** Runs rounds only while this process leads an election that several tasks share, and for which another task campaigns. */
    public Task whileLeading(Leadership election) {
        this.election = election;
        return this;
    }

    /** Runs this in place of a round while the precondition does not hold or another process leads. */
    public Task otherwise(Runnable otherwise) {
        this.otherwise = otherwise;
        return this;
    }

    /**
     * Lets the task back off while it finds nothing to do. With each further round that calls {@link CurrentTask#reportIdle}, the pause doubles, up to this
     * limit. Any other round brings the interval back, and so does {@link RunningTask#expectWork}. A limit below the interval has no effect.
     */
    public Task idlingUpTo(Duration maxPause) {
        this.maxIdlePause = maxPause;
        return this;
    }

    /** Sets the pauses after failed rounds. */
    public Task backingOff(Backoff backoff) {
        this.backoff = backoff;
        return this;
    }

    /** Sets what the log and the probes report while rounds fail, such as {@code old copies are not deleted at present}. */
    public Task failureMeans(String consequence) {
        this.consequence = consequence;
        return this;
    }
}
