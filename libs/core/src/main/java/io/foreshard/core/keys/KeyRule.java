package io.foreshard.core.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.Bytes;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A pattern that says which part of a key is its customer, such as {@code user:{customer}:*}, how such keys are read, and where a new customer starts.
 * Immutable.
 *
 * <p>{@code *} stands for any text. {@code {customer}} takes everything up to the character that follows it in the pattern. Before {@code *} it takes
 * everything up to the next colon, and at the end of the pattern the whole rest. All other characters stand for themselves.
 */
public final class KeyRule implements Serializable {

    private static final long serialVersionUID = 1L;
    private static final String PLACEHOLDER = "{customer}";
    private static final int MAX_LENGTH = 256;
    private static final int ANY_TEXT = -1;
    private static final int CUSTOMER = -2;
    private static final int END = -3;

    private final String pattern;
    private final boolean strict;
    private final boolean local;

    /** The bytes of the pattern, with a token for each wildcard. */
    private final int[] tokens;

    /** The byte before which the customer ends, or {@link #END}. */
    private final int stop;

    private KeyRule(String pattern, boolean strict, boolean local) {
        int at = pattern.indexOf(PLACEHOLDER);
        if (at < 0 || at != pattern.lastIndexOf(PLACEHOLDER) || pattern.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("'" + pattern + "' must contain " + PLACEHOLDER
                    + " once and have at most " + MAX_LENGTH + " characters");
        }
        int[] after = tokensOf(pattern.substring(at + PLACEHOLDER.length())).toArray();
        this.pattern = pattern;
        this.strict = strict;
        this.local = local;
        this.tokens = IntStream.concat(
                        IntStream.concat(tokensOf(pattern.substring(0, at)), IntStream.of(CUSTOMER)),
                        Arrays.stream(after))
                .toArray();
        int next = after.length == 0 ? END : after[0];
        this.stop = next == ANY_TEXT ? ':' : next;
    }

    /**
     * Reads a pattern. The words {@code strict} (the default) or {@code bounded}, and {@code local} or {@code hash}, may follow it.
     *
     * @throws IllegalArgumentException if the text is no rule
     */
    public static KeyRule parse(String text) {
        List<String> words = new ArrayList<>(List.of(text.strip().split("\\s+", -1)));
        String pattern = words.remove(0);
        boolean strict = words.remove("strict") || !words.remove("bounded");
        boolean local = words.remove("local") || (!words.remove("hash") && isLocalByDefault(pattern));
        if (!words.isEmpty()) {
            throw new IllegalArgumentException(
                    "only strict or bounded, and local or hash, may follow the pattern in '" + text + "'");
        }
        return new KeyRule(pattern, strict, local);
    }

    /** A pattern that ends with its customer makes a customer of nearly every key, and each one that starts locally would take an entry in etcd for ever. */
    private static boolean isLocalByDefault(String pattern) {
        return !pattern.endsWith(PLACEHOLDER) && !pattern.endsWith(PLACEHOLDER + "*");
    }

    private static IntStream tokensOf(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        return IntStream.range(0, bytes.length).map(i -> bytes[i] == '*' ? ANY_TEXT : bytes[i] & 0xff);
    }

    /** Whether it lacks the word {@code bounded}, so that READONLY does not let a cache answer for its keys. */
    public boolean isStrict() {
        return strict;
    }

    /** Whether a new customer may be created in the region of its first write, and not at its hash. */
    public boolean isLocal() {
        return local;
    }

    /** The customer's part of the key, if the key matches. Only the latest star is remembered, since it can take whatever an earlier one could. */
    Optional<byte[]> customerOf(byte[] key) {
        int token = 0;
        int at = 0;
        int star = -1;
        int starAt = 0;
        int customerAt = 0;
        while (token < tokens.length || at < key.length) {
            boolean more = token < tokens.length;
            if (more && tokens[token] == ANY_TEXT) {
                star = token++;
                starAt = token == tokens.length ? key.length : at;
                at = starAt;
                continue;
            }
            int next = more ? advance(tokens[token], key, at) : at;
            if (next > at) {
                customerAt = tokens[token++] == CUSTOMER ? at : customerAt;
                at = next;
            } else if (star >= 0 && starAt < key.length) {
                token = star + 1;
                at = ++starAt;
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(Arrays.copyOfRange(key, customerAt, advance(CUSTOMER, key, customerAt)));
    }

    /** The position after what a token takes, which is {@code from} if it does not match. A customer is no longer than an item's identity. */
    private int advance(int token, byte[] key, int from) {
        if (token != CUSTOMER) {
            return from < key.length && (key[from] & 0xff) == token ? from + 1 : from;
        }
        int end = from;
        while (end < key.length && (key[end] & 0xff) != stop) {
            if (++end - from > ItemId.MAX_BYTES) {
                return from;
            }
        }
        return end;
    }

    /** What a rule makes of all keys that start alike. */
    sealed interface Reach {
        /** None of them matches. */
        record None() implements Reach {}

        /** They may belong to any customer. */
        record AnyCustomer() implements Reach {}

        /** Those that match belong to this customer. */
        record OneCustomer(Bytes customer) implements Reach {}
    }

    Reach reachOf(byte[] prefix) {
        int at = 0;
        Optional<Bytes> customer = Optional.empty();
        for (int token : tokens) {
            int next = token == ANY_TEXT ? at : advance(token, prefix, at);
            if (token == ANY_TEXT || at == prefix.length || (token == CUSTOMER && next == prefix.length)) {
                return customer.<Reach>map(Reach.OneCustomer::new).orElseGet(Reach.AnyCustomer::new);
            }
            if (next == at) {
                return new Reach.None();
            }
            if (token == CUSTOMER) {
                customer = Optional.of(Bytes.wrap(Arrays.copyOfRange(prefix, at, next)));
            }
            at = next;
        }
        return at == prefix.length ? new Reach.OneCustomer(customer.orElseThrow()) : new Reach.None();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyRule rule
                && pattern.equals(rule.pattern)
                && strict == rule.strict
                && local == rule.local;
    }

    @Override
    public int hashCode() {
        return toString().hashCode();
    }

    /** The text that {@link #parse} reads. */
    @Override
    public String toString() {
        String firstHome = local ? " local" : " hash";
        return pattern + (strict ? "" : " bounded") + (local == isLocalByDefault(pattern) ? "" : firstHome);
    }
}
