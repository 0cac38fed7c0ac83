package io.foreshard.benchmarks.tables;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.LocalStack;
import io.foreshard.stack.report.Percentiles;
import io.foreshard.stack.report.ProgressLog;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;

/** Times the first write of new customers whose default partition is in another region, so that their home has to be agreed on. */
record FirstWrites(LocalStack stack) {

    private static final int WARM_UP = 3;
    private static final int WRITES = 12;
    private static final int TIMEOUT_MILLIS = 30_000;

    Map<String, Double> medianMillisByRegion(ProgressLog progress) {
        Map<String, Double> medians = new LinkedHashMap<>();
        try (DirectStores map = DirectStores.open(stack.configuration(), region -> false)) {
            for (Region region : stack.configuration().regions()) {
                double median = medianMillis(region, customersFromAbroad(region, map.rule()));
                progress.log("a first write in %s: %.0f ms", region, median);
                medians.put(region.name(), median);
            }
        }
        return medians;
    }

    private List<String> customersFromAbroad(Region region, DefaultRule rule) {
        Map<PartitionId, Region> regions = stack.configuration().toTopology().partitions();
        return Stream.iterate(0, number -> number + 1)
                .map(number -> "new-" + region + "-" + number)
                .filter(id -> !region.equals(regions.get(rule.homeOf(id).partition())))
                .limit(WARM_UP + WRITES)
                .toList();
    }

    private double medianMillis(Region region, List<String> customers) {
        double[] millis = new double[customers.size()];
        try (Jedis sidecar = new Jedis("127.0.0.1", stack.sidecarPort(region), TIMEOUT_MILLIS)) {
            for (int i = 0; i < millis.length; i++) {
                long start = System.nanoTime();
                sidecar.set(customers.get(i) + ":profile", "new");
                millis[i] = (System.nanoTime() - start) / 1e6;
            }
        }
        return Percentiles.nearestRank(Arrays.copyOfRange(millis, WARM_UP, millis.length), 50);
    }
}
