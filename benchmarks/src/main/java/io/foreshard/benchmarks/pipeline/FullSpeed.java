package io.foreshard.benchmarks.pipeline;

import io.foreshard.benchmarks.measure.Speed;
import io.foreshard.benchmarks.measure.Stopwatch;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.TimeScale;
import io.foreshard.stack.report.ProgressLog;
import java.util.function.BiConsumer;
import org.apache.flink.api.common.JobID;
import org.apache.flink.runtime.checkpoint.CompletedCheckpointStats;

/** Lets jobs take a whole load as fast as they can, one after the other. For one thread. */
final class FullSpeed {

    private static final String SOURCE = "Source: access-logs";
    private static final int SECONDS_BETWEEN_REPORTS = 10;

    private final PipelinePlan plan;
    private final Cluster cluster;
    private final ProgressLog progress;
    private final long endMillis;

    /** Accesses of the jobs that have ended. */
    private long takenBefore;

    /** @param endMillis end of the last window of all loads, event time */
    FullSpeed(PipelinePlan plan, Cluster cluster, ProgressLog progress, long endMillis) {
        this.plan = plan;
        this.cluster = cluster;
        this.progress = progress;
        this.endMillis = endMillis;
    }

    /** Accesses that stand in a topic, to be taken by both jobs as often as wanted. */
    record Load(Topics topics, long events) {}

    /** Writes the accesses, and one to each Kafka partition that ends the last window. */
    Load write(Topics topics, LoadShape shape) throws Exception {
        progress.log("writing %,d accesses", shape.events());
        AccessLoad load = new AccessLoad(shape, endMillis - shape.lastingMillis(), plan.seed());
        while (load.hasNext()) {
            topics.send(load.next());
        }
        long lateness = configuration(topics, 1).analyzer().lateness().toMillis();
        topics.sendToAll(load.access(-1, load.endMillis() + lateness + 1, AccessLoad.REGIONS.get(0)));
        topics.flush();
        return new Load(topics, shape.events());
    }

    private ForeshardConfiguration configuration(Topics topics, int parallelism) {
        return topics.configuration(parallelism, TimeScale.REAL, plan.settings());
    }

    Speed ceiling(Load load) throws Exception {
        Stopwatch watch = new Stopwatch();
        JobID job = cluster.submit(PipelineJobs.CEILING, configuration(load.topics(), plan.parallelism()));
        cluster.await(job, () -> taken(job, SOURCE, "numRecordsIn") >= load.events());
        Speed speed = watch.after(load.events());
        end(job, load);
        return speed;
    }

    /** @param inspection gets the job and a checkpoint when all accesses are taken; it still runs, so that its metrics can be read */
    Speed analyze(Load load, BiConsumer<JobID, CompletedCheckpointStats> inspection) throws Exception {
        Stopwatch watch = new Stopwatch();
        JobID job = cluster.submit(PipelineJobs.ANALYZER, configuration(load.topics(), plan.parallelism()));
        awaitEnd(job);
        Speed speed = watch.after(load.events());
        inspection.accept(job, cluster.checkpoint(job));
        end(job, load);
        return speed;
    }

    /** From the first access on: a job runs for months, and starts once. Ends with the job. */
    Speed running(Load load, int parallelism) throws Exception {
        JobID job = cluster.submit(PipelineJobs.ANALYZER, configuration(load.topics(), parallelism));
        cluster.await(job, () -> taken(job, SOURCE, "numRecordsIn") > 0);
        long before = taken(job, SOURCE, "numRecordsIn");
        Stopwatch watch = new Stopwatch();
        awaitEnd(job);
        Speed speed = watch.after(load.events() - before);
        end(job, load);
        return speed;
    }

    private void end(JobID job, Load load) throws Exception {
        cluster.cancel(job);
        takenBefore += load.events();
    }

    private void awaitEnd(JobID job) throws Exception {
        cluster.await(job, () -> {
            taken(job, JobMetrics.ANALYSIS, "accesses");
            return JobMetrics.watermark(job) >= endMillis - 1;
        });
    }

    private long taken(JobID job, String operator, String counter) {
        long count = JobMetrics.count(job, operator, counter);
        progress.logEvery(SECONDS_BETWEEN_REPORTS, () -> String.format("  %,d accesses taken", takenBefore + count));
        return count;
    }
}
