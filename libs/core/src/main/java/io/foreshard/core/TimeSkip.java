package io.foreshard.core;

import java.io.Serializable;
import java.time.Duration;

/**
 * Event time that a replay leaves out. Every process reads its {@link TimeScale} when it starts, and nobody knows then how long the others will take. A
 * skip lets the replay choose its first event time once all of them are ready. Thread-safe.
 */
public interface TimeSkip extends Serializable {

    /** Returns zero until the replay has chosen the length, which then never changes. */
    Duration length();
}
