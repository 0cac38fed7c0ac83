package io.foreshard.sidecar.command;

import io.foreshard.sidecar.resp.Reply;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * MULTI and its companions, which are not supported and not in the table. Many clients send a whole transaction without waiting: if MULTI
 * alone were refused, the rest would be carried out without a transaction. So MULTI opens one, every command in it is refused, and EXEC
 * reports that nothing was done.
 */
final class Transactions {

    static final Set<String> NAMES = Set.of("multi", "exec", "discard", "watch", "unwatch");

    private static final String WHY = "transactions are not supported: their items may live in different regions."
            + " Every command is atomic by itself";
    private static final Reply REFUSED = CommandException.unsupported(WHY).reply();
    private static final Reply ABORTED = new Reply.Failure("EXECABORT Nothing was done, since " + WHY);

    private Transactions() {}

    /** @param name one of {@link #NAMES} */
    static Reply answer(String name, Session session) {
        boolean open = session.isInTransaction();
        return switch (name) {
            case "multi" -> {
                session.inTransaction(true);
                yield open ? new Reply.Failure("ERR MULTI calls can not be nested") : Reply.OK;
            }
            case "exec" -> {
                session.inTransaction(false);
                yield open ? ABORTED : new Reply.Failure("ERR EXEC without MULTI");
            }
            case "discard" -> {
                session.inTransaction(false);
                yield open ? Reply.OK : new Reply.Failure("ERR DISCARD without MULTI");
            }
            case "watch" -> REFUSED;
            default -> Reply.OK; // UNWATCH: there is nothing to forget
        };
    }

    /** The answer to a command between MULTI and EXEC, or null if it is carried out even there. */
    static @Nullable Reply within(String name) {
        return name.equals("quit") || name.equals("reset") ? null : REFUSED;
    }
}
