package io.foreshard.benchmarks.pipeline;

import io.foreshard.schemas.AccessEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.JobID;

/**
 * Gives a running analyzer the same accesses and watermarks in the same order in every run. A log that is written beforehand does not: its Kafka partitions race,
 * and the machine's speed decides where batches end and how far each watermark leaps. Not thread-safe.
 */
final class LockstepFeed {

    /** The analyzer needs these settings, so that silent partitions keep holding event time back, and no step waits for a full fetch. */
    static final Map<String, String> SETTINGS =
            Map.of("analyzer.idleTimeout", "1h", "kafka.properties.fetch.min.bytes", "1");

    private final Topics topics;
    private final Cluster cluster;
    private final JobID job;
    private long sent;

    LockstepFeed(Topics topics, Cluster cluster, JobID job) {
        this.topics = topics;
        this.cluster = cluster;
        this.job = job;
    }

    /** Sends the accesses of one window to one partition, while the others hold event time back. */
    void sendWindow(int partition, List<AccessEvent> accesses) throws Exception {
        for (List<AccessEvent> round : inRounds(accesses)) {
            sendAndAwait(partition, round);
        }
    }

    /** Sends a later access to every partition, and waits until the window's timers have fired. */
    void closeWindow(long endMillis, AccessEvent later) throws Exception {
        for (int partition = 0; partition < Topics.PARTITIONS; partition++) {
            sendAndAwait(partition, List.of(later));
        }
        cluster.await(job, () -> JobMetrics.watermark(job) >= endMillis - 1);
    }

    /** The source merges an item's accesses within a batch. A round has at most one of each customer, so it does not matter where batches end. */
    private static List<List<AccessEvent>> inRounds(List<AccessEvent> accesses) {
        List<List<AccessEvent>> rounds = new ArrayList<>();
        Map<String, Integer> seen = new HashMap<>();
        for (AccessEvent access : accesses) {
            int round = seen.getOrDefault(access.getCustomerId(), 0);
            seen.put(access.getCustomerId(), round + 1);
            if (round == rounds.size()) {
                rounds.add(new ArrayList<>());
            }
            rounds.get(round).add(access);
        }
        return rounds;
    }

    private void sendAndAwait(int partition, List<AccessEvent> accesses) throws Exception {
        accesses.forEach(access -> topics.sendTo(partition, access));
        topics.flush();
        sent += accesses.size();
        cluster.await(job, () -> received() >= sent);
    }

    private long received() {
        return JobMetrics.count(job, JobMetrics.ANALYSIS, "accesses").orElse(0);
    }
}
