package io.foreshard.operations.status;

import io.foreshard.operations.Servers;
import io.foreshard.schemas.ReportingJob;
import io.foreshard.schemas.codec.Topic;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** What Kafka shows of a job that may not be running. Blocks. */
public final class JobTraces {

    private JobTraces() {}

    /**
     * Whether the job has ever run in this deployment. Kafka forgets the offsets of its checkpoints after a week, but the end of a topic never returns to 0.
     * Sidecars write the ledger too, so it counts only if a planner has had something to read.
     */
    public static boolean hasRun(Servers servers, ReportingJob job) {
        boolean hasOutput = wasWritten(servers, Topic.ACCESS_RUNS)
                && (job == ReportingJob.ANALYZER || wasWritten(servers, Topic.PLACEMENT_LEDGER));
        return hasOutput || committedOffsets(servers, job).values().stream().anyMatch(Objects::nonNull);
    }

    private static boolean wasWritten(Servers servers, Topic topic) {
        return servers.read(
                topic,
                reading -> reading.ends(reading.partitions()).byPartition().values().stream()
                        .anyMatch(end -> end > 0));
    }

    /** The offsets of the job's latest checkpoint. */
    static Map<TopicPartition, OffsetAndMetadata> committedOffsets(Servers servers, ReportingJob job) {
        String group = servers.configuration().kafka().topicPrefix()
                + (job == ReportingJob.ANALYZER ? "foreshard-access-pattern-analyzer" : "foreshard-migration-planner");
        return new ServerChecks(servers)
                .askKafka(
                        "Describe",
                        () -> servers.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
    }
}
