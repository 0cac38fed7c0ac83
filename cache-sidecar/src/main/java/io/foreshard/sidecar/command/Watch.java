package io.foreshard.sidecar.command;

import io.foreshard.core.access.KeyWatch;
import io.foreshard.sidecar.access.Draft;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The key that a connection watches, and what its home held of it. The read completes on any thread, before the connection's next command on that key starts. */
final class Watch {

    private final Key key;

    /** A key that was forgotten may come back with its old epoch and version. Half the time until then leaves room for the stores' clocks. */
    private final long maxAgeMillis;

    private volatile long sinceMillis;
    private volatile @Nullable KeyWatch seen;
    private volatile boolean broken;

    Watch(Key key, Duration keptAfterEnd) {
        this.key = key;
        this.maxAgeMillis = keptAfterEnd.toMillis() / 2;
    }

    Key key() {
        return key;
    }

    void saw(ItemCopy copy) {
        sinceMillis = copy.asOfMillis();
        seen = KeyWatch.of(copy.itemVersion(), copy.value() != null);
    }

    /** The client wanted to watch more than this key, so its transaction must not run even if it ignores the refusal. */
    void markBroken() {
        broken = true;
    }

    boolean isBroken() {
        return broken;
    }

    /** Returns false also if the key could not be read, and if the draft's round has to be repeated before the answer is known. */
    boolean isUnchangedIn(Draft draft) {
        KeyWatch before = seen;
        ItemCopy present = draft.copy();
        if (before == null || present.asOfMillis() - sinceMillis > maxAgeMillis) {
            return false;
        }
        KeyWatch next = before.afterRead(present.itemVersion(), present.value() != null);
        seen = next;
        if (next.stage() == KeyWatch.Stage.IN_DOUBT) {
            draft.repeatAfterReadOfSibling(sibling -> seen = next.afterReadOfSibling(sibling));
        }
        return next.stage() == KeyWatch.Stage.HOLDS;
    }
}
