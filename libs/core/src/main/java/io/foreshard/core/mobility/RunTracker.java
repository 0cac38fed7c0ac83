package io.foreshard.core.mobility;

import io.foreshard.core.Region;
import io.foreshard.core.window.PackedInput;
import io.foreshard.core.window.PackedOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Divides the accesses of one item into runs by their event time, in whatever order they arrive.
 *
 * <p>An access that is older than another region's latest belongs to a visit that is over, so it neither begins a run nor lengthens one. Accesses that overlap
 * with those of another region show concurrent use, and begin a {@link ReorderBuffer}. All other accesses count immediately. Not thread-safe.
 */
final class RunTracker {

    private @Nullable Run current;
    private @Nullable Run previous;
    private @Nullable ReorderBuffer buffer;

    Optional<Run> current() {
        return Optional.ofNullable(current);
    }

    Optional<Run> previous() {
        return Optional.ofNullable(previous);
    }

    /** Returns the event time of the latest access, or {@code Long.MIN_VALUE} before the first. */
    long latestMillis() {
        long ofRuns = Math.max(lastMillisOf(current), lastMillisOf(previous));
        return buffer == null ? ofRuns : Math.max(ofRuns, buffer.latestMillis());
    }

    /** Takes accesses in, and returns what is to be published, oldest first. */
    List<RunChange> add(Accesses accesses) {
        Run arrived = Run.of(accesses);
        noteOverlap(arrived);
        long nowMillis = Math.max(latestMillis(), arrived.lastMillis());
        ReorderBuffer waiting = buffer;
        if (waiting == null) {
            return append(arrived).map(List::of).orElse(List.of());
        }
        // What is due goes first. Otherwise it would be spread over the pause before these accesses.
        List<RunChange> changes = new ArrayList<>(release(arrived.startMillis()));
        if (buffer == null) {
            append(arrived).ifPresent(changes::add);
        } else {
            notOvertaken(arrived).ifPresent(waiting::add);
            changes.addAll(release(nowMillis));
        }
        return changes;
    }

    /** Lets the accesses count that have waited long enough at this event time, and returns what is to be published, oldest first. */
    List<RunChange> release(long nowMillis) {
        ReorderBuffer waiting = buffer;
        if (waiting == null) {
            return List.of();
        }
        List<RunChange> changes = new ArrayList<>();
        waiting.release(nowMillis).forEach(part -> append(part).ifPresent(changes::add));
        if (waiting.isOver(nowMillis)) {
            buffer = null;
        }
        return List.copyOf(changes);
    }

    private void noteOverlap(Run arrived) {
        long latestMillis = latestMillis();
        boolean overlaps = (current != null && arrived.overlaps(current))
                || (previous != null && arrived.overlaps(previous))
                || (buffer != null && buffer.overlaps(arrived));
        if (overlaps && latestMillis - arrived.lastMillis() <= ReorderBuffer.MAX_LATENESS_MILLIS) {
            ReorderBuffer waiting = buffer == null ? new ReorderBuffer() : buffer;
            waiting.prolong(Math.max(latestMillis, arrived.lastMillis()), latestMillis - arrived.startMillis());
            buffer = waiting;
        }
    }

    private Optional<RunChange> append(Run arrived) {
        return notOvertaken(arrived).flatMap(this::advance);
    }

    /** Returns those of the accesses that are not older than the latest run of another region. */
    private Optional<Run> notOvertaken(Run arrived) {
        Region region = arrived.region();
        long othersMillis = Math.max(lastMillisOfOther(current, region), lastMillisOfOther(previous, region));
        return arrived.startMillis() >= othersMillis ? Optional.of(arrived) : arrived.after(othersMillis - 1);
    }

    private Optional<RunChange> advance(Run accesses) {
        Run run = current;
        if (run != null && run.region().equals(accesses.region())) {
            Run extended = run.extended(accesses);
            current = extended;
            return extended.milestone() > run.milestone()
                    ? Optional.of(new RunChange(extended, previous()))
                    : Optional.empty();
        }
        previous = run;
        current = accesses;
        return Optional.of(new RunChange(accesses, previous()));
    }

    private static long lastMillisOf(@Nullable Run run) {
        return run == null ? Long.MIN_VALUE : run.lastMillis();
    }

    private static long lastMillisOfOther(@Nullable Run run, Region region) {
        return run == null || run.region().equals(region) ? Long.MIN_VALUE : run.lastMillis();
    }

    void writeTo(PackedOutput out) {
        write(current, out);
        write(previous, out);
        out.flag(buffer != null);
        if (buffer != null) {
            buffer.writeTo(out);
        }
    }

    private static void write(@Nullable Run run, PackedOutput out) {
        out.flag(run != null);
        if (run != null) {
            run.writeTo(out);
        }
    }

    void readFrom(PackedInput in) {
        current = in.flag() ? Run.readFrom(in) : null;
        previous = in.flag() ? Run.readFrom(in) : null;
        buffer = in.flag() ? ReorderBuffer.readFrom(in) : null;
    }
}
