package io.foreshard.benchmarks.pipeline;

import java.util.Map;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.flink.api.common.JobID;
import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.Gauge;
import org.apache.flink.metrics.Metric;
import org.apache.flink.metrics.MetricConfig;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.metrics.reporter.MetricReporter;
import org.apache.flink.metrics.reporter.MetricReporterFactory;

/** Keeps Flink's metrics of the jobs in this JVM at hand. Asking for one costs microseconds, since it is done while speed is measured. Thread-safe. */
public final class JobMetrics implements MetricReporter, MetricReporterFactory {

    static final String ANALYSIS = "item analysis";

    /** By {@code job@name}: the metrics of all operators and instances, each with its operator's name. */
    private static final Map<String, Map<Metric, String>> METRICS = new ConcurrentHashMap<>();

    /** Made by Flink, by its name in {@code META-INF/services}. */
    public JobMetrics() {}

    /** Returns the sum of a counter over all instances of the operators whose name begins so, or empty while none of them has that counter. */
    static OptionalLong count(JobID job, String operator, String name) {
        return metrics(job, operator, name)
                .filter(Counter.class::isInstance)
                .mapToLong(metric -> ((Counter) metric).getCount())
                .reduce(Long::sum);
    }

    /** The least watermark of the instances of the analysis; {@code Long.MIN_VALUE} if there is none. */
    static long watermark(JobID job) {
        return metrics(job, ANALYSIS, "currentOutputWatermark")
                .filter(Gauge.class::isInstance)
                .mapToLong(metric -> ((Number) ((Gauge<?>) metric).getValue()).longValue())
                .min()
                .orElse(Long.MIN_VALUE);
    }

    private static Stream<Metric> metrics(JobID job, String operator, String name) {
        return METRICS.getOrDefault(job + "@" + name, Map.of()).entrySet().stream()
                .filter(entry -> entry.getValue().startsWith(operator))
                .map(Map.Entry::getKey);
    }

    @Override
    public void notifyOfAddedMetric(Metric metric, String name, MetricGroup group) {
        METRICS.computeIfAbsent(key(name, group), _ -> new ConcurrentHashMap<>())
                .put(metric, group.getAllVariables().getOrDefault("<operator_name>", ""));
    }

    @Override
    public void notifyOfRemovedMetric(Metric metric, String name, MetricGroup group) {
        METRICS.computeIfPresent(key(name, group), (key, metrics) -> {
            metrics.remove(metric);
            return metrics.isEmpty() ? null : metrics;
        });
    }

    private static String key(String name, MetricGroup group) {
        return group.getAllVariables().getOrDefault("<job_id>", "") + "@" + name;
    }

    @Override
    public void open(MetricConfig config) {}

    @Override
    public void close() {}

    @Override
    public MetricReporter createMetricReporter(Properties properties) {
        return this;
    }
}
