package io.foreshard.benchmarks.cost;

import io.foreshard.benchmarks.measure.Stopwatch;
import io.foreshard.core.TimeScale;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.stack.LocalStack;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/** What the workload costs per request without Foreshard: the clients use PostgreSQL directly, and log their accesses for the {@link CountingJob}. */
record PlainCost(long requests, double postgresMicros, double countingMicros, double countingMicrosWithCompiler) {
    /** The job keeps nothing of a closed window, so this history only warms its JVM up. */
    private static final long HISTORY_FROM_MILLIS =
            CostPlan.PRESENT.minus(Duration.ofDays(7)).toEpochMilli();

    /** Nothing here happens only once a day, so three intervals between checkpoints are enough. */
    private static final int MAX_SECONDS = 30;

    /** The stack must have the {@link PlainTables}. */
    static PlainCost measure(CostPlan plan, LocalStack stack, Consumer<String> doubts) throws Exception {
        TimeScale scale = stack.configuration().timeScale();
        RequestSequence requests = new RequestSequence(plan);
        try (StackKafka kafka = new StackKafka(stack)) {
            kafka.logHistory(requests, scale, request -> request.eventMillis() >= HISTORY_FROM_MILLIS);
            try (LiveClients clients = new LiveClients(requests, scale, () -> new PlainTables(stack, kafka::log))) {
                stack.startJobsApart(Map.of(CountingJob.NAME, CountingJob.class.getName()));
                Thread.sleep(1_000L * plan.warmUpSeconds());
                kafka.awaitRead(CountingJob.NAME, kafka.ends(Topic.ACCESS_LOGS));
                PlainCost cost = measureWarm(plan, new StackMeter(stack), clients, doubts);
                checkKeptUp(kafka, doubts);
                return cost;
            }
        }
    }

    private static PlainCost measureWarm(CostPlan plan, StackMeter meter, LiveClients clients, Consumer<String> doubts)
            throws IOException, InterruptedException {
        StackMeter.Cpu before = meter.cpu();
        clients.resetCounts();
        Thread.sleep(1_000L * Math.min(MAX_SECONDS, plan.daySeconds()));
        long answered = clients.stop(doubts);
        StackMeter.Cpu used = meter.cpu().since(before);
        double millions = answered / 1e6;
        return new PlainCost(
                answered,
                used.withCompiler("postgres") / millions,
                used.withoutCompiler(CountingJob.NAME) / millions,
                used.withCompiler(CountingJob.NAME) / millions);
    }

    private static void checkKeptUp(StackKafka kafka, Consumer<String> doubts) throws Exception {
        kafka.flush();
        Stopwatch watch = new Stopwatch();
        kafka.awaitRead(CountingJob.NAME, kafka.ends(Topic.ACCESS_LOGS));
        if (watch.seconds() > CostStacks.CHECKPOINT_WAIT.toSeconds()) {
            doubts.accept("the counting job had not read all accesses by its next checkpoint");
        }
    }
}
