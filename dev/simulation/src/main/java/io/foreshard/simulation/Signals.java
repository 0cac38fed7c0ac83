package io.foreshard.simulation;

import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationProtocol;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.Step;
import io.foreshard.core.store.CommandOutcome;
import java.time.Instant;
import java.util.Optional;

/** How answers reach the protocol, in seeded runs and in the exploration alike. Pure. */
final class Signals {

    private Signals() {}

    static Step step(MigrationProtocol protocol, Migration at, Signal signal, Instant now) {
        try {
            return protocol.step(at, signal, now);
        } catch (IllegalStateException e) {
            throw new Violation("the protocol knows what to do, whatever comes", String.valueOf(e.getMessage()));
        }
    }

    static Signal ofCommand(long ticket, CommandOutcome outcome) {
        return outcome.done() ? new Signal.Executed(ticket, outcome) : new Signal.Rejected(ticket, outcome);
    }

    static Signal ofBothCommands(Signal first, Signal second) {
        boolean isRefusal = first instanceof Signal.Executed && second instanceof Signal.Rejected;
        return isRefusal || second instanceof Signal.Failed ? second : first;
    }

    /** A final copy without an answer takes nothing from the commit. */
    static Signal ofCutOver(Signal commit, Signal target) {
        return commit instanceof Signal.Persisted persisted ? persisted.with(target) : commit;
    }

    /** Empty if it is not a store's answer to a command. */
    static Optional<CommandOutcome> outcome(Signal signal) {
        if (signal instanceof Signal.Executed obeyed) {
            return Optional.of(obeyed.outcome());
        }
        return signal instanceof Signal.Rejected refused ? Optional.of(refused.outcome()) : Optional.empty();
    }
}
