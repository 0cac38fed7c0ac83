package io.foreshard.sidecar.items;

import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.Bytes;
import io.foreshard.partitions.redis.ReadCounts;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The cache that the sidecars of a region share. Never fails: while it is not available it holds nothing. Thread-safe; nothing blocks. */
public interface RegionalCache extends AutoCloseable {

    /**
     * What is there under one key.
     *
     * @param copy null if there is none
     * @param token to be named by the fill, which is refused if the item has changed since
     */
    record Found(@Nullable ItemCopy copy, Bytes token) {

        public static final Found NOTHING = new Found(null, Bytes.EMPTY);

        /** Whether there was anything: a copy, or the marker of a fill under way. */
        public boolean isKnown() {
            return copy != null || token.length() > 0;
        }
    }

    /** @param then called once: by the event loop that called, else by any */
    void read(Key key, Consumer<Found> then);

    /** Reads like {@link #read}, but takes no token if nothing is there. */
    default void readWithoutMarker(Key key, Consumer<Found> then) {
        read(key, then);
    }

    /** Returns whether the cache answers. */
    default boolean isUp() {
        return true;
    }

    /** A change that this process has read in a change log. */
    record Logged(Key key, ItemVersion itemVersion, boolean closing) {}

    /** Notes that an item's home is about to change. */
    default void leaving(Key key) {}

    /** Keeps a copy, unless the item has changed since the token was given, or a newer copy is there. */
    void fill(ItemCopy copy, Bytes token);

    /**
     * A use of an item by a client that reads from caches. It begins or renews a standing copy.
     *
     * @param isFar whether the item's home is in another region; otherwise a copy is fetched only after the item has left
     */
    record Use(Key key, boolean isFar, boolean isRead) {}

    /** Notes a use, after the fills and invalidations that were made before. */
    default void used(Use use) {}

    /** Returns whether this item would get a standing copy while its home is elsewhere. A passing outage makes no difference, since it is no reason to move. */
    default boolean wouldKeep(ItemCopy copy) {
        return false;
    }

    /**
     * Reads a key again whose copy this process cannot vouch for, or whose time to live has passed. The copy then bears the latest time at which the region
     * knows it to have been current, and a standing copy has a new time to live.
     *
     * @param found must have a copy
     * @param then called once, by any thread
     */
    default void confirm(Found found, long keepUntilMillis, Consumer<Found> then) {
        then.accept(found);
    }

    /**
     * Reads a copy after all invalidations that this process has made, whatever its time to live. It bears the latest time at which the region knows it to
     * have been current. The result never fails, and is empty if an invalidation may be missing.
     */
    default CompletableFuture<Optional<ItemCopy>> recall(Key key) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /** Completes with whether the cache has taken all earlier invalidations. The result never fails. */
    default CompletableFuture<Boolean> flush() {
        return CompletableFuture.completedFuture(true);
    }

    /** Counts a read for {@code foreshard status}. */
    default void countRead(ReadCounts.Kind kind) {}

    /** Sends the invalidations, uses and counts that the cache has not got yet. It is to be called every second. */
    default void catchUp() {}

    /** No state of an item is above this one. */
    ItemVersion ANY_STATE = new ItemVersion(Long.MAX_VALUE, 0);

    /** Drops the copy of an item that may have changed, whatever its state. */
    default void discard(Key key) {
        invalidate(key, ANY_STATE, true);
    }

    /**
     * Drops what is below this state.
     *
     * @param closing whether also that state itself, since its home is about to change
     */
    void invalidate(Key key, ItemVersion itemVersion, boolean closing);

    /**
     * Drops copies that are forbidden here, in the background.
     *
     * @param globs over keys, as Redis has them, that cover all of them
     */
    void purge(List<String> globs, Predicate<Key> forbidden);

    @Override
    void close();

    /** No cache at all. */
    RegionalCache NONE = new RegionalCache() {
        @Override
        public void read(Key key, Consumer<Found> then) {
            then.accept(Found.NOTHING);
        }

        @Override
        public void fill(ItemCopy copy, Bytes token) {}

        @Override
        public void invalidate(Key key, ItemVersion itemVersion, boolean closing) {}

        @Override
        public void purge(List<String> globs, Predicate<Key> forbidden) {}

        @Override
        public void close() {}
    };
}
