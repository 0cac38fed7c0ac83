package io.foreshard.core.migration;

import static io.foreshard.core.migration.Guard.*;
import static io.foreshard.core.migration.Guard.ALL_KEYS_WRITTEN;
import static io.foreshard.core.migration.Guard.CAUGHT_UP;
import static io.foreshard.core.migration.Guard.CUSTOMER_BEFORE_FREEZE;
import static io.foreshard.core.migration.Guard.LISTED_FOR_NOW;
import static io.foreshard.core.migration.Guard.NONE_LISTED;
import static io.foreshard.core.migration.Guard.OF_CUSTOMER;
import static io.foreshard.core.migration.Guard.REFUSED_FOR_NOW;
import static io.foreshard.core.migration.Guard.SOURCE_RELEASED;
import static io.foreshard.core.migration.Guard.SOURCE_TIED;
import static io.foreshard.core.migration.Guard.TARGET_FOLLOWS_PAGE;
import static io.foreshard.core.migration.Guard.WRITTEN_FOR_CUSTOMER;
import static io.foreshard.core.migration.Phase.*;
import static io.foreshard.core.migration.Phase.AWAITING;
import static io.foreshard.core.migration.Phase.GATHERING;
import static io.foreshard.core.migration.Phase.SURVEYING;
import static io.foreshard.core.migration.Phase.UNLISTING;
import static io.foreshard.core.migration.Signal.Kind.*;
import static io.foreshard.core.migration.Signal.Kind.KEYS_READ;
import static io.foreshard.core.migration.Signal.Kind.KEYS_WRITTEN;
import static io.foreshard.core.migration.Signal.Kind.LISTED;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The transition table of the migration protocol. Of the rows for a phase and a signal, the first whose guard holds is taken. A signal without such a row is
 * an error. Immutable.
 */
public final class MigrationTable {

    /** What a row does. */
    public enum Move {
        /** Goes to its phase and asks for that phase's effect. */
        ENTER,
        /** Asks for the same effect again. */
        REPEAT,
        /** Keeps waiting for the pending effect. */
        STAY
    }

    /**
     * One transition.
     *
     * @param guard name of its condition
     * @param to equal to {@code from} unless it enters another phase
     */
    public record Row(Phase from, Signal.Kind on, String guard, Move move, Phase to, Cause cause) {

        @Override
        public String toString() {
            return from + " --" + on + (guard.equals(ALWAYS.name()) ? "" : " [" + guard + "]") + "--> "
                    + (move == Move.ENTER ? to : move);
        }
    }

    private static final MigrationTable INSTANCE = new MigrationTable();

    private final Map<Phase, Map<Signal.Kind, List<Row>>> rows = new EnumMap<>(Phase.class);

    private MigrationTable() {
        customers();
        copying();
        probation();
        cutover();
        completion();
        abort();
        takeover();
        timersAndRequests();
    }

