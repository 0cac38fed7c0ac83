package io.foreshard.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationLimits;
import io.foreshard.core.migration.MigrationProtocol;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.Origin;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.migration.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PolicyComplianceTest {

    private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
    private static final Region EU = new Region("eu");
    private static final Region US = new Region("us");
    private static final PartitionId EU_1 = new PartitionId("eu-1");
    private static final PartitionId EU_2 = new PartitionId("eu-2");
    private static final PartitionId US_1 = new PartitionId("us-1");
    private static final AllowedHomes HOMES = new AllowedHomes(new Topology(
            List.of(EU, US), Map.of(EU, Map.of(US, Duration.ofMillis(80))), Map.of(EU_1, EU, EU_2, EU, US_1, US)));

    /** A migration that this executor has just taken over in a state. */
    private static Migration at(MigrationState state, PartitionId source, PartitionId target, Verdict verdict) {
        MigrationRecord record = new MigrationRecord(
                "m-1",
                new ItemId("de-1", "cart"),
                new Home(source, 3),
                target,
                state,
                1,
                "executor-1",
                0,
                verdict,
                NOW,
                NOW.plusSeconds(60),
                Optional.empty(),
                NOW,
                "REQUESTED",
                Optional.empty(),
                Optional.empty(),
                Origin.UNKNOWN);
        MigrationProtocol protocol = new MigrationProtocol(MigrationLimits.DEFAULTS);
        Migration claiming = protocol.takeOver(new StoredRecord(record, 9, 9), "executor-2", NOW)
                .next();
        StoredRecord claimed = new StoredRecord(record.claimedBy("executor-2"), 9, 10);
        return protocol.step(claiming, new Signal.Persisted(claiming.ticket(), claimed), NOW)
                .next();
    }

    private static Optional<Signal.Kind> demanded(
            Migration at, @Nullable Set<Region> regions, @Nullable PartitionId pin) {
        OperatorPolicy policy = new OperatorPolicy("de", "de-*", "*", regions, pin, false, null, null);
        return new PolicyCompliance(HOMES, item -> Optional.of(policy), partition -> false)
                .requiredAction(at)
                .map(Signal::kind);
    }

    @Test
    void aMigrationToWhereTheItemMayNotBeIsAborted() {
        Migration copying = at(MigrationState.REGISTERED, EU_1, US_1, Verdict.CONFIDENT);
        assertEquals(Optional.of(Signal.Kind.ABORT), demanded(copying, Set.of(EU), null));
        assertEquals(Optional.of(Signal.Kind.ABORT), demanded(copying, null, EU_2));
        assertEquals(Optional.empty(), demanded(copying, Set.of(US), null));
        assertEquals(Optional.empty(), demanded(copying, null, null));
    }

    @Test
    void aMigrationAwayFromWhereTheItemMayNotBeWaitsForNoDemand() {
        Migration probation = at(MigrationState.SHADOWING, EU_1, US_1, Verdict.PROBATION);
        assertEquals(Optional.of(Signal.Kind.PROMOTED), demanded(probation, Set.of(US), null));
        assertEquals(Optional.empty(), demanded(probation, Set.of(EU, US), null));
    }

    @Test
    void aCopyThatMayNotBeThereIsNotKeptForACooldown() {
        Migration moved = at(MigrationState.COOLDOWN, EU_1, US_1, Verdict.CONFIDENT);
        assertEquals(Optional.of(Signal.Kind.EVICT), demanded(moved, Set.of(US), null));
        assertEquals(Optional.empty(), demanded(moved, null, US_1), "a pin allows copies elsewhere");
        assertEquals(Optional.of(Signal.Kind.EVICT), demanded(moved, Set.of(EU), null), "it has to move on");
    }

    @Test
    void whatIsCommittedIsFinishedFirst() {
        Migration committed = at(MigrationState.COMMITTED, EU_1, US_1, Verdict.CONFIDENT);
        assertEquals(Optional.empty(), demanded(committed, Set.of(EU), null));
    }

    @Test
    void nothingArrivesAtOrRestsInAPartitionThatIsEvacuated() {
        PolicyCompliance compliance = new PolicyCompliance(HOMES, item -> Optional.empty(), EU_1::equals);
        Function<Migration, Optional<Signal.Kind>> demanded =
                at -> compliance.requiredAction(at).map(Signal::kind);
        assertEquals(
                Optional.of(Signal.Kind.ABORT),
                demanded.apply(at(MigrationState.REGISTERED, US_1, EU_1, Verdict.CONFIDENT)));
        assertEquals(Optional.empty(), demanded.apply(at(MigrationState.REGISTERED, EU_1, US_1, Verdict.CONFIDENT)));
        assertEquals(
                Optional.of(Signal.Kind.PROMOTED),
                demanded.apply(at(MigrationState.REGISTERED, EU_1, US_1, Verdict.PROBATION)));
        assertEquals(
                Optional.of(Signal.Kind.EVICT),
                demanded.apply(at(MigrationState.COOLDOWN, EU_1, US_1, Verdict.CONFIDENT)));
        assertEquals(
                Optional.of(Signal.Kind.EVICT),
                demanded.apply(at(MigrationState.COOLDOWN, US_1, EU_1, Verdict.CONFIDENT)));
        assertEquals(Optional.empty(), demanded.apply(at(MigrationState.COOLDOWN, EU_2, US_1, Verdict.CONFIDENT)));
    }
}
