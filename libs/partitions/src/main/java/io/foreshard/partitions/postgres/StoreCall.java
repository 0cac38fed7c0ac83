package io.foreshard.partitions.postgres;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreCommand.InstallShadow;
import io.foreshard.core.store.StoreCommand.Prepare;
import io.foreshard.core.store.StoreCommand.Release;
import io.foreshard.partitions.calls.BatchQueue;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * What an executor asks about one item. Immutable.
 *
 * @param rule by which the caller goes
 * @param command nothing if only what is held is asked for
 */
record StoreCall(DefaultRule rule, ItemId item, Optional<StoreCommand> command) {

    static StoreCall of(DefaultRule rule, ItemId item, StoreCommand command) {
        return new StoreCall(rule, item, Optional.of(command));
    }

    /** Whether what is held comes along, read after the command. */
    boolean wantsHeld() {
        return command.map(given -> given.kind() == StoreCommand.Kind.FREEZE).orElse(true);
    }

    boolean isUrgent() {
        return command.map(given -> given.kind().isUrgent()).orElse(false);
    }

    long itemLock() {
        return ItemKeys.of(item).itemLock();
    }

    /** The copy that goes along, if any does. */
    Optional<ItemSnapshot> snapshot() {
        return command.flatMap(StoreCommand::carried);
    }

    Optional<ItemValue> value() {
        return snapshot().flatMap(ItemSnapshot::value);
    }

    /**
     * Whether others should not wait for it: it sends much, or may have to wait for writes in flight itself. A thaw may, since it follows a freeze that
     * perhaps did not get through because of them.
     */
    boolean goesAlone() {
        return command.filter(given -> given.kind() == StoreCommand.Kind.THAW).isPresent() || isLarge();
    }

    private boolean isLarge() {
        return snapshot().map(ItemSnapshot::bytes).orElse(0L) > BatchQueue.MAX_SHARED_BYTES;
    }

    /** Sets calls that have a command, as {@link PostgresStatements#EXECUTE} takes them. */
    static void setCommands(Parameters set, List<StoreCall> calls, String self) throws SQLException {
        List<StoreCommand> commands =
                calls.stream().map(call -> call.command().orElseThrow()).toList();
        List<Optional<ItemSnapshot>> copies =
                calls.stream().map(StoreCall::snapshot).toList();
        set.items(calls, StoreCall::item);
        set.numbers(calls, StoreCall::itemLock);
        set.numbers(calls, call -> ItemKeys.customerLock(call.item().customerId()));
        set.numbers(calls, call -> call.rule().epoch());
        set.texts(
                calls,
                call -> call.rule().homeOf(call.item().customerId()).partition().name());
        set.texts(commands, command -> command.kind().name());
        set.numbers(commands, command -> command.fence().epoch());
        set.numbers(commands, command -> command.fence().claim());
        set.texts(
                commands,
                command ->
                        command instanceof Release release ? release.successor().name() : null);
        set.numbers(commands, command -> command instanceof InstallShadow install ? install.asOfMillis() : 0L);
        set.numbers(
                commands,
                command -> command instanceof Prepare prepare
                        ? prepare.finalVersion()
                        : command.carried().map(ItemSnapshot::version).orElse(0L));
        set.values(calls, StoreCall::value);
        set.numbers(calls, call -> call.value().map(ItemValue::size).orElse(0L));
        set.numbers(
                copies,
                copy -> copy.map(ItemSnapshot::expiresAtMillis)
                        .filter(OptionalLong::isPresent)
                        .map(OptionalLong::getAsLong)
                        .orElse(null));
        set.flags(copies, Optional::isPresent);
        set.add(PostgresSchema.RULE_LOCK, self, calls.size() == 1);
    }
}
