package io.foreshard.core.window;

import java.util.Arrays;
import java.util.Objects;

/**
 * Reads and writes of one item from one region per window: the latest {@code capacity} windows, of which only those
 * with accesses take memory. Windows without an entry are zeros. Not thread-safe.
 *
 * <p>Adding to the latest window is O(1), to another O(log n + n); any number of empty windows at once is O(1) plus the
 * windows dropped. Stored as gaps and counts in Rice code, about {@code 2 + log2(mean)} bits a count.
 */
public final class RegionHistory {

    /** The most windows a history may hold. */
    public static final int MAX_CAPACITY = 4096;

    private static final int VERSION = 1;

    private final int capacity;
    private long first;
    private long newest;
    private int size;
    private long[] windows = new long[4];
    private int[] reads = new int[4];
    private int[] writes = new int[4];

    /**
     * @param capacity in [1, 4096] windows
     * @param firstWindow where the series begins: earlier windows are unknown, not zero
     */
    public RegionHistory(int capacity, long firstWindow) {
        if (capacity < 1 || capacity > MAX_CAPACITY) {
            throw new IllegalArgumentException("history of " + capacity + " windows: expected 1 to " + MAX_CAPACITY);
        }
        this.capacity = capacity;
        this.first = firstWindow;
        this.newest = firstWindow;
    }

    /** What became of counts that were added. */
    public enum Added {
        COUNTED,
        /** Their window has left the history. */
        TOO_LATE
    }

    /** Adds accesses to a window, which may be one before the latest or even before the first. */
    public Added add(long window, int readCount, int writeCount) {
        if (readCount < 0 || writeCount < 0) {
            throw new IllegalArgumentException("counts " + readCount + ", " + writeCount + ": expected at least 0");
        }
        if (window <= newest - capacity) {
            return Added.TOO_LATE;
        }
        advanceTo(window);
        first = Math.min(first, window);
        int at = findOrInsert(window);
        reads[at] = saturatedSum(reads[at], readCount);
        writes[at] = saturatedSum(writes[at], writeCount);
        return Added.COUNTED;
    }

    /** Lets the history reach up to a window; what lies further back than its capacity is dropped. */
    public void advanceTo(long window) {
        if (window <= newest) {
            return;
        }
        newest = window;
        long oldest = newest - capacity + 1;
        int dropped = 0;
        while (dropped < size && windows[dropped] < oldest) {
            dropped++;
        }
        if (dropped > 0) {
            removeFront(dropped);
        }
        first = Math.max(first, oldest);
    }

    /** Lowers a window's count to at most {@code limit}, reads and writes in proportion. */
    public void clip(long window, int limit) {
        int at = find(window);
        if (at < 0) {
            return;
        }
        int total = saturatedSum(reads[at], writes[at]);
        if (total > limit) {
            int keptWrites = (int) Math.round((double) writes[at] * limit / total);
            writes[at] = keptWrites;
            reads[at] = limit - keptWrites;
        }
    }

    /** Returns a copy that spans the same windows, but holds the accesses only from this one on. */
    public RegionHistory tailFrom(long window) {
        RegionHistory tail = new RegionHistory(capacity, first);
        tail.newest = newest;
        int at = find(Math.max(first, window));
        tail.copyEntries(this, at < 0 ? -at - 1 : at);
        return tail;
    }

    /** Takes over what was added to a {@linkplain #tailFrom tail} of this history. */
    public void adoptTail(RegionHistory tail) {
        advanceTo(tail.newest);
        first = tail.first;
        copyEntries(tail, 0);
    }

    private void copyEntries(RegionHistory source, int fromIndex) {
        for (int i = fromIndex; i < source.size; i++) {
            int at = findOrInsert(source.windows[i]);
            reads[at] = source.reads[i];
            writes[at] = source.writes[i];
        }
    }

    /** The oldest window that is known. */
    public long firstWindow() {
        return first;
    }

    /** The latest window reached. */
    public long newestWindow() {
        return newest;
    }

    public int capacity() {
        return capacity;
    }

    /** How many windows hold accesses. */
    public int activeWindows() {
        return size;
    }

    /**
     * A window that holds accesses.
     *
     * @param index from the oldest one on, below {@link #activeWindows}
     */
    public long activeWindow(int index) {
        return windows[Objects.checkIndex(index, size)];
    }

    /** Reads and writes of {@link #activeWindow}. */
    public int activeTotal(int index) {
        return saturatedSum(reads[Objects.checkIndex(index, size)], writes[index]);
    }

    /** Reads and writes of a window; 0 if there were none or the window is not known. */
    public int total(long window) {
        int at = find(window);
        return at < 0 ? 0 : saturatedSum(reads[at], writes[at]);
    }

    /** Returns the accesses of the busiest window from {@code from} on and before {@code to}. */
    public int peak(long from, long to) {
        int peak = 0;
        for (long window = nextActive(from); window < to; window = nextActive(window + 1)) {
            peak = Math.max(peak, total(window));
        }
        return peak;
    }

    public int writes(long window) {
        int at = find(window);
        return at < 0 ? 0 : writes[at];
    }

    /** The first window from {@code from} on that holds accesses, or {@code Long.MAX_VALUE} if there is none. */
    public long nextActive(long from) {
        int at = find(from);
        int index = at < 0 ? -at - 1 : at;
        return index < size ? windows[index] : Long.MAX_VALUE;
    }

