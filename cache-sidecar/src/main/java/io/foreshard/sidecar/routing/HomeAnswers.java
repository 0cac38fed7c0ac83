package io.foreshard.sidecar.routing;

import io.foreshard.core.access.Routing;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.OwnerRules;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.partitions.Durability;
import io.foreshard.partitions.StoreGate;
import io.foreshard.partitions.redis.RedisFailures;
import io.foreshard.runtime.Callbacks;
import io.foreshard.sidecar.items.ChangeLogWatermarks;
import io.foreshard.sidecar.items.ItemCopy;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides what follows a store's answer or failure: the request ends, or the {@link HomeRouter} sends it again. Thread-safe; nothing blocks. */
final class HomeAnswers {

    private static final Logger LOG = LoggerFactory.getLogger(HomeAnswers.class);

    private final HomeRouter homes;
    private final RouterSettings settings;
    private final ChangeLogWatermarks watermarks;
    private final MissedMoves missedMoves;

    HomeAnswers(HomeRouter homes, RouterSettings settings, ChangeLogWatermarks watermarks, MissedMoves missedMoves) {
        this.homes = homes;
        this.settings = settings;
        this.watermarks = watermarks;
        this.missedMoves = missedMoves;
    }

    /** @param asOfMillis clock time before the home was asked */
    void onRead(HomeRequest.Read read, ReadOutcome outcome, long asOfMillis, long call) {
        if (homes.isWithdrawn(read, Routing.Reason.MOVING)) {
            return;
        }
        if (outcome instanceof ReadOutcome.Answered answered) {
            Watermark watermark = watermarks.of(read.home().partition(), read.key());
            read.result().complete(ItemCopy.of(read.key(), answered, read.home(), asOfMillis, watermark, call));
        } else if (outcome instanceof ReadOutcome.Refused refused) {
            onRefusal(read, refused.refusal());
        }
    }

    /** @param outcomes of the first of its remaining writes; after the first that was not accepted nothing was done */
    void onWrite(HomeRequest.Write write, List<WriteOutcome> outcomes) {
        if (homes.isWithdrawn(write, Routing.Reason.UNKNOWN)) {
            return;
        }
        for (int i = 0; i < outcomes.size(); i++) {
            WriteOutcome outcome = outcomes.get(i);
            if (outcome instanceof WriteOutcome.Accepted accepted) {
                write.accepted(accepted);
            } else if (!write.remaining().get(0).key().equals(write.key())) {
                break;
            } else if (!write.jointKeys().isEmpty()) {
                onJoint(
                        write,
                        outcomes.subList(i, i + 1 + write.remaining().getFirst().joins()));
                return;
            } else {
                onNotAccepted(write, outcome);
                return;
            }
        }
        write.finish();
    }

    private void onNotAccepted(HomeRequest.Write write, WriteOutcome outcome) {
        switch (outcome) {
            case WriteOutcome.Refused(Refusal.UnknownCustomer _) -> place(write);
            case WriteOutcome.Refused(Refusal refusal) -> onRefusal(write, refusal);
            case WriteOutcome.Failed(StoreException failure) -> onFailure(write, failure);
            default ->
                onFailure(write, new StoreException(StoreException.Code.OVERLOADED, "its store has restarted", null));
        }
    }

    /** One of the joint writes has the cause, and the others were merely not tried. A refusal says nothing about the homes of those. */
    private void onJoint(HomeRequest.Write write, List<WriteOutcome> outcomes) {
        WriteOutcome cause = outcomes.stream()
                .filter(outcome -> !(outcome instanceof WriteOutcome.Failed(StoreException failure)
                        && failure.code() == StoreException.Code.OVERLOADED
                        && failure.getCause() == null))
                .findFirst()
                .orElse(outcomes.getFirst());
        if (cause instanceof WriteOutcome.Refused(Refusal refusal)
                && !(refusal instanceof Refusal.UnknownCustomer || refusal instanceof Refusal.Reserved)) {
            homes.jointHomes().find(write);
        } else {
            onNotAccepted(write, cause);
        }
    }

