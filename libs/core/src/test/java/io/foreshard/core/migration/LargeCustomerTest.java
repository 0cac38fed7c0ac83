package io.foreshard.core.migration;

import static io.foreshard.core.migration.MigrationSamples.LIMITS;
import static io.foreshard.core.migration.MigrationSamples.START;
import static io.foreshard.core.migration.MigrationSamples.stored;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.foreshard.core.ItemId;
import io.foreshard.core.customers.KeyPage;
import io.foreshard.core.customers.KeyPosition;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@link MigrationSamples#LIMITS} give an attempt ten seconds. Each page of this customer takes six. */
class LargeCustomerTest {

    private final MigrationProtocol protocol = new MigrationProtocol(LIMITS);
    private Instant now = START;
    private Migration at = protocol.begin(ofCustomer(), now).next();
    private KeyPosition position = KeyPosition.START;

    @BeforeEach
    void beginToCopy() {
        step(new Signal.Persisted(at.ticket(), stored(at.record(), 100)));
        step(new Signal.Listed(at.ticket(), List.of()));
    }

    @Test
    void the_copy_goes_on_for_as_long_as_its_pages_arrive() {
        for (int page = 10; page < 100; page++) {
            copyUpTo(new KeyPosition(0, "key" + page));
        }
        assertEquals(Phase.COMPARING, at.phase());
    }

    @Test
    void a_page_that_the_target_does_not_take_gains_no_time() {
        copyUpTo(new KeyPosition(0, "key"));
        copyUpTo(position);
        copyUpTo(position);
        assertEquals(Cause.DEADLINE, at.cause());
    }

    @Test
    void an_abort_has_the_cause_that_its_signal_names() {
        step(new Signal.Abort(Cause.PAUSE_TOO_LONG, "frozen for 1s", /* overrules= */ false));
        assertEquals(Cause.PAUSE_TOO_LONG, at.cause());
    }

    private void copyUpTo(KeyPosition reached) {
        step(new Signal.KeysRead(at.ticket(), new KeyPage(position, reached, List.of()), now.toEpochMilli()));
        now = now.plusSeconds(6);
        step(new Signal.KeysWritten(at.ticket(), reached));
        step(new Signal.Woken());
        position = reached;
    }

    private void step(Signal signal) {
        at = protocol.step(at, signal, now).next();
    }

    private static MigrationRecord ofCustomer() {
        MigrationRecord ofKey = MigrationSamples.record(Verdict.CONFIDENT);
        return new MigrationRecord(
                ofKey.migrationId(),
                new ItemId("anna", ItemId.WHOLE_CUSTOMER),
                ofKey.sourceHome(),
                ofKey.target(),
                ofKey.state(),
                ofKey.claim(),
                ofKey.executor(),
                ofKey.finalVersion(),
                ofKey.verdict(),
                ofKey.createdAt(),
                ofKey.deadline(),
                ofKey.predictedArrival(),
                ofKey.stateSince(),
                ofKey.cause(),
                ofKey.group(),
                ofKey.reverses(),
                ofKey.origin(),
                /* dropsShadow= */ false,
                /* isOfCustomer= */ true);
    }
}
