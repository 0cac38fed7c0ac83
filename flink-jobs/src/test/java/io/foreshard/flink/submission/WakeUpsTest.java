package io.foreshard.flink.submission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.flink.AccessPatternAnalyzer;
import io.foreshard.flink.MigrationPlanner;
import io.foreshard.flink.TestConfiguration;
import io.foreshard.flink.topics.JobPace;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamingJobGraphGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** At a modest load, a job costs what its timers and threads cost. */
class WakeUpsTest {

    @ParameterizedTest
    @CsvSource({"1, 10s, 1000", "0.01, 10s, 1000", "1, 1h, 1000", "1, 2s, 200", "3, 10s, 333", "1800, 10s, 50"})
    void watermarksFollowTheTimeScaleAndTheIdleTimeout(double factor, String idleTimeout, long millis) {
        Map<String, ?> settings = Map.of("timeScale.factor", factor, "analyzer.idleTimeout", idleTimeout);

        StreamExecutionEnvironment job = assembled(MigrationPlanner.JOB, settings, new Configuration());

        assertEquals(millis, job.getConfig().getAutoWatermarkInterval());
    }

    @ParameterizedTest
    @CsvSource({"1h, 5m, 1000", "1h, 0s, 50", "1h, 30s, 100", "4m, 5m, 800"})
    void shortWindowsAndAShortLatenessGetPromptWatermarks(String window, String lateness, long millis) {
        JobPace pace =
                JobPace.of(TestConfiguration.with(Map.of("analyzer.window", window, "analyzer.lateness", lateness)));

        assertEquals(Duration.ofMillis(millis), pace.watermarkInterval());
    }

    @Test
    void onlyDeadLettersAndCountsWaitInFlinksBuffers() {
        assertEquals(Set.of("access-logs: accept"), buffering(AccessPatternAnalyzer.JOB, new Configuration()));
        assertEquals(Set.of(), buffering(MigrationPlanner.JOB, new Configuration()));
    }

    @Test
    void theClustersOwnBufferTimeoutComesFirst() {
        Configuration cluster = new Configuration().set(ExecutionOptions.BUFFER_TIMEOUT, Duration.ofMillis(30));

        assertTrue(buffering(MigrationPlanner.JOB, cluster).containsAll(Set.of("placement", "admission", "policies")));
    }

    /** Returns the names of the operators that send to another task with a buffer timeout. */
    private static Set<String> buffering(JobDescription job, Configuration cluster) {
        StreamGraph graph = assembled(job, Map.of(), cluster).getStreamGraph();
        return graph.getStreamNodes().stream()
                .flatMap(node -> node.getOutEdges().stream())
                .filter(edge -> edge.getBufferTimeout() > 0 && !StreamingJobGraphGenerator.isChainable(edge, graph))
                .map(edge -> graph.getSourceVertex(edge).getOperatorName())
                .collect(Collectors.toSet());
    }

    private static StreamExecutionEnvironment assembled(
            JobDescription job, Map<String, ?> settings, Configuration cluster) {
        return JobSubmission.assemble(
                        job,
                        TestConfiguration.with(settings),
                        DeliveryGuarantee.AT_LEAST_ONCE,
                        new StreamExecutionEnvironment(cluster))
                .environment();
    }
}
