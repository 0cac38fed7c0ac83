package io.foreshard.executor.customers;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.Cause;
import io.foreshard.runtime.Ticker;
import io.foreshard.schemas.MigrationEvent;
import io.foreshard.schemas.MigrationRequest;
import io.foreshard.schemas.MoveOutcome;
import io.foreshard.schemas.moves.OutcomeRules;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends the leader's requests, and says what has become of each. Events tell that at once, but an executor that is killed may take one with it. The shard map
 * therefore answers for a request that has been silent for a few seconds. Thread-safe; only {@link #lookAtSilent} blocks.
 */
final class MoveTracker {

    /** A request that no executor has taken after this time is refused. */
    static final Duration REQUEST_DEADLINE = Duration.ofMinutes(5);

    private static final Duration LOOK_AFTER = Duration.ofSeconds(5);

    /** While other requests are answered, one that is not merely waits for its turn. */
    private static final Duration REPEAT_AFTER = Duration.ofSeconds(30);

    private static final Duration GIVE_UP_AFTER = REQUEST_DEADLINE.plusMinutes(1);

    private final Servers servers;
    private final Ticker ticker;
    private final Map<String, Tracked> underWay = new ConcurrentHashMap<>();
    private volatile long answeredAtNanos;

    /** What the tracker asks of Kafka and etcd. */
    interface Servers {

        /** Does not block. A request that Kafka does not take is repeated like one without an answer. */
        void send(MigrationRequest request);

        /** Returns the present home of what the request is to move. */
        Home homeOf(MigrationRequest request);

        /** Returns whether etcd has the migration of this request. */
        boolean isRunning(MigrationRequest request);
    }

    /** How a request has ended. */
    enum Result {
        ARRIVED,
        /** Another migration came first, or no executor got to it. A later request may succeed. */
        NOT_STARTED,
        /** Too much was written during the copy for the pause to stay within its limit. */
        TOO_BUSY,
        FAILED
    }

    /**
     * @param cause with its detail, as the event has them
     * @param obstacle what is in the way, since the cause of an abort often says only which timer has ended the attempts
     */
    record Outcome(Result result, String cause, String obstacle) {

        static final Outcome ARRIVED = new Outcome(Result.ARRIVED, "", "");

        static Outcome notStarted(String why) {
            return new Outcome(Result.NOT_STARTED, why, why);
        }

        static Outcome ofStay(MigrationEvent event) {
            String code = event.getCause();
            String detail = event.getDetail();
            String cause = detail.isEmpty() ? code : code + " (" + detail + ")";
            boolean isAbortOnRequest = code.equals(Cause.ABORT_REQUESTED.name()) && !detail.isEmpty();
            boolean isExpired = event.getOutcome() == MoveOutcome.REFUSED && code.equals("EXPIRED");
            Result failed = code.equals(Cause.PAUSE_TOO_LONG.name()) ? Result.TOO_BUSY : Result.FAILED;
            return new Outcome(
                    OutcomeRules.isOvertaken(code) || isExpired ? Result.NOT_STARTED : failed,
                    cause,
                    Objects.requireNonNullElse(event.getLastFailure(), isAbortOnRequest ? detail : cause));
        }
    }

    private static final class Tracked {
        final MigrationRequest request;
        final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        final long firstSentAtNanos;
        volatile long sentAtNanos;
        volatile long heardAtNanos;

        /** The first event of an abort has its reason: an executor that takes it over later knows only the cause. */
        volatile @Nullable Outcome abort;

        Tracked(MigrationRequest request, long nowNanos) {
            this.request = request;
            this.firstSentAtNanos = nowNanos;
            this.sentAtNanos = nowNanos;
            this.heardAtNanos = nowNanos;
        }
    }

    MoveTracker(Servers servers, Ticker ticker) {
        this.servers = servers;
        this.ticker = ticker;
        this.answeredAtNanos = ticker.nanos();
    }

    CompletableFuture<Outcome> request(MigrationRequest request) {
        Tracked tracked = new Tracked(request, ticker.nanos());
        underWay.put(request.getId(), tracked);
        servers.send(request);
        return tracked.outcome;
    }

    void onEvent(MigrationEvent event) {
        Tracked tracked = underWay.get(event.getMigrationId());
        if (tracked == null) {
            return;
        }
        long now = ticker.nanos();
        answeredAtNanos = now;
        if (event.getOutcome() == MoveOutcome.PENDING || event.getOutcome() == MoveOutcome.MOVED) {
            tracked.heardAtNanos = now;
            if (OutcomeRules.hasArrived(event)) {
                end(tracked, Outcome.ARRIVED);
            }
            return;
        }
        Outcome stay = Objects.requireNonNullElseGet(tracked.abort, () -> Outcome.ofStay(event));
        tracked.abort = stay;
        if (OutcomeRules.isLast(event)) {
            end(tracked, stay);
        }
    }

    /** Is to be called about every second. If etcd fails, this throws its exception, and a later call goes on. */
    void lookAtSilent() {
        for (Tracked tracked : underWay.values()) {
            if (hasPassed(LOOK_AFTER, tracked.heardAtNanos)) {
                outcomeWithoutEvent(tracked)
                        .ifPresentOrElse(outcome -> end(tracked, outcome), () -> keepWaiting(tracked));
            }
        }
    }

    private Optional<Outcome> outcomeWithoutEvent(Tracked tracked) {
        Outcome abort = tracked.abort;
        if (abort != null) {
            return Optional.of(abort);
        }
        MigrationRequest request = tracked.request;
        Home home = servers.homeOf(request);
        if (home.partition().name().equals(request.getTargetPartition())) {
            return Optional.of(Outcome.ARRIVED);
        }
        if (!home.equals(new Home(new PartitionId(request.getSourcePartition()), request.getExpectedEpoch()))) {
            return Optional.of(Outcome.notStarted("MAP_CHANGED"));
        }
        return hasPassed(GIVE_UP_AFTER, tracked.firstSentAtNanos) && !servers.isRunning(request)
                ? Optional.of(Outcome.notStarted("no executor has answered"))
                : Optional.empty();
    }

    /** A repetition has the same id, so an executor ignores it if the migration has begun. A large customer may be copied for hours without an event. */
    private void keepWaiting(Tracked tracked) {
        tracked.heardAtNanos = ticker.nanos();
        if (hasPassed(REPEAT_AFTER, tracked.sentAtNanos) && hasPassed(REPEAT_AFTER, answeredAtNanos)) {
            tracked.sentAtNanos = ticker.nanos();
            if (!servers.isRunning(tracked.request)) {
                servers.send(tracked.request);
            }
        }
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return ticker.nanos() - sinceNanos >= time.toNanos();
    }

    private void end(Tracked tracked, Outcome outcome) {
        underWay.remove(tracked.request.getId());
        tracked.outcome.complete(outcome);
    }

    boolean isIdle() {
        return underWay.isEmpty();
    }

    /** Ends every wait, because this executor no longer follows the events. The migrations go on. */
    void giveUpAll() {
        underWay.values().forEach(tracked -> end(tracked, Outcome.notStarted("the executor no longer leads")));
    }
}