    /** A customer passes the phases of an item, but its copy takes many pages, and the target says which one comes next. These rows precede the others. */
    private void customers() {
        enter(CREATING, PERSISTED, OF_CUSTOMER, AWAITING, Cause.REQUESTED);
        enter(CREATING, SEEN, WRITTEN_FOR_CUSTOMER, AWAITING, Cause.REQUESTED);
        for (Signal.Kind kind : List.of(PERSISTED, SEEN)) {
            enter(CLAIMING, kind, CUSTOMER_BEFORE_FREEZE, AWAITING, Cause.TAKEN_OVER);
        }
        enter(AWAITING, LISTED, NONE_LISTED, READING, Cause.PROCEEDED);
        repeat(AWAITING, LISTED, LISTED_FOR_NOW);
        enter(AWAITING, LISTED, ALWAYS, DECIDING_ABORT, Cause.KEY_BUSY);
        giveUpAfterFailures(AWAITING);

        enter(READING, KEYS_READ, ALWAYS, COPYING, Cause.PROCEEDED);
        enter(COMPARING, KEYS_READ, ALWAYS, RECOPYING, Cause.PROCEEDED);
        for (Phase phase : List.of(READING, COMPARING)) {
            repeat(phase, REJECTED, REFUSED_FOR_NOW);
            enter(phase, REJECTED, ALWAYS, DECIDING_ABORT, Cause.SOURCE_NOT_OWNER);
        }
        for (Phase phase : List.of(COPYING, RECOPYING)) {
            enter(phase, KEYS_WRITTEN, CAUGHT_UP, INTENDING, Cause.VERIFIED);
            enter(phase, KEYS_WRITTEN, ALWAYS, COMPARING, Cause.PROCEEDED);
        }

        enter(FREEZING, KEYS_READ, TARGET_FOLLOWS_PAGE, CUTTING_OVER, Cause.PROCEEDED);
        enter(FREEZING, KEYS_READ, ALWAYS, PREPARING, Cause.PROCEEDED);
        enter(PREPARING, KEYS_WRITTEN, ALL_KEYS_WRITTEN, COMMITTING, Cause.PROCEEDED);
        enter(PREPARING, KEYS_WRITTEN, ALWAYS, FREEZING, Cause.PROCEEDED);

        enter(FETCHING, KEYS_READ, ALWAYS, DELIVERING, Cause.PROCEEDED);
        enter(FETCHING, REJECTED, SOURCE_RELEASED, ACTIVATING, Cause.PROCEEDED);
        enter(DELIVERING, KEYS_WRITTEN, ALL_KEYS_WRITTEN, ACTIVATING, Cause.PROCEEDED);
        enter(DELIVERING, KEYS_WRITTEN, ALWAYS, FETCHING, Cause.PROCEEDED);

        enter(ACTIVATING, EXECUTED, OF_CUSTOMER, SURVEYING, Cause.PROCEEDED);
        enter(SURVEYING, LISTED, NONE_LISTED, RETIRING, Cause.PROCEEDED);
        enter(SURVEYING, LISTED, ALWAYS, GATHERING, Cause.PROCEEDED);
        repeat(SURVEYING, FAILED, ALWAYS);
        insist(GATHERING, UNLISTING);
        enter(UNLISTING, REMOVED, ALWAYS, RETIRING, Cause.PROCEEDED);
        enter(UNLISTING, SEEN, ALWAYS, STOPPED, Cause.SUPERSEDED);
        repeat(UNLISTING, FAILED, ALWAYS);
    }

    private void copying() {
        enter(CREATING, PERSISTED, ALWAYS, READING, Cause.REQUESTED);
        enter(CREATING, SEEN, WRITTEN, READING, Cause.REQUESTED);
        repeat(CREATING, SEEN, NO_RECORD);
        enter(CREATING, SEEN, ALWAYS, REFUSED, Cause.NOT_CREATED);
        enter(CREATING, DECLINED, ALWAYS, REFUSED, Cause.MAP_CHANGED);
        repeat(CREATING, FAILED, ALWAYS);

        enter(READING, READ, SOURCE_EMPTY, DECIDING_ABORT, Cause.NOTHING_TO_MOVE);
        enter(READING, READ, SOURCE_NOT_OWNER, DECIDING_ABORT, Cause.SOURCE_NOT_OWNER);
        repeat(READING, READ, SOURCE_BEHIND_FOR_NOW);
        enter(READING, READ, SOURCE_BEHIND, DECIDING_ABORT, Cause.SOURCE_NOT_OWNER);
        enter(READING, READ, SOURCE_AHEAD, DECIDING_ABORT, Cause.STORE_REFUSED);
        enter(READING, READ, SOURCE_DEAD, DECIDING_ABORT, Cause.NOTHING_TO_MOVE);
        enter(READING, READ, SOURCE_TIED, DECIDING_ABORT, Cause.WRITTEN_TOGETHER);
        enter(READING, READ, ALWAYS, COPYING, Cause.PROCEEDED);

        enter(COMPARING, READ, SOURCE_EMPTY, DECIDING_ABORT, Cause.NOTHING_TO_MOVE);
        enter(COMPARING, READ, SOURCE_BEHIND, DECIDING_ABORT, Cause.SOURCE_NOT_OWNER);
        enter(COMPARING, READ, VERIFIED_CERTAIN, INTENDING, Cause.VERIFIED);
        enter(COMPARING, READ, VERIFIED, ANNOUNCING, Cause.VERIFIED);
        enter(COMPARING, READ, ROUNDS_LEFT, RECOPYING, Cause.PROCEEDED);
        enter(COMPARING, READ, PAUSE_TOO_LONG, DECIDING_ABORT, Cause.PAUSE_TOO_LONG);
        enter(COMPARING, READ, ALWAYS, DECIDING_ABORT, Cause.VERIFICATION_FAILED);

        enter(COPYING, EXECUTED, FREEZE_SETTLES, INTENDING, Cause.VERIFIED);
        enter(COPYING, EXECUTED, ALWAYS, COMPARING, Cause.PROCEEDED);
        enter(RECOPYING, EXECUTED, ALWAYS, COMPARING, Cause.PROCEEDED);
        for (Phase phase : List.of(READING, COPYING, COMPARING, RECOPYING)) {
            giveUpAfterFailures(phase);
        }
        for (Phase phase : List.of(COPYING, RECOPYING)) {
            enter(phase, REJECTED, ALWAYS, DECIDING_ABORT, Cause.STORE_REFUSED);
        }
    }

