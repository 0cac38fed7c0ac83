package io.foreshard.core.placement.habits;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the pauses after which an item has regularly changed its region: on each of the last three days, or in each of the last two weeks.
 *
 * <p>The forecast counts accesses per hour, and needs many weeks to separate a commuter's days from the chance in its sessions. The order of regions around a
 * pause repeats much sooner. During such a pause a move costs nobody anything, so it need not be timed exactly. Not thread-safe.
 */
public final class Timetable {

    private static final int MAX_PAUSES = 16;

    /** The pauses must have this much in common. After a shorter one, the old region too often comes once more. */
    private static final long MIN_PAUSE_MILLIS = Duration.ofHours(4).toMillis();

    /** The move comes after this share of the pause. Coming late loses one access, while coming early may lose two moves. */
    private static final double DEPARTURE_SHARE = 0.75;

    private static final List<Period> PERIODS = List.of(
            new Period(Duration.ofDays(1).toMillis(), 3),
            new Period(Duration.ofDays(7).toMillis(), 2));

    /** The oldest comes first. */
    private final List<Pause> pauses = new ArrayList<>();

    private record Period(long millis, int repeats) {}

    /** A time without accesses, between the last one from one region and the first one from another. */
    public record Pause(int from, int to, long beginMillis, long endMillis) {

        public long departureMillis() {
            return beginMillis + Math.round(DEPARTURE_SHARE * (endMillis - beginMillis));
        }

        private Pause later(long millis) {
            return new Pause(from, to, beginMillis + millis, endMillis + millis);
        }

        private Optional<Pause> commonWith(Pause other) {
            Pause common =
                    new Pause(from, to, Math.max(beginMillis, other.beginMillis), Math.min(endMillis, other.endMillis));
            return Optional.of(common).filter(pause -> from == other.from && to == other.to && pause.isLong());
        }

        private boolean isLong() {
            return endMillis - beginMillis >= MIN_PAUSE_MILLIS;
        }
    }

    public void add(Pause pause) {
        if (pause.from() != pause.to() && pause.isLong()) {
            pauses.add(pause);
            if (pauses.size() > MAX_PAUSES) {
                pauses.remove(0);
            }
        }
    }

    /** Returns the next expected pause after which accesses leave a region, among those that are not over and whose departure follows the latest access. */
    public Optional<Pause> next(int from, long lastAccessMillis, long nowMillis) {
        List<Pause> expected = new ArrayList<>(0);
        for (Period period : PERIODS) {
            for (Pause latest : pauses) {
                if (latest.from() == from && latest.endMillis() + period.millis() > nowMillis) {
                    repeated(latest, period).ifPresent(expected::add);
                }
            }
        }
        return expected.stream()
                .filter(pause -> pause.departureMillis() > lastAccessMillis && pause.endMillis() > nowMillis)
                .min(Comparator.comparingLong(Pause::departureMillis));
    }

    /** Returns what a pause has in common with its like in the periods before, one period later. */
    private Optional<Pause> repeated(Pause latest, Period period) {
        Optional<Pause> common = Optional.of(latest.later(period.millis()));
        for (int back = 2; back <= period.repeats(); back++) {
            long shift = back * period.millis();
            common = common.flatMap(sofar -> pauses.stream()
                    .filter(earlier -> earlier.endMillis() < latest.endMillis())
                    .flatMap(earlier -> sofar.commonWith(earlier.later(shift)).stream())
                    .findFirst());
        }
        return common;
    }

    /** An index is given to another region. */
    public void forget(int region) {
        pauses.removeIf(pause -> pause.from() == region || pause.to() == region);
    }

    public void writeTo(DataOutput out) throws IOException {
        out.writeByte(pauses.size());
        for (Pause pause : pauses) {
            out.writeByte(pause.from());
            out.writeByte(pause.to());
            out.writeLong(pause.beginMillis());
            out.writeLong(pause.endMillis());
        }
    }

    public void readFrom(DataInput in) throws IOException {
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            pauses.add(new Pause(in.readUnsignedByte(), in.readUnsignedByte(), in.readLong(), in.readLong()));
        }
    }
}
