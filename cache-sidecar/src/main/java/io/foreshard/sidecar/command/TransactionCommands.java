package io.foreshard.sidecar.command;

import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** MULTI, EXEC, DISCARD, WATCH and UNWATCH. */
final class TransactionCommands {

    static final String ONE_WATCHED_KEY =
            "WATCH takes one key, and its transaction may use only that key, because keys may live in different regions";

    private static final Set<String> NEVER_QUEUED = Set.of("multi", "exec", "discard", "watch", "quit", "reset");

    private TransactionCommands() {}

    static boolean isNeverQueued(Command command) {
        return NEVER_QUEUED.contains(command.name());
    }

    /** @param asBatch whether it may write several keys */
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
        boolean isFirst = session.watch().isEmpty();
        Watch watch = session.watch().orElseGet(() -> new Watch(keys.get(0), keptAfterEnd));
        session.watch(watch);
        if (!keys.stream().allMatch(watch.key()::equals)) {
            watch.markBroken();
            throw CommandException.unsupported(ONE_WATCHED_KEY);
        }
        if (!isFirst) {
            return new Plan.Answer(Reply.OK);
        }
        return Plan.Read.ofOutlines(List.of(watch.key()), (copies, now) -> {
            watch.saw(copies.get(0));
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
