package io.foreshard.core.savepoint;

import io.foreshard.core.Region;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.placement.ItemPlacement;
import io.foreshard.core.placement.PlacementTime;
import io.foreshard.core.placement.habits.Timetable;
import io.foreshard.core.placement.ledger.StayReasons;
import io.foreshard.core.placement.prices.ItemPrice;
import io.foreshard.core.placement.prices.RegionTable;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.IOException;

/** Converts the bytes of an {@link ItemPlacement}. Pure functions. */
public final class OldPlacements {

    /** The version of release 0.1, which had a profile of its own in place of the forecast. Release 0.2 wrote version 5. */
    private static final int WITH_PROFILE = 4;

    /** The version of release 0.3. */
    private static final int WITH_FOURTEEN_RULES = 6;

    /** The version of release 0.4, which did not pack the timetable. It is the first to say what needs the home, and what became of hints. */
    private static final int WITH_COPIES = 8;

    private static final int PRESENT = 9;

    // The parts of a fixed size, in bytes.
    private static final int RUN = 26;
    private static final int PRICE = 13;
    private static final int MOVE_INPUTS = 182;
    private static final int COUNTERFACTUAL = 114;

    private OldPlacements() {}

    public static byte[] toPresent(byte[] bytes) {
        return Transcoder.convert(bytes, "item placement", WITH_PROFILE, PRESENT, OldPlacements::convert);
    }

    private static void convert(Transcoder item, int version) throws IOException {
        item.copyText(); // the customer
        item.copyText(); // the item
        item.copyText(); // the home's partition
        item.copy(Long.BYTES); // its epoch
        Region home = new Region(item.copyText());
        RegionTable regions = new RegionTable();
        regions.readFrom(item.in);
        regions.writeTo(item.out);
        (version == WITH_PROFILE ? HourlyCounts.read(item.in, regions) : ExpectedDemand.readFrom(item.in))
                .writeTo(item.out);
        if (version < WITH_FOURTEEN_RULES) {
            EighteenRules.convertPlacements(item, regions.indexOf(home).orElse(0));
            convertFirstDecisions(item);
            item.copy(OldPopulations.DWELL_TABLE);
            convertLearnedRule(item);
        } else {
            if (version == WITH_FOURTEEN_RULES) {
                FourteenRules.convertPlacements(item);
            } else {
                item.copy(VirtualLayout.BYTES);
            }
            convertDecisions(item);
        }
        item.copyRest();
        if (version < WITH_COPIES) {
            item.out.writeLong(0); // when the home was needed last
            item.out.writeLong(PlacementTime.NEVER); // when the item moved
            item.writeZeros(Integer.BYTES + 2); // no readers, no outcomes of hints, and no open hint
        }
    }

    /** The releases 0.1 and 0.2 stored some things that have no effect today, and knew neither failures of moves, prices, timetables nor reasons. */
    private static void convertFirstDecisions(Transcoder item) throws IOException {
        item.copy(RUN);
        item.skip(Long.BYTES); // the time of the score
        item.copy(Double.BYTES); // the score
        item.skip(1); // its hysteresis
        copyMoveAndHint(item);
        item.out.writeByte(0); // the failures in a row
        if (item.in.readBoolean()) {
            item.in.readUTF(); // a region that was barred after a burst
        }
        item.skip(Long.BYTES); // until when
        new ItemPrice().writeTo(item.out);
        new Timetable().writeTo(item.out);
        new StayReasons().writeTo(item.out);
        item.out.writeLong(Long.MAX_VALUE); // only news brings another look
    }

    private static void convertDecisions(Transcoder item) throws IOException {
        item.copy(RUN + Double.BYTES); // with the score
        copyMoveAndHint(item);
        item.copy(1 + PRICE); // after the failures in a row
        readPauses(item.in).writeTo(item.out);
    }

    private static void copyMoveAndHint(Transcoder item) throws IOException {
        item.copyOptionalText();
        item.copy(3 * Long.BYTES);
        item.copyOptionalText();
        item.copy(Long.BYTES);
    }

    private static Timetable readPauses(DataInput in) throws IOException {
        Timetable timetable = new Timetable();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            timetable.add(
                    new Timetable.Pause(in.readUnsignedByte(), in.readUnsignedByte(), in.readLong(), in.readLong()));
        }
        return timetable;
    }

    /** The releases 0.1 and 0.2 also compared moves between accesses. Those comparisons are dropped. */
    private static void convertLearnedRule(Transcoder item) throws IOException {
        item.copy(MOVE_INPUTS);
        item.out.writeLong(PlacementTime.NEVER); // the latest access
        ByteArrayOutputStream kept = new ByteArrayOutputStream();
        for (int left = item.in.readUnsignedByte(); left > 0; left--) {
            boolean betweenAccesses = item.in.readBoolean();
            item.skip(Long.BYTES); // when the move was considered
            byte[] counterfactual = item.take(COUNTERFACTUAL);
            if (!betweenAccesses) {
                kept.write(counterfactual);
            }
        }
        item.out.writeByte(kept.size() / COUNTERFACTUAL);
        kept.writeTo(item.out);
    }
}
