package io.foreshard.benchmarks.pipeline;

import static java.util.Objects.requireNonNull;

import io.foreshard.schemas.AccessAnomaly;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.ItemDemand;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.codec.RecordCodec;
import io.foreshard.schemas.codec.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.avro.specific.SpecificRecord;

/**
 * What the two jobs have published, in a form that can be compared between runs.
 *
 * @param demands what the analyzer knows of each customer's only item at the end of the log
 * @param runs with all their fields
 * @param scores with all their fields, which include the forecasts
 * @param anomalies with all fields but {@code partOf}, which depends on the order in which the anomalies of several instances meet
 * @param moves only the customer and the target of each request, since the planner dates and values a request by its clock
 */
record JobOutput(
        Map<String, ItemDemand> demands,
        Set<String> runs,
        Set<String> scores,
        Set<String> anomalies,
        Set<String> moves) {

    static Map<String, ItemDemand> readDemands(Topics topics) {
        Map<String, ItemDemand> demands = new HashMap<>();
        for (CustomerReport report : read(topics, Topic.CUSTOMER_REPORTS, CustomerReport.class)) {
            report.getDemands().stream()
                    .filter(demand -> demand.getItemId().equals(AccessLoad.ITEM))
                    .forEach(demand -> demands.put(report.getQueryId(), demand));
        }
        return demands;
    }

    static JobOutput readFrom(Topics topics) {
        return new JobOutput(
                readDemands(topics),
                texts(read(topics, Topic.ACCESS_RUNS, AccessRun.class), AccessRun::toString),
                texts(read(topics, Topic.MOBILITY_SCORES, MobilityScore.class), MobilityScore::toString),
                texts(read(topics, Topic.ACCESS_ANOMALIES, AccessAnomaly.class), JobOutput::withoutRegionAlarm),
                texts(
                        read(topics, Topic.MIGRATION_REQUESTS, MigrationRequest.class),
                        request -> move(request.getCustomerId(), request.getTargetPartition())));
    }

    private static String withoutRegionAlarm(AccessAnomaly anomaly) {
        return AccessAnomaly.newBuilder(anomaly).setPartOf(null).build().toString();
    }

    static String move(String customer, String targetPartition) {
        return customer + " to " + targetPartition;
    }

    /** Returns each customer's accesses per region in the last 48 windows, and their total. */
    private Set<String> counts() {
        return perCustomer(
                demand -> demand.getObserved() + " of " + scoreOf(demand).getAccesses());
    }

    Map<String, OutputComparison> compareWith(JobOutput other) {
        Map<String, OutputComparison> compared = new LinkedHashMap<>();
        compared.put("counts", OutputComparison.of(counts(), other.counts()));
        compared.put("runs", OutputComparison.of(runs, other.runs));
        compared.put("scores", OutputComparison.of(scores, other.scores));
        compared.put("anomalies", OutputComparison.of(anomalies, other.anomalies));
        compared.put("moves", OutputComparison.of(moves, other.moves));
        return compared;
    }

    private static MobilityScore scoreOf(ItemDemand demand) {
        return requireNonNull(demand.getScore(), "the analyzer has no score for an item");
    }

    private Set<String> perCustomer(Function<ItemDemand, String> text) {
        return texts(List.copyOf(demands.entrySet()), entry -> entry.getKey() + ": " + text.apply(entry.getValue()));
    }

    private static <T> Set<String> texts(List<T> records, Function<T, String> text) {
        return records.stream().map(text).collect(Collectors.toSet());
    }

    private static <T extends SpecificRecord> List<T> read(Topics topics, Topic topic, Class<T> type) {
        RecordCodec<T> codec = RecordCodec.of(type);
        List<T> records = new ArrayList<>();
        topics.readAll(topic, record -> records.add(codec.decode(record.value())));
        return records;
    }
}
