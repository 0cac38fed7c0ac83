package io.foreshard.stack;

import io.foreshard.servers.HealthCheck;
import io.foreshard.servers.HealthChecks;

/** Health checks of our own services. */
@FunctionalInterface
public interface Readiness extends HealthCheck {

    /** An HTTP page of loopback answers 200. */
    static Readiness http(int port, String path) {
        return () -> HealthChecks.status(port, path) == 200;
    }

    /** A port of loopback answers a Redis PING. */
    static Readiness ping(int port) {
        return HealthChecks.redis(port, "")::answers;
    }
}
