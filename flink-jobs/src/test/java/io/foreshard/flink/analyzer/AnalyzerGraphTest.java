package io.foreshard.flink.analyzer;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.flink.AccessPatternAnalyzer;
import io.foreshard.flink.TestConfiguration;
import io.foreshard.flink.submission.JobSubmission;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.junit.jupiter.api.Test;

class AnalyzerGraphTest {

    /** Between two tasks, the barrier of an unaligned checkpoint could overtake the rest of a batch, of which a part is counted. */
    @Test
    void accessesAreCountedInTheTaskThatReadsThem() {
        Configuration cluster = new Configuration();
        cluster.set(PipelineOptions.OPERATOR_CHAINING, false);
        StreamExecutionEnvironment environment = StreamExecutionEnvironment.getExecutionEnvironment(cluster);
        var _ = JobSubmission.assemble(
                AccessPatternAnalyzer.JOB,
                TestConfiguration.with(Map.of("analyzer.parallelism", 3)),
                DeliveryGuarantee.AT_LEAST_ONCE,
                environment);
        var tasks = environment.getStreamGraph().getJobGraph().getVertices();
        assertTrue(
                StreamSupport.stream(tasks.spliterator(), false)
                        .anyMatch(task -> task.getName().contains("Source: access-logs")
                                && task.getName().contains("accesses")),
                tasks::toString);
    }
}