    private void probation() {
        compareAndSwap(ANNOUNCING, WAITING, Cause.VERIFIED);
        enter(OBSERVING, READ, SOURCE_EMPTY, DECIDING_ABORT, Cause.NOTHING_TO_MOVE);
        enter(OBSERVING, READ, SOURCE_BEHIND, DECIDING_ABORT, Cause.SOURCE_NOT_OWNER);
        enter(OBSERVING, READ, SOURCE_DEAD, DECIDING_ABORT, Cause.NOTHING_TO_MOVE);
        enter(OBSERVING, READ, DEMAND_SHOWN_TOO_FAR_BEHIND, RECOPYING, Cause.DEMAND_SHOWN);
        enter(OBSERVING, READ, DEMAND_SHOWN, INTENDING, Cause.DEMAND_SHOWN);
        enter(OBSERVING, READ, ALWAYS, REFRESHING, Cause.PROCEEDED);
        enter(REFRESHING, EXECUTED, ALWAYS, WAITING, Cause.PROCEEDED);
        enter(REFRESHING, REJECTED, ALWAYS, DECIDING_ABORT, Cause.STORE_REFUSED);
        giveUpAfterFailures(OBSERVING);
        giveUpAfterFailures(REFRESHING);
    }

    private void cutover() {
        compareAndSwap(INTENDING, FREEZING, Cause.PROCEEDED);
        enter(FREEZING, EXECUTED, SOURCE_BEHIND, DECIDING_ABORT, Cause.SOURCE_NOT_OWNER);
        enter(FREEZING, EXECUTED, TARGET_FOLLOWS, CUTTING_OVER, Cause.PROCEEDED);
        enter(FREEZING, EXECUTED, BRINGS_FINAL, PREPARING, Cause.PROCEEDED);
        enter(FREEZING, EXECUTED, ALWAYS, DECIDING_ABORT, Cause.VERIFICATION_FAILED);
        enter(PREPARING, EXECUTED, HOLDS_FINAL, COMMITTING, Cause.PROCEEDED);
        enter(PREPARING, EXECUTED, ALWAYS, DECIDING_ABORT, Cause.VERIFICATION_FAILED);
        for (Phase phase : List.of(FREEZING, PREPARING)) {
            enter(phase, REJECTED, ALWAYS, DECIDING_ABORT, Cause.STORE_REFUSED);
            giveUpAfterFailures(phase);
        }
        enter(COMMITTING, DECLINED, ALWAYS, DECIDING_ABORT, Cause.MAP_CHANGED);
        compareAndSwap(COMMITTING, ACTIVATING, Cause.PROCEEDED);
        enter(CUTTING_OVER, DECLINED, ALWAYS, DECIDING_ABORT, Cause.MAP_CHANGED);
        enter(CUTTING_OVER, PERSISTED, TARGET_HOLDS_FINAL, ACTIVATING, Cause.PROCEEDED);
        compareAndSwap(CUTTING_OVER, DELIVERING, Cause.PROCEEDED);
    }

