package io.foreshard.core.mobility;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * What has answered some accesses, as far as their log says. No access counts in more than one of the first four. Immutable.
 *
 * @param cached reads that a plain cache has answered
 * @param spared reads that a standing or prefetched copy has answered, where a plain cache would have missed
 * @param near accesses of a home in their own region
 * @param far accesses of a home in another region
 * @param kept reads at a home after which their region keeps a standing copy
 */
public record AnswerCounts(int cached, int spared, int near, int far, int kept) {

    public static final AnswerCounts UNKNOWN = new AnswerCounts(0, 0, 0, 0, 0);

    /** Returns for how many accesses the log names what has answered. */
    public long known() {
        return (long) cached + spared + near + far;
    }

    public AnswerCounts plus(AnswerCounts more) {
        return more.known() == 0
                ? this
                : new AnswerCounts(
                        cached + more.cached, spared + more.spared, near + more.near, far + more.far, kept + more.kept);
    }

    public void writeTo(DataOutput out) throws IOException {
        out.writeBoolean(known() > 0);
        if (known() > 0) {
            out.writeInt(cached);
            out.writeInt(spared);
            out.writeInt(near);
            out.writeInt(far);
            out.writeInt(kept);
        }
    }

    public static AnswerCounts readFrom(DataInput in) throws IOException {
        return in.readBoolean()
                ? new AnswerCounts(in.readInt(), in.readInt(), in.readInt(), in.readInt(), in.readInt())
                : UNKNOWN;
    }
}
