package io.foreshard.sidecar.command;

import io.foreshard.sidecar.items.Draft;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import org.jspecify.annotations.Nullable;

/** The key that a connection watches, and what its home held of it. The read completes on any thread, before the connection's next command on that key starts. */
final class Watch {

    private final Key key;
    private volatile @Nullable Seen seen;
    private volatile boolean broken;

    /** An item expires without getting a new version, so its presence counts too. */
    private record Seen(long version, boolean present) {
        static Seen of(ItemCopy copy) {
            return new Seen(copy.version(), copy.value() != null);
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
        return Seen.of(draft.copy()).equals(seen);
    }
}