    /** The last window before this one that holds accesses, or {@code Long.MIN_VALUE} if there is none. */
    public long lastActiveBefore(long window) {
        int at = find(window);
        int index = (at < 0 ? -at - 1 : at) - 1;
        return index < 0 ? Long.MIN_VALUE : windows[index];
    }

    /**
     * The slots of the day in which any window holds accesses, a bit each.
     *
     * @param slotsPerDay 1 to 64
     */
    public long busySlots(LocalSlots clock, int slotsPerDay) {
        long slots = 0;
        for (int i = 0; i < size; i++) {
            slots |= 1L << clock.slotOfDay(windows[i], slotsPerDay);
        }
        return slots;
    }

    /** Share of writes among all accesses in the history, in [0, 1]; 0 if there are none. */
    public double writeShare() {
        double all = 0;
        double written = 0;
        for (int i = 0; i < size; i++) {
            all += (double) reads[i] + writes[i];
            written += writes[i];
        }
        return all == 0 ? 0 : written / all;
    }

    /** Totals of {@code into.length} windows from {@code from} on; unknown ones are 0. */
    public void totals(long from, double[] into) {
        Arrays.fill(into, 0);
        int at = find(from);
        for (int i = at < 0 ? -at - 1 : at; i < size && windows[i] - from < into.length; i++) {
            into[(int) (windows[i] - from)] = (double) reads[i] + writes[i];
        }
    }

    /**
     * Returns the accesses of periods that may overlap, the latest first, in one pass over the history.
     *
     * @param end the window after the latest period
     * @param length the windows of a period
     * @param step the windows by which each further period lies earlier
     */
    public double[] sumsBefore(long end, int length, int step, int periods) {
        double[] sums = new double[periods];
        int entering = activeWindows() - 1;
        int leaving = entering;
        long sum = 0;
        for (int period = 0; period < periods; period++) {
            long until = end - (long) period * step;
            while (entering >= 0 && activeWindow(entering) >= until - length) {
                sum += activeTotal(entering--);
            }
            while (leaving >= 0 && activeWindow(leaving) >= until) {
                sum -= activeTotal(leaving--);
            }
            sums[period] = (double) sum;
        }
        return sums;
    }

    /** Appends this history. */
    public void writeTo(PackedOutput out) {
        out.bits(VERSION, 4);
        out.varint(capacity);
        out.signedVarint(newest);
        out.varint(newest - first);
        out.varint(size);
        if (size == 0) {
            return;
        }
        int[] gaps = new int[size];
        int[] counts = new int[size];
        long previous = newest + 1;
        for (int i = size - 1; i >= 0; i--) {
            gaps[i] = (int) (previous - windows[i] - 1);
            counts[i] = saturatedSum(reads[i], writes[i]);
            previous = windows[i];
        }
        writeColumn(out, gaps);
        writeColumn(out, counts);
        writeColumn(out, Arrays.copyOf(writes, size));
    }

    /** Reads what {@link #writeTo} appended. */
    public static RegionHistory readFrom(PackedInput in) {
        in.version(4, VERSION, "history");
        int capacity = in.count(MAX_CAPACITY);
        long newest = in.signedVarint();
        RegionHistory history = new RegionHistory(capacity, newest - in.count(MAX_CAPACITY));
        history.newest = newest;
        int size = in.count(capacity);
        if (size > 0) {
            history.readEntries(in, size);
        }
        return history;
    }

    private void readEntries(PackedInput in, int count) {
        int[] gaps = in.riceAll(count);
        int[] counts = in.riceAll(count);
        writes = in.riceAll(count);
        reads = new int[count];
        windows = new long[count];
        size = count;
        long previous = newest + 1;
        for (int i = count - 1; i >= 0; i--) {
            reads[i] = counts[i] - writes[i];
            previous -= gaps[i] + 1L;
            windows[i] = previous;
        }
    }

    private static void writeColumn(PackedOutput out, int[] values) {
        out.riceAll(values, PackedOutput.bestRiceParameter(values));
    }

    private int find(long window) {
        if (size == 0 || window >= windows[size - 1]) {
            return size > 0 && window == windows[size - 1] ? size - 1 : -size - 1;
        }
        // It lies no further back than if all windows up to the last one were there, as they nearly are with busy
        // items.
        int first = (int) Math.max(0, size - 1 - (windows[size - 1] - window));
        return windows[first] == window ? first : Arrays.binarySearch(windows, first, size - 1, window);
    }

    private int findOrInsert(long window) {
        int at = find(window);
        return at < 0 ? insert(-at - 1, window) : at;
    }

    private int insert(int at, long window) {
        if (size == windows.length) {
            int grown = size * 2;
            windows = Arrays.copyOf(windows, grown);
            reads = Arrays.copyOf(reads, grown);
            writes = Arrays.copyOf(writes, grown);
        }
        System.arraycopy(windows, at, windows, at + 1, size - at);
        System.arraycopy(reads, at, reads, at + 1, size - at);
        System.arraycopy(writes, at, writes, at + 1, size - at);
        windows[at] = window;
        reads[at] = 0;
        writes[at] = 0;
        size++;
        return at;
    }

    private void removeFront(int count) {
        size -= count;
        System.arraycopy(windows, count, windows, 0, size);
        System.arraycopy(reads, count, reads, 0, size);
        System.arraycopy(writes, count, writes, 0, size);
    }

    private static int saturatedSum(int a, int b) {
        return (int) Math.min(Integer.MAX_VALUE, (long) a + b);
    }
}
