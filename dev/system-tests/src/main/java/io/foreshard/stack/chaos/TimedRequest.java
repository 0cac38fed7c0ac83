package io.foreshard.stack.chaos;

import io.foreshard.core.Region;
import java.time.Duration;

/**
 * One request of the game day, as its client saw it. Immutable.
 *
 * @param sentAt since the outage began
 */
record TimedRequest(Region region, RequestKind kind, Duration sentAt, Duration latency, Outcome outcome) {

    enum Outcome {
        SERVED,
        /** The client got an error, or no answer in time. */
        FAILED,
        /** The answer named the wrong home, or no value for a key that has one. */
        WRONG;

        static Outcome ofAnswer(boolean isRight) {
            return isRight ? SERVED : WRONG;
        }
    }
}
