package io.foreshard.core.migration;

import static io.foreshard.core.migration.MigrationSamples.SMALL_COPIES;
import static io.foreshard.core.migration.MigrationSamples.START;
import static io.foreshard.core.migration.MigrationSamples.stored;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.store.Role;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A small copy is not compared before the freeze, if the move is certain and the target took what was sent. */
class SmallCopyTest {

    @Test
    void a_certain_move_of_a_small_copy_goes_on_to_the_freeze() {
        Migration next = copied(SMALL_COPIES, Verdict.CONFIDENT, 3);
        assertEquals(Phase.INTENDING, next.phase());
        assertEquals(Cause.VERIFIED, next.cause());
    }

    @Test
    void probation_a_larger_copy_and_another_version_at_the_target_are_compared() {
        assertEquals(Phase.COMPARING, copied(SMALL_COPIES, Verdict.PROBATION, 3).phase());
        assertEquals(
                Phase.COMPARING,
                copied(MigrationSamples.LIMITS, Verdict.CONFIDENT, 3).phase());
        assertEquals(Phase.COMPARING, copied(SMALL_COPIES, Verdict.CONFIDENT, 4).phase());
    }

    /** @param version that the target holds after it has taken version 3 */
    private static Migration copied(MigrationLimits limits, Verdict verdict, long version) {
        MigrationProtocol protocol = new MigrationProtocol(limits);
        Migration creating =
                protocol.begin(MigrationSamples.record(verdict), START).next();
        Signal persisted = new Signal.Persisted(creating.ticket(), stored(creating.record(), 100));
        Migration reading = protocol.step(creating, persisted, START).next();
        Signal read = new Signal.Read(
                reading.ticket(),
                MigrationSamples.held(Role.OWNER, Optional.of(MigrationSamples.copy(3)), 0),
                Optional.empty(),
                START.toEpochMilli());
        Migration copying = protocol.step(reading, read, START).next();
        Signal obeyed = new Signal.Executed(copying.ticket(), MigrationSamples.outcome(true, version));
        return protocol.step(copying, obeyed, START).next();
    }
}
