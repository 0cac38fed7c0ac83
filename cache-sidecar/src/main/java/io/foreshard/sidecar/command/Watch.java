package io.foreshard.sidecar.command;

import io.foreshard.core.store.ForgettingRules;
import io.foreshard.sidecar.access.Draft;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import org.jspecify.annotations.Nullable;

/** The key that a connection watches, and what its home held of it. The read completes on any thread, before the connection's next command on that key starts. */
final class Watch {

    private final Key key;
    private volatile @Nullable Seen seen;
    private volatile boolean broken;

    /** An item expires without getting a new version, so its presence counts too. */
    private record Seen(long version, boolean present, long epoch, long asOfMillis) {

        static Seen of(ItemCopy copy) {
            return new Seen(copy.version(), copy.value() != null, copy.home().epoch(), copy.asOfMillis());
        }

        /** Given enough time, a key can end, be forgotten, and reach the same version at another home. Until then, one without a record has not been written. */
        boolean isStateOf(Seen later) {
            boolean isSame = version == later.version && present == later.present;
            if (later.asOfMillis - asOfMillis >= ForgettingRules.MIN_KEPT.toMillis()) {
                return isSame && epoch == later.epoch;
            }
            return isSame || (!ForgettingRules.hasRecord(version) && !ForgettingRules.hasRecord(later.version));
        }
    }

    Watch(Key key) {
        this.key = key;
    }

    Key key() {
        return key;
    }

    void saw(ItemCopy copy) {
        seen = Seen.of(copy);
    }

    /** The client wanted to watch more than this key, so its transaction must not run even if it ignores the refusal. */
    void markBroken() {
        broken = true;
    }

    boolean isBroken() {
        return broken;
    }

    /** False also if the key could not be read. */
    boolean isUnchangedIn(Draft draft) {
        return isUnchangedIn(draft.copy());
    }

    boolean isUnchangedIn(ItemCopy present) {
        Seen first = seen;
        return first != null && first.isStateOf(Seen.of(present));
    }
}
