package io.foreshard.sidecar.command;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.access.Drafts;
import io.foreshard.sidecar.resp.ElementReplies;
import io.foreshard.sidecar.resp.Reply;
import io.foreshard.sidecar.routing.HomeException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Redis's replies for the answers of homes and caches. */
public final class Replies {

    private static final Logger LOG = LoggerFactory.getLogger(Replies.class);

    static final Reply.Failure WRONG_TYPE =
            new Reply.Failure("WRONGTYPE Operation against a key holding the wrong kind of value");

    private static final Reply.Failure INTERNAL_ERROR = new Reply.Failure("ERR internal error; see the sidecar's log");
    private static final Reply.Failure INTERNAL_ERROR_OF_WRITE = new Reply.Failure(
            "UNKNOWN whether the command was done, because of an internal error; see the sidecar's log", true);

    /** Refuses a command for which a budget of memory has no room. */
    public static final Reply.Failure NO_ROOM = failed(HomeException.noRoom());

    private Replies() {}

    static Reply bulkOrNull(@Nullable Bytes value) {
        return value == null ? Reply.NULL : new Reply.Bulk(value);
    }

    static <T> Reply array(Collection<T> elements, Function<T, Reply> reply) {
        return new Reply.Array(elements.stream().map(reply).toList());
    }

    static Reply flag(boolean isSet) {
        return isSet ? Reply.ONE : Reply.ZERO;
    }

    static Reply list(Elements elements, ElementReplies.Part part) {
        return new Reply.Array(new ElementReplies(elements, part));
    }

    /** Lists names, each with its value or score if that part is given. */
    static Reply names(Elements elements, Optional<ElementReplies.Part> with) {
        return with.<Reply>map(part -> new Reply.Tuples(new ElementReplies(elements, part)))
                .orElseGet(() -> list(elements, ElementReplies.Part.NAME));
    }

    static Reply unlessFailed(Mutation.Reply outcome, Reply reply) {
        return outcome instanceof Mutation.Reply.Failed failed ? failure(failed.failure()) : reply;
    }

    static <T> Reply pairs(Map<? extends T, ? extends T> fields, Function<T, Reply> reply) {
        List<Reply> pairs = new ArrayList<>(2 * fields.size());
        fields.forEach((name, value) -> {
            pairs.add(reply.apply(name));
            pairs.add(reply.apply(value));
        });
        return new Reply.Pairs(pairs);
    }

    static Reply.Failure failure(Mutation.Failure failure) {
        return switch (failure) {
            case WRONG_TYPE -> WRONG_TYPE;
            case NOT_AN_INTEGER -> new Reply.Failure(Arguments.NOT_AN_INTEGER);
            case OVERFLOW -> new Reply.Failure("ERR increment or decrement would overflow");
            case TOO_LARGE -> Drafts.TOO_LARGE;
            case NOT_UPGRADED -> failed(HomeException.notUpgraded());
        };
    }

    /** The error for an operation that has failed. */
    public static Reply.Failure failed(Throwable failure) {
        return failed(failure, INTERNAL_ERROR);
    }

    /** The error for an operation that may write. A defect can strike after the write as well as before it. */
    public static Reply.Failure failedWrite(Throwable failure) {
        return failed(failure, INTERNAL_ERROR_OF_WRITE);
    }

    private static Reply.Failure failed(Throwable failure, Reply.Failure ofDefect) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof HomeException failed) {
            return new Reply.Failure(String.valueOf(cause.getMessage()), failed.blocksLaterWrites(), kindOf(failed));
        }
        LOG.error("a command failed", cause);
        return ofDefect;
    }

    private static Reply.Failure.Kind kindOf(HomeException failed) {
        if (failed.foundNoRoom()) {
            return Reply.Failure.Kind.NO_ROOM;
        }
        return switch (failed.reason()) {
            case MOVING -> failed.foundHomeChanging() ? Reply.Failure.Kind.MOVING : Reply.Failure.Kind.NOT_DONE;
            case UNREACHABLE, OVERLOADED -> Reply.Failure.Kind.NOT_DONE;
            case UNKNOWN, BROKEN -> Reply.Failure.Kind.ORDINARY;
        };
    }

    /** Any answer of a home, with the command's own words for "done" and "not performed". */
    static Reply of(Mutation.Reply reply, Reply done, Reply notPerformed) {
        if (reply instanceof Mutation.Reply.Amount amount) {
            return new Reply.Amount(amount.value());
        }
        if (reply instanceof Mutation.Reply.Text text) {
            return bulkOrNull(text.value().orElse(null));
        }
        if (reply instanceof Mutation.Reply.Failed failed) {
            return failure(failed.failure());
        }
        return reply instanceof Mutation.Reply.Done ? done : notPerformed;
    }
}
