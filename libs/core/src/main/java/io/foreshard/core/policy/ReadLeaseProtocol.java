package io.foreshard.core.policy;

import static java.util.Objects.requireNonNull;

import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.PolicySnapshotHead;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the snapshot of a store for a sidecar, and takes a read lease on it if the sidecar has not reached etcd. No acknowledgement names such a sidecar, so it may use what it has
 * read only for a period that it records in the store, and a change waits for the end of that period.
 *
 * <p>The reading that counts follows the read lease, so a writer either sees the read lease or has written before it. A first reading precedes the read lease, so that a snapshot
 * which cannot be used holds no change back. The store's proof follows the head, so that it shows a restore in between.
 *
 * <p>A driver performs {@link Reading#effect} and passes the answer to {@link #step}, until there is no effect. It counts the {@link #PERIOD} from before its
 * request for the read lease. Stateless.
 */
public final class ReadLeaseProtocol {

    public static final Duration PERIOD = Duration.ofSeconds(10);

    private ReadLeaseProtocol() {}

    /** Names the step that is due. */
    public enum Phase {
        READING_HEAD,
        PROVING,
        READING_BODY,
        EXTENDING_LEASE,
        ENDED
    }

    /**
     * The state of one reading. Immutable.
     *
     * @param awaitsReadLease whether the read lease is still to be recorded
     */
    public record Reading(
            PartitionId partition,
            Phase phase,
            boolean awaitsReadLease,
            @Nullable PolicySnapshotHead headOrNull,
            @Nullable String objectionOrNull) {

        /** Returns what the driver has to do next, or empty if the reading has ended. */
        public Optional<SnapshotEffect> effect() {
            return Optional.ofNullable(
                    switch (phase) {
                        case READING_HEAD -> new SnapshotEffect.ReadHead();
                        case PROVING -> new SnapshotEffect.Prove();
                        case READING_BODY -> new SnapshotEffect.ReadBody(requireNonNull(headOrNull));
                        case EXTENDING_LEASE -> new SnapshotEffect.ExtendLease(PERIOD);
                        case ENDED -> null;
                    });
        }

        /** Returns why the reading has failed, as the rest of a sentence that begins with the partition. Otherwise the body that was fetched last counts. */
        public Optional<String> objection() {
            return Optional.ofNullable(objectionOrNull);
        }

        private Reading enter(Phase next) {
            return new Reading(partition, next, awaitsReadLease, headOrNull, null);
        }

        private Reading failing(String objection) {
            return new Reading(partition, Phase.ENDED, awaitsReadLease, null, objection);
        }
    }

    /** Begins a reading without a read lease. */
    public static Reading read(PartitionId partition) {
        return new Reading(partition, Phase.READING_HEAD, false, null, null);
    }

    /** Begins a reading that starts a new period. */
    public static Reading lease(PartitionId partition) {
        return new Reading(partition, Phase.READING_HEAD, true, null, null);
    }

    /**
     * Returns the state that the answer to the reading's effect leads to.
     *
     * @throws IllegalStateException if the signal is no answer to that effect
     */
    public static Reading step(Reading reading, SnapshotSignal signal) {
        return switch (reading.phase()) {
            case READING_HEAD ->
                signal.as(SnapshotSignal.HeadRead.class)
                        .head()
                        .map(head ->
                                new Reading(reading.partition(), Phase.PROVING, reading.awaitsReadLease(), head, null))
                        .orElseGet(() -> reading.failing("has no snapshot of the policies and key rules"));
            case PROVING ->
                requireNonNull(reading.headOrNull())
                        .objection(
                                reading.partition(),
                                signal.as(SnapshotSignal.Proved.class).proof())
                        .map(reading::failing)
                        .orElseGet(() -> reading.enter(Phase.READING_BODY));
            case READING_BODY ->
                signal instanceof SnapshotSignal.Conflict
                        ? reading.failing("is getting a new snapshot")
                        : afterDone(
                                signal, reading.enter(reading.awaitsReadLease() ? Phase.EXTENDING_LEASE : Phase.ENDED));
            case EXTENDING_LEASE -> afterDone(signal, read(reading.partition()));
            case ENDED -> throw new IllegalStateException("a reading that has ended does not expect " + signal);
        };
    }

    private static Reading afterDone(SnapshotSignal signal, Reading next) {
        SnapshotSignal unused = signal.as(SnapshotSignal.Done.class);
        return next;
    }
}
