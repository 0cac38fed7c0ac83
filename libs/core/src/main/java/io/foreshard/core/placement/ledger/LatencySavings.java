package io.foreshard.core.placement.ledger;

import io.foreshard.core.Region;
import io.foreshard.core.mobility.AnswerTally;
import io.foreshard.core.mobility.AnswerTally.Row;
import io.foreshard.core.placement.StateBytes;
import io.foreshard.core.placement.prices.RegionPrices;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Books how long the clients of one item have waited during a stay, beside those of an imagined twin without Foreshard. The twin gets the same accesses, has
 * only a plain cache, and stays where the planner has found the item. A commuter's way back therefore saves nothing here, although {@link StayCosts} judges that
 * move by what it gains over staying away. Not thread-safe.
 */
public final class LatencySavings {

    private AnswerTally latest = AnswerTally.EMPTY;
    private long latestMillis = Long.MIN_VALUE;
    private AnswerTally ofStay = AnswerTally.EMPTY;
    private @Nullable Region twinHome;
    private long movedBytes;

    /** The twin has waited for the sum of all three. */
    public record Waiting(double waitedMillis, double savedByMovesMillis, double savedByCopiesMillis) {}

    /**
     * Books what is new in a tally. An analyzer that starts without state counts old accesses again, so another tally counts from its beginning only if that
     * comes after all that is booked.
     *
     * @param asOfMillis the event time of its run's latest access
     * @param fromMillis the event time up to which a planner has booked before this one started
     */
    public void observe(AnswerTally tally, long asOfMillis, long fromMillis) {
        boolean continues = tally.sinceMillis() == latest.sinceMillis();
        boolean isOld = continues ? tally.sum(Row::accesses) <= latest.sum(Row::accesses) : asOfMillis < latestMillis;
        if (isOld || tally.regions().isEmpty()) {
            return;
        }
        if (continues && asOfMillis >= fromMillis) {
            ofStay = ofStay.plusGrowth(latest, tally);
        } else if (tally.sinceMillis() > latestMillis && tally.sinceMillis() >= fromMillis) {
            ofStay = ofStay.plusGrowth(AnswerTally.EMPTY, tally);
        }
        latest = tally;
        latestMillis = Math.max(latestMillis, asOfMillis);
    }

    /** See {@link AnswerTally#milestone}. */
    public int milestone() {
        return latest.milestone();
    }

    /** The move with which this stay began has sent so much. */
    public void moved(long bytes) {
        movedBytes = bytes;
    }

    public long movedBytes() {
        return movedBytes;
    }

    /**
     * Returns the figures of the present stay, or nothing if its runs name no answers.
     *
     * @param imposed whether an operator or a policy has brought the item here, and would have done the same with the twin
     * @param unitMillis how long a client waits for one unit of the prices
     */
    public Optional<Waiting> of(Stay stay, boolean imposed, RegionPrices prices, double unitMillis) {
        if (latest.regions().isEmpty()) {
            return Optional.empty();
        }
        double waited = fromAfar(Row::remote, stay, prices) * unitMillis;
        double spared = fromAfar(Row::spared, stay, prices) * unitMillis;
        double byMoves = imposed || stay.previous().isEmpty()
                ? 0
                : uncachedAt(twinHome(stay, false), prices) * unitMillis - waited - spared;
        return Optional.of(new Waiting(waited, byMoves, spared));
    }

    /** Returns the stay with the reads that caches and copies have answered taken out of its cost and its saving. */
    public Stay withoutCachedReads(Stay stay, RegionPrices prices) {
        if (latest.sum(Row::accesses) == latest.sum(Row::uncached) - latest.sum(Row::spared)) {
            return stay;
        }
        double cost = fromAfar(Row::remote, stay, prices) + (stay.moved() ? prices.move() : 0);
        double saved = stay.previous()
                .map(former -> uncachedAt(former, prices) - fromAfar(Row::spared, stay, prices) - cost)
                .orElse(0.0);
        return stay.costing(cost * prices.unitMillis(), saved * prices.unitMillis());
    }

    /** The stay, or a part of it, is over. */
    public void close(Stay stay, boolean imposed) {
        twinHome = twinHome(stay, imposed);
        ofStay = AnswerTally.EMPTY;
        movedBytes = 0;
    }

    private Region twinHome(Stay stay, boolean imposed) {
        Region former = stay.previousOrNull();
        return imposed || former == null ? stay.home() : Objects.requireNonNullElse(twinHome, former);
    }

    private double uncachedAt(Region home, RegionPrices prices) {
        return price(Row::uncached, from -> prices.access(from, home));
    }

    /** If such an access came from the region of the home, it came just before the move. */
    private double fromAfar(ToLongFunction<Row> count, Stay stay, RegionPrices prices) {
        Region former = stay.previous().orElse(stay.home());
        return price(count, from -> prices.access(from, from.equals(stay.home()) ? former : stay.home()));
    }

    private double price(ToLongFunction<Row> count, ToDoubleFunction<Region> each) {
        return ofStay.regions().keySet().stream()
                .sorted()
                .mapToDouble(from -> count.applyAsLong(ofStay.of(from)) * each.applyAsDouble(from))
                .sum();
    }

    public void writeTo(DataOutput out) throws IOException {
        latest.writeTo(out);
        out.writeLong(latestMillis);
        ofStay.writeTo(out);
        StateBytes.writeOptional(out, twinHome);
        out.writeLong(movedBytes);
    }

    public static LatencySavings readFrom(DataInput in) throws IOException {
        LatencySavings book = new LatencySavings();
        book.latest = AnswerTally.readFrom(in);
        book.latestMillis = in.readLong();
        book.ofStay = AnswerTally.readFrom(in);
        book.twinHome = StateBytes.readOptional(in);
        book.movedBytes = in.readLong();
        return book;
    }
}
