package io.foreshard.benchmarks.pipeline;

import io.foreshard.benchmarks.measure.Stopwatch;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.flink.submission.JobDescription;
import io.foreshard.flink.submission.JobSubmission;
import io.foreshard.stack.EmbeddedFlink;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.core.execution.CheckpointType;
import org.apache.flink.runtime.checkpoint.CompletedCheckpointStats;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** A Flink cluster in this JVM, with as many slots as a job has parallel instances. */
@SuppressWarnings("try") // closing may be interrupted: then this process ends all the same
final class Cluster implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(60);
    private static final String MANAGED_MEMORY = "512mb";

    /** A request to the cluster takes much more time than a look at a metric, and that time is missing where speed is measured. */
    private static final int LOOKS_BETWEEN_REQUESTS = 100;

    private final MiniCluster mini;

    /** Where Flink keeps keyed state. */
    enum StateKind {
        HEAP,
        ROCKSDB
    }

    Cluster(Path folder, StateKind state, int slots) throws Exception {
        this(EmbeddedFlink.miniCluster(folder, 0, slots, settings(state)));
    }

    private Cluster(MiniCluster mini) throws Exception {
        this.mini = mini;
        mini.start();
    }

    /** Starts task managers with RocksDB. They exchange records over TCP, although they share this JVM. */
    static Cluster ofTaskManagers(Path folder, int count, int slotsEach) throws Exception {
        Configuration ofOne = EmbeddedFlink.miniCluster(folder, 0, slotsEach, settings(StateKind.ROCKSDB))
                .getConfiguration();
        return new Cluster(new MiniCluster(new MiniClusterConfiguration.Builder()
                .setConfiguration(ofOne)
                .setNumTaskManagers(count)
                .setNumSlotsPerTaskManager(slotsEach)
                .build()));
    }

    private static Map<String, String> settings(StateKind state) {
        Map<String, String> settings = new HashMap<>();
        settings.put("state.backend.type", state == StateKind.HEAP ? "hashmap" : "rocksdb");
        settings.put("execution.checkpointing.incremental", "true");
        settings.put("taskmanager.memory.managed.size", MANAGED_MEMORY);
        settings.put("restart-strategy.type", "none");
        settings.put("metrics.reporters", "bench");
        settings.put("metrics.reporter.bench.factory.class", JobMetrics.class.getName());
        return settings;
    }

    JobID submit(JobDescription job, ForeshardConfiguration configuration) throws Exception {
        JobID id = mini.submitJob(assembled(job, configuration).getStreamGraph().getJobGraph())
                .get()
                .getJobID();
        await(id, () -> mini.getJobStatus(id).get() == JobStatus.RUNNING);
        return id;
    }

    static StreamExecutionEnvironment assembled(JobDescription job, ForeshardConfiguration configuration) {
        // One for this machine would bring its own parallelism.
        StreamExecutionEnvironment environment = new StreamExecutionEnvironment(new Configuration());
        var _ = JobSubmission.assemble(job, configuration, DeliveryGuarantee.AT_LEAST_ONCE, environment);
        return environment;
    }

    /** @throws IllegalStateException if the job ends before, or the condition does not hold in {@link #TIMEOUT} */
    void await(JobID job, Callable<Boolean> condition) throws Exception {
        Stopwatch waiting = new Stopwatch();
        for (int looks = 1; !condition.call(); looks++) {
            if (looks % LOOKS_BETWEEN_REQUESTS == 0 && hasEnded(job) && !condition.call()) {
                throw new IllegalStateException("the job " + job + " ended: "
                        + mini.requestJobResult(job).get().getSerializedThrowable());
            }
            if (waiting.seconds() > TIMEOUT.toSeconds()) {
                throw new IllegalStateException("the job did not reach the expected state within " + TIMEOUT);
            }
            Thread.sleep(5);
        }
    }

    private boolean hasEnded(JobID job) throws Exception {
        return mini.getJobStatus(job).get().isTerminalState();
    }

    /** Takes a checkpoint and returns its statistics. */
    CompletedCheckpointStats checkpoint(JobID id) throws Exception {
        var _ = mini.triggerCheckpoint(id, CheckpointType.CONFIGURED).get();
        return mini.getExecutionGraph(id)
                .get()
                .getCheckpointStatsSnapshot()
                .getHistory()
                .getLatestCompletedCheckpoint();
    }

    void cancel(JobID id) throws Exception {
        mini.cancelJob(id).get();
        await(id, () -> mini.getJobStatus(id).get().isGloballyTerminalState());
    }

    @Override
    public void close() throws Exception {
        mini.close();
    }
}
