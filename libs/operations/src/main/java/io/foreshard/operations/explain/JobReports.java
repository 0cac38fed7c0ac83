package io.foreshard.operations.explain;

import io.foreshard.core.ItemId;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.ItemDemand;
import io.foreshard.schemas.ItemStanding;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.ReportingJob;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the jobs have answered about one customer. A job that has not answered is missing. */
record JobReports(Map<ReportingJob, CustomerReport> byJob) {

    boolean hasAnalyzer() {
        return byJob.containsKey(ReportingJob.ANALYZER);
    }

    boolean hasPlanner() {
        return byJob.containsKey(ReportingJob.PLANNER);
    }

    /** Returns the items that either job knows, the busiest first. */
    List<String> items() {
        Stream<String> busiestFirst = demands()
                .sorted(Comparator.comparingLong(JobReports::accesses).reversed())
                .map(ItemDemand::getItemId);
        return Stream.concat(busiestFirst, standings().map(ItemStanding::getItemId))
                .distinct()
                .toList();
    }

    /** Returns the items that the analyzer has reported, and has therefore not forgotten. */
    Set<String> trackedItems() {
        return demands().map(ItemDemand::getItemId).collect(Collectors.toSet());
    }

    private static long accesses(ItemDemand demand) {
        return demand.getObserved().stream()
                .flatMap(region -> region.getCounts().stream())
                .mapToLong(Integer::longValue)
                .sum();
    }

    Optional<ItemDemand> demandOf(String item) {
        return demands().filter(demand -> demand.getItemId().equals(item)).findFirst();
    }

    Optional<ItemStanding> standingOf(String item) {
        return standings().filter(standing -> standing.getItemId().equals(item)).findFirst();
    }

    List<MigrationEvent> moves() {
        return reportOf(ReportingJob.PLANNER)
                .flatMap(report -> report.getMoves().stream())
                .toList();
    }

    /** Returns whether the planner knows that the whole customer has moved, but does not have the event, which a savepoint may lack. */
    boolean lacksMoveOfCustomer() {
        return standingOf(ItemId.WHOLE_CUSTOMER).map(ItemStanding::getMovedAt).isPresent()
                && moves().stream().noneMatch(event -> event.getState() == MigrationState.DONE);
    }

    private Stream<ItemDemand> demands() {
        return reportOf(ReportingJob.ANALYZER).flatMap(report -> report.getDemands().stream());
    }

    private Stream<ItemStanding> standings() {
        return reportOf(ReportingJob.PLANNER).flatMap(report -> report.getPlacements().stream());
    }

    private Stream<CustomerReport> reportOf(ReportingJob job) {
        return Stream.ofNullable(byJob.get(job));
    }
}
