package io.foreshard.flink.wire;

import io.foreshard.schemas.ShardMapChange;
import io.foreshard.schemas.codec.RecordKeys;
import java.util.Optional;
import org.apache.flink.api.common.functions.FlatMapFunction;
import org.apache.flink.util.Collector;

/**
 * Unpacks the records of {@code shard-map}, and turns a tombstone into a removal with revision 0. The record of the removal precedes its tombstone, but Kafka may
 * have compacted it away while the job was down.
 */
public final class MapChanges implements FlatMapFunction<Received<ShardMapChange>, ShardMapChange> {

    private static final long serialVersionUID = 1L;

    public static boolean isFromTombstone(ShardMapChange change) {
        return change.getPartition() == null && change.getRevision() == 0;
    }

    @Override
    public void flatMap(Received<ShardMapChange> record, Collector<ShardMapChange> out) {
        if (record.tombstone()) {
            Optional.ofNullable(record.keyOrNull())
                    .flatMap(RecordKeys::removalOf)
                    .ifPresent(out::collect);
        } else {
            out.collect(record.value());
        }
    }
}
