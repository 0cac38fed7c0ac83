package io.foreshard.operations.moves;

import io.foreshard.core.ItemId;
import io.foreshard.core.migration.Cause;
import io.foreshard.core.migration.Trigger;
import io.foreshard.operations.Words;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.Verdict;
import io.foreshard.schemas.moves.OutcomeRules;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Turns the events of migrations into one entry per move. The events may come in any order and more than once. It keeps a limited number of moves, the latest
 * ones. Not thread-safe.
 */
public final class PastMoves {

    private static final Comparator<Entry> BY_TIME =
            Comparator.comparingLong(Entry::timeMillis).thenComparing(Entry::key);

    private final History.Filter filter;
    private final Function<String, String> regionOfPartition;
    private final Map<String, Entry> byKey = new HashMap<>();
    private final TreeSet<Entry> byTime = new TreeSet<>(BY_TIME);
    private boolean overflowed;

    /** @param first the earliest event that shows the outcome; that of an abort has the whole reason */
    private record Entry(
            PastMove.Outcome outcome, long timeMillis, MigrationEvent first, long bytes, long pauseMicros) {

        String key() {
            return outcome + first.getMigrationId();
        }

        Entry merge(Entry other) {
            Entry earlier = other.first.getTimestamp() < first.getTimestamp() ? other : this;
            return new Entry(
                    outcome,
                    earlier.timeMillis,
                    earlier.first,
                    Math.max(bytes, other.bytes),
                    Math.max(pauseMicros, other.pauseMicros));
        }
    }

    public PastMoves(History.Filter filter, Function<String, String> regionOfPartition) {
        this.filter = filter;
        this.regionOfPartition = regionOfPartition;
    }

    public void add(MigrationEvent event) {
        if (isWanted(event) && !event.getRedundant()) {
            outcomeOf(event)
                    .map(outcome -> new Entry(outcome, timeOf(event), event, event.getBytes(), event.getPauseMicros()))
                    .ifPresent(this::add);
        }
    }

    private boolean isWanted(MigrationEvent event) {
        Instant time = Instant.ofEpochMilli(timeOf(event));
        return (filter.customer() == null || filter.customer().equals(event.getCustomerId()))
                && (filter.item() == null || filter.item().equals(event.getItemId()))
                && !time.isBefore(filter.since())
                && (filter.until() == null || !time.isAfter(filter.until()));
    }

    /** An executor that dies can lose its last events. The end of the cooldown then still shows the move, and when it happened. */
    private static long timeOf(MigrationEvent event) {
        return event.getTimestamp() - (isEndOfCooldown(event) ? event.getMillisInState() : 0);
    }

    private static boolean isEndOfCooldown(MigrationEvent event) {
        return event.getFromState().equals(MigrationState.COOLDOWN.name());
    }

    private static Optional<PastMove.Outcome> outcomeOf(MigrationEvent event) {
        boolean takenOverLate =
                event.getCause().equals(Cause.TAKEN_OVER.name()) && event.getState() == MigrationState.COOLDOWN;
        if (takenOverLate || event.getCause().equals(Cause.CLEANUP_BLOCKED.name())) {
            return Optional.empty();
        }
        return switch (event.getOutcome()) {
            case MOVED -> showsTimeOfMove(event) ? Optional.of(PastMove.Outcome.MOVED) : Optional.empty();
            case ABORTED, DROPPED -> Optional.of(PastMove.Outcome.ABORTED);
            case REFUSED -> Optional.of(PastMove.Outcome.REFUSED);
            case PENDING -> Optional.empty();
        };
    }

    /** The clean-up comes long after the move of an item. The move of a whole customer has none. */
    private static boolean showsTimeOfMove(MigrationEvent moved) {
        return moved.getState().compareTo(MigrationState.COOLDOWN) <= 0
                || isEndOfCooldown(moved)
                || moved.getMigrationId().equals(moved.getGroup());
    }

    private static PastMove.@Nullable Probation probationOf(MigrationEvent event) {
        if (!event.getVerdict().equals(Verdict.PROBATION.name())) {
            return null;
        }
        return switch (event.getOutcome()) {
            case MOVED -> PastMove.Probation.CONFIRMED;
            case DROPPED -> PastMove.Probation.DROPPED;
            case ABORTED -> PastMove.Probation.INTERRUPTED;
            case PENDING, REFUSED -> null;
        };
    }

    private void add(Entry added) {
        Entry known = byKey.get(added.key());
        Entry merged = known == null ? added : known.merge(added);
        if (known != null) {
            byTime.remove(known);
        }
        byKey.put(merged.key(), merged);
        byTime.add(merged);
        if (byTime.size() > filter.limit()) {
            Entry oldest = byTime.first();
            byTime.remove(oldest);
            byKey.remove(oldest.key());
            overflowed = true;
        }
    }

