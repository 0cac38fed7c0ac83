package io.foreshard.core.policy;

import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One state of a placement policy. A removal is a version too, so a server that lacks a policy never lifts it. Immutable.
 *
 * @param number grows with each change. It is at least the time of the change in milliseconds, so it also grows after earlier versions were lost
 * @param contentOrNull the policy in its stored form; absent if it was removed
 * @param imported the latest record of another writer that this version contains or replaces
 */
public record PolicyVersion(
        String name, long number, @Nullable String contentOrNull, Position imported) {

    /** Concurrent changes can get the same number, and every process has to choose the same one. */
    private static final Comparator<PolicyVersion> OLDEST_FIRST = Comparator.comparingLong(PolicyVersion::number)
            .thenComparingLong(version -> version.imported().offset())
            .thenComparingLong(version -> version.imported().timestampMillis())
            .thenComparing(version -> version.content().orElse(""));

    /** Identifies a record of the topic. */
    public record Position(long offset, long timestampMillis) {

        public static final Position BEFORE_ALL = new Position(Long.MIN_VALUE, Long.MIN_VALUE);

        /** Either sign is enough, because the writer's clock may be slow, and offsets begin again in a topic that was created anew. */
        boolean isAfter(Position other) {
            return offset > other.offset || timestampMillis > other.timestampMillis;
        }
    }

    /** Returns the state of a policy that was never set. */
    static PolicyVersion initial(String name) {
        return new PolicyVersion(name, 0, null, Position.BEFORE_ALL);
    }

    public Optional<String> content() {
        return Optional.ofNullable(contentOrNull);
    }

    boolean isNewerThan(PolicyVersion other) {
        return OLDEST_FIRST.compare(this, other) > 0;
    }

    PolicyVersion next(@Nullable String content, long timeMillis, Position position) {
        return new PolicyVersion(name, Math.max(number + 1, timeMillis), content, position);
    }
}
