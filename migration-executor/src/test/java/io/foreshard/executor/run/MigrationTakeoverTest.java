package io.foreshard.executor.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.controlplane.migrations.MigrationRecordStore.Listing;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Origin;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MigrationTakeoverTest {

    private static final ItemId CART = new ItemId("anna", "cart");
    private static final ItemId OTHER = new ItemId("anna", "other");

    private static final Listing ONE_READABLE = new Listing(List.of(stored()), List.of("unreadable"), 9);

    private static StoredRecord stored() {
        Instant now = Instant.parse("2026-05-01T12:00:00Z");
        MigrationRecord record = new MigrationRecord(
                "m-1",
                CART,
                new Home(new PartitionId("eu-1"), 3),
                new PartitionId("us-1"),
                MigrationState.COPYING,
                1,
                "executor-1.a",
                0,
                Verdict.CONFIDENT,
                now,
                now.plusSeconds(600),
                Optional.empty(),
                now,
                "PROCEEDED",
                Optional.empty(),
                Optional.empty(),
                Origin.UNKNOWN);
        return new StoredRecord(record, 7, 9);
    }

    @Test
    void anUnreadableRecordCountsAsAbandonedWhileItHasNoLock() {
        assertEquals(1, MigrationTakeover.abandoned(ONE_READABLE, Map.of(CART, "executor-1")));
        assertEquals(0, MigrationTakeover.abandoned(ONE_READABLE, Map.of(CART, "executor-1", OTHER, "")));
    }

    @Test
    void aReadableRecordWithoutALockIsNotAbandoned() {
        assertEquals(1, MigrationTakeover.abandoned(ONE_READABLE, Map.of()));
        assertEquals(0, MigrationTakeover.abandoned(ONE_READABLE, Map.of(OTHER, "")));
    }

    @Test
    void checksTakeATwentiethOfEtcdsTimeButAreNeverFarApart() {
        assertEquals(Duration.ofMillis(60), MigrationTakeover.pauseAfter(Duration.ofMillis(3)));
        assertEquals(Duration.ofSeconds(14), MigrationTakeover.pauseAfter(Duration.ofMillis(700)));
        assertEquals(Duration.ofSeconds(30), MigrationTakeover.pauseAfter(Duration.ofSeconds(10)));
    }

    @Test
    void whatMayBeForbiddenWaitsForThePolicies() {
        for (MigrationState state : MigrationState.values()) {
            assertTrue(MigrationTakeover.mayContinue(state, true), state::name);
        }
        assertFalse(MigrationTakeover.mayContinue(MigrationState.COPYING, false));
        assertFalse(MigrationTakeover.mayContinue(MigrationState.READY, false));
        assertTrue(MigrationTakeover.mayContinue(MigrationState.FROZEN, false));
        assertTrue(MigrationTakeover.mayContinue(MigrationState.COMMITTED, false));
        assertTrue(MigrationTakeover.mayContinue(MigrationState.ABORTING, false));
    }
}
