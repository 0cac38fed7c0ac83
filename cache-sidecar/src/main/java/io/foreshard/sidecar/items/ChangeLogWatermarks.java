package io.foreshard.sidecar.items;

import io.foreshard.core.PartitionId;
import io.foreshard.core.access.Watermark;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The watermark of every partition's change log in every Kafka partition of its topic. Thread-safe. */
public final class ChangeLogWatermarks {

    private volatile Rows rows;

    private record Rows(ChangePartitioner partitioner, Map<PartitionId, Watermark[]> byPartition) {

        static Rows of(Set<PartitionId> partitions, ChangePartitioner partitioner) {
            Map<PartitionId, Watermark[]> rows = new HashMap<>();
            for (PartitionId partition : partitions) {
                Watermark[] row = new Watermark[partitioner.count()];
                Arrays.setAll(row, i -> new Watermark());
                rows.put(partition, row);
            }
            return new Rows(partitioner, Map.copyOf(rows));
        }
    }

    /** @param partitions every partition there is */
    public ChangeLogWatermarks(Set<PartitionId> partitions, ChangePartitioner partitioner) {
        this.rows = Rows.of(partitions, partitioner);
    }

    /** The topic has so many partitions now. If that is another number, no copy from before is vouched for any more. */
    public synchronized void spreadOver(ChangePartitioner partitioner) {
        Rows before = rows;
        if (before.partitioner().equals(partitioner)) {
            return;
        }
        Rows next = Rows.of(before.byPartition().keySet(), partitioner);
        before.byPartition().forEach((partition, row) -> {
            for (Watermark watermark : next.byPartition().getOrDefault(partition, row)) {
                watermark.compareClocksAs(row[0]);
            }
        });
        rows = next;
    }

    /** Without change logs: a copy is known to be as old as its read, no younger. */
    public static ChangeLogWatermarks none() {
        return new ChangeLogWatermarks(Set.of(), new ChangePartitioner(1));
    }

    /** The one that covers this item, whose identity the key is, at this home. */
    public Watermark of(PartitionId partition, Key key) {
        Rows now = rows;
        Watermark[] row = now.byPartition().get(partition);
        return row == null ? Watermark.NONE : row[now.partitioner().of(key.customer())];
    }

    public ChangePartitioner partitioner() {
        return rows.partitioner();
    }

    /** Returns whether the clock of this process agrees with those of all partitions. */
    public boolean clocksAgree() {
        return rows.byPartition().values().stream().allMatch(row -> row[0].clocksAgree());
    }

    /** A heartbeat arrived. */
    public void advance(PartitionId partition, int stream, long untilMillis) {
        Watermark[] row = rows.byPartition().get(partition);
        if (row != null) {
            row[stream].advance(untilMillis);
        }
    }

    /** Changes in this Kafka partition before now may have been missed, those after will be seen. */
    public void followFrom(int stream, long nowMillis) {
        rows.byPartition().values().forEach(row -> row[stream].followFrom(nowMillis));
    }

    /** The same for the changes of one partition. */
    public void followFrom(PartitionId partition, int stream, long nowMillis) {
        Watermark[] row = rows.byPartition().get(partition);
        if (row != null) {
            row[stream].followFrom(nowMillis);
        }
    }

    /** How the clock of this partition differs from that of this process; copies are not served while they disagree. */
    public synchronized void compareClocks(PartitionId partition, long aheadMillis, boolean agree) {
        for (Watermark watermark : rows.byPartition().getOrDefault(partition, new Watermark[0])) {
            watermark.compareClocks(aheadMillis, agree);
        }
    }

    /** By how much the slowest stream of a partition lags behind the clock. */
    public long lagMillis(PartitionId partition, long nowMillis) {
        long oldest = nowMillis;
        for (Watermark watermark : rows.byPartition().getOrDefault(partition, new Watermark[0])) {
            oldest = Math.min(oldest, watermark.completeUntilMillis());
        }
        return oldest == Long.MIN_VALUE ? Long.MAX_VALUE : nowMillis - oldest;
    }
}
