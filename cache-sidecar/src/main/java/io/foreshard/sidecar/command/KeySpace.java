package io.foreshard.sidecar.command;

import io.foreshard.configuration.BoundedKeys;
import io.foreshard.core.ItemId;
import io.foreshard.core.keys.ClientKey;
import io.foreshard.core.keys.KeyRule;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.resp.Reply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Turns the keys of clients into those of items. Thread-safe. */
public final class KeySpace {

    private final KeyRules rules;
    private final BoundedKeys bounded;
    private final Layout layout;
    private final Set<String> tableGroups;
    private final BooleanSupplier agreed;
    private final Predicate<Key> startsHere;

    /** Knows whether {@code foreshard init} has converted the keys that earlier releases stored under other items. */
    @FunctionalInterface
    public interface Layout {
        Layout CURRENT = (database, key, present) -> Optional.of(present);

        /** Returns the item that holds the key now, or empty while it may be converted. */
        Optional<ItemId> itemOf(int database, byte[] key, ItemId present);
    }

    /**
     * @param agreed whether the other sidecars use the same rules; no key is accepted while they do not
     * @param startsHere whether a new key would be created in this region without any distant server
     */
    public KeySpace(
            BoundedKeys bounded,
            Layout layout,
            Set<String> tableGroups,
            BooleanSupplier agreed,
            Predicate<Key> startsHere) {
        this.rules = bounded.rules();
        this.bounded = bounded;
        this.layout = layout;
        this.tableGroups = Set.copyOf(tableGroups);
        this.agreed = agreed;
        this.startsHere = startsHere;
    }

    public Set<String> tableGroups() {
        return tableGroups;
    }

    Key key(int database, byte[] name) throws CommandException {
        requireAgreement();
        if (name.length > KeyRules.MAX_KEY_BYTES) {
            throw CommandException.unsupported("a key may have at most " + KeyRules.MAX_KEY_BYTES + " bytes");
        }
        if (rules.isPlain(database, name)) {
            return new Key(name, bounded.ofPlain(name));
        }
        KeyRules.Mapped mapped = stored(database, name);
        return Key.of(mapped, bounded.of(name, mapped));
    }

    private KeyRules.Mapped stored(int database, byte[] name) throws CommandException {
        KeyRules.Mapped present = rules.map(database, name);
        ItemId item = layout.itemOf(database, name, present.item())
                .orElseThrow(
                        () -> new CommandException(
                                "TRYAGAIN long and binary keys may be under conversion, or need etcd; if this lasts, see foreshard status"));
        return item.equals(present.item()) ? present : new KeyRules.Mapped(item, present.strict(), false);
    }

    /** FORESHARD.KEY, with which a user checks the rules. */
    Plan explain(Arguments arguments) throws CommandException {
        Key key = arguments.key(1);
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("customer", key.item().customerId());
        fields.put("item", key.item().key());
        fields.put(
                "rule",
                rules.ruleOf(arguments.bytes(1).array()).map(KeyRule::toString).orElse("none"));
        fields.put("reads", arguments.session().readMode().isStrict(key) ? "strict" : "bounded");
        return new Plan.Answer(Replies.pairs(fields, Reply.Bulk::of));
    }

    /** FORESHARD.NEAR, with which an application chooses among the ids that it has drawn. Every client library can decode a string or nil. */
    Plan near(Arguments arguments) throws CommandException {
        for (int i = 1; i < arguments.count(); i++) {
            if (startsHere.test(arguments.key(i))) {
                return new Plan.Answer(new Reply.Bulk(arguments.bytes(i)));
            }
        }
        return new Plan.Answer(Reply.NULL);
    }

    /** The item whose home an application asks for. The rows of a table group keep their identity under all rules. */
    ItemId itemOf(int database, byte[] name) {
        return KeyRules.spelledBy(name)
                .filter(item -> tableGroups.contains(item.itemId()))
                .orElseGet(() -> {
                    ItemId present = rules.map(database, name).item();
                    return layout.itemOf(database, name, present).orElse(present);
                });
    }

    /** See {@link KeyRules#customersOf}. */
    Optional<Set<String>> customersOf(byte[] prefix) throws CommandException {
        requireAgreement();
        return rules.customersOf(prefix);
    }

    /** Whether its key leads to this item. It does not if the item was given up when the rules changed. */
    boolean reaches(ClientKey key, ItemId item) {
        return !key.complete() || itemOf(key.database(), key.name().array()).equals(item);
    }

    private void requireAgreement() throws CommandException {
        if (!agreed.getAsBoolean()) {
            throw new CommandException(
                    "UNAVAILABLE sidecar.keyRules of this sidecar differs from that of the others; see its log");
        }
    }
}
