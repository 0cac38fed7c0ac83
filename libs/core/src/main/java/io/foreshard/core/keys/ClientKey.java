package io.foreshard.core.keys;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.Glob;
import io.foreshard.core.ItemId;
import io.foreshard.core.store.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * A key as a client knows it, and its encoding in the id of an item. Immutable.
 *
 * <p>A key that is not itself the identity of its item is kept in the item's id as {@code #key#DATABASE#KEY#CHECKSUM}, with percent signs, control characters and broken
 * UTF-8 escaped. Two keys therefore never share an item, and a listing can return them. If that is too long, the id holds the key's beginning, two percent signs
 * and a digest. This format is part of the stored data and must not change.
 *
 * <p>A client may use any identity as a key, so no prefix can be reserved. The checksum, a CRC-32 of the identity before it, separates an encoded key
 * from one that merely looks like it.
 *
 * @param name all of the key, or its beginning if it is not complete
 * @param complete false if the item holds only a digest of the rest
 */
public record ClientKey(int database, Bytes name, boolean complete) {

    /** The number of databases that a connection can select. */
    public static final int DATABASES = 16;

    static final String MARKER = "#key#";

    private static final Pattern ENCODED =
            Pattern.compile(MARKER + "(\\d|1[0-5])#((?:[^%]|%[0-9A-F]{2})*+)(%%[0-9a-f]{64})?");
    private static final Pattern GLOB_SYNTAX = Pattern.compile("[*?\\\\]");

    /** The longest customer that is its own id. It leaves room for a shortened key. */
    public static final int MAX_CUSTOMER_BYTES = 400;

    static final int MAX_ESCAPED_ID_BYTES = 128;

    /** The bytes of a shortened key's identity beside its customer and its beginning. */
    private static final int SHORTENED_OVERHEAD = 84;

    private static final int CUSTOMER_DIGEST = 32;

    /** The bytes that are kept of a long key or customer. Escaping makes them three times as many at worst. */
    static final int KEY_BEGINNING = 100;

    private static final int CUSTOMER_BEGINNING = 30;

    /** The key under which clients know an item. */
    public static ClientKey of(ItemId item) {
        return decode(item).orElseGet(() -> new ClientKey(0, Bytes.utf8(item.key()), true));
    }

    /**
     * Returns whether a policy's pattern for items matches. A key also matches by what follows its customer and a separator, as it would if it began with them.
     * A key rule may have found the customer anywhere in the key.
     *
     * @param ifInDoubt the answer if only some continuations of a shortened key would match, or only some of the places where the key has its customer. Only a
     *     colon is certainly a separator
     */
    public static boolean matchesItem(Glob pattern, String customerId, String itemId, boolean ifInDoubt) {
        if (pattern.matches(itemId)) {
            return true;
        }
        if (!itemId.startsWith(MARKER)) {
            // The rule user:{customer}:* finds the customer of user:user:cart in its second word.
            return ifInDoubt
                    && itemId.startsWith(customerId)
                    && itemId.startsWith(":", customerId.length())
                    && pattern.matches(itemId.substring(customerId.length() + 1));
        }
        ItemId item = new ItemId(customerId, itemId);
        return decode(item)
                .filter(key -> key.matchesAfter(item, pattern, ifInDoubt))
                .isPresent();
    }

    private boolean matchesAfter(ItemId item, Glob pattern, boolean ifInDoubt) {
        List<String> afterColons = textsAfter(item.customerId(), ':');
        if (!ifInDoubt) {
            return !afterColons.isEmpty() && afterColons.stream().allMatch(rest -> matchesRest(rest, pattern, false));
        }
        // The customer may stand in the part that was not kept.
        boolean mayBeHidden = afterColons.isEmpty() && !complete && !isOwnCustomer(item);
        return mayBeHidden
                || separators()
                        .mapToObj(separator -> textsAfter(item.customerId(), separator))
                        .flatMap(List::stream)
                        .anyMatch(rest -> matchesRest(rest, pattern, true));
    }

    /** The key's ASCII characters that are neither letters nor digits. */
    private IntStream separators() {
        byte[] key = name.array();
        return IntStream.range(0, key.length)
                .map(at -> key[at])
                .filter(c -> c >= 0 && !Character.isLetterOrDigit(c))
                .distinct();
    }

    /** What follows each such separator before which the key has this customer. */
    private List<String> textsAfter(String customerId, int separator) {
        byte[] key = name.array();
        byte[] id = customerId.getBytes(UTF_8);
        List<String> rests = new ArrayList<>();
        int start = 0;
        for (int at = 0; at < key.length; at++) {
            if (key[at] == separator) {
                if (Arrays.equals(key, Math.max(start, at - id.length), at, id, 0, id.length)
                        || customerId(Arrays.copyOfRange(key, start, at)).equals(customerId)) {
                    rests.add(new String(key, at + 1, key.length - at - 1, UTF_8));
                }
                start = at + 1;
            }
        }
        return rests;
    }

    private boolean matchesRest(String rest, Glob pattern, boolean ifInDoubt) {
        if (complete) {
            return pattern.matches(rest);
        }
        Glob continuations = new Glob(GLOB_SYNTAX.matcher(rest).replaceAll("\\\\$0") + "*");
        return ifInDoubt ? pattern.overlaps(continuations) : pattern.covers(continuations);
    }

