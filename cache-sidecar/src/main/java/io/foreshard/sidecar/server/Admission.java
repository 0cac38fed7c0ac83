package io.foreshard.sidecar.server;

import io.foreshard.configuration.SidecarConfiguration;
import io.foreshard.sidecar.memory.ConnectionBudget;
import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Decides which new connections a port serves, and gives the others the reason. Thread-safe. */
final class Admission {

    private final int maxConnections;
    private final ConnectionBudget budget;
    private final Rejections rejections;
    private final @Nullable TlsServer tls;
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final AtomicLong beyondLimit = new AtomicLong();

    /** @throws IllegalStateException saying what is wrong with the files of TLS */
    Admission(SidecarConfiguration own, int maxConnections, ConnectionBudget budget, Rejections rejections) {
        this.maxConnections = maxConnections;
        this.budget = budget;
        this.rejections = rejections;
        this.tls = own.tls().map(TlsServer::new).orElse(null);
    }

    /** Returns whether the caller is to add its handlers to the new connection. Those of TLS are there by then. */
    boolean admit(Channel channel) {
        if (connections.size() >= maxConnections) {
            beyondLimit.incrementAndGet();
            refuse(channel, Rejections.TOO_MANY);
            return false;
        }
        if (!new ConnectionCharge(budget, channel).resize(ConnectionCharge.PLAIN_BYTES)) {
            refuse(channel, Rejections.NO_ROOM);
            return false;
        }
        if (tls != null) {
            ConnectionCharge charge = new ConnectionCharge(budget, channel);
            if (!charge.resize(TlsMemory.SESSION_BYTES)) {
                refuse(channel, Rejections.NO_ROOM);
                return false;
            }
            var handler = tls.newHandler(channel);
            channel.pipeline().addLast(new TlsRecords(handler), new TlsMemory(handler, charge, rejections), handler);
        }
        connections.add(channel);
        return true;
    }

    private void refuse(Channel channel, String reason) {
        TlsServer server = tls;
        if (server == null) {
            rejections.reject(channel, reason);
            return;
        }
        rejections.awaitTurn(channel).addListener(_ -> {
            var handler = server.newHandler(channel);
            channel.pipeline().addLast(new TlsRecords(handler), handler);
            rejections.rejectAfterHandshake(channel, handler, reason);
        });
    }

    /** Uses a certificate that has been replaced. */
    void refreshSecrets() {
        if (tls != null) {
            tls.refresh();
        }
    }

    /** The open connections that were admitted. */
    ChannelGroup connections() {
        return connections;
    }

    /** Returns how many connections were refused for their number. */
    long beyondLimit() {
        return beyondLimit.get();
    }
}
