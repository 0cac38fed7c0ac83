package io.foreshard.core.savepoint;

import io.foreshard.core.Region;
import io.foreshard.core.anomaly.ItemWatch;
import io.foreshard.core.forecast.DemandSeries;
import io.foreshard.core.forecast.series.SeriesForecaster;
import io.foreshard.core.mobility.ItemState;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import io.foreshard.core.window.RegionHistory;
import java.util.ArrayList;
import java.util.List;

/** Converts the bytes of the analyzer's {@link ItemState}, which are a string of bits. An instance converts one item. */
public final class OldItemStates {

    /** The version of the releases 0.1 and 0.2. */
    private static final int WITHOUT_PRICE = 2;

    /** The version of release 0.3. Up to it, no access was expected to be late, so runs had no buffer and series no delay. Release 0.4 wrote version 4. */
    private static final int WITHOUT_LATE_ACCESSES = 3;

    private static final int PRESENT = 5;

    private static final int SERIES_WITHOUT_DELAY = 2;
    private static final int PRESENT_SERIES = 3;
    private static final int MAX_REGIONS = 1024;

    /** These are the forecast models beside the mean. */
    private static final int FURTHER_MODELS = 3;

    private final PackedInput in;
    private final PackedOutput out = new PackedOutput();

    private OldItemStates(byte[] bytes) {
        in = new PackedInput(bytes);
    }

    /** @throws IllegalArgumentException if old bytes are no such state */
    public static byte[] toPresent(byte[] bytes) {
        boolean isOld = bytes.length > 0 && bytes[0] >= WITHOUT_PRICE && bytes[0] < PRESENT;
        return isOld ? new OldItemStates(bytes).convert() : bytes;
    }

    private byte[] convert() {
        long version = in.bits(8);
        out.bits(PRESENT, 8);
        copyNumbers(1); // the accesses
        convertRuns(version);
        out.flag(true); // the models follow, and are stored apart when the item is next written
        List<Region> regions = convertModels(version);
        ItemWatch watch = ItemWatch.readFrom(in, regions);
        watch.writeTo(out, regions);
        convertPrice(version);
        if (!regions.isEmpty()) {
            // Up to release 0.4, the figures of alarms and the progress of windows were not stored.
            watch.writeFiguresTo(out, 0);
            out.flag(false);
            regions.forEach(region -> out.flag(false));
        }
        return out.toByteArray();
    }

    private void convertRuns(long version) {
        for (int run = 0; run < 2; run++) { // the current one and the previous one
            if (copyFlag()) {
                copyRun();
            }
        }
        if (version <= WITHOUT_LATE_ACCESSES) {
            out.flag(false);
        } else if (copyFlag()) {
            copyNumbers(2); // the buffer's delay and end
            for (int left = copyCount(); left > 0; left--) {
                copyRun();
            }
        }
    }

    private void copyRun() {
        out.text(in.text());
        copyNumbers(4);
    }

    private List<Region> convertModels(long version) {
        List<Region> regions = new ArrayList<>();
        for (int left = copyCount(); left > 0; left--) {
            Region region = new Region(in.text());
            regions.add(region);
            out.text(region.name());
            if (version <= WITHOUT_LATE_ACCESSES) {
                convertSeries();
            } else {
                DemandSeries.readFrom(in).writeTo(out);
            }
        }
        return regions;
    }

    private void convertSeries() {
        in.version(4, SERIES_WITHOUT_DELAY, "demand series");
        out.bits(PRESENT_SERIES, 4);
        RegionHistory.readFrom(in).writeTo(out);
        copyNumbers(2); // the next window, and how many are closed
        copyFields(1, 4); // the outliers in a row
        in.flag(); // release 0.1 noted here that it had reported a spike
        out.flag(false); // no delay
        copyFields(1, 3); // the chosen model
        copyFields(4, Float.SIZE); // the two levels
        copyNumbers(1); // the windows since the fit
        copyFields(1, 2); // the fits that were not chosen
        if (copyFlag()) {
            SeriesForecaster.readFrom(in).writeTo(out);
        }
        copyFields(3, 24); // the record of the mean
        for (int model = 0; model < FURTHER_MODELS; model++) {
            boolean likeTheMean = copyFlag();
            copyFields(likeTheMean ? 0 : 3, 24);
        }
    }

    /** The price has two figures of local accesses and three of remote ones, if any were measured. */
    private void convertPrice(long version) {
        for (int figures : new int[] {2, 3}) {
            boolean measured = version > WITHOUT_PRICE && in.flag();
            out.flag(measured);
            copyFields(measured ? figures : 0, Float.SIZE);
        }
    }

    private boolean copyFlag() {
        boolean flag = in.flag();
        out.flag(flag);
        return flag;
    }

    private int copyCount() {
        int count = in.count(MAX_REGIONS);
        out.varint(count);
        return count;
    }

    /** Copies so many varints, with or without a sign. */
    private void copyNumbers(int count) {
        for (int left = count; left > 0; left--) {
            out.varint(in.varint());
        }
    }

    private void copyFields(int count, int bitsEach) {
        for (int left = count; left > 0; left--) {
            out.bits(in.bits(bitsEach), bitsEach);
        }
    }
}
