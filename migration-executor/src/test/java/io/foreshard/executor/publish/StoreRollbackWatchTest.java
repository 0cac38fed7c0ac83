package io.foreshard.executor.publish;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.PartitionId;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StoreRollbackWatchTest {

    private static final PartitionId EU = new PartitionId("eu-1");
    private static final PartitionId US = new PartitionId("us-1");

    private final Set<PartitionId> noted = new HashSet<>(Set.of(EU));
    private final StoreRollbackWatch watch = new StoreRollbackWatch(Set.of(EU, US), noted::contains);
    private final ExecutorMetrics metrics = new ExecutorMetrics();

    @Test
    void aStoreIsReportedFromItsNoteUntilItIsReconciled() {
        metrics.watch(watch);
        assertGauge(US, "NaN");

        watch.read();
        assertGauge(EU, "1.0");
        assertGauge(US, "0.0");

        noted.clear();
        watch.read();
        assertGauge(EU, "0.0");
    }

    private void assertGauge(PartitionId partition, String value) {
        String scrape = metrics.scrape();
        assertTrue(
                scrape.contains("foreshard_executor_partition_gone_back{partition=\"" + partition + "\"} " + value),
                scrape);
    }
}