    /** Returns whether the limit has left moves out. */
    boolean hasOverflowed() {
        return overflowed;
    }

    /** Returns whether events from before this time can no longer change which moves are kept. */
    boolean isCompleteSince(Instant time) {
        return overflowed && byTime.first().timeMillis() >= time.toEpochMilli();
    }

    /** Returns the moves with the oldest first. */
    public List<PastMove> list() {
        List<Entry> ofCustomers = byTime.stream()
                .filter(entry -> entry.first().getItemId().equals(ItemId.WHOLE_CUSTOMER))
                .toList();
        // The migration of a customer's keys shows its move or its abort, so the end of the request would show it
        // twice.
        Set<String> shown = ofCustomers.stream()
                .filter(entry -> entry.first().getGroup() != null
                        && !entry.first().getMigrationId().equals(entry.first().getGroup()))
                .map(entry -> entry.outcome() + entry.first().getGroup())
                .collect(Collectors.toSet());
        Set<List<String>> arrivals = ofCustomers.stream()
                .filter(entry -> entry.outcome() == PastMove.Outcome.MOVED)
                .map(PastMoves::purposeOf)
                .collect(Collectors.toSet());
        return byTime.stream()
                .filter(entry -> !isRepeat(entry) && !shown.contains(entry.key()))
                .filter(entry -> !(isOvertaken(entry) && arrivals.contains(purposeOf(entry))))
                .map(this::describe)
                .toList();
    }

    /** The request for a key has not failed if its customer has taken it to the same place for the same reason. */
    private static boolean isOvertaken(Entry entry) {
        return entry.outcome() == PastMove.Outcome.REFUSED
                && !entry.first().getItemId().equals(ItemId.WHOLE_CUSTOMER)
                && OutcomeRules.isOvertaken(entry.first().getCause());
    }

    private static List<String> purposeOf(Entry entry) {
        MigrationEvent event = entry.first();
        return List.of(event.getCustomerId(), event.getTargetPartition(), event.getTrigger());
    }

    /** A request that Kafka delivers again is refused, although it was carried out. */
    private boolean isRepeat(Entry entry) {
        String id = entry.first().getMigrationId();
        return entry.outcome() == PastMove.Outcome.REFUSED
                && (byKey.containsKey(PastMove.Outcome.MOVED + id) || byKey.containsKey(PastMove.Outcome.ABORTED + id));
    }

    private PastMove describe(Entry entry) {
        MigrationEvent event = entry.first();
        String detail = event.getDetail().isEmpty() ? "" : " (" + event.getDetail() + ")";
        String failure = entry.outcome() == PastMove.Outcome.MOVED ? null : event.getCause() + detail;
        PastMove.Probation probation = probationOf(event);
        String what = what(entry, probation, failure);
        String why = why(event.getTrigger(), event.getReason());
        return new PastMove(
                event.getMigrationId(),
                Instant.ofEpochMilli(entry.timeMillis()),
                event.getCustomerId(),
                event.getItemId(),
                event.getSourcePartition(),
                event.getTargetPartition(),
                regionOfPartition.apply(event.getSourcePartition()),
                regionOfPartition.apply(event.getTargetPartition()),
                entry.outcome(),
                event.getTrigger(),
                event.getReason(),
                failure,
                entry.bytes(),
                entry.pauseMicros() / 1e3,
                probation,
                why.isEmpty() ? what : what + " " + why);
    }

    private static String what(Entry entry, PastMove.@Nullable Probation probation, @Nullable String failure) {
        MigrationEvent event = entry.first();
        String way = "from " + event.getSourcePartition() + " to " + event.getTargetPartition();
        if (probation == null) {
            return switch (entry.outcome()) {
                case MOVED -> "Moved " + way + ".";
                case ABORTED -> "The move " + way + " was aborted: " + failure + ".";
                case REFUSED -> "The move " + way + " was refused: " + failure + ".";
            };
        }
        return switch (probation) {
            case CONFIRMED -> "Moved " + way + ". Its shadow on probation was confirmed.";
            case DROPPED ->
                "The shadow on probation in " + event.getTargetPartition() + " was dropped: " + failure + ".";
            case INTERRUPTED -> "The move " + way + " was aborted: " + failure + ". It was on probation.";
        };
    }

    /** Returns a sentence about why a move was requested, which is empty if that is not known. */
    public static String why(String trigger, String reason) {
        if (reason.isEmpty()) {
            return "";
        }
        boolean byPlanner = Trigger.named(trigger).followsDemand();
        return Words.sentence((byPlanner ? "The planner's reason: " : "Reason: ") + reason);
    }
}
