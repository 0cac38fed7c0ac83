package io.foreshard.benchmarks.cost;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CostReportTest {
    /** Its ten customers have 4, 2, 3, 4, 1, 2, 3, 4, 1 and 2 items. */
    private final CostReport report = new CostReport(new CostPlan(10, 20, 4, 0, 2));

    private static SystemCost cost(double analyzer, double planner, double all) {
        return new SystemCost(
                1,
                Map.of("analyzer", use(analyzer), "planner", use(planner), "all", use(all)),
                100,
                Map.of(),
                Map.of("analyzer", 500.0),
                0,
                new JobWitness.Sample(1, 1, 1, Set.of()));
    }

    private static SystemCost.Use use(double micros) {
        return new SystemCost.Use(micros, micros + 100, 0, 0);
    }

    @Test
    void aRatioAppearsWhenBothOfItsSidesWereMeasured() {
        report.current = cost(60, 40, 300);
        assertEquals(Map.of(), report.ratios());

        report.released = cost(350, 50, 900);
        report.plain = new PlainCost(1, 70, 20, 80);
        report.batches = new BatchedWrites.Cost(120, 30);
        Collection<CostReport.Ratio> ratios = report.ratios().values();
        assertEquals(
                List.of(0.25, 1 / 3.0, 3.0, 4.0),
                ratios.stream().map(CostReport.Ratio::measured).toList());
        assertEquals(
                List.of(0.5, 0.4, 2.0, 4.0),
                ratios.stream().map(CostReport.Ratio::withCompiler).toList());
    }

    @Test
    void sizingIsForAThousandRequestsPerSecondAndAMillionCustomers() {
        assertEquals(
                Map.of(
                        "analyzer_cores",
                        0.06,
                        "planner_cores",
                        0.04,
                        "all_cores",
                        0.3,
                        "analyzer_gigabytes",
                        1.3,
                        "kafka_gigabytes",
                        8.64),
                report.sizing(cost(60, 40, 300)));
    }
}
