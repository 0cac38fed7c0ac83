package io.foreshard.simulation;

import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.store.ForgettingRules;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.simulation.Campaign.Report;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The real protocol in the model cluster: nothing breaks in it, and every rule that is taken away breaks something. */
class ProtocolSimulationTest {

    private static final long FIXED_SEEDS = 500;
    private static final long FRESH_SEEDS = 500;
    private static final long SEEDS_PER_BUG = 10_000;

    /** The first seeds that show the rarest bugs. They only save time: after a change of the simulation, the search continues from there. */
    private static final Map<Bug, Long> FIRST_SEEDS = Map.ofEntries(
            entry(Bug.TRACKED_DURING_COPY, 5184L),
            entry(Bug.UNTRACKED_COPY_TRUSTED, 2826L),
            entry(Bug.FENCE_REMOVED_ABOVE_HORIZON, 2507L),
            entry(Bug.CLOSED_HOME_FORGETS, 1918L),
            entry(Bug.COPY_LOSES_PIN, 1776L),
            entry(Bug.COPY_LOGS_NOTHING, 551L),
            entry(Bug.OLD_COPY_RAISES_NO_FLOOR, 409L),
            entry(Bug.CUSTOMER_HAS_NO_FENCE, 190L),
            entry(Bug.KEY_MIGRATES_WITH_CUSTOMER, 122L),
            entry(Bug.LATE_FORGETTING_OBEYED, 922L),
            entry(Bug.POOL_REPEATS_WRITE, 427L),
            entry(Bug.REPAIR_IGNORES_OLD_COPIES, 417L),
            entry(Bug.FIRST_HOME_WITHOUT_AGREEMENT, 322L),
            entry(Bug.RESTARTED_STORE_BELIEVED, 302L),
            entry(Bug.FROZEN_ITEM_STILL_INHERITS, 290L),
            entry(Bug.LATE_BATCH_APPLIED, 223L),
            entry(Bug.FORGETTING_LOGS_NOTHING, 214L),
            entry(Bug.HANDOVER_PINS_NOTHING, 133L),
            entry(Bug.LATE_COMMAND_PASSES_HORIZON, 122L));

    private static final PrintWriter NOWHERE = new PrintWriter(Writer.nullWriter());

    @Test
    void a_fixed_set_of_seeds_breaks_no_invariant_and_meets_every_kind_of_fault() {
        Report report = new Campaign(1, FIXED_SEEDS, Optional.empty(), NOWHERE).run();
        assertHolds(report);
        assertTrue(report.tally().events >= 200 * FIXED_SEEDS, () -> report.tally().events + " events");
        assertTrue(
                report.tally().committed + report.tally().aborted >= 2 * FIXED_SEEDS,
                () -> report.tally().committed + " commits");
        assertTrue(report.tally().customers >= FIXED_SEEDS / 5, () -> report.tally().customers + " customers");
        assertTrue(report.tally().gathered >= FIXED_SEEDS / 20, () -> report.tally().gathered + " gathered");
        assertTrue(report.tally().parked >= FIXED_SEEDS / 2, () -> report.tally().parked + " parked");
        assertTrue(report.tally().rolledBack >= FIXED_SEEDS / 10, () -> report.tally().rolledBack + " rollbacks");
        assertTrue(report.tally().forgotten >= FIXED_SEEDS / 10, () -> report.tally().forgotten + " forgotten");
        assertTrue(report.tally().retiredKeys >= FIXED_SEEDS / 10, () -> report.tally().retiredKeys + " keys");
        assertTrue(
                report.tally().retiredCustomers >= FIXED_SEEDS / 10,
                () -> report.tally().retiredCustomers + " customers");
        for (Fault fault : Fault.values()) {
            assertTrue(report.tally().count(MigrationState.FROZEN, fault) > 0, () -> fault + " while frozen");
        }
    }

    /** In this seed, an attempt from before two handovers is taken over between the opening of the next home and its entry in the map. */
    @Test
    void a_late_attempt_gives_a_new_item_no_entry_at_the_former_home() {
        assertHolds(new Campaign(8_010_415, 1, Optional.empty(), NOWHERE).run());
    }

    /** In this seed, the release of a customer fails while its activation succeeds. Executors repeat both, and so must the model. */
    @Test
    void a_release_that_has_failed_is_repeated() {
        assertHolds(new Campaign(91_004_551, 1, Optional.empty(), NOWHERE).run());
    }

    /** In this seed, a key in a forbidden home is deleted and forgotten between the check of a write and its arrival. Only this limit rules that out. */
    @Test
    void a_write_cannot_outlast_the_record_that_it_was_checked_against() {
        assertTrue(PartitionStore.MAX_WRITE_DELAY.compareTo(ForgettingRules.MIN_KEPT) < 0);
        assertHolds(new Campaign(93_102_416, 1, Optional.empty(), NOWHERE).run());
    }

    @Test
    @Tag("release")
    void fresh_seeds_break_no_invariant() {
        long first = Long.getLong("foreshard.test.seed", System.nanoTime() >>> 10);
        assertHolds(new Campaign(first, FRESH_SEEDS, Optional.empty(), NOWHERE).run());
    }

    @ParameterizedTest
    @EnumSource(Bug.class)
    void every_removed_rule_leads_to_a_violation(Bug bug) {
        Report report = new Campaign(FIRST_SEEDS.getOrDefault(bug, 1L), SEEDS_PER_BUG, Optional.of(bug), NOWHERE).run();
        assertTrue(report.broken().isPresent(), () -> bug + " was not noticed in " + report.tally().seeds + " seeds");
    }

    @Test
    void a_seed_is_reproducible_and_logs_the_story_of_its_violation() {
        for (long seed = 1; seed <= 5; seed++) {
            Seed.Outcome quiet = Seed.run(seed, Optional.of(Bug.READS_DURING_COMMIT), false);
            Seed.Outcome logged = Seed.run(seed, Optional.of(Bug.READS_DURING_COMMIT), true);
            assertEquals(quiet.trace(), logged.trace());
            assertEquals(quiet.tally().events, logged.tally().events);
            assertEquals(quiet.violation(), logged.violation());
            assertFalse(logged.story().isEmpty());
            quiet.violation()
                    .ifPresent(what -> assertTrue(logged.story().getLast().contains(what), what));
        }
    }

    private static void assertHolds(Report report) {
        assertEquals(Optional.empty(), report.broken().map(seed -> "seed " + seed.seed() + ": " + seed.violation()));
    }
}
