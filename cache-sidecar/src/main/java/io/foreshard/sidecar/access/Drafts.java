package io.foreshard.sidecar.access;

import io.foreshard.core.access.ItemVersion;
import io.foreshard.core.store.ElementSelection;
import io.foreshard.core.store.JointWrites;
import io.foreshard.core.store.MutationRules;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import io.foreshard.sidecar.memory.ByteBudget;
import io.foreshard.sidecar.resp.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * The {@link Draft drafts} of one customer's keys, as they were at one moment, for one run of some commands. Time stands still for it, as it does for a script in
 * Redis. If a command misses a key or an element, the run continues, so that one read brings all that is missing. It is then repeated. Belongs to one thread at a
 * time.
 */
public final class Drafts {

    public static final Reply.Failure TOO_LARGE = new Reply.Failure("ERR value exceeds maximum allowed size of "
            + (MutationRules.MAX_VALUE_BYTES >> 20) + " MiB or " + MutationRules.MAX_ELEMENTS + " elements");

    private final ReadSet wanted;
    private final long nowMillis;
    private final LongPredicate hasRoom;
    private final Map<Key, Draft> byKey = new HashMap<>();
    private final Set<Key> used = new LinkedHashSet<>();
    private final List<Consumer<Optional<ItemVersion>>> siblingReaders = new ArrayList<>(0);
    private final boolean isUnread;
    private boolean hasMissed;
    private Optional<Excess> excess = Optional.empty();
    private long largeReplyBytes;

    /** A limit that a command has exceeded, which voids its transaction or script. */
    enum Excess {
        VALUE,
        MEMORY
    }

    /** A point to which {@link #restore} can return. */
    public static final class Savepoint {

        private final Map<Key, Draft> drafts = new HashMap<>();
    }

    /** @param hasRoom is asked whether all drafts may take so many bytes */
    Drafts(ReadSet wanted, List<ItemCopy> copies, long nowMillis, LongPredicate hasRoom) {
        this.wanted = wanted;
        this.nowMillis = nowMillis;
        this.hasRoom = hasRoom;
        this.isUnread = copies.isEmpty();
        this.hasMissed = isUnread;
        copies.forEach(
                copy -> byKey.put(copy.key(), new Draft(Optional.of(copy), wanted.selectionOf(copy.key()), nowMillis)));
    }

    /** Returns drafts on which commands run before the first read, only to note what that should bring. */
    static Drafts unread(ReadSet wanted) {
        return new Drafts(wanted, List.of(), 0, _ -> true);
    }

    /** Returns drafts of whole copies, for a command that only reads. */
    public static Drafts of(List<ItemCopy> copies, long sidecarMillis) {
        Drafts drafts = new Drafts(new ReadSet(List.of()), copies, sidecarMillis, _ -> true);
        for (ItemCopy copy : copies) {
            long storeMillis = copy.watermark().storeMillis(sidecarMillis);
            drafts.byKey.put(copy.key(), new Draft(Optional.of(copy), new ElementSelection(), storeMillis));
        }
        return drafts;
    }

    public Draft of(Key key) {
        used.add(key);
        return byKey.computeIfAbsent(key, _ -> new Draft(Optional.empty(), wanted.selectionOf(key), nowMillis));
    }

    /** Returns whether a script may use these keys too. */
    public boolean hasPlaceFor(List<Key> keys) {
        return wanted.size()
                        + keys.stream()
                                .distinct()
                                .filter(key -> !byKey.containsKey(key))
                                .count()
                <= JointWrites.MAX_WRITES;
    }

    /** Runs one command on these keys. Its reply means nothing if the run {@link #hasMissed has missed} something. */
    public Reply step(List<Key> keys, Supplier<Reply> command) {
        if (excess.isPresent()) {
            return TOO_LARGE;
        }
        try {
            return command.get();
        } catch (ElementSelection.MissingException e) {
            if (isUnread || !hasMissed) {
                e.selectWholeValues();
            }
            hasMissed = true;
            return Reply.NULL;
        } finally {
            settle(keys);
        }
    }

    private void settle(List<Key> keys) {
        boolean isLarge = false;
        for (Key key : keys) {
            Draft draft = of(key);
            excess = draft.settle() ? excess : Optional.of(Excess.VALUE);
            isLarge |= ByteBudget.counted(draft.weight()) > 0;
        }
        if (isLarge && excess.isEmpty() && !hasRoom.test(weight())) {
            excess = Optional.of(Excess.MEMORY);
        }
    }

    long weight() {
        return byKey.values().stream().mapToLong(Draft::weight).sum();
    }

    /** Returns whether nothing was read yet. */
    public boolean isUnread() {
        return isUnread;
    }

    /** Returns whether this run counts for nothing, and will be repeated. */
    public boolean hasMissed() {
        return hasMissed;
    }

    /** The time by the home's clock. */
    public long nowMillis() {
        return nowMillis;
    }

    /** Returns what the commands have exceeded since the last call. */
    Optional<Excess> takeExcess() {
        Optional<Excess> found = excess;
        excess = Optional.empty();
        return found;
    }

    /** Returns the keys that commands have used since the last call. */
    Set<Key> takeUsed() {
        Set<Key> keys = new LinkedHashSet<>(used);
        used.clear();
        return keys;
    }

    /** Returns a draft without counting that as a use. */
    Draft peek(Key key) {
        return Objects.requireNonNull(byKey.get(key));
    }

    public Savepoint savepoint() {
        Savepoint point = new Savepoint();
        byKey.forEach((key, draft) -> point.drafts.put(key, draft.fork()));
        return point;
    }

    public void restore(Savepoint earlier) {
        earlier.drafts.forEach((key, draft) -> byKey.put(key, draft.fork()));
    }

    boolean isChangedSince(Savepoint earlier, Key key) {
        Draft before = earlier.drafts.get(key);
        return before != null && peek(key).changes() > before.changes();
    }

    /** The size of the large replies of scripts, which stay in memory until the drafts are committed. */
    public long largeReplyBytes() {
        return largeReplyBytes;
    }

    public void addLargeReply(long bytes) {
        largeReplyBytes += bytes;
    }

    /**
     * Discards this run with all its replies, and has it repeated.
     *
     * @param reader gets a strict read of an unused key of the same customer before that, or nothing if the read fails
     */
    public void repeatAfterReadOfSibling(Consumer<Optional<ItemVersion>> reader) {
        siblingReaders.add(reader);
    }

    List<Consumer<Optional<ItemVersion>>> siblingReaders() {
        return siblingReaders;
    }
}
