package io.foreshard.core.migration;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.customers.CustomerCommands;
import io.foreshard.core.customers.CustomerRecord;
import io.foreshard.core.customers.CustomerRules;
import io.foreshard.core.customers.CustomerStore;
import io.foreshard.core.store.CommandOutcome;
import java.util.Map;
import java.util.function.Function;

/** Performs the effects of a customer's migration on a store, for executors and for the simulation. Thread-safe; calls block. */
public record CustomerEffects(CustomerCommands commands, Migration at) {
    /** @param lastSeen see {@link CustomerCommands} */
    public static CustomerEffects on(
            PartitionId partition, CustomerStore store, Map<String, CustomerRecord> lastSeen, Migration at) {
        CustomerRules rules = new CustomerRules(partition, at.record().item().customerId(), at.epoch());
        return new CustomerEffects(new CustomerCommands(store, lastSeen, rules), at);
    }

    public Signal.Answer perform(Effect.OnKeys effect, long nowMillis) {
        if (effect instanceof Effect.ReadKeys read) {
            return answer(
                    read.freezes()
                            ? commands.freeze(read.from())
                            : commands.read(at.record().sourceHome(), read.from()),
                    page -> new Signal.KeysRead(at.ticket(), page, nowMillis));
        }
        if (effect instanceof Effect.WriteKeys write) {
            return answer(commands.write(write.page()), position -> new Signal.KeysWritten(at.ticket(), position));
        }
        CommandOutcome outcome = commands.gather(
                ((Effect.Gather) effect).keys().stream().map(ItemId::itemId).toList());
        return outcome.done() ? new Signal.Executed(at.ticket(), outcome) : new Signal.Rejected(at.ticket(), outcome);
    }

    private <T> Signal.Answer answer(CustomerCommands.Answer<T> given, Function<T, Signal.Answer> signal) {
        return given.value().map(signal).orElseGet(() -> new Signal.Rejected(at.ticket(), given.outcome()));
    }
}