    /** Empty if the item's id holds no encoded key. */
    static Optional<ClientKey> decode(ItemId item) {
        if (!item.itemId().startsWith(MARKER)) {
            return Optional.empty();
        }
        String unchecked = withoutChecksum(item);
        Matcher parts = ENCODED.matcher(unchecked);
        if (!parts.matches() || !item.itemId().equals(withChecksum(item.customerId(), unchecked))) {
            return Optional.empty();
        }
        boolean complete = parts.group(3) == null;
        Bytes name = unescape(parts.group(2));
        return Optional.of(new ClientKey(
                Integer.parseInt(parts.group(1)), complete ? name : longerBeginning(name, item), complete));
    }

    /** What was kept of a key may end within its customer, whose id then says more. */
    private static Bytes longerBeginning(Bytes kept, ItemId item) {
        byte[] prefix = (item.customerId() + ':').getBytes(UTF_8);
        return Arrays.equals(kept.array(), beginning(prefix, kept.length())) ? Bytes.wrap(prefix) : kept;
    }

    /** @param formerCustomerId a key that was too long beside this id stays shortened, since its item could not be converted otherwise */
    static ItemId encode(String customerId, String formerCustomerId, int database, byte[] key) {
        String head = MARKER + database + "#";
        if (key.length <= ItemId.MAX_BYTES) {
            String whole = withChecksum(customerId, head + escape(key, '%'));
            if (ItemId.violation(customerId, whole).isEmpty()
                    && ItemId.violation(formerCustomerId, whole).isEmpty()) {
                return new ItemId(customerId, whole);
            }
        }
        int room = ItemId.MAX_BYTES - SHORTENED_OVERHEAD - customerId.getBytes(UTF_8).length;
        String shortened = head + escape(beginning(key, Math.min(KEY_BEGINNING, room / 3)), '%') + "%%" + digest(key);
        return new ItemId(customerId, withChecksum(customerId, shortened));
    }

    /** Returns the item of the same encoded key for another customer. */
    static ItemId withCustomer(ItemId item, String customerId) {
        return new ItemId(customerId, withChecksum(customerId, withoutChecksum(item)));
    }

    /** Returns whether the customer of this shortened key is the whole key. Both then have the same digest. */
    static boolean isOwnCustomer(ItemId shortened) {
        int digest = shortened.itemId().lastIndexOf("%%") + 2;
        return shortened.customerId().endsWith("~" + shortened.itemId().substring(digest, digest + CUSTOMER_DIGEST));
    }

    private static String withoutChecksum(ItemId item) {
        return item.itemId().substring(0, item.itemId().lastIndexOf('#'));
    }

    private static String withChecksum(String customerId, String itemId) {
        CRC32 checksum = new CRC32();
        checksum.update((customerId + ':' + itemId).getBytes(UTF_8));
        return itemId + '#' + HexFormat.of().toHexDigits((int) checksum.getValue());
    }

    /** The id of the customer that these bytes name: their text if that can be an id, and otherwise their {@link #escapedId}. */
    public static String customerId(byte[] customer) {
        boolean fits = customer.length > 0
                && customer.length <= MAX_CUSTOMER_BYTES
                && KeyRules.colonOf(customer) == customer.length;
        return (fits ? text(customer) : Optional.<String>empty()).orElseGet(() -> escapedId(customer));
    }

    /** An id for any bytes. It equals their text if that is short and has neither a colon nor a control character. */
    static String escapedId(byte[] customer) {
        if (customer.length == 0) {
            return "%";
        }
        String whole = escape(beginning(customer, MAX_ESCAPED_ID_BYTES + 1), ':');
        return whole.getBytes(UTF_8).length <= MAX_ESCAPED_ID_BYTES
                ? whole
                : escape(beginning(customer, CUSTOMER_BEGINNING), ':') + "~"
                        + digest(customer).substring(0, CUSTOMER_DIGEST);
    }

    /** Empty if the bytes are not UTF-8. */
    static Optional<String> text(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        return text.indexOf('\ufffd') < 0 || Arrays.equals(text.getBytes(UTF_8), bytes)
                ? Optional.of(text)
                : Optional.empty();
    }

    private static byte[] beginning(byte[] bytes, int length) {
        return Arrays.copyOf(bytes, Math.min(bytes.length, length));
    }

    private static String escape(byte[] bytes, char reserved) {
        Optional<String> text = text(bytes);
        StringBuilder escaped = new StringBuilder();
        for (char c : text.orElseGet(() -> new String(bytes, ISO_8859_1)).toCharArray()) {
            if (c == reserved || c < ' ' || c == 0x7f || (c > 0x7f && text.isEmpty())) {
                escaped.append('%').append(HexFormat.of().withUpperCase().toHexDigits((byte) c));
            } else {
                escaped.append(c);
            }
        }
        return escaped.toString();
    }

    private static Bytes unescape(String escaped) {
        byte[] bytes = escaped.getBytes(UTF_8);
        int length = 0;
        for (int at = 0; at < bytes.length; at++) {
            byte next = bytes[at];
            if (next == '%') {
                next = (byte) (HexFormat.fromHexDigit(bytes[at + 1]) << 4 | HexFormat.fromHexDigit(bytes[at + 2]));
                at += 2;
            }
            bytes[length++] = next;
        }
        return Bytes.wrap(Arrays.copyOf(bytes, length));
    }

    static String digest(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
