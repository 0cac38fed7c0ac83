package io.foreshard.sidecar.items;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.BoundedKeys.Caching;
import io.foreshard.core.ItemId;
import io.foreshard.core.StableHash;
import io.foreshard.core.keys.KeyRules;
import java.security.SecureRandom;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The identity of an item as bytes, with a hash that is seeded per process, so that nobody can choose keys that collide. Most keys of clients are such an
 * identity already, and are parsed only when that is needed. Immutable; thread-safe.
 */
public final class Key {

    private static final long SEED = new SecureRandom().nextLong();
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    /** This object, the item's identity with its two strings, and the headers of three arrays. */
    private static final int OVERHEAD_BYTES = 176;

    private final byte[] bytes;
    private final long hash;
    private final Caching caching;
    private final boolean local;
    private volatile @Nullable ItemId item;

    /** Wraps without copying. */
    public Key(byte[] bytes) {
        this(bytes, Caching.ON_REQUEST);
    }

    /** Wraps the key of a client without copying. */
    public Key(byte[] bytes, Caching caching) {
        this(bytes, caching, true);
    }

    private Key(byte[] bytes, Caching caching, boolean local) {
        this.bytes = bytes;
        this.caching = caching;
        this.local = local;
        long h = SEED;
        for (byte b : bytes) {
            h = (h ^ (b & 0xff)) * MULTIPLIER;
            h ^= h >>> 29;
        }
        this.hash = StableHash.mix(h);
    }

    public static Key of(ItemId item) {
        return of(new KeyRules.Mapped(item, false, true), Caching.ON_REQUEST);
    }

    public static Key of(KeyRules.Mapped mapped, Caching caching) {
        Key key = new Key(mapped.item().key().getBytes(UTF_8), caching, mapped.local());
        key.item = mapped.item();
        return key;
    }

    /** Never write to it. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns the bytes that it takes on the heap once its {@link #item} is parsed. */
    public int weight() {
        return OVERHEAD_BYTES + 2 * bytes.length;
    }

    /** 64 bits. */
    public long hash() {
        return hash;
    }

    /** @throws IllegalArgumentException saying what is wrong, if the key is no identity of an item */
    public ItemId item() {
        ItemId known = item;
        if (known == null) {
            known = ItemId.parse(text());
            item = known;
        }
        return known;
    }

    /** Which reads of it a cache may answer. This is no part of its identity. */
    public Caching caching() {
        return caching;
    }

    /** Whether a write of it may give a new customer a home in this region. This is no part of its identity. */
    public boolean isLocal() {
        return local;
    }

    private int colon() {
        int at = 0;
        while (at < bytes.length && bytes[at] != ':') {
            at++;
        }
        return at;
    }

    /** The customer's identity in UTF-8, if this is the identity of an item. */
    byte[] customer() {
        return Arrays.copyOf(bytes, colon());
    }

    /** Two keys that differ must not become one item, as broken UTF-8 would. */
    private String text() {
        String text = new String(bytes, UTF_8);
        if (text.indexOf('\ufffd') >= 0 && !Arrays.equals(text.getBytes(UTF_8), bytes)) {
            throw new IllegalArgumentException("key is not valid UTF-8; expected customerId:itemId in UTF-8");
        }
        return text;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Key key && hash == key.hash && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return (int) hash;
    }

    @Override
    public String toString() {
        return new String(bytes, UTF_8);
    }
}
