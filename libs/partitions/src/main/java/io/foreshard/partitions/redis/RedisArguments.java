package io.foreshard.partitions.redis;

import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.Elements;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.ItemValue.StringValue;
import io.foreshard.core.store.JointWrites;
import io.foreshard.core.store.MutationRules;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Probe;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreCommand.InstallShadow;
import io.foreshard.core.store.StoreCommand.Prepare;
import io.foreshard.core.store.StoreCommand.Release;
import io.foreshard.partitions.calls.WriteSender.Envelope;
import io.foreshard.partitions.codec.FlatMutation;
import io.foreshard.partitions.codec.FlatProbes;
import java.util.BitSet;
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
        BitSet ties = JointWrites.ofSeveralKeys(writes);
        for (int i = 0; i < writes.size(); i++) {
            PartitionStore.Write write = writes.get(i);
            FlatMutation flat = FlatMutation.of(write.mutation());
            arguments
                    .text(terms(rule, write, flat, ties.get(i)))
                    .keys(write.item())
                    .bytes(flat.string().orElse(Bytes.EMPTY));
            elements(arguments, flat.elements());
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
    private static String terms(DefaultRule rule, PartitionStore.Write write, FlatMutation flat, boolean ties) {
        return flat.kind().name()
                + '|'
                + flat.type().map(Enum::name).orElse("")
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
                + flat.guard().map(FlatMutation.Guard::text).orElse("")
                + '|'
                + digit(write.onlyIfKnown())
                + '|'
                + digit(write.isCacheable())
                + '|'
                + digit(write.follows())
                + '|'
                + write.joins()
                + '|'
                + digit(ties)
                + '|'
                + 2 * flat.elements().size()
                + '|'
                + flat.names().size()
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
        elements(arguments, elementsOf(value));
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

    static Elements elementsOf(Optional<ItemValue> value) {
        return value.orElse(null) instanceof ItemValue.CollectionValue collection
                ? collection.elements()
                : Elements.NONE;
    }

    static void elements(ScriptArguments arguments, Elements elements) {
        elements.forEach(element -> arguments.bytes(element.name()).bytes(element.value()));
    }

    static ScriptArguments read(List<PartitionStore.Located> items, long maxBytes) {
        StringBuilder purposes = new StringBuilder(items.size());
        for (PartitionStore.Located located : items) {
            char letter = located.purpose().name().charAt(0);
            purposes.append(located.probes().isPresent() ? Character.toLowerCase(letter) : letter);
        }
        ScriptArguments arguments = new ScriptArguments().number(maxBytes).text(purposes.toString());
        items.forEach(located -> arguments.keys(located.item()));
        items.forEach(located -> located.probes().ifPresent(probes -> probes(arguments, probes)));
        return arguments;
    }

    /** A bound has the form that {@code ZLEXCOUNT} takes for an exclusive one. */
    private static void probes(ScriptArguments arguments, List<Probe> probes) {
        Bytes exclusive = Bytes.utf8("(");
        List<Bytes> words = probes.stream()
                .flatMap(probe ->
                        FlatProbes.wordsOf(
                                probe,
                                Bytes::utf8,
                                bound -> bound.map(exclusive::concat).orElse(Bytes.EMPTY))
                                .stream())
                .toList();
        arguments.number(words.size());
        words.forEach(arguments::bytes);
    }
}
