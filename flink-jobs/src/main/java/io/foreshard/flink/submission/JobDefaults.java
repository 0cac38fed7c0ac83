package io.foreshard.flink.submission;

import io.foreshard.flink.topics.JobPace;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.configuration.ExternalizedCheckpointRetention;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.core.execution.CheckpointingMode;
import org.apache.flink.state.rocksdb.RocksDBConfigurableOptions;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Defaults of both jobs where the cluster or the submission sets nothing: checkpoints, restarts, types, time. */
final class JobDefaults {

    private static final Logger LOG = LoggerFactory.getLogger(JobDefaults.class);

    private static final Duration FIRST_RESTART = Duration.ofSeconds(1);
    private static final Duration MAX_RESTART_DELAY = Duration.ofSeconds(30);
    static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(5);

    /** Under back pressure barriers overtake records after this clock time. */
    private static final Duration ALIGNED_FOR = Duration.ofSeconds(10);

    private static final int TOLERABLE_FAILED_CHECKPOINTS = 10;

    private final ReadableConfig given;
    private final Configuration defaults = new Configuration();

    private JobDefaults(ReadableConfig given) {
        this.given = given;
    }

    static void apply(
            StreamExecutionEnvironment environment, int parallelism, Duration checkpointInterval, JobPace pace) {
        JobDefaults settings = new JobDefaults(environment.getConfiguration());
        settings.checkpoints(checkpointInterval);
        settings.restarts();
        settings.state();
        // Reflection and Kryo would make state that no later version can read.
        settings.set(PipelineOptions.GENERIC_TYPES, false);
        settings.set(PipelineOptions.OBJECT_REUSE, true);
        settings.set(PipelineOptions.AUTO_WATERMARK_INTERVAL, pace.watermarkInterval());
        // Whatever the cluster sets: what collects a batch of a source has to run in its task, where no barrier
        // overtakes records.
        settings.defaults.set(PipelineOptions.OPERATOR_CHAINING, true);
        settings.defaults.set(CoreOptions.DEFAULT_PARALLELISM, parallelism);
        environment.configure(settings.permitted());
        if (!environment.getConfiguration().get(PipelineOptions.OPERATOR_CHAINING)) {
            throw new JobRefusedException("the job would lose accesses without chaining: set "
                    + PipelineOptions.OPERATOR_CHAINING.key() + " to true in the cluster");
        }
    }

    /** A cluster may forbid settings in code, and would refuse the whole job for one of them. */
    private Configuration permitted() {
        Configuration permitted = new Configuration(defaults);
        Map<String, String> forbidden = new TreeMap<>(defaults.toMap());
        forbidden.keySet().removeIf(key -> ClusterFit.maySet(given, key));
        forbidden.keySet().forEach(permitted::removeKey);
        if (!forbidden.isEmpty()) {
            LOG.warn("the cluster forbids settings in code; consider setting these there: {}", forbidden);
        }
        return permitted;
    }

    private void checkpoints(Duration interval) {
        set(CheckpointingOptions.CHECKPOINTING_INTERVAL, interval);
        set(CheckpointingOptions.CHECKPOINTING_CONSISTENCY_MODE, CheckpointingMode.EXACTLY_ONCE);
        set(CheckpointingOptions.MIN_PAUSE_BETWEEN_CHECKPOINTS, interval.dividedBy(2));
        set(CheckpointingOptions.CHECKPOINTING_TIMEOUT, CHECKPOINT_TIMEOUT);
        set(CheckpointingOptions.TOLERABLE_FAILURE_NUMBER, TOLERABLE_FAILED_CHECKPOINTS);
        set(
                CheckpointingOptions.EXTERNALIZED_CHECKPOINT_RETENTION,
                ExternalizedCheckpointRetention.RETAIN_ON_CANCELLATION);
        set(CheckpointingOptions.INCREMENTAL_CHECKPOINTS, true);
        set(CheckpointingOptions.ENABLE_UNALIGNED, true);
        set(CheckpointingOptions.ALIGNED_CHECKPOINT_TIMEOUT, ALIGNED_FOR);
    }

    /**
     * Timers are left in RocksDB, where Flink has them by default. On the heap they would be a little faster to set, but every checkpoint would stop the job
     * to write one for each customer.
     *
     * <p>Every checkpoint leaves a small file with keys from all over the state. Leveled compaction rewrites up to 256 MB to merge four of them, so its CPU
     * time per access grows with the number of customers. Universal compaction merges files of similar size, and takes up to three times the disk space.
     */
    private void state() {
        set(RocksDBConfigurableOptions.USE_BLOOM_FILTER, true);
        setByName(RocksDBConfigurableOptions.COMPACTION_STYLE, "UNIVERSAL");
        setByName(RocksDBConfigurableOptions.COMPRESSION_PER_LEVEL, "LZ4_COMPRESSION");
    }

    private void restarts() {
        if (given.getOptional(RestartStrategyOptions.RESTART_STRATEGY).isPresent()) {
            return;
        }
        set(RestartStrategyOptions.RESTART_STRATEGY, "exponential-delay");
        set(RestartStrategyOptions.RESTART_STRATEGY_EXPONENTIAL_DELAY_INITIAL_BACKOFF, FIRST_RESTART);
        set(RestartStrategyOptions.RESTART_STRATEGY_EXPONENTIAL_DELAY_MAX_BACKOFF, MAX_RESTART_DELAY);
    }

    /** Sets an option whose values are RocksDB's own types, which Flink does not promise to keep. */
    private void setByName(ConfigOption<?> option, String value) {
        if (given.getOptional(option).isEmpty()) {
            defaults.setString(option.key(), value);
        }
    }

    private <T> void set(ConfigOption<T> option, T value) {
        if (given.getOptional(option).isEmpty()) {
            defaults.set(option, value);
        }
    }
}
