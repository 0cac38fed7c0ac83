package io.foreshard.partitions.redis;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.ItemValue.HashValue;
import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.MutationRules;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreCommand.InstallShadow;
import io.foreshard.core.store.StoreCommand.Prepare;
import io.foreshard.core.store.StoreCommand.Release;
import io.foreshard.partitions.calls.WriteSender.Envelope;
import io.foreshard.partitions.codec.FlatMutation;
import java.util.List;
import java.util.Optional;

/** Arguments of the scripts that write. */
final class RedisArguments {

    private RedisArguments() {}

    static ScriptArguments apply(
            PartitionId self, DefaultRule rule, Envelope envelope, List<PartitionStore.Write> writes) {
        ScriptArguments arguments = new ScriptArguments()
                .text(self.name())
                .number(rule.epoch())
                .number(MutationRules.MAX_VALUE_BYTES)
                .number(envelope.deadlineMillis());
        receipt(arguments, envelope);
        for (PartitionStore.Write write : writes) {
            FlatMutation flat = FlatMutation.of(write.mutation());
            arguments.text(terms(rule, write, flat)).keys(write.item()).bytes(string(flat.value()));
            fields(arguments, flat.value());
            flat.names().forEach(arguments::bytes);
        }
        return arguments;
    }

    static ScriptArguments receipt(ScriptArguments arguments, Envelope envelope) {
        return arguments
                .text(RedisWrites.RECEIPTS + envelope.sender())
                .number(envelope.number())
                .number(envelope.keptUntilMillis());
    }

    /** Returns what similar writes have in common as one argument, which the script takes apart only once for all of them. */
    private static String terms(DefaultRule rule, PartitionStore.Write write, FlatMutation flat) {
        String ifVersion =
                flat.ifVersion().isPresent() ? Long.toString(flat.ifVersion().getAsLong()) : "";
        return flat.kind().name()
                + '|'
                + kind(flat.value())
                + '|'
                + flat.expiry()
                + '|'
                + Math.max(0, flat.expiryMillis())
                + '|'
                + flat.condition()
                + '|'
                + digit(flat.flag())
                + '|'
                + flat.amount()
                + '|'
                + ifVersion
                + '|'
                + digit(write.onlyIfKnown())
                + '|'
                + digit(write.isCacheable())
                + '|'
                + digit(write.follows())
                + '|'
                + (fieldArguments(flat.value()) + flat.names().size())
                + '|'
                + write.epoch()
                + '|'
                + rule.homeOf(write.item().customerId()).partition().name();
    }

    private static char digit(boolean flag) {
        return flag ? '1' : '0';
    }

    /** @param most how large a copy may be that the answer brings along, bytes */
    static ScriptArguments execute(PartitionId self, DefaultRule rule, ItemId item, StoreCommand command, long most) {
        Optional<ItemSnapshot> snapshot = command.carried();
        Optional<ItemValue> value = snapshot.flatMap(ItemSnapshot::value);
        ScriptArguments arguments = item(self, rule, item)
                .text(command.kind().name())
                .number(command.fence().epoch())
                .number(command.fence().claim())
                .text(command instanceof Release release ? release.successor().name() : "")
                .number(command instanceof InstallShadow install ? Math.max(0, install.asOfMillis()) : 0)
                .number(
                        command instanceof Prepare prepare
                                ? prepare.finalVersion()
                                : snapshot.map(ItemSnapshot::version).orElse(0L));
        value(arguments, value)
                .text(
                        snapshot.isPresent()
                                ? Long.toString(value.map(ItemValue::size).orElse(0L))
                                : "")
                .text(snapshot.filter(given -> given.expiresAtMillis().isPresent())
                        .map(given -> Long.toString(given.expiresAtMillis().getAsLong()))
                        .orElse(""))
                .number(most);
        fields(arguments, value);
        return arguments;
    }

    private static ScriptArguments item(PartitionId self, DefaultRule rule, ItemId item) {
        return new ScriptArguments()
                .item(item)
                .text(self.name())
                .number(rule.epoch())
                .text(rule.homeOf(item.customerId()).partition().name());
    }

    static ScriptArguments value(ScriptArguments arguments, Optional<ItemValue> value) {
        return arguments.text(kind(value)).bytes(string(value));
    }

    private static String kind(Optional<ItemValue> value) {
        return value.map(given -> given.type().name()).orElse("");
    }

    private static Bytes string(Optional<ItemValue> value) {
        return value.orElse(null) instanceof StringValue string ? string.bytes() : Bytes.EMPTY;
    }

    static long fieldArguments(Optional<ItemValue> value) {
        return value.orElse(null) instanceof HashValue hash ? 2L * hash.fields().size() : 0;
    }

    static void fields(ScriptArguments arguments, Optional<ItemValue> value) {
        if (value.orElse(null) instanceof HashValue hash) {
            hash.fields().forEach((name, content) -> arguments.bytes(name).bytes(content));
        }
    }
}
