package io.foreshard.analysis.savepoint;

import io.foreshard.analysis.AccessSegment;
import io.foreshard.analysis.TrackedItem;
import io.foreshard.core.mobility.AnswerCounts;
import io.foreshard.core.mobility.AnswerTally;
import io.foreshard.core.mobility.LastScore;
import io.foreshard.core.savepoint.OldItemStates;
import io.foreshard.core.savepoint.Transcoder;
import java.io.IOException;

/** Converts the bytes of a {@link TrackedItem}. Pure functions. */
public final class OldTrackedItems {

    /** The version of release 0.1, without accesses that wait. */
    private static final int WITHOUT_PENDING = 1;

    /** The version of the releases 0.2 and 0.3. */
    private static final int WITHOUT_ANSWERS = 2;

    /** The releases 0.5 and 0.6 wrote this version for an item that knew its first use and followed no anomaly. With neither, they wrote version 3, as 0.4 did. */
    private static final int WITH_FIRST_USE = 4;

    private static final int PRESENT = 5;

    private OldTrackedItems() {}

    public static byte[] toPresent(byte[] bytes) {
        return Transcoder.convert(bytes, "tracked item", WITHOUT_PENDING, PRESENT, OldTrackedItems::convert);
    }

    private static void convert(Transcoder item, int version) throws IOException {
        item.out.writeShort(0); // the anomalies that it follows
        item.out.writeBoolean(version == WITH_FIRST_USE);
        if (version == WITH_FIRST_USE) {
            item.copyText();
            item.copy(Long.BYTES);
        }
        if (item.copyFlag()) {
            LastScore.read(item.in).write(item.out);
        }
        int segments = version > WITHOUT_PENDING ? item.in.readInt() : 0;
        item.out.writeInt(segments);
        for (int left = segments; left > 0; left--) {
            AccessSegment.readAfter("", item.in).writeAfter("", item.out);
            (version > WITHOUT_ANSWERS ? AnswerCounts.readFrom(item.in) : AnswerCounts.UNKNOWN).writeTo(item.out);
        }
        (version > WITHOUT_ANSWERS ? AnswerTally.readFrom(item.in) : AnswerTally.EMPTY).writeTo(item.out);
        item.out.write(OldItemStates.toPresent(item.takeRest()));
    }
}
