package io.foreshard.core.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Maps the keys of clients to items. The first rule that matches names the customer. Without one, the customer is what stands before the first colon,
 * and a key of the form {@code customerId:itemId} is its own identity. A key without such a prefix is a customer of its own, which starts at its hash and is read strictly. Immutable.
 */
public record KeyRules(List<KeyRule> rules) {

    public static final KeyRules NONE = new KeyRules(List.of());

    /** The longest key. It bounds the time that matching takes. */
    public static final int MAX_KEY_BYTES = 16 << 10;

    public KeyRules {
        rules = List.copyOf(rules);
    }

    /**
     * The item of a key.
     *
     * @param strict whether it must be read at its home
     * @param local whether its customer, if that is new, may be created in the region of the write
     */
    public record Mapped(ItemId item, boolean strict, boolean local) {}

    /** Whether the key is its own identity and follows the mode of its connection. This is a cheap test for most keys; false only means that {@link #map} must decide. */
    public boolean isPlain(int database, byte[] key) {
        if (database != 0 || key.length > ItemId.MAX_BYTES) {
            return false;
        }
        int colon = colonOf(key);
        int all = 0;
        for (byte b : key) {
            all |= b;
        }
        return all >= 0
                && colon > 0
                && colon <= ClientKey.MAX_CUSTOMER_BYTES
                && colon < key.length - 1
                && key[colon + 1] != '#'
                && firstMatch(key).isEmpty();
    }

    /** A key that spells the identity of an encoded item names that item in every database. That is how a listing returns keys that were too long to keep. */
    public Mapped map(int database, byte[] key) {
        Optional<ItemId> spelled = spelledBy(key);
        if (spelled.flatMap(ClientKey::decode).isPresent()) {
            // Listings and exports of earlier releases spell former items.
            return new Mapped(presentItem(spelled.orElseThrow()), true, false);
        }
        Optional<Match> match = firstMatch(key);
        int colon = colonOf(key);
        boolean hasPrefix = colon > 0 && colon < key.length;
        Optional<byte[]> byRule = match.map(found -> found.customer().array());
        byte[] customer = byRule.orElseGet(() -> hasPrefix ? Arrays.copyOf(key, colon) : key);
        boolean isOwnIdentity = database == 0
                && spelled.isPresent()
                && colon <= ClientKey.MAX_CUSTOMER_BYTES
                && Arrays.equals(customer, 0, customer.length, key, 0, colon);
        ItemId item = isOwnIdentity
                ? spelled.orElseThrow()
                : ClientKey.encode(
                        customer.length == key.length ? ClientKey.escapedId(key) : ClientKey.customerId(customer),
                        ClientKey.escapedId(FormerItems.customerOf(key, byRule, spelled.isPresent())),
                        database,
                        key);
        return new Mapped(
                item,
                match.map(found -> found.rule().isStrict()).orElse(spelled.isEmpty()),
                match.map(found -> found.rule().isLocal()).orElse(hasPrefix));
    }

    private ItemId presentItem(ItemId item) {
        return new FormerItems(this).successorOf(item).orElse(item);
    }

    /** The customer that the first matching rule names. */
    Optional<byte[]> customerByRule(byte[] key) {
        return firstMatch(key).map(found -> found.customer().array());
    }

    /** Returns whether a cache may ever answer for a stored item. */
    public boolean isCacheable(ItemId item) {
        ClientKey key = ClientKey.of(item);
        return !map(key.database(), key.name().array()).strict();
    }

    /** The first rule that matches the key. */
    public Optional<KeyRule> ruleOf(byte[] key) {
        return firstMatch(key).map(Match::rule);
    }

    /** The item whose identity the key is, if it has that form. */
    public static Optional<ItemId> spelledBy(byte[] key) {
        int colon = colonOf(key);
        boolean hasForm = key.length <= ItemId.MAX_BYTES && colon > 0 && colon < key.length - 1;
        return hasForm ? ClientKey.text(key).map(ItemId::parse) : Optional.empty();
    }

    /** The customers of the keys that start with these bytes, or empty if they may be any. Each also has the id that it has among {@link FormerItems}. */
    public Optional<Set<String>> customersOf(byte[] prefix) {
        int colon = colonOf(prefix);
        if (colon == 0 || colon == prefix.length) {
            return Optional.empty();
        }
        Set<String> customers = new TreeSet<>(idsOf(Arrays.copyOf(prefix, colon)));
        for (KeyRule rule : rules) {
            KeyRule.Reach reach = rule.reachOf(prefix);
            if (reach instanceof KeyRule.Reach.AnyCustomer) {
                return Optional.empty();
            }
            if (reach instanceof KeyRule.Reach.OneCustomer one) {
                customers.addAll(idsOf(one.customer().array()));
            }
        }
        return Optional.of(customers);
    }

    private static List<String> idsOf(byte[] customer) {
        return List.of(ClientKey.customerId(customer), ClientKey.escapedId(customer));
    }

    /** Whether clients would lose sight of a stored item under other rules, or see one again that these rules hide. Of a long key too little is known to say no. */
    public boolean differsFor(ItemId item, KeyRules other) {
        ClientKey key = ClientKey.of(item);
        return !key.complete() || reaches(key, item) != other.reaches(key, item);
    }

    private boolean reaches(ClientKey key, ItemId item) {
        return map(key.database(), key.name().array()).item().equals(presentItem(item));
    }

    /** A short name of these rules, by which an operator confirms a change to them. */
    public String fingerprint() {
        return "rules-" + ClientKey.digest(rules.toString().getBytes(UTF_8)).substring(0, 8);
    }

    private record Match(Bytes customer, KeyRule rule) {}

    private Optional<Match> firstMatch(byte[] key) {
        for (int i = 0; i < rules.size(); i++) {
            Optional<byte[]> customer = rules.get(i).customerOf(key);
            if (customer.isPresent()) {
                return Optional.of(new Match(Bytes.wrap(customer.get()), rules.get(i)));
            }
        }
        return Optional.empty();
    }

    /** The length of the key if it has no colon. */
    static int colonOf(byte[] key) {
        int at = 0;
        while (at < key.length && key[at] != ':') {
            at++;
        }
        return at;
    }
}