    private void completion() {
        enter(FETCHING, EXECUTED, BRINGS_FINAL, DELIVERING, Cause.PROCEEDED);
        insist(FETCHING, CHECKING);
        insist(DELIVERING, ACTIVATING);
        insist(ACTIVATING, RETIRING);
        compareAndSwap(RETIRING, COOLING, Cause.PROCEEDED);
        enter(COOLING, WOKEN, COOLED, DELETING, Cause.COOLED_DOWN);
        enter(COOLING, EVICT, ALWAYS, DELETING, Cause.COOLED_DOWN);
        // A later attempt has reached the source, so the copy there is no longer this migration's to delete.
        enter(DELETING, REJECTED, LATER_ATTEMPT, FINISHING, Cause.PROCEEDED);
        insist(DELETING, FINISHING);
        remove(FINISHING, COMPLETED);
    }

    private void abort() {
        enter(DECIDING_ABORT, SEEN, OWN_COMMITTED, FETCHING, Cause.PROCEEDED);
        compareAndSwap(DECIDING_ABORT, THAWING, Cause.PROCEEDED);
        insist(THAWING, DROPPING);
        insist(DROPPING, CLOSING);
        remove(CLOSING, ABORTED);
    }

    private void takeover() {
        for (Signal.Kind kind : List.of(PERSISTED, SEEN)) {
            enter(CLAIMING, kind, OWN_BEFORE_FREEZE, READING, Cause.TAKEN_OVER);
            enter(CLAIMING, kind, OWN_FROZEN, FREEZING, Cause.TAKEN_OVER);
            enter(CLAIMING, kind, OWN_COMMITTED, FETCHING, Cause.TAKEN_OVER);
            enter(CLAIMING, kind, OWN_COOLING, COOLING, Cause.TAKEN_OVER);
            enter(CLAIMING, kind, OWN_ABORTING, THAWING, Cause.TAKEN_OVER);
        }
        enter(CLAIMING, SEEN, ALWAYS, STOPPED, Cause.SUPERSEDED);
        repeat(CLAIMING, FAILED, ALWAYS);

        enter(CHECKING, SEEN, OWN_COMMITTED, FETCHING, Cause.PROCEEDED);
        enter(CHECKING, SEEN, OWN_COOLING, COOLING, Cause.PROCEEDED);
        enter(CHECKING, SEEN, OWN_ABORTING, THAWING, Cause.PROCEEDED);
        enter(CHECKING, SEEN, ALWAYS, STOPPED, Cause.SUPERSEDED);
        repeat(CHECKING, FAILED, ALWAYS);
    }

    private void timersAndRequests() {
        for (Phase phase : Phase.values()) {
            if (phase.isEnd()) {
                continue;
            }
            if (phase.mayAbort()) {
                enter(phase, WOKEN, OVERDUE, DECIDING_ABORT, Cause.DEADLINE);
                enter(phase, ABORT, ALWAYS, DECIDING_ABORT, Cause.ABORT_REQUESTED);
            } else {
                stay(phase, ABORT);
            }
            if (phase == WAITING) {
                enter(phase, WOKEN, ALWAYS, OBSERVING, Cause.PROCEEDED);
                enter(phase, PROMOTED, ALWAYS, OBSERVING, Cause.DEMAND_SHOWN);
            } else {
                stay(phase, WOKEN);
                stay(phase, PROMOTED);
            }
            if (phase != COOLING) {
                stay(phase, EVICT);
            }
        }
    }

