package io.foreshard.benchmarks.growth;

import io.foreshard.benchmarks.measure.RunningJobs;
import io.foreshard.benchmarks.measure.Stopwatch;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.core.TimeScale;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.codec.Topic;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.Progress;
import io.foreshard.stack.PrometheusText;
import io.foreshard.stack.StackOptions;
import io.foreshard.stack.TopicTail;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.stack.soak.ShortLivedKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import redis.clients.jedis.Jedis;

/** Sends a steady stream of keys that are used briefly through a sidecar, and watches what they leave behind. For one thread. */
final class ShortLivedKeysRun {

    /** An hour of event time passes in ten seconds, so that the jobs forget within the run what they would forget within hours. */
    static final double COMPRESSION = 360;

    private static final int SAMPLES = 8;
    private static final int SECONDS_BETWEEN_SAMPLES = 20;
    private static final int READ_TIMEOUT_MILLIS = 30_000;

    /**
     * The sizes at one time.
     *
     * @param hours of event time since the first key
     * @param requests for migrations so far
     * @param analyzerBytes the size of a savepoint, like {@code plannerBytes}
     */
    record Sample(
            double hours,
            long keys,
            long requests,
            long etcdKeys,
            long storeBytes,
            long analyzerBytes,
            long plannerBytes) {}

    private final LocalStack stack;
    private final RunningJobs jobs;
    private final Path savepoints;
    private final Set<String> requests = ConcurrentHashMap.newKeySet();

    private ShortLivedKeysRun(LocalStack stack, Path savepoints) {
        this.stack = stack;
        this.jobs = new RunningJobs(stack.component("flink").server().port());
        this.savepoints = savepoints;
    }

    static List<Sample> measure(int keysPerSecond, Path folder, ProgressLog progress) throws Exception {
        progress.log("starting a stack in %s", folder);
        Instant now = Instant.now();
        StackOptions options = StackOptions.defaults(folder.resolve("run"))
                .with(stack -> stack.timeScale = new TimeScale(now, now, COMPRESSION));
        try (LocalStack stack = LocalStack.start(options, Progress.SILENT)) {
            return new ShortLivedKeysRun(stack, folder.resolve("savepoints")).measure(keysPerSecond, progress);
        }
    }

    @SuppressWarnings("try") // the tail only has to be open
    private List<Sample> measure(int keysPerSecond, ProgressLog progress) throws Exception {
        List<Sample> samples = new ArrayList<>();
        try (Jedis sidecar = new Jedis("127.0.0.1", stack.sidecarPort(GrowthPlan.REGIONS.get(1)), READ_TIMEOUT_MILLIS);
                var tail = new TopicTail<>(
                        stack.configuration(),
                        Topic.MIGRATION_REQUESTS,
                        MigrationRequest.class,
                        request -> requests.add(request.getId()))) {
            ShortLivedKeys keys = new ShortLivedKeys(sidecar);
            Stopwatch watch = new Stopwatch();
            for (int sample = 1; sample <= SAMPLES; sample++) {
                while (watch.seconds() < sample * SECONDS_BETWEEN_SAMPLES) {
                    keys.use((int) Math.min(keysPerSecond, watch.seconds() * keysPerSecond - keys.count()));
                    Thread.sleep(100);
                }
                samples.add(sample(watch.seconds() * COMPRESSION / 3600, keys.count()));
                progress.log("%s", samples.get(sample - 1));
            }
        }
        return samples;
    }

    private Sample sample(double hours, long keys) throws IOException, SQLException, InterruptedException {
        String etcd = PrometheusText.read(stack.component("etcd").server().port());
        return new Sample(
                hours,
                keys,
                requests.size(),
                (long) PrometheusText.sum(etcd, "etcd_debugging_mvcc_keys_total", ""),
                storeBytes(),
                jobs.stateBytes("analyzer", savepoints),
                jobs.stateBytes("planner", savepoints));
    }

    private long storeBytes() throws SQLException {
        long bytes = 0;
        for (PartitionConfiguration partition :
                stack.configuration().partitions().values()) {
            bytes += StackSizes.tableBytes(partition);
        }
        return bytes;
    }

    static String table(List<Sample> samples) {
        StringBuilder table = new StringBuilder("""
                | hours | keys so far | requests | keys in etcd | size of the stores | state, analyzer | state, planner |
                |---|---|---|---|---|---|---|
                """);
        for (Sample each : samples) {
            table.append(String.format(
                    Locale.ROOT,
                    "| %.0f | %,d | %,d | %,d | %,d kB | %,d kB | %,d kB |%n",
                    each.hours(),
                    each.keys(),
                    each.requests(),
                    each.etcdKeys(),
                    each.storeBytes() / 1000,
                    each.analyzerBytes() / 1000,
                    each.plannerBytes() / 1000));
        }
        return table.toString();
    }
}
