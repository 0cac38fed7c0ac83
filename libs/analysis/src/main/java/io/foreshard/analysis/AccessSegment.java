package io.foreshard.analysis;

import io.foreshard.core.mobility.AnswerCounts;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * Accesses of one item from one region that followed each other and fall into one window. Immutable.
 *
 * @param firstMillis event time of the first one that came
 * @param lastMillis the latest event time among them
 * @param partition of access-logs, where the first one stood
 * @param offset of the first one in it
 * @param answers how they were answered, as far as the log says
 */
public record AccessSegment(
        String region,
        long firstMillis,
        long lastMillis,
        int reads,
        int writes,
        int partition,
        long offset,
        Answers answers) {

    /**
     * @param timed how many accesses reported the latency of a request to the home
     * @param latencyMicros the sum of those latencies
     */
    public record Answers(int timed, long latencyMicros, AnswerCounts counts) {
        public static final Answers UNKNOWN = new Answers(0, 0, AnswerCounts.UNKNOWN);

        /** Returns whether a home in their own region has answered any of them. */
        public boolean byLocalHome() {
            return counts.near() > 0;
        }
    }

    /** Accesses of which the log does not say how they were answered. */
    public AccessSegment(
            String region, long firstMillis, long lastMillis, int reads, int writes, int partition, long offset) {
        this(region, firstMillis, lastMillis, reads, writes, partition, offset, Answers.UNKNOWN);
    }

    public AccessSegment with(Answers known) {
        return new AccessSegment(region, firstMillis, lastMillis, reads, writes, partition, offset, known);
    }

    /** {@code partition/offset} of the first access: part of the ids of what it causes. */
    public String place() {
        return partition + "/" + offset;
    }

    /** Leaves out the region if it is that of the segment before. The answers are not written. */
    public void writeAfter(String regionBefore, DataOutput out) throws IOException {
        out.writeUTF(region.equals(regionBefore) ? "" : region);
        out.writeLong(firstMillis);
        out.writeLong(lastMillis);
        out.writeInt(reads);
        out.writeInt(writes);
        out.writeInt(partition);
        out.writeLong(offset);
    }

    /** Segments that wait for event time share the name: that is two objects less for each. */
    public static AccessSegment readAfter(String regionBefore, DataInput in) throws IOException {
        String region = in.readUTF();
        return new AccessSegment(
                region.isEmpty() ? regionBefore : region,
                in.readLong(),
                in.readLong(),
                in.readInt(),
                in.readInt(),
                in.readInt(),
                in.readLong());
    }
}