    /** Adds the rows of a compare-and-swap, which may have succeeded although its answer was lost. */
    private void compareAndSwap(Phase phase, Phase next, Cause cause) {
        enter(phase, PERSISTED, ALWAYS, next, cause);
        enter(phase, SEEN, WRITTEN, next, cause);
        repeat(phase, SEEN, OWN);
        enter(phase, SEEN, ALWAYS, STOPPED, Cause.SUPERSEDED);
        repeat(phase, FAILED, ALWAYS);
    }

    /** Adds the rows for removing the record. If the record is gone after an earlier try, that try has removed it. */
    private void remove(Phase phase, Phase end) {
        enter(phase, REMOVED, ALWAYS, end, Cause.PROCEEDED);
        repeat(phase, SEEN, OWN);
        enter(phase, SEEN, REPEATED, end, Cause.PROCEEDED);
        enter(phase, SEEN, ALWAYS, STOPPED, Cause.SUPERSEDED);
        repeat(phase, FAILED, ALWAYS);
    }

    /** Adds the rows of a command that follows the decision. It is repeated until it succeeds, unless another executor has taken over. */
    private void insist(Phase phase, Phase next) {
        enter(phase, EXECUTED, ALWAYS, next, Cause.PROCEEDED);
        enter(phase, REJECTED, ALWAYS, CHECKING, Cause.STORE_REFUSED);
        repeat(phase, FAILED, ALWAYS);
    }

    private void giveUpAfterFailures(Phase phase) {
        repeat(phase, FAILED, ATTEMPTS_LEFT);
        enter(phase, FAILED, ALWAYS, DECIDING_ABORT, Cause.STORE_FAILED);
    }

    private void enter(Phase from, Signal.Kind on, Guard guard, Phase to, Cause cause) {
        add(new Row(from, on, guard.name(), Move.ENTER, to, cause));
    }

    private void repeat(Phase from, Signal.Kind on, Guard guard) {
        add(new Row(from, on, guard.name(), Move.REPEAT, from, Cause.PROCEEDED));
    }

    private void stay(Phase from, Signal.Kind on) {
        add(new Row(from, on, ALWAYS.name(), Move.STAY, from, Cause.PROCEEDED));
    }

    private void add(Row row) {
        rows.computeIfAbsent(row.from(), phase -> new EnumMap<>(Signal.Kind.class))
                .computeIfAbsent(row.on(), kind -> new ArrayList<>())
                .add(row);
    }

    /** Returns every row, in the order of the phases. */
    public static List<Row> all() {
        return INSTANCE.rows.values().stream()
                .flatMap(kinds -> kinds.values().stream())
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the row that applies, or empty if the signal must not come in this phase. */
    static Optional<Row> find(Guard.Context at) {
        Map<Signal.Kind, List<Row>> ofPhase =
                INSTANCE.rows.getOrDefault(at.migration().phase(), Map.of());
        List<Row> candidates = ofPhase.getOrDefault(at.signal().kind(), List.of());
        return candidates.stream()
                .filter(row -> Guard.valueOf(row.guard()).holds(at))
                .findFirst();
    }

    /** Draws the changes of phase as a Mermaid state diagram, without waits and repetitions. */
    public static String draw() {
        Map<String, List<String>> edges = new LinkedHashMap<>();
        all().stream()
                .filter(row -> row.move() == Move.ENTER)
                .forEach(row -> edges.computeIfAbsent(row.from() + " --> " + row.to(), key -> new ArrayList<>())
                        .add(row.on() + (row.guard().equals(ALWAYS.name()) ? "" : " [" + row.guard() + "]")));
        StringBuilder drawing = new StringBuilder("stateDiagram-v2\n    [*] --> CREATING\n    [*] --> CLAIMING\n");
        edges.forEach((edge, labels) -> drawing.append("    " + edge + " : " + String.join(", ", labels) + "\n"));
        Stream.of(Phase.values())
                .filter(Phase::isEnd)
                .forEach(phase -> drawing.append("    ").append(phase).append(" --> [*]\n"));
        return drawing.toString();
    }
}
