package io.foreshard.flink.savepoint;

import io.foreshard.core.Region;
import io.foreshard.core.forecast.ExpectedDemand;
import io.foreshard.core.placement.ItemPlacement;
import io.foreshard.core.placement.ledger.LatencySavings;
import io.foreshard.core.savepoint.OldPlacements;
import io.foreshard.core.savepoint.Transcoder;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** Converts the bytes of the planner's {@code PlannedItem}. Pure functions. */
public final class OldPlannedItems {

    /** The version of release 0.1, whose books have no forecast. */
    private static final int WITHOUT_FORECAST = 2;

    /** The version of release 0.2, which does not say when and by whom the item was moved. */
    private static final int WITHOUT_MOVE = 3;

    /** The version of release 0.3. */
    private static final int WITHOUT_WAITING = 4;

    /** The version of release 0.4. Up to it, advice was stored as a pending move without a request. */
    private static final int WITHOUT_ADVICE = 5;

    /** Release 0.5 wrote version 6. No version before this one says since when the home is known. */
    private static final int PRESENT = 7;

    /** The bytes of a book between its regions and its optimum. */
    private static final int FIGURES_OF_STAY = 73;

    private static final long NOT_MOVED = Long.MIN_VALUE;

    private OldPlannedItems() {}

    public static byte[] toPresent(byte[] bytes) {
        return Transcoder.convert(bytes, "planned item", WITHOUT_FORECAST, PRESENT, OldPlannedItems::convert);
    }

    private static void convert(Transcoder item, int version) throws IOException {
        long nowMillis = item.in.readLong();
        item.out.writeLong(nowMillis);
        item.copy(2 * Long.BYTES); // the times of its news and its tick
        boolean requested = !item.copyText().isEmpty();
        item.copy(Double.BYTES); // the predicted saving
        item.out.writeLong(version > WITHOUT_MOVE ? item.in.readLong() : NOT_MOVED);
        item.out.writeBoolean(version > WITHOUT_MOVE && item.in.readBoolean()); // whether that move was imposed
        convertBook(item, version);
        (version > WITHOUT_WAITING ? LatencySavings.readFrom(item.in) : new LatencySavings()).writeTo(item.out);
        if (version > WITHOUT_ADVICE && item.copyFlag()) {
            item.copyText(); // the advised region
            item.copy(Long.BYTES);
        }
        ItemPlacement placement = ItemPlacement.fromBytes(OldPlacements.toPresent(item.takeRest()));
        if (version <= WITHOUT_ADVICE) {
            Optional<Region> advised =
                    requested ? Optional.empty() : placement.pendingTarget(Instant.ofEpochMilli(nowMillis));
            item.out.writeBoolean(advised.isPresent());
            if (advised.isPresent()) {
                placement.withdrawMove();
                item.out.writeUTF(advised.get().name());
                item.out.writeLong(nowMillis); // from when it may be advised again
            }
        }
        item.out.writeLong(nowMillis); // when the home was learned
        item.out.write(placement.toBytes());
    }

    private static void convertBook(Transcoder item, int version) throws IOException {
        item.copyText(); // the home's region
        item.copyOptionalText(); // the previous one
        item.copy(FIGURES_OF_STAY);
        int regions = item.in.readUnsignedShort();
        item.out.writeShort(regions);
        item.copy(regions * Double.BYTES); // the optimum
        (version > WITHOUT_FORECAST ? ExpectedDemand.readFrom(item.in) : ExpectedDemand.NONE).writeTo(item.out);
    }
}
