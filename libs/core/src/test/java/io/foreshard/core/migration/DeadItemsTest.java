package io.foreshard.core.migration;

import static io.foreshard.core.migration.MigrationSamples.LIMITS;
import static io.foreshard.core.migration.MigrationSamples.START;
import static io.foreshard.core.migration.MigrationSamples.stored;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.Role;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** An item may end between the planner's decision and its move. */
class DeadItemsTest {

    private static final ItemSnapshot DELETED = MigrationSamples.tombstone(2);

    private final MigrationProtocol protocol = new MigrationProtocol(LIMITS);

    @Test
    void aDeletedOrExpiredItemDoesNotFollowItsDemand() {
        assertEquals(
                Cause.NOTHING_TO_MOVE,
                afterReading("RUN", Optional.empty(), DELETED).cause());
        assertEquals(
                Cause.NOTHING_TO_MOVE,
                afterReading("SCORE", Optional.empty(), expiringIn(0)).cause());
    }

    @Test
    void anItemThatExpiresLaterMoves() {
        assertEquals(
                Phase.COPYING,
                afterReading("RUN", Optional.empty(), expiringIn(1)).phase());
    }

    @Test
    void operatorsPoliciesEvacuationsAndWholeCustomersMoveTombstones() {
        for (String trigger : List.of("OPERATOR", "POLICY", "DRAIN", "UNKNOWN", "")) {
            assertEquals(
                    Phase.COPYING,
                    afterReading(trigger, Optional.empty(), DELETED).phase(),
                    trigger);
        }
        assertEquals(
                Phase.COPYING,
                afterReading("RUN", Optional.of("customer"), DELETED).phase());
    }

    private static ItemSnapshot expiringIn(long millis) {
        return new ItemSnapshot(MigrationSamples.copy(1).value(), 1, OptionalLong.of(START.toEpochMilli() + millis));
    }

    private Migration afterReading(String trigger, Optional<String> group, ItemSnapshot source) {
        MigrationRecord record = MigrationSamples.record(Verdict.CONFIDENT, group, new Origin(trigger, ""));
        Migration creating = protocol.begin(record, START).next();
        Migration reading = protocol.step(
                        creating, new Signal.Persisted(creating.ticket(), stored(creating.record(), 100)), START)
                .next();
        Signal read = new Signal.Read(
                reading.ticket(),
                MigrationSamples.held(Role.OWNER, Optional.of(source), 0),
                Optional.empty(),
                START.toEpochMilli());
        return protocol.step(reading, read, START).next();
    }
}
