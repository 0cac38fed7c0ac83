package io.foreshard.core.migration;

import static io.foreshard.core.migration.MigrationSamples.LIMITS;
import static io.foreshard.core.migration.MigrationSamples.START;
import static io.foreshard.core.migration.MigrationSamples.copy;
import static io.foreshard.core.migration.MigrationSamples.held;
import static io.foreshard.core.migration.MigrationSamples.outcome;
import static io.foreshard.core.migration.MigrationSamples.stored;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Large items that are written to while they are copied. {@link MigrationSamples#LIMITS}: two copies, a freeze of one second. */
class BusyItemTest {

    private static final Duration QUICK = Duration.ofMillis(10);
    private static final Duration SLOW = Duration.ofMillis(600);

    private final MigrationProtocol protocol = new MigrationProtocol(LIMITS);
    private Instant now = START;
    private Migration at = copied(Verdict.CONFIDENT);

    @Test
    void an_item_with_two_writes_in_the_time_of_a_copy_is_frozen_without_another() {
        compare(copy(3 + 100), copy(3), QUICK);
        assertEquals(Phase.INTENDING, at.phase());
    }

    @Test
    void an_item_with_fewer_writes_is_copied_again() {
        now = now.plusSeconds(10);
        compare(copy(4), copy(3), QUICK);
        assertEquals(Phase.RECOPYING, at.phase());
        obeyed(4);
        compare(copy(4), copy(4), SLOW);
        assertEquals(Phase.INTENDING, at.phase(), "nothing large has to follow, however long it takes");
    }

    @Test
    void an_item_whose_writers_would_wait_too_long_is_copied_again_and_then_given_up() {
        compare(copy(5), copy(3), SLOW);
        assertEquals(Phase.RECOPYING, at.phase());
        obeyed(5);
        compare(copy(7), copy(5), SLOW);
        assertEquals(Phase.DECIDING_ABORT, at.phase());
        assertEquals(Cause.PAUSE_TOO_LONG, at.cause());
    }

    @Test
    void a_shadow_on_probation_may_stay_behind() {
        at = copied(Verdict.PROBATION);
        compare(copy(5), copy(3), SLOW);
        assertEquals(Phase.ANNOUNCING, at.phase());
    }

    @Test
    void a_shadow_that_is_far_behind_when_the_demand_comes_is_brought_up_to_date_first() {
        observe();
        look(copy(4), copy(3), SLOW, LIMITS.probationReads());
        assertEquals(Phase.RECOPYING, at.phase());
        obeyed(4);
        compare(copy(4), copy(4), SLOW);
        assertEquals(Phase.INTENDING, at.phase());
    }

    @ParameterizedTest
    @CsvSource({"0,true", "10,false"})
    void only_an_unused_shadow_counts_as_dropped_when_time_runs_out(long reads, boolean isDropped) {
        observe();
        look(copy(4), copy(3), SLOW, reads);
        now = now.plus(Duration.ofDays(1));
        step(new Signal.Woken());
        assertEquals(Cause.DEADLINE, at.cause());
        assertEquals(isDropped, at.abort().dropsShadow());
    }

    @Test
    void the_freeze_names_what_the_target_has_unless_one_version_has_two_contents() {
        compare(copy(3), copy(3), QUICK);
        assertEquals(3, frozen().knownVersion());
        observe();
        ItemSnapshot other =
                new ItemSnapshot(Optional.of(new ItemValue.StringValue(Bytes.utf8("other"))), 3, OptionalLong.empty());
        look(other, copy(3), QUICK, LIMITS.probationReads());
        assertEquals(Phase.INTENDING, at.phase());
        assertEquals(0, frozen().knownVersion());
    }

    private StoreCommand.Freeze frozen() {
        Signal written =
                new Signal.Persisted(at.ticket(), stored(at.record().moved(MigrationState.FROZEN, "", now), 102));
        Effect effect = protocol.step(at, written, now).effect().orElseThrow();
        return (StoreCommand.Freeze) ((Effect.Send) effect).command();
    }

    /** Version 3 was read and has arrived at the target. */
    private Migration copied(Verdict verdict) {
        at = protocol.begin(MigrationSamples.record(verdict), now).next();
        step(new Signal.Persisted(at.ticket(), stored(at.record(), 100)));
        step(new Signal.Read(
                at.ticket(), held(Role.OWNER, Optional.of(copy(3)), 0), Optional.empty(), now.toEpochMilli()));
        obeyed(3);
        assertEquals(Phase.COMPARING, at.phase());
        return at;
    }

    /** From the start to the first look at a shadow on probation. */
    private void observe() {
        at = copied(Verdict.PROBATION);
        compare(copy(3), copy(3), QUICK);
        step(new Signal.Persisted(at.ticket(), stored(at.record().moved(MigrationState.SHADOWING, "", START), 101)));
        step(new Signal.Woken());
    }

    private void obeyed(long version) {
        step(new Signal.Executed(at.ticket(), outcome(true, version)));
    }

    private void compare(ItemSnapshot source, ItemSnapshot target, Duration reading) {
        assertEquals(Phase.COMPARING, at.phase());
        look(source, target, reading, 0);
    }

    private void look(ItemSnapshot source, ItemSnapshot target, Duration reading, long shadowReads) {
        long asOf = now.toEpochMilli();
        now = now.plus(reading);
        step(new Signal.Read(
                at.ticket(),
                held(Role.OWNER, Optional.of(source), 0),
                Optional.of(held(Role.SHADOW, Optional.of(target), shadowReads)),
                asOf));
    }

    private void step(Signal signal) {
        at = protocol.step(at, signal, now).next();
    }
}