    /**
     * Has a new customer placed, and sends the write to its home. No thread waits meanwhile. The write then begins anew, so that placing its customer does
     * not use up the time that it may wait for a move.
     */
    private void place(HomeRequest.Write write) {
        Callbacks.onSuccess(settings.newCustomers().place(write.key().item(), write.home()), home -> {
            write.placeAt(home);
            write.startClockAt(System.nanoTime());
            homes.dispatch(write, home);
        });
    }

    /** Ends a request that only an operator can help. */
    private void refuse(HomeRequest<?> request, String ofPartition) {
        String why = "partition " + request.home().partition() + " " + ofPartition;
        if (request.isInDoubt()) {
            homes.giveUp(request, Routing.Reason.UNKNOWN, why);
        } else {
            request.fail(HomeException.inDoubt(request.key(), why));
        }
    }

    void onRefusal(HomeRequest<?> request, Refusal refusal) {
        if (refusal instanceof Refusal.Stale stale && stale.home().partition().equals(OwnerRules.IN_DOUBT)) {
            unlessElsewhere(
                    request,
                    request.nextAttempt(),
                    () -> refuse(
                            request, "has gone back to a state before it became the home; run foreshard reconcile"));
            return;
        }
        int attempt = request.nextAttempt();
        Routing.Step step = settings.routing().afterRefusal(refusal, request.home(), attempt, request.elapsedMillis());
        if (attempt == 1 && step instanceof Routing.Step.Repeat next) {
            // The home may have been guessed by a rule that is younger than the store's record. It would never be
            // ready.
            homes.later(
                    request,
                    next.pauseMillis(),
                    () -> homes.follow(
                            request, homes.map().refresh(request.key().item(), 0)));
        } else {
            homes.take(request, step);
        }
    }

    void onFailure(HomeRequest<?> request, StoreException failure) {
        int attempt = request.nextAttemptAfter(failure);
        unlessElsewhere(request, attempt, () -> {
            Routing.Step step = settings.routing().afterFailure(codeOf(failure), attempt, request.elapsedMillis());
            if (failure.getCause() instanceof StoreGate.Closed closed && closed.needsOperator()) {
                refuse(request, String.valueOf(closed.getMessage()));
            } else if (failure.getCause() instanceof Durability.Lacking lacking) {
                refuse(request, String.valueOf(lacking.getMessage()));
            } else {
                homes.take(request, step);
            }
        });
    }

    /** The address of a Redis follows a switchover within moments, so a request waits for that as it does for a busy store. */
    static StoreException.Code codeOf(StoreException failure) {
        return failure.code() == StoreException.Code.UNREACHABLE && RedisFailures.isReplica(failure)
                ? StoreException.Code.OVERLOADED
                : failure.code();
    }

    /** Fails a request that was not sent because its home is down, unless the item is elsewhere. */
    void onHomeDown(HomeRequest<?> request) {
        unlessElsewhere(request, request.nextAttempt(), () -> homes.giveUp(request, Routing.Reason.UNREACHABLE, ""));
    }

    /**
     * Sends the request on if its item has another home, and otherwise runs the given step. The first home may have been a guess while the map was read. A
     * store that fails cannot name the right one, so the map has to.
     */
    private void unlessElsewhere(HomeRequest<?> request, int attempt, Runnable atThisHome) {
        if (attempt > 1) {
            missedMoves.unlessHere(request, atThisHome);
            return;
        }
        Callbacks.whenDone(homes.map().refresh(request.key().item(), 0), (home, failure) -> {
            if (failure == null && !home.partition().equals(request.home().partition())) {
                homes.dispatch(request, home);
            } else {
                atThisHome.run();
            }
        });
    }

    /** Fails a request whose answer was impossible. The store broke its contract, perhaps after it has applied a write. */
    void onDefect(HomeRequest<?> request, RuntimeException defect) {
        LOG.error("partition '{}' returned an impossible answer", request.home().partition(), defect);
        boolean isWrite = request instanceof HomeRequest.Write;
        homes.giveUp(request, isWrite ? Routing.Reason.UNKNOWN : Routing.Reason.BROKEN, "see the sidecar's log");
    }
}
