package io.foreshard.flink.wire;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;
import org.apache.flink.types.StringValue;
import org.apache.flink.util.OutputTag;
import org.jspecify.annotations.Nullable;

/**
 * What has arrived from one region in a batch, or in several. Times are clock times in milliseconds. Immutable.
 *
 * @param regionOrNull null for records that were rejected before their region was known
 * @param readAt when the last record was read
 * @param acceptedOrNull null if all records were rejected
 * @param rejected by the name of the reason
 */
public record LogCounts(
        @Nullable String regionOrNull,
        long readAt,
        @Nullable Accepted acceptedOrNull,
        Map<String, Long> rejected) {

    /** The key in {@link #rejected} of refused requests, and of the records that {@code accessLogs.only} excludes. They are counted like a further reason, but are no dead letters. */
    public static final String EXCLUDED = "EXCLUDED";

    public static final ValueType<LogCounts> TYPE = ValueType.of(LogCounts.class, new Codec());

    /** The side output of {@code JobWiring.read} for a source with event time. */
    public static final OutputTag<LogCounts> OUTPUT = new OutputTag<>("log-counts", TYPE);

    public LogCounts {
        rejected = Map.copyOf(rejected);
    }

    /**
     * At least one accepted access.
     *
     * @param delays the sum of their ages when they were read
     */
    public record Accepted(long count, long latestAccess, long latestArrival, double delays) {

        Accepted plus(Accepted other) {
            return new Accepted(
                    count + other.count,
                    Math.max(latestAccess, other.latestAccess),
                    Math.max(latestArrival, other.latestArrival),
                    delays + other.delays);
        }
    }

    /** Adds other counts of the same region. */
    public LogCounts plus(LogCounts other) {
        Accepted both = acceptedOrNull;
        if (other.acceptedOrNull != null) {
            both = both == null ? other.acceptedOrNull : both.plus(other.acceptedOrNull);
        }
        Map<String, Long> reasons = new HashMap<>(rejected);
        other.rejected.forEach((reason, count) -> reasons.merge(reason, count, Long::sum));
        return new LogCounts(regionOrNull, Math.max(readAt, other.readAt), both, reasons);
    }

    /** Savepoints hold this form. */
    private record Codec() implements ValueCodec<LogCounts> {

        @Override
        public void write(LogCounts counts, DataOutputView out) throws IOException {
            StringValue.writeString(counts.regionOrNull, out);
            out.writeLong(counts.readAt);
            Accepted accepted = counts.acceptedOrNull;
            out.writeBoolean(accepted != null);
            if (accepted != null) {
                out.writeLong(accepted.count);
                out.writeLong(accepted.latestAccess);
                out.writeLong(accepted.latestArrival);
                out.writeDouble(accepted.delays);
            }
            out.writeInt(counts.rejected.size());
            for (Map.Entry<String, Long> reason : counts.rejected.entrySet()) {
                out.writeUTF(reason.getKey());
                out.writeLong(reason.getValue());
            }
        }

        @Override
        public LogCounts read(DataInputView in) throws IOException {
            String region = StringValue.readString(in);
            long readAt = in.readLong();
            Accepted accepted = in.readBoolean()
                    ? new Accepted(in.readLong(), in.readLong(), in.readLong(), in.readDouble())
                    : null;
            Map<String, Long> rejected = new HashMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                rejected.put(in.readUTF(), in.readLong());
            }
            return new LogCounts(region, readAt, accepted, rejected);
        }
    }
}
