package io.foreshard.sidecar.server;

import io.foreshard.configuration.SidecarSettings;
import io.foreshard.sidecar.transport.EventLoops;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a connection from which nothing arrives any more: soon if it owes the rest of a request, a login, or does not take its replies,
 * late if it is merely idle. Checks now and then instead of recording every read. Belongs to the connection's event loop.
 */
final class IdleTimeout implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(IdleTimeout.class);
    private static final int CHECKS = 4;

    private final Channel channel;
    private final ConnectionHandler connection;
    private final SidecarSettings.RespLimits limits;
    private long quietSinceNanos = System.nanoTime();
    private long reads;
    private long unsent;

    IdleTimeout(Channel channel, ConnectionHandler connection, SidecarSettings.RespLimits limits) {
        this.channel = channel;
        this.connection = connection;
        this.limits = limits;
    }

    /** The checks end with the connection, because a pending one would keep its objects on the heap. */
    void start() {
        long shortest =
                Math.min(limits.idleTime().toMillis(), limits.stallTime().toMillis());
        Future<?> checks =
                EventLoops.repeat(channel.eventLoop(), this, Math.max(10, shortest / CHECKS), TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(_ -> checks.cancel(false));
    }

    @Override
    public void run() {
        long now = System.nanoTime();
        long unsentBefore = unsent;
        unsent = channel.bytesBeforeWritable();
        boolean blocked = unsent > 0;
        long readsBefore = reads;
        reads = connection.reads();
        if (reads != readsBefore || (blocked && unsent != unsentBefore) || (!blocked && connection.isWorking())) {
            quietSinceNanos = now;
        }
        Duration limit = blocked || connection.isIncomplete() ? limits.stallTime() : limits.idleTime();
        if (now - quietSinceNanos < limit.toNanos()) {
            return;
        }
        LOG.debug("connection of {} closed: silent for {} ms", channel.remoteAddress(), limit.toMillis());
        var _ = channel.close();
    }
}
