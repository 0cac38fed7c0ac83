package io.foreshard.stack.demo;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Prints one line whenever one item is used from another region during the replay, as soon as it is known what its data did. Thread-safe. */
final class Narrator {

    private static final int MAX_LINES = 12;
    private static final double NANOS_PER_MILLI = 1e6;

    private final ItemId item;
    private final long startMillis;
    private final Supplier<List<MoveObserved>> moves;
    private final Consumer<String> out;
    private @Nullable Region region;

    /** The first access of the present visit, until the visit has its line. */
    private @Nullable Observation arrival;

    private int lines;

    /** @param startMillis the event time at which the replay begins */
    Narrator(ItemId item, long startMillis, Supplier<List<MoveObserved>> moves, Consumer<String> out) {
        this.item = item;
        this.startMillis = startMillis;
        this.moves = moves;
        this.out = out;
    }

    void observe(Observation seen) {
        if (seen.access().item().equals(item)) {
            follow(seen);
        }
    }

    private synchronized void follow(Observation seen) {
        if (region != null && !region.equals(seen.access().region())) {
            if (arrival != null) {
                print(arrival, "Its data did not move");
            }
            arrival = seen;
        }
        region = seen.access().region();
        Observation first = arrival;
        if (first == null) {
            return;
        }
        lastMove()
                .filter(move ->
                        move.targetRegion().equals(first.access().region().name()))
                .ifPresent(move -> print(first, timing(move, first)));
    }

    private Optional<MoveObserved> lastMove() {
        return moves.get().stream()
                .filter(move -> move.committed() && move.item().equals(item))
                .max(Comparator.comparingLong(MoveObserved::committedEventMillis));
    }

    private static String timing(MoveObserved move, Observation first) {
        long minutes = Duration.ofMillis(first.access().timestampMillis() - move.committedEventMillis())
                .toMinutes();
        return minutes >= 0
                ? "Its data arrived " + minutes + " min earlier"
                : "Its data followed after " + -minutes + " min";
    }

    private void print(Observation first, String data) {
        arrival = null;
        if (++lines > MAX_LINES) {
            return;
        }
        Duration time = Duration.ofMillis(first.access().timestampMillis() - startMillis);
        out.accept(String.format(
                Locale.ROOT,
                "  day %d, %02d:%02d  %s is used from %s. %s, and the first request took %.0f ms.",
                time.toDays() + 1,
                time.toHoursPart(),
                time.toMinutesPart(),
                item.customerId(),
                first.access().region(),
                data,
                first.latencyNanos() / NANOS_PER_MILLI));
    }
}
