package io.foreshard.sidecar.command;

import io.foreshard.core.store.JointWrites;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.RememberedReplies;
import io.foreshard.sidecar.access.Drafts;
import io.foreshard.sidecar.access.WritePath;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.resp.ReplySize;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands between MULTI and EXEC. On the keys of one customer they are atomic, whatever they are. Otherwise they must match a {@link BatchPattern}. Many clients send a
 * whole transaction without waiting, so a refused command makes EXEC do nothing. Belongs to the connection's event loop.
 */
final class Transaction {

    private static final long MAX_BYTES = 32 << 20;
    /** A larger transaction of plain writes could make its home rewrite a large string many times. */
    private static final long MAX_DIRECT_BYTES = 256 << 10;

    private static final int MAX_COMMANDS = 10_000;
    private static final Set<String> ALSO_QUEUED = Set.of("unwatch", "eval", "evalsha", "eval_ro", "evalsha_ro");
    private static final Plan QUEUED = new Plan.Answer(new Reply.Simple("QUEUED"));

    private final Optional<Watch> watch;
    private final boolean asBatch;
    private final List<Plan> plans = new ArrayList<>();
    private final Set<Key> keys = new LinkedHashSet<>();
    private final Set<String> customers = new HashSet<>();
    private final BatchPattern pattern = new BatchPattern();
    private long bytes;
    private long requestBytes;
    private @Nullable Reply aborted;

    /** @param asBatch whether it may have the keys of several customers */
    Transaction(Optional<Watch> watch, boolean asBatch) {
        this.watch = watch;
        this.asBatch = asBatch;
        watch.ifPresent(watched -> addKeys(watched.keys()));
        if (watch.filter(Watch::isBroken).isPresent()) {
            abort(CommandException.unsupported(TransactionCommands.ONE_WATCHED_CUSTOMER)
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
        // The memory has its own budget. The largest value must fit, since an import writes it in one transaction.
        requestBytes += arguments.length();
        if (requestBytes > MAX_BYTES || plans.size() == MAX_COMMANDS) {
            throw CommandException.unsupported(
                    "a transaction may have " + MAX_COMMANDS + " commands and " + (MAX_BYTES >> 20) + " MiB");
        }
        Plan plan = planOf(command, arguments);
        if (plan instanceof Plan.Computation) {
            throw CommandException.unsupported("a script in a transaction must declare a key");
        } else if (plan instanceof Plan.Steps) {
            DraftCommands.requireOneCustomer(plan.keys());
        }
        plans.add(plan);
        addKeys(plan.keys());
        pattern.add(command, plan);
        if (!isAtomic()) {
            requireBatch();
        }
        return QUEUED;
    }

    private void addKeys(List<Key> more) {
        keys.addAll(more);
        more.forEach(key -> customers.add(key.item().customerId()));
    }

    private boolean isAtomic() {
        return customers.size() <= 1 && keys.size() <= JointWrites.MAX_WRITES;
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
            throw CommandException.unsupported(TransactionCommands.ONE_WATCHED_CUSTOMER);
        }
        if (!pattern.matches()) {
            throw CommandException.unsupported(BatchPattern.REFUSAL);
        }
        if (!asBatch) {
            throw CommandException.unsupported(
                    "a transaction over several customers, or over more than " + JointWrites.MAX_WRITES
                            + " keys, would be atomic per key only; set sidecar.multiAsBatch: true to accept that");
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
        if (!isAtomic()) {
            return pattern.onlyReads() ? readAll() : new Plan.Steps(List.copyOf(keys), new Batch(plans)::run, bytes);
        }
        List<WritePath.Change> changes = plans.stream()
                .flatMap(plan -> plan instanceof Plan.Write write ? write.changes().stream() : Stream.empty())
                .toList();
        if (watch.isEmpty() && isDirect(changes)) {
            return new Plan.Write(changes, this::repliesTo, bytes);
        }
        List<Key> watched = watch.map(Watch::keys).orElse(List.of());
        return new Plan.Update(List.copyOf(keys), drafts -> runOn(drafts, watched), bytes);
    }

    /** Returns whether the home can do all of it by itself, which takes one round trip and meets no conflict. */
    private boolean isDirect(List<WritePath.Change> changes) {
        return plans.stream().allMatch(plan -> plan instanceof Plan.Write || plan instanceof Plan.Answer)
                && requestBytes <= MAX_DIRECT_BYTES
                && changes.size() <= JointWrites.MAX_WRITES
                && changes.stream().allMatch(change -> RememberedReplies.maxTextBytes(change.mutation()) == 0);
    }

    private Reply repliesTo(List<Mutation.Reply> answers) {
        List<Reply> replies = new ArrayList<>(plans.size());
        int from = 0;
        for (Plan plan : plans) {
            if (plan instanceof Plan.Write write) {
                replies.add(write.answer()
                        .of(answers.subList(from, from + write.changes().size())));
                from += write.changes().size();
            } else {
                replies.add(((Plan.Answer) plan).reply());
            }
        }
        boolean isRefused = answers.contains(new Mutation.Reply.Failed(Mutation.Failure.NOT_UPGRADED));
        return isRefused ? Replies.failure(Mutation.Failure.NOT_UPGRADED) : new Reply.Array(replies);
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

    private Reply runOn(Drafts drafts, List<Key> watched) {
        boolean isUnchanged = true;
        for (Key key : drafts.hasMissed() ? List.<Key>of() : watched) {
            // All keys are looked at, so that one repetition settles the doubts about all of them.
            isUnchanged &= watch.orElseThrow().isUnchanged(key, drafts);
        }
        if (!isUnchanged) {
            return new Reply.NullArray();
        }
        Drafts.Savepoint before = drafts.savepoint();
        List<Reply> replies = new ArrayList<>();
        long replyBytes = 0;
        for (Plan plan : plans) {
            Reply reply = plan.runOn(drafts);
            replies.add(reply);
            replyBytes += ReplySize.onWire(reply);
            if (replyBytes > MAX_BYTES) {
                drafts.restore(before);
                return CommandException.unsupported("nothing was done, because the replies of a transaction may have "
                                + (MAX_BYTES >> 20) + " MiB")
                        .reply();
            }
        }
        return new Reply.Array(replies);
    }
}
