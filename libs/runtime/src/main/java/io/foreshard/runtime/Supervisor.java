package io.foreshard.runtime;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Runs the background work of a process as named tasks, and reports their health and metrics. Each task has its own thread, so a server that hangs delays no
 * other task. A round that throws an exception is repeated after a backoff. An {@link Error} ends the task and reaches the handler of uncaught errors. Thread-safe.
 */
public final class Supervisor {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Resources resources;
    private final Ticker ticker;
    private final List<Class<? extends RuntimeException>> outages;
    private final Map<String, RunningTask> tasks = new ConcurrentSkipListMap<>();
    private final List<RunningTask> elected = new CopyOnWriteArrayList<>();

    /**
     * @param resources stops each task before it closes what was opened before that task
     * @param outages the exceptions of unavailable servers, which are logged once per outage; any other is a defect, and is logged with its stack trace
     */
    public Supervisor(Resources resources, Ticker ticker, List<Class<? extends RuntimeException>> outages) {
        this.resources = resources;
        this.ticker = ticker;
        this.outages = List.copyOf(outages);
    }

    /** Returns the clock by which tasks decide what is due. */
    public Ticker ticker() {
        return ticker;
    }

    /** Repeats a task. A process that stops waits for its elected tasks only, because those should end before another process takes them over. */
    public RunningTask start(Task task) {
        Rounds rounds = new Rounds(task, ticker, this::isOutage);
        RunningTask running = new RunningTask(task.name, rounds, task.delay);
        if (task.election == null) {
            return launch(running, Duration.ZERO);
        }
        elected.add(running);
        return launch(running, TIMEOUT);
    }

    /** Returns whether a task hangs that only the leader runs, so that another process should lead. */
    public boolean hasHangingElectedTask() {
        return elected.stream().anyMatch(task -> task.state() == TaskState.HANGING);
    }

    /** Runs a loop that handles outages itself, such as that of a Kafka consumer. It reports to {@link CurrentTask}, and must not end until it is interrupted. */
    public RunningTask startLoop(String name, Runnable loop) {
        return launch(new RunningTask(name, loop::run, null, false, ticker), TIMEOUT);
    }

    /** Runs a loop that handles outages itself, and that must not end until {@code stop} is called. */
    public RunningTask startLoop(String name, Runnable loop, Runnable stop) {
        return launch(new RunningTask(name, loop::run, stop, false, ticker), TIMEOUT);
    }

    /** Runs work that has to complete once, such as a start. The task is dead if it throws. */
    public RunningTask startOnce(String name, Task.Round work) {
        return launch(new RunningTask(name, work, null, true, ticker), TIMEOUT);
    }

    private RunningTask launch(RunningTask task, Duration timeout) {
        if (tasks.putIfAbsent(task.name(), task) != null) {
            throw new IllegalArgumentException("there is already a task named " + task.name());
        }
        task.start();
        resources.add(() -> task.close(timeout));
        return task;
    }

    private boolean isOutage(RuntimeException failure) {
        return outages.stream().anyMatch(type -> type.isInstance(failure));
    }

    /** Only a dead task is a fault. One that fails or hangs is a doubt, because a restart does not bring back the server that it waits for. */
    public ProbeResult health() {
        return judge(List.copyOf(tasks.values()));
    }

    /**
     * Returns the health without the tasks that do a part of their work. What they leave undone, such as a user whose password file was deleted, can last
     * for days and is the same in all processes. A load balancer that asks {@code /ready?strict} would remove them all, although they serve as before.
     */
    public ProbeResult readiness() {
        return judge(tasks.values().stream()
                .filter(task -> task.hasEnded() || task.isStalled())
                .toList());
    }

    private static ProbeResult judge(List<RunningTask> tasks) {
        ProbeResult health = ProbeResult.FINE;
        for (RunningTask task : tasks) {
            TaskState state = task.state();
            health = health.require(state != TaskState.DEAD, "task " + task.name() + " has ended unexpectedly")
                    .expect(state != TaskState.FAILING, "task " + task.name() + ": " + task.consequence())
                    .expect(state != TaskState.HANGING, "task " + task.name() + " hangs: " + task.consequence());
        }
        return health;
    }

    /** Returns the metrics of all tasks in the text format of Prometheus. */
    public String metrics() {
        StringBuilder states = new StringBuilder("""
                # HELP foreshard_task_state 1 for the state that a background task is in
                # TYPE foreshard_task_state gauge
                """);
        StringBuilder failures = new StringBuilder("""
                # HELP foreshard_task_failures_total Rounds of a background task that have failed
                # TYPE foreshard_task_failures_total counter
                """);
        StringBuilder ages = new StringBuilder("""
                # HELP foreshard_task_progress_age_seconds Time since a background task has last completed a round or a step of one
                # TYPE foreshard_task_progress_age_seconds gauge
                """);
        tasks.forEach((name, task) -> {
            String label = "task=\"" + name + "\"";
            String state = task.state().name().toLowerCase(Locale.ROOT);
            states.append("foreshard_task_state{state=\"" + state + "\"," + label + "} 1\n");
            failures.append("foreshard_task_failures_total{" + label + "} " + task.failures() + "\n");
            ages.append("foreshard_task_progress_age_seconds{" + label + "} "
                    + task.sinceProgress().toSeconds() + "\n");
        });
        return states.append(failures)
                .append(ages)
                .append(UncaughtErrors.metric())
                .toString();
    }
}
