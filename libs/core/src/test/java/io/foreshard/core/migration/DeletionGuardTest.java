package io.foreshard.core.migration;

import static io.foreshard.core.migration.MigrationSamples.EPOCH;
import static io.foreshard.core.migration.MigrationSamples.ITEM;
import static io.foreshard.core.migration.MigrationSamples.LIMITS;
import static io.foreshard.core.migration.MigrationSamples.SOURCE;
import static io.foreshard.core.migration.MigrationSamples.SOURCE_EPOCH;
import static io.foreshard.core.migration.MigrationSamples.START;
import static io.foreshard.core.migration.MigrationSamples.TARGET;
import static io.foreshard.core.migration.MigrationSamples.owner;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.core.Home;
import io.foreshard.core.migration.DeletionGuard.Evidence;
import io.foreshard.core.store.Fence;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreCommand;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The item moves from a source that has owned it since epoch 5 by an attempt of epoch 77, and the copy that is due has version 3. */
class DeletionGuardTest {

    private static final Fence FENCE = new Fence(EPOCH, 1);
    private static final Effect.Delete AFTER_COOLDOWN = new Effect.Delete(
            new Effect.Send(ITEM, SOURCE, new StoreCommand.DeleteReleased(FENCE)), new Home(TARGET, EPOCH), START);
    private static final Effect.Delete AFTER_ABORT = new Effect.Delete(
            new Effect.Send(ITEM, TARGET, new StoreCommand.Drop(FENCE)), new Home(SOURCE, SOURCE_EPOCH), START);
    private static final Holding OLD_COPY = holding(Role.RELEASED, EPOCH, 3);
    private static final Holding SHADOW = holding(Role.SHADOW, 0, 3);

    @ParameterizedTest(name = "{4}")
    @CsvSource({
        "OWNER, 77, 3, true, the target holds the move",
        "FROZEN, 77, 9, true, the target is giving the item away again",
        "OWNER, 90, 9, true, the target holds a later move",
        "INHERIT, 1, 0, false, the target has never heard of the item",
        "INHERIT, 90, 9, false, the target owns an item of that name by a newer rule",
        "SHADOW, 0, 3, false, the target has gone back to before the freeze",
        "PREPARED, 77, 3, false, the target has lost its activation",
        "OWNER, 4, 9, false, the target has gone back to an earlier stay",
        "OWNER, 90, 2, false, the target has a later epoch and older data",
        "RELEASED, 5, 2, false, the target has only its own old copy"
    })
    void an_old_copy_goes_only_if_the_target_holds_the_move(
            Role role, long epoch, long version, boolean goes, String situation) {
        assertEquals(
                goes,
                objection(AFTER_COOLDOWN, OLD_COPY, holding(role, epoch, version))
                        .isEmpty(),
                situation);
    }

    @ParameterizedTest(name = "{4}")
    @CsvSource({
        "OWNER, 5, 3, true, the source is the home",
        "INHERIT, 5, 3, true, the source is the home by the rule",
        "OWNER, 5, 2, true, the source has lost a write and no move",
        "INHERIT, 8, 3, true, the rule has changed meanwhile",
        "INHERIT, 8, 2, false, the source has older data under a newer rule",
        "INHERIT, 5, 0, false, the source has gone back to before the first write",
        "OWNER, 4, 9, false, the source has gone back to an earlier stay",
        "RELEASED, 4, 2, false, the source has lost the move that made it the home"
    })
    void an_abort_drops_a_copy_only_if_the_source_holds_the_item(
            Role role, long epoch, long version, boolean goes, String situation) {
        assertEquals(
                goes,
                objection(AFTER_ABORT, SHADOW, holding(role, epoch, version)).isEmpty(),
                situation);
    }

    @Test
    void a_missing_move_needs_an_operator_and_names_the_home() {
        Signal.Failed failed =
                objection(AFTER_COOLDOWN, OLD_COPY, holding(Role.INHERIT, 1, 0)).orElseThrow();
        assertTrue(failed.lasting());
        assertTrue(failed.why().contains("us-east-1 should own the item at epoch 77 and holds no copy"), failed.why());
    }

