package io.foreshard.core.migration;

import static io.foreshard.core.migration.MigrationSamples.START;
import static io.foreshard.core.migration.MigrationSamples.stored;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The store's message reaches the last transition of an abort. */
class AbortReasonTest {

    private final MigrationProtocol protocol = new MigrationProtocol(MigrationSamples.LIMITS);

    @Test
    void a_lasting_failure_aborts_without_further_tries() {
        Migration reading = reading();
        Migration next = step(reading, new Signal.Failed(reading.ticket(), "permission denied", true));
        assertEquals(Phase.DECIDING_ABORT, next.phase());
        assertEquals(Cause.STORE_FAILED, next.cause());
        assertEquals("permission denied", next.detail());
    }

    @Test
    void an_abort_between_retries_names_the_failure_that_was_being_retried() {
        Migration reading = reading();
        Migration retrying = step(reading, new Signal.Failed(reading.ticket(), "lock timeout"));
        assertEquals(
                "frozen too long; the last try failed: lock timeout",
                step(retrying, new Signal.Abort("frozen too long")).detail());
        assertEquals(
                "the last try failed: lock timeout",
                protocol.step(retrying, new Signal.Woken(), retrying.abortAt())
                        .next()
                        .detail());
        assertEquals("cancelled", step(reading, new Signal.Abort("cancelled")).detail());
    }

    @Test
    void failures_of_the_clean_up_do_not_replace_the_reason() {
        Migration at = step(reading(), new Signal.Abort("the reason"));
        at = step(
                at,
                new Signal.Persisted(at.ticket(), stored(at.record().moved(MigrationState.ABORTING, "", START), 101)));
        for (Phase phase : new Phase[] {Phase.THAWING, Phase.DROPPING}) {
            assertEquals(phase, at.phase());
            at = step(at, new Signal.Failed(at.ticket(), "the store is down"));
            at = step(at, new Signal.Executed(at.ticket(), MigrationSamples.outcome(true, 0)));
        }
        Transition end = protocol.step(at, new Signal.Removed(at.ticket()), START)
                .transition()
                .orElseThrow();
        assertEquals("the reason", end.detail());
    }

    @Test
    void a_deadline_between_retries_is_a_failure_even_on_probation() {
        Migration reading = reading(Verdict.PROBATION);
        Migration retrying = step(reading, new Signal.Failed(reading.ticket(), "lock timeout"));

        assertEquals(
                new AbortFacts(false, Optional.of("lock timeout")),
                overdue(retrying).abort());
        assertEquals(new AbortFacts(true, Optional.empty()), overdue(reading).abort());
        assertEquals(AbortFacts.NONE, overdue(reading(Verdict.CONFIDENT)).abort());
    }

    @Test
    void an_operators_words_do_not_turn_an_abort_into_a_drop() {
        Migration reading = reading(Verdict.PROBATION);

        assertFalse(step(reading, new Signal.Abort(CompatibleTexts.OVERRULED))
                .abort()
                .dropsShadow());
        assertTrue(step(reading, new Signal.Abort("", /* overrules= */ true))
                .abort()
                .dropsShadow());
    }

    @Test
    void a_successor_knows_that_the_shadow_was_not_needed() {
        Step deciding = protocol.step(reading(Verdict.PROBATION), new Signal.Abort("", /* overrules= */ true), START);
        MigrationRecord written = ((Effect.PersistRecord) deciding.effect().orElseThrow()).record();

        Migration claiming =
                protocol.takeOver(stored(written, 101), "successor", START).next();
        Migration thawing = step(claiming, new Signal.Persisted(claiming.ticket(), stored(claiming.record(), 102)));

        assertEquals(Phase.THAWING, thawing.phase());
        assertTrue(thawing.abort().dropsShadow());
    }

    private Migration overdue(Migration at) {
        return protocol.step(at, new Signal.Woken(), at.abortAt()).next();
    }

    private Migration reading() {
        return reading(Verdict.CONFIDENT);
    }

    private Migration reading(Verdict verdict) {
        Migration creating =
                protocol.begin(MigrationSamples.record(verdict), START).next();
        return step(creating, new Signal.Persisted(creating.ticket(), stored(creating.record(), 100)));
    }

    private Migration step(Migration at, Signal signal) {
        return protocol.step(at, signal, START).next();
    }
}
