package io.foreshard.stack.chaos;

import io.foreshard.servers.Programs;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.chaos.Violation.Kind;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs the shipped commands during the faults, and collects what the checks of their outcomes find. A fault may spoil any step, so a step is repeated,
 * as the manual asks of an operator. It counts as stuck only if it still fails long after the last fault. Thread-safe.
 */
final class Operator implements AutoCloseable {

    /** This is longer than any deadline and any backoff. */
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    private final LocalStack stack;
    private final Consumer<String> log;
    private final History history;
    private final Map<String, Violation> violations = new ConcurrentHashMap<>();
    private volatile OptionalLong deadlineNanos = OptionalLong.empty();

    Operator(LocalStack stack, Consumer<String> log) throws IOException {
        this.stack = stack;
        this.log = log;
        // The check of the clients' history would take an erased write for a lost one.
        this.history = new History(stack.runFolder().resolve("operator-history.jsonl"));
    }

    /** Returns one connection per region, which the caller closes. */
    List<SidecarConnection> connect(String client, boolean strict) {
        return stack.configuration().regions().stream()
                .map(region -> new SidecarConnection(client + "-" + region, stack.sidecarPort(region), strict, history))
                .toList();
    }

    /** Runs {@code foreshard WORDS} until it exits with 0, and returns false if it is stuck. */
    boolean run(String... words) throws InterruptedException {
        String command = "foreshard " + String.join(" ", words);
        return repeat(command, "it does not succeed; the log has its output", () -> {
            Programs.Result result = once(words);
            List<String> lines = result.output().lines().toList();
            String end = String.join(" ", lines.subList(Math.max(0, lines.size() - 2), lines.size()));
            log.accept(command + (result.exitCode() == 0 ? ": done" : ": exit code " + result.exitCode() + ", " + end));
            return result.exitCode() == 0;
        });
    }

    Programs.Result once(String... words) {
        return stack.installed().foreshard(stack.configurationFile(), words);
    }

    /** Runs {@code foreshard reconcile}, which must find no fault where no store has lost anything. Returns whether it could look at every customer. */
    boolean requireNoAlarm() {
        String report = once("reconcile").output();
        report.lines()
                .filter(line -> line.matches(
                        "(TWO_HOMES|NO_HOME|LOST|ERASED|MISSING_RECORD|INTERRUPTED|Partition|etcd is older) .*"))
                .forEach(line -> note(Kind.DOUBLE_OWNER, "reconcile", line));
        return report.contains("Each has one home.");
    }

    /** Repeats a step until it succeeds, and returns false if it is stuck. */
    boolean repeat(String key, String storyIfStuck, BooleanSupplier step) throws InterruptedException {
        while (!step.getAsBoolean()) {
            if (deadlineNanos.stream().anyMatch(deadline -> System.nanoTime() - deadline > 0)) {
                note(Kind.STUCK, key, storyIfStuck);
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_PAUSE.toMillis());
        }
        return true;
    }

    /** Gives all steps {@link #TIMEOUT} from now on. No fault may be under way. */
    void startDeadline() {
        deadlineNanos = OptionalLong.of(System.nanoTime() + TIMEOUT.toNanos());
    }

    void endDeadline() {
        deadlineNanos = OptionalLong.empty();
    }

    void note(Kind kind, String key, String story) {
        if (violations.putIfAbsent(kind + " " + key, new Violation(kind, key, story)) == null) {
            log.accept("violation: " + kind.label() + " " + key + ": " + story);
        }
    }

    List<Violation> violations() {
        return List.copyOf(violations.values());
    }

    @Override
    public void close() {
        history.close();
    }
}
