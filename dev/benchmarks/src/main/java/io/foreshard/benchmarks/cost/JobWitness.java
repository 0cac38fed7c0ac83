package io.foreshard.benchmarks.cost;

import static java.util.Objects.requireNonNull;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.ItemId;
import io.foreshard.core.forecast.DemandModel;
import io.foreshard.operations.Servers;
import io.foreshard.operations.kafka.JobQueries;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.MobilityScore;
import io.foreshard.schemas.RegionForecast;
import io.foreshard.schemas.ReportingJob;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Asks the running jobs how far they are and what they know, as {@code foreshard explain} does. For one thread. */
final class JobWitness implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int SAMPLED_ITEMS = 20;

    /** A report describes a fitted model by its components, and names any other by its kind. */
    private static final Set<String> NOT_FITTED = Set.of(
            DemandModel.POPULATION, DemandModel.LEVEL.label(), DemandModel.MEAN.label(), DemandModel.PROFILE.label());

    private final ForeshardConfiguration configuration;
    private final Servers servers;
    private final JobQueries queries;

    /**
     * What the analyzer knows of some items, which are drawn in proportion to their requests.
     *
     * @param withWholeHistory the items of which it has counted at least the accesses of the history
     * @param withFittedModel the items whose forecast comes from a fitted model; others may have one that has lost to a simpler model
     */
    record Sample(int items, int withWholeHistory, int withFittedModel, Set<String> models) {}

    JobWitness(ForeshardConfiguration configuration) {
        this.configuration = configuration;
        this.servers = new Servers(configuration, CostPlan.REGIONS.get(0));
        this.queries = new JobQueries(servers, TIMEOUT);
    }

    /** Returns whether both jobs answer, and the analyzer has handled the accesses up to this time of the clock. */
    boolean hasReached(Instant time) {
        return probe().map(this::reached).filter(time::isBefore).isPresent();
    }

    /** Jobs that do not answer are behind by at least the time for which they were asked. */
    double lagSeconds() {
        long millis = probe().map(
                        report -> report.getTimestamp() - reached(report).toEpochMilli())
                .orElse(TIMEOUT.toMillis());
        return millis / 1e3;
    }

    /** Returns the analyzer's report, if its event time has begun and the planner answers too. */
    private Optional<CustomerReport> probe() {
        Map<ReportingJob, CustomerReport> replies = queries.probe();
        return Optional.ofNullable(replies.get(ReportingJob.ANALYZER))
                .filter(report -> report.getWatermark() != null && replies.containsKey(ReportingJob.PLANNER));
    }

    private Instant reached(CustomerReport report) {
        Instant watermark = Instant.ofEpochMilli(requireNonNull(report.getWatermark()));
        return configuration
                .timeScale()
                .toClockTime(watermark.plus(configuration.analyzer().lateness()));
    }

    Sample sample(RequestSequence requests, Map<ItemId, Long> history) {
        int whole = 0;
        int fitted = 0;
        Set<String> models = new TreeSet<>();
        for (int i = 0; i < SAMPLED_ITEMS; i++) {
            ItemId item = requests.next().id();
            for (MobilityScore score : scoresOf(item)) {
                List<String> names = score.getForecasts().stream()
                        .map(RegionForecast::getModel)
                        .toList();
                whole += score.getAccesses() >= requireNonNull(history.get(item)) ? 1 : 0;
                fitted += NOT_FITTED.containsAll(names) ? 0 : 1;
                models.addAll(names);
            }
        }
        return new Sample(SAMPLED_ITEMS, whole, fitted, models);
    }

    private List<MobilityScore> scoresOf(ItemId item) {
        return Stream.ofNullable(queries.ask(item.customerId(), item.itemId()).get(ReportingJob.ANALYZER))
                .flatMap(report -> report.getDemands().stream())
                .flatMap(demand -> Stream.ofNullable(demand.getScore()))
                .toList();
    }

    @Override
    public void close() {
        servers.close();
    }
}
