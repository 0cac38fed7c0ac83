package io.foreshard.sidecar.server;

import io.foreshard.sidecar.access.Lookup;
import io.foreshard.sidecar.command.ClientSession;
import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.command.ReadMode;
import io.foreshard.sidecar.command.Replies;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.memory.FairBudget;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.routing.Deadline;
import io.foreshard.sidecar.routing.Delivery;
import io.foreshard.sidecar.routing.HomeException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One command of a connection, from its plan to its reply. Belongs to the event loop. */
final class PendingCommand {

    /** How far a command has come. */
    enum Stage {
        /** It is the answer to a login, and waits out the pause that slows guessing down. */
        DELAYED,
        /** It has not been sent anywhere. An answer that needs no work stays here. */
        WAITING,
        STARTED,
        /** It is a read whose value found no room, and waits to be started again. */
        POSTPONED,
        /** Its reply is kept back for a moment, so that the rest of its pipeline can arrive. */
        HELD,
        /** Its reply has been kept back, and may be written now. */
        RELEASED
    }

    /** How a command goes to its home. */
    enum Route {
        /** It may begin a {@link KeyRun}. */
        OPEN,
        /** It has started as a part of such a run. */
        IN_RUN,
        /** It begins no run, because its run has met a conflict, or because it starts while the write before it is under way. */
        ALONE,
        /** It is a postponed read that has been started again. Its reply is due by then, and so needs no room. */
        REPEATED
    }

    final String command;

    /** As the client sent it. */
    final byte[][] request;

    final Plan plan;
    final List<Key> keys;

    /** Version of RESP. */
    final int protocol;

    /** A later command may change it for those after it. */
    final ReadMode readMode;

    /** Whether its reads are. */
    final boolean strict;

    /** Whether its accesses count as demand. */
    final boolean isDemand;

    final long startedNanos;

    final Deadline deadline;

    /** Its place among the commands of its connection. */
    long number;

    /** Those of its customers; none for a bounded read. */
    List<CustomerTurns> turns = List.of();

    /** The commands on its keys, and the turns, that it waits for. */
    int blockers;

    Stage stage = Stage.WAITING;
    Route route = Route.OPEN;

    /** The next command on its key, if both may share a {@link KeyRun}. */
    @Nullable
    PendingCommand next;

    /** The earlier writes of its customers that may still arrive, and have to be cancelled before it. */
    List<Delivery> doubts = List.of();

    /** When it, or the command whose refusal it inherits, was sent to its home. */
    long sentNanos;

    /** The refusal of the command before it, if it has waited through that one's attempts and so makes none of its own. */
    @Nullable
    Reply inheritedRefusal;

    /** The customers whose later writes must not be done, because it has failed. */
    List<String> stoppedCustomers = List.of();

    /** What stops the writes behind it, and has to learn when its reply is written. */
    Refusals.@Nullable Refusal refusal;

    /** Whether a bounded read has met that refusal too, so that no copy can answer. */
    boolean inheritedMiss;

    /** Whether it may begin a pipeline that its client would repeat. The client then had all earlier replies when it sent this command. */
    boolean opensPipeline;

    /** The budget of commands that has admitted it, until it has left that. */
    @Nullable
    FairBudget budget;

    /** What it has taken from that budget. */
    long chargedBytes;

    /** What it has taken from the budget of finished commands. */
    long finishedBytes;

    /** What it has taken from the budget of replies. */
    long replyBytes;

    /** Those that wait until it is done. */
    List<PendingCommand> afterEnd = List.of();

    /** Those of a read, while it is in work. */
    List<Lookup> lookups = List.of();

    /** Null while it is in work. */
    @Nullable
    Reply reply;

    /** The copy in a cache that answered, if it was one; logged with the reply. */
    @Nullable
    ReadResult hit;

    PendingCommand(
            String command, byte[][] request, Plan plan, ClientSession session, long startedNanos, Deadline deadline) {
        this.command = command;
        this.request = request;
        this.plan = plan;
        this.keys = plan.keys();
        this.protocol = session.protocol();
        this.readMode = session.readMode();
        this.strict = readMode.isStrict(keys);
        this.isDemand = session.isDemand();
        this.startedNanos = startedNanos;
        this.deadline = deadline;
    }

    /** Returns whether it was refused for lack of memory in this process. */
    boolean foundNoRoom() {
        return reply instanceof Reply.Failure failure && failure.kind() == Reply.Failure.Kind.NO_ROOM;
    }

    /** Returns whether it cannot simply be sent, because of a command before it. */
    boolean isHeldBack() {
        return inheritedRefusal != null || !doubts.isEmpty();
    }

    /** Returns its error, or the first one of its batch, or null. */
    Reply.@Nullable Failure failure() {
        if (reply instanceof Reply.Array batch && plan instanceof Plan.Steps) {
            for (Reply element : batch.elements()) {
                if (element instanceof Reply.Failure failure) {
                    return failure;
                }
            }
        }
        return reply instanceof Reply.Failure failure ? failure : null;
    }

    /** Returns the reply for a later write of its customer, which is not done because this one has failed. Only the same key is known to be moving. */
    Reply refusalOfLater(PendingCommand later) {
        Reply.Failure failure = Objects.requireNonNull(failure());
        return failure.isNotDone() && !failure.isInDoubt() && later.keys.equals(keys)
                ? failure
                : later.refusalBehind(failure);
    }

    /** Returns its reply if it is not done because of this failure of an earlier write. */
    Reply refusalBehind(Reply.Failure failure) {
        if (failure.isInDoubt()) {
            return Replies.failed(HomeException.behindUnknown(keys.get(0)));
        }
        return failure.isNotDone()
                ? new Reply.Failure(failure.text(), false, Reply.Failure.Kind.NOT_DONE)
                : Replies.failed(HomeException.behindFailure(keys.get(0)));
    }

    /** Returns a command without arguments, to stand in for this one, which has not started. */
    PendingCommand replacedBy(Plan other, ClientSession session) {
        PendingCommand substitute = new PendingCommand(command, new byte[0][], other, session, startedNanos, deadline);
        substitute.opensPipeline = opensPipeline;
        substitute.stage = stage;
        return substitute;
    }

    /** Returns whether it has no reply, and does not wait for its client to take earlier ones. */
    boolean isInWork() {
        return reply == null && stage != Stage.POSTPONED;
    }

    /** Returns whether its plan can change an item. */
    boolean isWrite() {
        return plan instanceof Plan.Write || plan instanceof Plan.Update || plan instanceof Plan.Steps;
    }

    boolean isBoundedRead() {
        return !isWrite() && !strict;
    }

    /** Returns whether it has been refused without any effect. */
    boolean isNotDone() {
        return reply instanceof Reply.Failure failure && (failure.isNotDone() || plan instanceof Plan.Answer);
    }

    /** Returns whether it was refused because the home of its only key kept changing. */
    boolean foundHomeChanging() {
        return keys.size() == 1
                && reply instanceof Reply.Failure failure
                && failure.kind() == Reply.Failure.Kind.MOVING;
    }
}
