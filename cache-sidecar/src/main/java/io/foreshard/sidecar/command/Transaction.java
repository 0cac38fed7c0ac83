package io.foreshard.sidecar.command;

import io.foreshard.sidecar.access.Draft;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.resp.ReplySize;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The commands between MULTI and EXEC. On one key they are atomic, whatever they are. On several keys they must match a {@link BatchPattern}. Many clients send a
 * whole transaction without waiting, so a refused command makes EXEC do nothing. Belongs to the connection's event loop.
 */
final class Transaction {

    private static final long MAX_BYTES = 32 << 20;
    private static final int MAX_COMMANDS = 10_000;
    private static final Set<String> ALSO_QUEUED = Set.of("unwatch", "eval", "evalsha");
    private static final Plan QUEUED = new Plan.Answer(new Reply.Simple("QUEUED"));

    private final Optional<Watch> watch;
    private final boolean asBatch;
    private final List<Plan> plans = new ArrayList<>();
    private final Set<Key> keys = new HashSet<>();
    private final BatchPattern pattern = new BatchPattern();
    private long bytes;
    private long requestBytes;
    private @Nullable Reply aborted;

    /** @param asBatch whether it may use several keys */
    Transaction(Optional<Watch> watch, boolean asBatch) {
        this.watch = watch;
        this.asBatch = asBatch;
        watch.ifPresent(watched -> keys.add(watched.key()));
        if (watch.filter(Watch::isBroken).isPresent()) {
            abort(CommandException.unsupported(TransactionCommands.ONE_WATCHED_KEY)
                    .reply());
        }
    }

    long bytes() {
        return bytes;
    }

    /** @throws CommandException if the transaction cannot contain this command */
    Plan queue(Command command, Arguments arguments) throws CommandException {
        if (aborted != null) {
            return QUEUED;
        }
        if (!command.isComposable() && !ALSO_QUEUED.contains(command.name())) {
            throw CommandException.unsupported("'" + command.name() + "' cannot be part of a transaction");
        }
        bytes += arguments.size();
        // The memory has its own budget. The largest hash must fit, since an import writes it in one transaction.
        requestBytes += arguments.length();
        if (requestBytes > MAX_BYTES || plans.size() == MAX_COMMANDS) {
            throw CommandException.unsupported(
                    "a transaction may have " + MAX_COMMANDS + " commands and " + (MAX_BYTES >> 20) + " MiB");
        }
        Plan plan = planOf(command, arguments);
        if (plan instanceof Plan.Computation) {
            throw CommandException.unsupported("a script in a transaction must declare one key");
        }
        plans.add(plan);
        keys.addAll(plan.keys());
        pattern.add(command, plan);
        if (keys.size() > 1) {
            requireBatch();
        }
        return QUEUED;
    }

    /** Redis reports a wrong argument only when it executes the command, and executes the others. */
    private static Plan planOf(Command command, Arguments arguments) throws CommandException {
        try {
            return command.planner().plan(arguments);
        } catch (CommandException e) {
            if (e.isMistakeOfClient()) {
                return new Plan.Answer(e.reply());
            }
            throw e;
        }
    }

    private void requireBatch() throws CommandException {
        if (watch.isPresent()) {
            throw CommandException.unsupported(TransactionCommands.ONE_WATCHED_KEY);
        }
        if (!pattern.matches()) {
            throw CommandException.unsupported(BatchPattern.REFUSAL);
        }
        if (!asBatch) {
            throw CommandException.unsupported(
                    "a transaction over several keys would be atomic per key only; set sidecar.multiAsBatch: true to accept that");
        }
    }

    /** Makes EXEC do nothing. It repeats the sidecar's own reasons, since some clients show only its error. */
    void abort(Reply.Failure cause) {
        if (aborted == null && cause.kind() == Reply.Failure.Kind.NO_ROOM) {
            aborted = cause; // Its code tells the client that it may send the transaction again.
        } else if (aborted == null) {
            aborted = new Reply.Failure(
                    cause.isRefusal()
                            ? "EXECABORT Transaction discarded: "
                                    + cause.text().substring(cause.text().indexOf(' ') + 1)
                            : "EXECABORT Transaction discarded because of previous errors.");
        }
        plans.clear();
        keys.clear();
        bytes = 0;
    }

    /** What EXEC has to do. */
    Plan plan() {
        if (aborted != null) {
            return new Plan.Answer(aborted);
        }
        if (keys.isEmpty()) {
            return new Plan.Answer(Replies.array(plans, plan -> ((Plan.Answer) plan).reply()));
        }
        if (keys.size() > 1) {
            return pattern.onlyReads() ? readAll() : new Plan.Steps(List.copyOf(keys), new Batch(plans)::run, bytes);
        }
        return new Plan.Update(keys.iterator().next(), this::runOn, bytes);
    }

    /** One read of all keys, as MGET does it. */
    private Plan readAll() {
        List<Key> all = plans.stream().flatMap(plan -> plan.keys().stream()).toList();
        return new Plan.Read(
                all,
                (copies, nowMillis) -> {
                    List<Reply> replies = new ArrayList<>();
                    int from = 0;
                    for (Plan plan : plans) {
                        int to = from + plan.keys().size();
                        replies.add(
                                plan instanceof Plan.Read read
                                        ? read.answer().of(copies.subList(from, to), nowMillis)
                                        : ((Plan.Answer) plan).reply());
                        from = to;
                    }
                    return new Reply.Array(replies);
                },
                bytes,
                /* needsValues= */ true);
    }

    private Reply runOn(Draft draft) {
        if (watch.isPresent() && !watch.get().isUnchangedIn(draft)) {
            return new Reply.NullArray();
        }
        Draft.State before = draft.state();
        List<Reply> replies = new ArrayList<>();
        long replyBytes = 0;
        for (Plan plan : plans) {
            Reply reply = plan.runOn(draft);
            replies.add(reply);
            replyBytes += ReplySize.onWire(reply);
            if (replyBytes > MAX_BYTES) {
                draft.restore(before);
                return CommandException.unsupported("nothing was done, because the replies of a transaction may have "
                                + (MAX_BYTES >> 20) + " MiB")
                        .reply();
            }
        }
        return new Reply.Array(replies);
    }
}
