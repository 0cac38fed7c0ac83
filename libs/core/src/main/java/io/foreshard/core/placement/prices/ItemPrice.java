package io.foreshard.core.placement.prices;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * What is known about the prices of one item: how many round trips a remote access was measured to take, and how many bytes its last move has copied. Both
 * change how many remote accesses a move is worth. Not thread-safe.
 */
public final class ItemPrice {

    /** The class of the items for which a move is worth about as many remote accesses as is configured. */
    public static final int CONFIGURED_CLASS = 0;

    /** From one class to the next, a move is worth three times as many accesses. */
    private static final double LOG_CLASS_RATIO = Math.log(3);

    /** An item changes its class only this far from the middle of its own, so that it does not waver at a border. */
    private static final double CLASS_HYSTERESIS = 0.7;

    private static final int MAX_CLASS = 12;
    private static final double BYTES_PER_MIB = 1 << 20;

    private float roundTripsPerAccess = 1;
    private long bytes;
    private int priceClass = CONFIGURED_CLASS;

    public void measureAccess(double roundTrips) {
        roundTripsPerAccess = (float) roundTrips;
    }

    public void measureSize(long copiedBytes) {
        bytes = copiedBytes;
    }

    /** Returns the configured prices, adjusted to this item. */
    public RegionPrices apply(RegionPrices configured, double moveCostPerMiB) {
        return configured.forItem(roundTripsPerAccess, moveCostPerMiB * bytes / BYTES_PER_MIB);
    }

    public int priceClass() {
        return priceClass;
    }

    /** Returns how many remote accesses a move is worth in the middle of the item's class. */
    public double moveOfClass(RegionPrices configured) {
        return configured.move() * Math.exp(priceClass * LOG_CLASS_RATIO);
    }

    /** Puts the item into the class of its own price, and returns whether that is another class than before. */
    public boolean reclassify(RegionPrices configured, RegionPrices own) {
        double exact = Math.min(MAX_CLASS, Math.log(own.move() / configured.move()) / LOG_CLASS_RATIO);
        if (Math.abs(exact - priceClass) <= CLASS_HYSTERESIS) {
            return false;
        }
        priceClass = (int) Math.round(exact);
        return true;
    }

    public void writeTo(DataOutput out) throws IOException {
        out.writeFloat(roundTripsPerAccess);
        out.writeLong(bytes);
        out.writeByte(priceClass);
    }

    public void readFrom(DataInput in) throws IOException {
        roundTripsPerAccess = in.readFloat();
        bytes = in.readLong();
        priceClass = in.readByte();
    }
}
