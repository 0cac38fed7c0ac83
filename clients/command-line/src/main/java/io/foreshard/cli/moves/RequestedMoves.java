package io.foreshard.cli.moves;

import io.foreshard.core.ItemId;
import io.foreshard.core.migration.Cause;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.moves.OutcomeRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Works out from migration events what has become of the requests of one command. Not thread-safe. */
final class RequestedMoves {

    private static final String IN_PROGRESS = "MIGRATION_IN_PROGRESS";

    private final Consumer<String> progress;
    private final List<Move> moves = new ArrayList<>();
    private final Map<String, Move> byMigration = new HashMap<>();

    private static final class Move {
        private final MigrationRequest request;
        private final boolean joinsAnother;
        private boolean answered;
        private boolean settled;
        private @Nullable MigrationState state;
        private @Nullable String failure;

        private Move(MigrationRequest request, boolean joinsAnother) {
            this.request = request;
            this.joinsAnother = joinsAnother;
        }

        private String item() {
            return VisibleText.of(request.getCustomerId() + ":" + request.getItemId());
        }
    }

    /** @param progress gets a line for each step of a move */
    RequestedMoves(Consumer<String> progress) {
        this.progress = progress;
    }

    /** @param underWay the id of a migration that already moves the item to the same target; its outcome then counts for this request */
    void add(MigrationRequest request, Optional<String> underWay) {
        Move move = new Move(request, underWay.isPresent());
        moves.add(move);
        byMigration.put(request.getId(), move);
        underWay.ifPresent(id -> byMigration.put(id, move));
    }

    void accept(MigrationEvent event) {
        Move move = byMigration.get(event.getMigrationId());
        if (move == null && byMigration.containsKey(event.getGroup()) && event.getState() == MigrationState.COOLDOWN) {
            // The executors have requested it, as a part of the move of a customer.
            progress.accept(VisibleText.of(event.getCustomerId() + ":" + event.getItemId()) + moved(event));
        }
        if (move == null || move.settled) {
            return;
        }
        move.answered = true;
        if (move.joinsAnother
                && event.getOutcome() == MoveOutcome.REFUSED
                && event.getCause().equals(IN_PROGRESS)) {
            progress.accept(move.item() + ": follows the migration that is already under way");
            return;
        }
        move.state = event.getState();
        switch (event.getOutcome()) {
            case REFUSED -> {
                move.failure = stays(move.request) + ": " + outcome(event);
                move.settled = true;
            }
            case ABORTED, DROPPED -> abort(move, event);
            case MOVED, PENDING -> {
                move.settled = OutcomeRules.hasArrived(event);
                progress.accept(move.item() + (move.settled ? moved(event) : ": " + event.getState()));
            }
        }
    }

    /** The source of a whole customer is only the home of its future items, so naming it would misstate where its data is. */
    static String stays(MigrationRequest request) {
        String key = VisibleText.of(request.getCustomerId() + ":" + request.getItemId());
        return request.getItemId().equals(ItemId.WHOLE_CUSTOMER)
                ? key + " is not moved by this request"
                : key + " stays in " + request.getSourcePartition();
    }

    /** The first event of an abort has its reason: an executor that takes it over later knows only the cause. */
    private void abort(Move move, MigrationEvent event) {
        boolean blocked = event.getCause().equals(Cause.CLEANUP_BLOCKED.name());
        if (move.failure == null) {
            move.failure = stays(move.request) + ": " + outcome(event);
        } else if (blocked) {
            move.failure += "; the executor keeps trying to clean up, but " + VisibleText.of(event.getDetail());
        }
        move.settled = blocked || OutcomeRules.isLast(event);
    }

    /** Describes a refusal or an abort, with its cause and its whole detail. */
    static String outcome(MigrationEvent event) {
        String what = event.getOutcome() == MoveOutcome.REFUSED ? "refused" : "aborted";
        String detail = event.getDetail().isEmpty() ? "" : " (" + VisibleText.of(event.getDetail()) + ")";
        return "the move to " + event.getTargetPartition() + " was " + what + ", " + event.getCause() + detail;
    }

    private static String moved(MigrationEvent event) {
        boolean ofCustomer = event.getMigrationId().equals(event.getGroup());
        return ofCustomer
                ? ": moved; new items are created in " + event.getTargetPartition()
                : ": moved from " + event.getSourcePartition() + " to " + event.getTargetPartition() + pause(event);
    }

    private static String pause(MigrationEvent event) {
        long micros = event.getPauseMicros();
        return micros == 0 ? "" : "; writes waited for " + Math.max(1, Math.round(micros / 1e3)) + " ms";
    }

    /** Whether each request was accepted or refused. */
    boolean areAnswered() {
        return moves.stream().allMatch(move -> move.answered);
    }

    /** Whether each item is served by its new home, or is known to stay. */
    boolean areSettled() {
        return moves.stream().allMatch(move -> move.settled);
    }

    /** A line for each request that was refused. */
    List<String> refusals() {
        return failuresOf(moves.stream()
                .filter(move -> move.state == MigrationState.REFUSED)
                .toList());
    }

    /** A line for each request that was refused or aborted. */
    List<String> failures() {
        return failuresOf(moves);
    }

    private static List<String> failuresOf(List<Move> chosen) {
        return chosen.stream()
                .flatMap(move -> Optional.ofNullable(move.failure).stream())
                .toList();
    }

    /** A line for each move that is not settled. */
    List<String> pending() {
        return moves.stream()
                .filter(move -> !move.settled)
                .map(RequestedMoves::pending)
                .toList();
    }

    private static String pending(Move move) {
        if (move.state != null) {
            return move.item() + " is still in state " + move.state;
        }
        return move.item() + (move.answered ? " has made no progress" : " was not taken by an executor");
    }
}
