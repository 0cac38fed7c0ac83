package io.foreshard.benchmarks.strict;

import java.util.Locale;

/** A kind of traffic. They are measured in this order, so that reads do not pay for the trimming that follows writes. */
enum Load {
    GET(false, 50, 1),
    SINGLE_GET(false, 1, 1),
    PIPELINED_SET(true, 50, 16),
    SET(true, 50, 1),
    SINGLE_SET(true, 1, 1);

    /** One client is much slower than many, and sends this part of their requests. */
    private static final int SINGLE_DIVISOR = 4;

    final boolean writes;
    final int connections;
    final int pipeline;

    Load(boolean writes, int connections, int pipeline) {
        this.writes = writes;
        this.connections = connections;
        this.pipeline = pipeline;
    }

    boolean isSingle() {
        return connections == 1;
    }

    /** Returns about so many requests, as a number that fills the pipelines of all connections. */
    int requests(int wanted) {
        int atOnce = connections * pipeline;
        return isSingle() ? wanted / SINGLE_DIVISOR : Math.max(1, wanted / atOnce) * atOnce;
    }

    String title() {
        return name().toLowerCase(Locale.ROOT);
    }
}
