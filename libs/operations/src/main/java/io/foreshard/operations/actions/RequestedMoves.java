package io.foreshard.operations.actions;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.migrations.CustomerMoveRecords;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.Cause;
import io.foreshard.operations.kafka.TopicReading;
import io.foreshard.runtime.VisibleText;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MigrationState;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.moves.OutcomeRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Works out from migration events what has become of the requests of one command or action. Not thread-safe. */
public final class RequestedMoves {

    /** Says what becomes of a request that has had no answer. */
    public static final String UNANSWERED = "waits for a limit, a pause or an executor, and expires after "
            + OperatorRequests.DEADLINE.toMinutes() + " minutes";

    /** An executor that is not at its limits accepts or refuses a request well within this time. */
    public static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(3);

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
    public RequestedMoves(Consumer<String> progress) {
        this.progress = progress;
    }

    /** Call it before the request is sent. If a migration already moves the item to the same target, its outcome counts for this request. */
    public void add(MigrationRequest request, EtcdClient client) {
        Optional<String> underWay = underWayToSameTarget(client, request);
        Move move = new Move(request, underWay.isPresent());
        moves.add(move);
        byMigration.put(request.getId(), move);
        underWay.ifPresent(id -> byMigration.put(id, move));
    }

    /** The executors refuse a second request for such an item, but the migration that is under way fulfils it. */
    private static Optional<String> underWayToSameTarget(EtcdClient client, MigrationRequest request) {
        if (request.getItemId().equals(ItemId.WHOLE_CUSTOMER)) {
            return new CustomerMoveRecords(client)
                    .of(request.getCustomerId())
                    .filter(move -> move.target().name().equals(request.getTargetPartition()))
                    .map(CustomerMoveRecords.Move::id);
        }
        return new MigrationRecordStore(client)
                .get(new ItemId(request.getCustomerId(), request.getItemId()))
                .map(stored -> stored.record())
                .filter(record -> record.target().name().equals(request.getTargetPartition())
                        && record.state().compareTo(io.foreshard.core.migration.MigrationState.COOLDOWN) < 0)
                .map(record -> record.migrationId());
    }

    /** Reads events until each request is accepted or refused, and returns false if that takes longer than {@link #ANSWER_TIMEOUT}. */
    public boolean awaitAnswers(TopicReading events) {
        return follow(events, ANSWER_TIMEOUT, this::areAnswered);
    }

    /** Reads events until each item has moved or is known to stay, and returns whether that has happened in time. */
    public boolean awaitOutcomes(TopicReading events, Duration timeout) {
        return follow(events, timeout, this::areSettled);
    }

    private boolean follow(TopicReading events, Duration timeout, BooleanSupplier condition) {
        return events.pollUntil(condition, timeout, events.decoding(MigrationEvent.class, this::accept, _ -> {}));
    }

    private void accept(MigrationEvent event) {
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
    public static String stays(MigrationRequest request) {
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
    public static String outcome(MigrationEvent event) {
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
    private boolean areAnswered() {
        return moves.stream().allMatch(move -> move.answered);
    }

    /** Whether each item is served by its new home, or is known to stay. */
    private boolean areSettled() {
        return moves.stream().allMatch(move -> move.settled);
    }

    /** A line for each request that was refused. */
    public List<String> refusals() {
        return failuresOf(moves.stream()
                .filter(move -> move.state == MigrationState.REFUSED)
                .toList());
    }

    /** A line for each request that was refused or aborted. */
    public List<String> failures() {
        return failuresOf(moves);
    }

    private static List<String> failuresOf(List<Move> chosen) {
        return chosen.stream()
                .flatMap(move -> Optional.ofNullable(move.failure).stream())
                .toList();
    }

    /** A line for each move that is not settled. */
    public List<String> pending() {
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
