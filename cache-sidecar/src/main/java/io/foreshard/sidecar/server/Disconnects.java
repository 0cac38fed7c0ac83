package io.foreshard.sidecar.server;

import io.foreshard.runtime.LimitedLog;
import io.netty.channel.Channel;
import java.io.IOException;
import java.time.Duration;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes connections without a reply, and logs the cause if an operator should know it. */
final class Disconnects {

    private static final Logger LOG = LoggerFactory.getLogger(Disconnects.class);
    private static final LimitedLog HTTP_WARNINGS = LimitedLog.oncePer(Duration.ofMinutes(1), LOG);
    private static final LimitedLog TLS_WARNINGS = LimitedLog.oncePer(Duration.ofMinutes(1), LOG);

    private Disconnects() {}

    /** A web page could otherwise make a browser send commands in the body of a request. */
    static void afterHttp(Channel channel) {
        HTTP_WARNINGS.warn(
                "connection of {} closed: it sent HTTP. A web page may be trying to write here through a browser",
                channel.remoteAddress());
        var _ = channel.close();
    }

    static void afterFailure(Channel channel, Throwable cause) {
        if (cause.getCause() instanceof SSLException failure) {
            TLS_WARNINGS.warn("TLS handshake with {} failed: {}", channel.remoteAddress(), failure.getMessage());
        } else if (!(cause instanceof IOException)) {
            LOG.error("connection of {} failed", channel.remoteAddress(), cause);
        }
        var _ = channel.close();
    }
}
