package io.foreshard.core.migration;

import java.time.Duration;
import java.util.Optional;

/**
 * A migration in its cooldown that no executor holds. It keeps the totals that its last events report, since the record itself has none. Immutable.
 *
 * <p>A parked record still stands for its item. The transaction that registers a move back removes it, and its migration ends as REPLACED; a record that is
 * still active is parked first. A move to a third partition resumes it early, and waits for the deletion. An erasure removes it with the customer's other
 * keys.
 *
 * <p>If a policy forbids the old copy, the record is resumed when the enforcer of the policies has found that copy. An evacuation of the old home makes that
 * partition's whole queue due. The queue holds the time of the move, so a shorter cooldown makes a record due earlier. A record stays parked while all
 * migrations are paused; under a narrower pause it is resumed, and its deletion waits.
 *
 * @param bytes how much was copied
 * @param pause how long writes were frozen; absent if the executor that parked it had taken it over after the freeze
 * @param roundTrips the cross-region round trips so far
 */
public record ParkedRecord(StoredRecord stored, long bytes, Optional<Duration> pause, long roundTrips) {

    public ParkedRecord {
        if (stored.record().state() != MigrationState.COOLDOWN) {
            throw new IllegalArgumentException(
                    "a record in state " + stored.record().state() + " cannot be parked: expected COOLDOWN");
        }
    }

    /** The same migration after its record was written again. */
    public ParkedRecord with(StoredRecord written) {
        return new ParkedRecord(written, bytes, pause, roundTrips);
    }
}