    @Test
    void a_store_without_a_copy_has_nothing_to_lose_so_that_an_erasure_ends_the_migration() {
        Holding erased = holding(Role.INHERIT, 200, 0);
        assertEquals(Optional.empty(), objection(AFTER_COOLDOWN, erased, erased));
        assertEquals(Optional.empty(), objection(AFTER_ABORT, erased, erased));
    }

    @Test
    void an_abort_ends_although_its_target_has_become_the_first_home_of_the_item() {
        assertEquals(
                Optional.empty(), objection(AFTER_ABORT, holding(Role.INHERIT, 8, 1), holding(Role.INHERIT, 8, 0)));
    }

    @Test
    void a_standby_that_lacks_the_move_delays_the_deletion() {
        Evidence evidence =
                new Evidence(OLD_COPY, AFTER_COOLDOWN.home(), holding(Role.OWNER, EPOCH, 3), List.of("slot pg_2"));
        Signal.Failed failed =
                DeletionGuard.objection(AFTER_COOLDOWN, evidence, false, 1).orElseThrow();
        assertFalse(failed.lasting());
        assertTrue(failed.why().contains("the move: slot pg_2;"), failed.why());
        assertTrue(failed.why().contains("partitions.us-east-1.ignoredSlots"), failed.why());
    }

    @Test
    void a_pause_keeps_the_old_copy_of_an_aborted_move_back_but_not_a_new_shadow() {
        assertFalse(isDroppedDuringPause(holding(Role.RELEASED, SOURCE_EPOCH, 3)));
        assertFalse(isDroppedDuringPause(holding(Role.SHADOW, SOURCE_EPOCH, 3)));
        assertTrue(isDroppedDuringPause(SHADOW));
    }

    @Test
    void a_source_that_has_gone_back_to_an_earlier_stay_is_not_copied_over_the_target() {
        MigrationProtocol protocol = new MigrationProtocol(LIMITS);
        Migration at = protocol.begin(MigrationSamples.record(Verdict.CONFIDENT), START)
                .next();
        at = protocol.step(at, new Signal.Persisted(at.ticket(), MigrationSamples.stored(at.record(), 100)), START)
                .next();
        var behind = MigrationSamples.held(Role.OWNER, SOURCE_EPOCH - 1, Optional.of(MigrationSamples.copy(9)), 0);
        for (int attempt = 0; attempt < LIMITS.storeAttempts(); attempt++) {
            assertEquals(Phase.READING, at.phase());
            at = protocol.step(at, new Signal.Read(at.ticket(), behind, Optional.empty(), 0), START)
                    .next();
        }
        assertEquals(Phase.DECIDING_ABORT, at.phase());
        assertEquals(Cause.SOURCE_NOT_OWNER, at.cause());
    }

    @Test
    void an_attempt_that_is_older_than_the_ownership_of_its_source_leaves_no_shadow() {
        MigrationProtocol protocol = new MigrationProtocol(LIMITS);
        Migration at = protocol.begin(MigrationSamples.record(Verdict.CONFIDENT), START)
                .next();
        at = protocol.step(at, new Signal.Persisted(at.ticket(), MigrationSamples.stored(at.record(), 100)), START)
                .next();
        var ahead = MigrationSamples.held(Role.OWNER, at.epoch() + 1, Optional.of(MigrationSamples.copy(1)), 0);

        at = protocol.step(at, new Signal.Read(at.ticket(), ahead, Optional.empty(), 0), START)
                .next();

        assertEquals(Phase.DECIDING_ABORT, at.phase());
        assertEquals(Cause.STORE_REFUSED, at.cause());
    }

    private static boolean isDroppedDuringPause(Holding copy) {
        Evidence evidence = new Evidence(copy, AFTER_ABORT.home(), holding(Role.OWNER, SOURCE_EPOCH, 3), List.of());
        return DeletionGuard.objection(AFTER_ABORT, evidence, true, 1).isEmpty();
    }

    private static Optional<Signal.Failed> objection(Effect.Delete deletion, Holding copy, Holding atHome) {
        return DeletionGuard.objection(deletion, new Evidence(copy, deletion.home(), atHome, List.of()), false, 1);
    }

    private static Holding holding(Role role, long epoch, long version) {
        return role == Role.INHERIT
                ? new Holding(OwnerRecord.NONE, owner(Role.OWNER, epoch), version)
                : new Holding(owner(role, epoch), owner(role, epoch), version);
    }
}
