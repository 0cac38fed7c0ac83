package io.foreshard.stack.proxy;

import io.netty.channel.Channel;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** One link while it runs: its present delay and state, and its connections. Thread-safe. */
final class Link {

    private final LinkSpec spec;
    private final Set<ProxiedConnection> connections = ConcurrentHashMap.newKeySet();
    private final LongAdder bytes = new LongAdder();
    private volatile double roundTripMillis;
    private volatile int targetPort;
    private volatile LinkState state = LinkState.OPEN;

    Link(LinkSpec spec) {
        this.spec = spec;
        this.roundTripMillis = spec.roundTripMillis();
        this.targetPort = spec.targetPort();
    }

    LinkSpec spec() {
        return spec;
    }

    LinkState state() {
        return state;
    }

    int targetPort() {
        return targetPort;
    }

    /** The address moves to another server: connections to the old one end. */
    void setTargetPort(int port) {
        targetPort = port;
        connections.forEach(ProxiedConnection::abort);
    }

    long oneWayNanos() {
        return (long) (roundTripMillis * TimeUnit.MILLISECONDS.toNanos(1) / 2);
    }

    void carried(int count) {
        bytes.add(count);
    }

    /** Takes effect for bytes that arrive from now on. */
    void setRoundTripMillis(double millis) {
        roundTripMillis = millis;
    }

    void setState(LinkState changed) {
        state = changed;
        switch (changed) {
            case OPEN, LATE -> connections.forEach(ProxiedConnection::flow);
            case RESET -> connections.forEach(ProxiedConnection::abort);
            case CUT -> {
                // Nothing to do: pipes look at the state before they deliver.
            }
        }
    }

    void add(ProxiedConnection connection) {
        connections.add(connection);
    }

    void remove(ProxiedConnection connection) {
        connections.remove(connection);
    }

    /** Whether a client that has just connected may stay. */
    boolean admits(Channel client) {
        return state != LinkState.RESET && client.isActive();
    }

    /** @param bytes delivered in both directions since the start */
    record Report(
            String name,
            String from,
            String to,
            int listenPort,
            int targetPort,
            double roundTripMillis,
            LinkState state,
            int connections,
            long bytes) {}

    Report report() {
        return new Report(
                spec.name(),
                spec.from(),
                spec.to(),
                spec.listenPort(),
                targetPort,
                roundTripMillis,
                state,
                connections.size(),
                bytes.sum());
    }
}
