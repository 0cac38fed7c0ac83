package io.foreshard.core.placement.habits;

import io.foreshard.core.placement.habits.Timetable.Pause;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The latest changes of an item's region, to the second. Each takes about six bytes when stored, and an empty log takes one. Not thread-safe. */
final class PauseLog {

    /** Older changes say nothing about today. Each day has a bit of a {@code long} in {@link HabitCalendar}. */
    static final int MAX_DAYS = 56;

    /** This holds six weeks of three shifts. */
    private static final int MAX_PAUSES = 128;

    /** A shorter stay is a stray access, or a turn of regions that share the item. Such stays would push the habits out of the log. */
    private static final long MIN_STAY_MILLIS = Duration.ofMinutes(10).toMillis();

    private static final int REGION_BITS = 4;
    private static final long SECOND_MILLIS = 1000;

    /** The oldest comes first. */
    private final List<Pause> pauses = new ArrayList<>();

    void add(Pause pause) {
        if (!pauses.isEmpty()
                && pause.endMillis() - pauses.get(pauses.size() - 1).endMillis() < MIN_STAY_MILLIS) {
            addWithoutLastStay(pause);
        } else {
            append(pause.from(), pause);
        }
    }

    /** Returns the latest change, if it has ended at this time or later. */
    Optional<Pause> changeSince(long millis) {
        return countEndedBy(wholeSeconds(millis) - 1) < pauses.size()
                ? Optional.of(pauses.get(pauses.size() - 1))
                : Optional.empty();
    }

    void addWithoutLastStay(Pause pause) {
        append(
                pauses.isEmpty()
                        ? pause.from()
                        : pauses.remove(pauses.size() - 1).from(),
                pause);
    }

    private void append(int from, Pause pause) {
        long end = wholeSeconds(pause.endMillis());
        if (from != pause.to()) {
            pauses.add(new Pause(from, pause.to(), wholeSeconds(pause.beginMillis()), end));
        }
        int outdated = countEndedBy(end - MAX_DAYS * Timetable.DAY_MILLIS);
        pauses.subList(0, Math.max(outdated, pauses.size() - MAX_PAUSES)).clear();
    }

    private static long wholeSeconds(long millis) {
        return millis - Math.floorMod(millis, SECOND_MILLIS);
    }

    List<Pause> all() {
        return pauses;
    }

    List<Pause> endingBetween(long afterMillis, long untilMillis) {
        return pauses.subList(countEndedBy(afterMillis), countEndedBy(untilMillis));
    }

    /** Returns whether a move at this time would have been wrong: the item was where the change begins, and its next access was not from where it leads. */
    boolean contradicts(Pause change, long millis) {
        int ended = countEndedBy(millis);
        boolean wasThere = ended > 0 && pauses.get(ended - 1).to() == change.from();
        boolean wasLeaving = ended < pauses.size()
                && pauses.get(ended).hasRegionsOf(change)
                && pauses.get(ended).contains(millis);
        return wasThere && !wasLeaving;
    }

    private int countEndedBy(long millis) {
        int low = 0;
        int high = pauses.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (pauses.get(middle).endMillis() <= millis) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    void forget(int region) {
        pauses.removeIf(pause -> pause.from() == region || pause.to() == region);
    }

    void writeTo(DataOutput out) throws IOException {
        out.writeByte(pauses.size());
        if (!pauses.isEmpty()) {
            byte[] bytes = pack();
            out.writeShort(bytes.length);
            out.write(bytes);
        }
    }

    private byte[] pack() {
        PackedOutput packed = new PackedOutput();
        long previousEnd = 0;
        for (Pause pause : pauses) {
            packed.bits(pause.from(), REGION_BITS);
            packed.bits(pause.to(), REGION_BITS);
            packed.signedVarint((pause.beginMillis() - previousEnd) / SECOND_MILLIS);
            packed.varint(pause.lengthMillis() / SECOND_MILLIS);
            previousEnd = pause.endMillis();
        }
        return packed.toByteArray();
    }

    void readFrom(DataInput in) throws IOException {
        int count = in.readUnsignedByte();
        if (count > 0) {
            byte[] bytes = new byte[in.readUnsignedShort()];
            in.readFully(bytes);
            unpack(new PackedInput(bytes), count);
        }
    }

    private void unpack(PackedInput packed, int count) {
        long end = 0;
        for (int left = count; left > 0; left--) {
            int from = (int) packed.bits(REGION_BITS);
            int to = (int) packed.bits(REGION_BITS);
            long begin = end + packed.signedVarint() * SECOND_MILLIS;
            end = begin + packed.varint() * SECOND_MILLIS;
            pauses.add(new Pause(from, to, begin, end));
        }
    }
}
