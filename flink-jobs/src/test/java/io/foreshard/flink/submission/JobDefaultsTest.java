package io.foreshard.flink.submission;

import static org.apache.flink.state.rocksdb.RocksDBConfigurableOptions.COMPACTION_STYLE;
import static org.apache.flink.state.rocksdb.RocksDBConfigurableOptions.COMPRESSION_PER_LEVEL;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.flink.TestConfiguration;
import io.foreshard.flink.topics.JobPace;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.junit.jupiter.api.Test;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;

/** RocksDB's options are set by name, and Flink would only notice a wrong one when a task opens its state. */
class JobDefaultsTest {

    @Test
    void stateOnDiskIsCompactedAtACostThatHardlyGrowsWithIt() {
        ReadableConfig job = appliedTo(new Configuration());
        assertEquals(CompactionStyle.UNIVERSAL, job.get(COMPACTION_STYLE));
        assertEquals(List.of(CompressionType.LZ4_COMPRESSION), job.get(COMPRESSION_PER_LEVEL));
    }

    @Test
    void theClustersOwnChoiceComesFirst() {
        ReadableConfig job = appliedTo(new Configuration().set(COMPACTION_STYLE, CompactionStyle.LEVEL));
        assertEquals(CompactionStyle.LEVEL, job.get(COMPACTION_STYLE));
    }

    @Test
    void aClusterThatForbidsSettingsGetsOnlyThoseThatItAllows() {
        Map<String, String> cluster = Map.of(
                "execution.program-config.enabled",
                "false",
                "execution.program-config.wildcards",
                "pipeline.object-reuse");
        Map<String, String> added =
                new HashMap<>(appliedTo(Configuration.fromMap(cluster)).toMap());
        added.keySet().removeAll(cluster.keySet());

        assertEquals(Map.of("pipeline.object-reuse", "true"), added);
    }

    private static ReadableConfig appliedTo(Configuration cluster) {
        StreamExecutionEnvironment environment = new StreamExecutionEnvironment(cluster);
        JobDefaults.apply(environment, 1, Duration.ofSeconds(10), JobPace.of(TestConfiguration.with(Map.of())));
        return environment.getConfiguration();
    }
}
