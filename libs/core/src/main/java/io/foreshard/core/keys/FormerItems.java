package io.foreshard.core.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.ItemId;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The items under which releases up to 0.6 stored keys, and the items that replace them. Those releases made a customer of its own of each key that was
 * binary, too long for an identity, or ended with its first colon. They also gave a customer with a long id or a control character a second, escaped id for
 * its encoded keys. All other keys have kept their items. Immutable.
 */
public record FormerItems(KeyRules rules) {

    private static final Pattern ESCAPED_OR_SHORTENED = Pattern.compile("%[01][0-9A-F]|%7F|~[0-9a-f]{32}$");

    /** The item that those releases use for a key. */
    public ItemId of(int database, byte[] key) {
        Optional<ItemId> spelled = KeyRules.spelledBy(key);
        byte[] customer = customerOf(key, rules.customerByRule(key), spelled.isPresent());
        boolean isOwnIdentity =
                database == 0 && Arrays.equals(customer, 0, customer.length, key, 0, KeyRules.colonOf(key));
        return spelled.filter(item -> isOwnIdentity || ClientKey.decode(item).isPresent())
                .orElseGet(() -> {
                    String id = ClientKey.escapedId(customer);
                    return ClientKey.encode(id, id, database, key);
                });
    }

    static byte[] customerOf(byte[] key, Optional<byte[]> byRule, boolean spellsItem) {
        return byRule.orElseGet(() -> spellsItem ? Arrays.copyOf(key, KeyRules.colonOf(key)) : key);
    }

    /** A cheap test that is false for most customers, none of whose items has to be replaced. */
    public static boolean mayBelongTo(String customerId) {
        return customerId.indexOf('%') >= 0
                || customerId.indexOf('~') >= 0
                || bytesOf(customerId) > ClientKey.MAX_CUSTOMER_BYTES;
    }

    /**
     * Returns the item that replaces a stored one, which is usually the same. It is empty for a shortened key whose customer cannot be found from what was
     * kept of it.
     */
    public Optional<ItemId> successorOf(ItemId item) {
        if (!mayBelongTo(item.customerId())) {
            return Optional.of(item);
        }
        ClientKey key = ClientKey.of(item);
        byte[] name = key.name().array();
        if (key.complete()) {
            boolean isFormer = of(key.database(), name).equals(item);
            return Optional.of(isFormer ? rules.map(key.database(), name).item() : item);
        }
        if (!ClientKey.isOwnCustomer(item)) {
            return mayHaveOtherId(item.customerId()) ? Optional.empty() : Optional.of(item);
        }
        int colon = KeyRules.colonOf(name);
        if (colon == 0) {
            return Optional.of(item);
        }
        return colon == name.length || mayRuleTakeAll(name)
                ? Optional.empty()
                : Optional.of(ClientKey.withCustomer(item, ClientKey.customerId(Arrays.copyOf(name, colon))));
    }

    /** A key full of percent signs can be too long for an id, and still short enough to be its own customer without a digest. */
    private static boolean mayHaveOtherId(String customerId) {
        int bytes = bytesOf(customerId);
        return bytes <= ClientKey.MAX_ESCAPED_ID_BYTES
                && (ESCAPED_OR_SHORTENED.matcher(customerId).find()
                        || (bytes > ClientKey.KEY_BEGINNING && customerId.contains("%3A")));
    }

    /** Whether a rule like <code>{customer}</code> has matched depends on the key's length, which is not stored. */
    private boolean mayRuleTakeAll(byte[] beginning) {
        return rules.rules().stream()
                .flatMap(rule -> rule.customerOf(beginning).stream())
                .anyMatch(customer -> customer.length == beginning.length);
    }

    /** Returns whether long keys of this customer may be among those without a successor. */
    public static boolean mayLackSuccessors(String customerId) {
        return bytesOf(customerId) >= ClientKey.KEY_BEGINNING
                || mayHaveOtherId(ClientKey.escapedId(customerId.getBytes(UTF_8)));
    }

    private static int bytesOf(String text) {
        return text.getBytes(UTF_8).length;
    }
}
