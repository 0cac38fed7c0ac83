package io.foreshard.core.mobility;

import io.foreshard.core.Region;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * What has answered all accesses of one item, by region. The counts only grow, so a reader that takes differences counts each access once, even if records are
 * repeated or lost. Times are event time. Immutable.
 *
 * @param sinceMillis when the counts began
 * @param lastNeedMillis the time of the latest access that only the home can answer, such as a write or a strict read; 0 if there was none
 * @param reported whether the log has ever named what answered
 */
public record AnswerTally(long sinceMillis, long lastNeedMillis, boolean reported, Map<Region, Row> regions) {

    public static final AnswerTally EMPTY = new AnswerTally(0, 0, false, Map.of());

    private static final double MILESTONE_STEP = Math.log(1.125);

    /**
     * The accesses from one region.
     *
     * @param uncached those that a plain cache would not have answered
     * @param remote those of the uncached that went to another region
     * @param spared those of the uncached that a copy answered
     * @param readsInRow how many of the latest were reads that a copy can answer; one that had to wait begins a new row
     */
    public record Row(long accesses, long uncached, long remote, long spared, long readsInRow) {

        static final Row NONE = new Row(0, 0, 0, 0, 0);

        public Row {
            if (accesses < 0 || uncached < 0 || remote < 0 || spared < 0 || readsInRow < 0) {
                throw new IllegalArgumentException("answers with a negative count: expected 0 or more");
            }
        }

        private Row plus(Row later) {
            return new Row(
                    accesses + later.accesses,
                    uncached + later.uncached,
                    remote + later.remote,
                    spared + later.spared,
                    later.readsInRow);
        }

        private Row since(Row earlier) {
            return new Row(
                    Math.max(0, accesses - earlier.accesses),
                    Math.max(0, uncached - earlier.uncached),
                    Math.max(0, remote - earlier.remote),
                    Math.max(0, spared - earlier.spared),
                    readsInRow);
        }
    }

    public AnswerTally {
        regions = Map.copyOf(regions);
    }

    public Row of(Region region) {
        return regions.getOrDefault(region, Row.NONE);
    }

    /** @param isRemote whether the map has the item in another region, which decides for the accesses of which the log does not say it */
    public AnswerTally plus(Accesses accesses, AnswerCounts answers, boolean isRemote) {
        long count = accesses.count();
        boolean needsHome = count > (long) answers.cached() + answers.spared() + answers.kept();
        long remote = answers.far() + (isRemote ? count - answers.known() : 0);
        long readsInRow = remote > 0 ? 1 : of(accesses.region()).readsInRow() + count;
        Map<Region, Row> rows = new HashMap<>(regions);
        rows.merge(
                accesses.region(),
                new Row(count, count - answers.cached(), remote, answers.spared(), needsHome ? 0 : readsInRow),
                Row::plus);
        return new AnswerTally(
                regions.isEmpty() ? accesses.lastMillis() : sinceMillis,
                needsHome ? Math.max(lastNeedMillis, accesses.lastMillis()) : lastNeedMillis,
                reported || answers.known() > 0,
                rows);
    }

    /** Adds what another tally has gained between two of its states. */
    public AnswerTally plusGrowth(AnswerTally before, AnswerTally after) {
        Map<Region, Row> rows = new HashMap<>(regions);
        after.regions.forEach((region, row) -> rows.merge(region, row.since(before.of(region)), Row::plus));
        return new AnswerTally(sinceMillis, lastNeedMillis, reported, rows);
    }

    public long sum(ToLongFunction<Row> count) {
        long sum = 0;
        for (Row row : regions.values()) {
            sum += count.applyAsLong(row);
        }
        return sum;
    }

    /**
     * Returns a number that rises whenever the uncached accesses have grown by an eighth. Analyzer and planner both publish then, so the ledger lacks at most a
     * ninth of them. It stays 0 for an item that no distant region has used, and for a log that names no answers.
     */
    public int milestone() {
        boolean matters = reported && (regions.size() > 1 || sum(Row::remote) + sum(Row::spared) > 0);
        return matters ? (int) (Math.log(1.0 + sum(Row::uncached)) / MILESTONE_STEP) : 0;
    }

    public void writeTo(DataOutput out) throws IOException {
        PackedOutput packed = new PackedOutput();
        packed.signedVarint(sinceMillis);
        packed.signedVarint(lastNeedMillis - sinceMillis);
        packed.varint(regions.size());
        new TreeMap<>(regions).forEach((region, row) -> {
            packed.text(region.name());
            packed.varint(row.accesses);
            packed.varint(row.uncached);
            packed.varint(row.remote);
            packed.varint(row.spared);
            packed.varint(row.readsInRow);
        });
        packed.flag(reported);
        byte[] bytes = packed.toByteArray();
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    public static AnswerTally readFrom(DataInput in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        PackedInput packed = new PackedInput(bytes);
        long since = packed.signedVarint();
        long lastNeed = since + packed.signedVarint();
        Map<Region, Row> rows = new HashMap<>();
        for (long left = packed.varint(); left > 0; left--) {
            rows.put(
                    new Region(packed.text()),
                    new Row(packed.varint(), packed.varint(), packed.varint(), packed.varint(), packed.varint()));
        }
        return new AnswerTally(since, lastNeed, packed.flag(), rows);
    }
}
