package io.foreshard.sidecar.server;

import io.foreshard.runtime.LimitedLog;
import io.foreshard.sidecar.memory.ConnectionBudget;
import io.netty.channel.Channel;
import java.time.Duration;
import org.slf4j.LoggerFactory;

/** An amount of the {@link ConnectionBudget} that comes back when its connection ends. Belongs to the connection's event loop. */
final class ConnectionCharge {

    /** The objects of an idle connection without TLS take 3.5 kB, as a histogram of the heap shows for a thousand of them. */
    static final int PLAIN_BYTES = 3840;

    private static final LimitedLog REFUSALS =
            LimitedLog.oncePer(Duration.ofMinutes(1), LoggerFactory.getLogger(ConnectionCharge.class));

    private final ConnectionBudget budget;
    private final Channel channel;
    private long heldBytes;

    ConnectionCharge(ConnectionBudget budget, Channel channel) {
        this.budget = budget;
        this.channel = channel;
        channel.closeFuture().addListener(_ -> resize(0));
    }

    /** Returns whether there is room. If not, the caller has to end the connection. */
    boolean resize(long bytes) {
        long wanted = channel.isOpen() ? bytes : 0;
        if (wanted != heldBytes && !budget.resize(heldBytes, wanted)) {
            REFUSALS.warn(
                    "connection of {} refused: the open connections have filled their fifth of the heap; give the sidecar more memory",
                    channel.remoteAddress());
            return false;
        }
        heldBytes = wanted;
        return true;
    }
}
