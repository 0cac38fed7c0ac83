package io.foreshard.sidecar.server;

import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.ReadResult;
import io.foreshard.sidecar.items.Tier;
import io.foreshard.sidecar.items.WriteResult;

/** Gets every command and every access to an item. Called on event loops: must not block, and should cost next to nothing. */
public interface RequestLog {

    /** Logs nothing. */
    RequestLog NONE = new RequestLog() {};

    /**
     * One item was read by a client.
     *
     * @param nanos that the client waited
     */
    default void read(ReadResult served, long nanos) {}

    /**
     * Several commands were answered from a cache, each by one copy.
     *
     * @param copies the first {@code count}; reused when this returns
     * @param nanos that the clients waited for all of them
     * @param nowMillis clock time
     */
    default void hits(String command, ItemCopy[] copies, int count, Tier tier, long nanos, long nowMillis) {}

    /** One item was written by a client. */
    default void written(WriteResult written, Tier tier, long bytes, long nanos) {}

    /** One item was read by a client that does not count as demand. */
    default void readWithoutDemand(Tier tier) {}

    /** One item was written by such a client. */
    default void writtenWithoutDemand(WriteResult written, Tier tier, long nanos) {}

    /** An application has accessed an item at its home without this sidecar, and says so. */
    default void reported(Key key, boolean write, Tier tier, long micros) {}

    /**
     * A command that Redis would have executed was refused.
     *
     * @param refusal one of a bounded set of texts
     */
    default void refused(String command, String refusal) {}

    /** One command was answered, not by {@link #hits}. */
    default void command(String name, long nanos, boolean failed) {}
}
