package io.foreshard.sidecar.access;

import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.access.Watermark;
import io.foreshard.core.store.ItemContent;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.Mutation.Condition;
import io.foreshard.core.store.Mutation.Expiry;
import io.foreshard.core.store.MutationResult;
import io.foreshard.core.store.MutationRules;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * A private copy of an item, on which a script or transaction works. Nobody else sees its changes until they reach the home in one conditional write. Time
 * stands still for it, as it does for a script in Redis. Belongs to one thread at a time.
 */
public final class Draft {

    private final ItemCopy read;
    private final long nowMillis;
    private final List<Consumer<Optional<ItemVersion>>> siblingReaders = new ArrayList<>(0);
    private State state;
    private long largeReplyBytes;

    /**
     * What has been made of the item so far.
     *
     * @param expiry what the home is to do with the expiry. A time to live stays a duration, because only the home's clock counts
     * @param changes the number of mutations that had an effect
     */
    public record State(ItemContent content, Expiry expiry, int changes) {}

    /** @param read from the home, strictly */
    Draft(ItemCopy read, long sidecarMillis) {
        this.read = read;
        // The home has returned the value, so it has not expired, whatever this process estimates of the home's clock.
        this.nowMillis = Math.min(read.watermark().storeMillis(sidecarMillis), read.expiresAtMillis() - 1);
        OptionalLong expiresAt = read.expiresAtMillis() == ItemCopy.NEVER
                ? OptionalLong.empty()
                : OptionalLong.of(read.expiresAtMillis());
        this.state = new State(
                new ItemContent(Optional.ofNullable(read.value()), expiresAt),
                read.value() == null ? new Expiry.Never() : new Expiry.Keep(),
                0);
    }

    public Key key() {
        return read.key();
    }

    /** The time by the home's clock. */
    public long nowMillis() {
        return nowMillis;
    }

    /** The item with all changes so far, to be looked at with {@link #nowMillis}. */
    public ItemCopy copy() {
        ItemContent content = state.content();
        return new ItemCopy(
                read.key(),
                content.value().orElse(null),
                read.home(),
                read.version() + state.changes(),
                content.expiresAtMillis().orElse(ItemCopy.NEVER),
                read.asOfMillis(),
                Watermark.NONE);
    }

    public Mutation.Reply apply(Mutation mutation) {
        MutationResult result =
                MutationRules.apply(mutation, state.content(), read.version() + state.changes(), nowMillis);
        result.change().ifPresent(next -> state = new State(next, expiryAfter(mutation, next), state.changes() + 1));
        return result.reply();
    }

    private Expiry expiryAfter(Mutation mutation, ItemContent next) {
        if (next.expiresAtMillis().isEmpty()) {
            return new Expiry.Never();
        }
        Expiry given = new Expiry.Keep();
        if (mutation instanceof Mutation.Put put) {
            given = put.expiry();
        } else if (mutation instanceof Mutation.Expire expire) {
            given = expire.expiry();
        }
        return given instanceof Expiry.Keep ? state.expiry() : given;
    }

    /** The size of the large replies of scripts, which stay in memory until this draft is committed. */
    public long largeReplyBytes() {
        return largeReplyBytes;
    }

    public void addLargeReply(long bytes) {
        largeReplyBytes += bytes;
    }

    /** A point to which {@link #restore} can return. */
    public State state() {
        return state;
    }

    public void restore(State earlier) {
        state = earlier;
    }

    /**
     * Discards this draft with all its replies, and has the work repeated.
     *
     * @param reader gets a strict read of an unused key of the same customer before that, or nothing if the read fails
     */
    public void repeatAfterReadOfSibling(Consumer<Optional<ItemVersion>> reader) {
        siblingReaders.add(reader);
    }

    List<Consumer<Optional<ItemVersion>>> siblingReaders() {
        return siblingReaders;
    }

    /** The write that makes the home hold this draft unless the item has changed or expired since it was read. Empty if there is nothing to write. */
    Optional<Mutation> commit() {
        Optional<ItemValue> value = state.content().value();
        if (state.changes() == 0 || (value.isEmpty() && read.value() == null)) {
            return Optional.empty();
        }
        // A value expires without a new version.
        Condition condition = read.value() == null ? Condition.IF_ABSENT : Condition.IF_PRESENT;
        Mutation change = value.isPresent()
                ? new Mutation.Put(value.get(), state.expiry(), condition, false)
                : new Mutation.Delete(false);
        return Optional.of(new Mutation.IfVersion(read.itemVersion(), change));
    }
}
