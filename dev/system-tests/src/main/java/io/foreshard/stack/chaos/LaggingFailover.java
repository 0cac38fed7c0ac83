package io.foreshard.stack.chaos;

import static java.util.Objects.requireNonNull;

import io.foreshard.core.PartitionId;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.report.ProgressLog;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * The first act of a run: a standby misses writes and moves, and is promoted. It comes before the load, whose history must lose no write at all. Four counters
 * are counted up before the lag, during it, and after two of them have moved. For one thread.
 */
record LaggingFailover(LocalStack stack, Operator operator, ProgressLog progress) {

    private static final int TIMEOUT_MILLIS = 30_000;

    /** @param survives how many of the three steps have reached the standby or the other partition */
    private record Counter(String key, String first, String last, int survives) {}

    void run() throws InterruptedException {
        String store = stack.names("postgres").get(0);
        Map<Boolean, String> names = stack.configuration().partitions().keySet().stream()
                .map(PartitionId::name)
                .collect(Collectors.toMap(store::endsWith, name -> name));
        String failing = requireNonNull(names.get(true));
        String other = requireNonNull(names.get(false));
        Counter arriving = new Counter("lag-arrives:n", other, failing, 2);
        List<Counter> unharmed = List.of(
                new Counter("lag-stays:n", failing, failing, 1),
                new Counter("lag-leaves:n", failing, other, 3),
                new Counter("lag-apart:n", other, other, 3));
        List<Counter> all =
                Stream.concat(Stream.of(arriving), unharmed.stream()).toList();
        operator.startDeadline();
        step(all, 1, Counter::first);
        progress.log("the standby of " + store + " lags, and is then promoted");
        stack.letStandbyLag(store);
        step(all, 2, Counter::last);
        step(all, 3, Counter::last);
        stack.failOver(store);
        operator.repeat(
                arriving.key(),
                "it is not refused as being in doubt",
                () -> read(arriving).contains("is in doubt"));
        for (Counter counter : unharmed) {
            expect(counter);
        }
        operator.run("reconcile", "--repair", "--yes", "--discard-stale");
        expect(arriving);
        operator.endDeadline();
    }

    private void step(List<Counter> counters, int number, Function<Counter, String> home) throws InterruptedException {
        for (Counter counter : counters) {
            operator.repeat(
                    counter.key(),
                    "it takes no write",
                    () -> ask(sidecar -> sidecar.set(counter.key(), Integer.toString(number)))
                            .equals("OK"));
            String target = home.apply(counter);
            operator.repeat(
                    counter.key(),
                    "it does not move",
                    () -> operator.once("map", "get", counter.key()).output().contains(target)
                            || operator.once("migrate", counter.key(), "--to", target, "--wait")
                                            .exitCode()
                                    == 0);
        }
    }

    private void expect(Counter counter) throws InterruptedException {
        operator.repeat(counter.key(), "it is not served after the failover", () -> {
            String value = read(counter);
            boolean isAnswer = value.matches("\\d|null");
            if (isAnswer && !value.equals(Integer.toString(counter.survives()))) {
                operator.note(
                        Violation.Kind.LOST,
                        counter.key(),
                        "it is " + value + " after the failover; expected " + counter.survives());
            }
            return isAnswer;
        });
    }

    private String read(Counter counter) {
        return ask(sidecar -> String.valueOf(sidecar.get(counter.key())));
    }

    /** Returns the answer on a strict connection, or the error. */
    private String ask(Function<Jedis, String> command) {
        try (Jedis sidecar = new Jedis(
                "127.0.0.1", stack.sidecarPort(stack.configuration().regions().get(0)), TIMEOUT_MILLIS)) {
            sidecar.readwrite();
            return command.apply(sidecar);
        } catch (JedisDataException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
