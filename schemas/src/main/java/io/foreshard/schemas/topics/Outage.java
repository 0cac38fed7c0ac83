package io.foreshard.schemas.topics;

import java.util.concurrent.atomic.AtomicBoolean;

/** Remembers whether Kafka is failing, so that an outage is logged once. Thread-safe. */
final class Outage {

    private final AtomicBoolean failing = new AtomicBoolean();

    /** Records a failure, and returns whether it is the first since the last success. */
    boolean begins() {
        return !failing.getAndSet(true);
    }

    /** Records a success, and returns whether it follows a failure. */
    boolean ends() {
        return failing.getAndSet(false);
    }
}
