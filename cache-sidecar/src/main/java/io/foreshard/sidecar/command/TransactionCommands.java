package io.foreshard.sidecar.command;

import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** MULTI, EXEC, DISCARD, WATCH and UNWATCH. */
final class TransactionCommands {

    static final String ONE_WATCHED_CUSTOMER =
            "the watched keys and those of their transaction " + DraftCommands.ONE_CUSTOMER;

    private static final Set<String> NEVER_QUEUED = Set.of("multi", "exec", "discard", "watch", "quit", "reset");

    private TransactionCommands() {}

    static boolean isNeverQueued(Command command) {
        return NEVER_QUEUED.contains(command.name());
    }

    /** @param asBatch whether it may have the keys of several customers */
    static Reply multi(ClientSession session, boolean asBatch) {
        if (session.transaction() != null) {
            return new Reply.Failure("ERR MULTI calls can not be nested");
        }
        session.begin(new Transaction(session.watch(), asBatch));
        return Reply.OK;
    }

    static Plan exec(Arguments arguments) throws CommandException {
        return end(arguments).plan();
    }

    static Reply discard(Arguments arguments, ClientSession session) throws CommandException {
        var _ = end(arguments);
        return Reply.OK;
    }

    private static Transaction end(Arguments arguments) throws CommandException {
        Transaction open = arguments.session().transaction();
        if (open == null) {
            throw new CommandException("ERR " + arguments.command().toUpperCase(Locale.ROOT) + " without MULTI");
        }
        arguments.session().endTransaction();
        return open;
    }

    static Plan watch(Arguments arguments, Duration keptAfterEnd) throws CommandException {
        ClientSession session = arguments.session();
        if (session.transaction() != null) {
            return new Plan.Answer(new Reply.Failure("ERR WATCH inside MULTI is not allowed"));
        }
        List<Key> keys = arguments.keysFrom(1);
        Watch watch = session.watch().orElseGet(() -> new Watch(keptAfterEnd));
        session.watch(watch);
        if (!Plan.canBeAtomic(
                Stream.concat(watch.keys().stream(), keys.stream()).toList())) {
            watch.markBroken();
            throw CommandException.unsupported(ONE_WATCHED_CUSTOMER);
        }
        List<Key> added = watch.add(keys);
        return added.isEmpty()
                ? new Plan.Answer(Reply.OK)
                : Plan.Read.ofOutlines(added, (copies, now) -> {
                    copies.forEach(watch::saw);
                    return Reply.OK;
                });
    }

    /** Within a transaction it has no effect, as in Redis. */
    static Reply unwatch(Arguments arguments, ClientSession session) {
        if (session.transaction() == null) {
            session.endTransaction();
        }
        return Reply.OK;
    }
}
