package io.foreshard.sidecar.command;

import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.sidecar.access.WritePath;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.WriteResult;
import io.foreshard.sidecar.resp.Reply;
import java.util.List;

/**
 * Lets a strict GET travel in a batch of writes, as a GETEX that keeps the expiry. The store then answers it at its place among them. Otherwise a pipeline
 * would take a round trip for every change between a customer's reads and writes, and a long one could not reach a distant home in time.
 */
public final class GetAmongWrites {

    private static final Mutation READ = new Mutation.Expire(new Mutation.Expiry.Keep(), /* returnValue= */ true);

    private GetAmongWrites() {}

    public static Plan plan(Key key) {
        return new Plan.Write(
                List.of(new WritePath.Change(key, READ)),
                replies -> Replies.of(replies.get(0), Reply.NULL, Reply.NULL));
    }

    public static boolean isOne(Plan plan) {
        return plan instanceof Plan.Write write
                && write.changes().get(0).mutation().equals(READ);
    }

    /** A read has no effect that could be in doubt, so its client may simply repeat it. The writes behind it are treated as before. */
    public static Reply withoutDoubt(Reply reply) {
        return reply instanceof Reply.Failure failure && failure.code().equals("UNKNOWN")
                ? new Reply.Failure(
                        "UNAVAILABLE the home's answer to this read was lost", failure.isInDoubt(), failure.kind())
                : reply;
    }

    /** Returns what the access log needs to know about the read. It is not fit for a cache. */
    public static ItemCopy copyOf(WriteResult read, long nowMillis) {
        ItemValue value = read.reply() instanceof Mutation.Reply.Text text
                ? text.value().map(ItemValue.StringValue::new).orElse(null)
                : null;
        return new ItemCopy(
                read.key(), value, read.home(), read.version(), read.endMillis(), nowMillis, Watermark.NONE);
    }
}
