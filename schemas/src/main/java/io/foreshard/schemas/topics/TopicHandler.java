package io.foreshard.schemas.topics;

import java.time.Duration;
import org.apache.avro.specific.SpecificRecord;

/** What is done with the records of a topic. Called on one thread. */
public interface TopicHandler<T extends SpecificRecord> {

    /** Records come from the start again: at first, and after something may have been missed. */
    default void begin() {}

    /** Whether the records of an outage matter however old they are. Some records may then come twice. */
    default boolean needsEveryRecord() {
        return false;
    }

    /** @throws IllegalArgumentException if it makes no sense */
    void accept(T value);

    /** The record of this key was deleted from a compacted topic. */
    default void removed(byte[] key) {}

    /** All that was there when it began has been handed over. */
    default void caughtUp() {}

    /** Everything that has arrived so far has been handed over. */
    default void polled() {}

    /** Once the follower is at the end, the next records gather for this long, because a fetch costs as much as hundreds of them. */
    default Duration gathering() {
        return Duration.ofMillis(50);
    }
}
