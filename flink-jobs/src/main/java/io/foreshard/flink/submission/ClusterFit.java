package io.foreshard.flink.submission;

import java.security.CodeSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.avro.Schema;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.configuration.DeploymentOptions;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.Yaml;

/** What a job takes from the cluster that it is submitted to, and what there could harm it. Stateless. */
final class ClusterFit {

    private ClusterFit() {}

    /**
     * The parallelism that was asked for at the submission ({@code -p}, or {@code job.parallelism} of the Kubernetes operator) or that the
     * cluster has for all jobs. 1 is what Flink's own file says, so it counts as none.
     */
    static Optional<Integer> submittedParallelism(ReadableConfig given) {
        // Flink's file comes with 1.
        return given.getOptional(CoreOptions.DEFAULT_PARALLELISM).filter(number -> number > 1);
    }

    /** Whether {@code main} runs in the job manager of an application. A jar that is submitted by REST runs there too, but its caller waits for an answer. */
    static boolean isApplication(ReadableConfig given) {
        return "embedded".equals(given.get(DeploymentOptions.TARGET))
                && StackWalker.getInstance()
                        .walk(frames ->
                                frames.noneMatch(frame -> frame.getClassName().endsWith(".DetachedApplicationRunner")));
    }

    /** Whether the cluster lets a program set this option. */
    static boolean maySet(ReadableConfig given, String key) {
        return given.get(DeploymentOptions.PROGRAM_CONFIG_ENABLED)
                || given.get(DeploymentOptions.PROGRAM_CONFIG_WILDCARDS).stream()
                        .anyMatch(allowed -> (key + ".").startsWith(allowed + "."));
    }

    /** One sentence for each thing that works for a while only, or not everywhere. */
    static List<String> warnings(ReadableConfig given) {
        List<String> warnings = new ArrayList<>();
        if (given.getOptional(CheckpointingOptions.CHECKPOINTS_DIRECTORY).isEmpty()) {
            warnings.add(
                    "execution.checkpointing.dir is not set here; without it checkpoints fail, and the job restarts"
                            + " again and again, as soon as it knows some 15,000 items");
        }
        if (given.getOptional(CheckpointingOptions.CHECKPOINTING_INTERVAL).isEmpty()) {
            warnings.add(
                    "the job takes NO CHECKPOINTS, because the cluster forbids settings in code: set execution.checkpointing.interval there");
        }
        foreignLibraries()
                .forEach(
                        file -> warnings.add(file + " hides classes of this job; if it fails, remove that file from the"
                                + " cluster or set classloader.resolve-order: child-first"));
        return warnings;
    }

    /** Files of the cluster from which classes come that the job's jar has too. */
    @SuppressWarnings("ReferenceEquality") // class loaders have no other equality
    private static Set<String> foreignLibraries() {
        Set<String> files = new LinkedHashSet<>();
        for (Class<?> used : List.of(KafkaConsumer.class, Schema.class, Yaml.class)) {
            @Nullable CodeSource source = used.getProtectionDomain().getCodeSource();
            if (used.getClassLoader() != ClusterFit.class.getClassLoader() && source != null) {
                files.add(source.getLocation().getPath());
            }
        }
        return files;
    }
}
