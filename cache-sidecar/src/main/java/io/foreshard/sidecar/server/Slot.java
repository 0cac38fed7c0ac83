package io.foreshard.sidecar.server;

import io.foreshard.sidecar.command.Plan;
import io.foreshard.sidecar.command.Session;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.items.Served;
import io.foreshard.sidecar.resp.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One command of a connection, from its plan to its reply. Belongs to the event loop. */
final class Slot {

    final String command;

    /** As the client sent it. */
    final byte[][] request;

    final Plan plan;
    final List<Key> keys;

    /** Version of RESP. */
    final int protocol;

    /** Whether its reads are; a later command may change that for those after it. */
    final boolean strict;

    final long startedNanos;

    /** Commands that it waits for. */
    int blockers;

    boolean started;

    /** Those that wait until this one has started; most have none. */
    List<Slot> afterStart = List.of();

    /** Those that wait until it is done. */
    List<Slot> afterEnd = List.of();

    /** Null while it is in work. */
    @Nullable
    Reply reply;

    /** The copy in a cache that answered, if it was one; logged with the reply. */
    @Nullable
    Served hit;

    Slot(String command, byte[][] request, Plan plan, Session session, long startedNanos) {
        this.command = command;
        this.request = request;
        this.plan = plan;
        this.keys = plan.keys();
        this.protocol = session.protocol();
        this.strict = session.isStrict();
        this.startedNanos = startedNanos;
    }
}
