package io.foreshard.sidecar.command;

import io.foreshard.core.access.KeyWatch;
import io.foreshard.sidecar.access.Drafts;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The keys that a connection watches, and what their home held of each. A read completes on any thread, before the connection's next command on those keys starts.
 */
final class Watch {

    /** A key that was forgotten may come back with its old epoch and version. Half the time until then leaves room for the stores' clocks. */
    private final long maxAgeMillis;

    /** Belongs to the connection's event loop. */
    private final Set<Key> keys = new LinkedHashSet<>();

    private final Map<Key, Seen> seen = new ConcurrentHashMap<>();
    private volatile boolean broken;

    private record Seen(KeyWatch state, long sinceMillis) {}

    Watch(Duration keptAfterEnd) {
        this.maxAgeMillis = keptAfterEnd.toMillis() / 2;
    }

    List<Key> keys() {
        return List.copyOf(keys);
    }

    /** Returns those of the keys that it has not watched before. */
    List<Key> add(List<Key> more) {
        List<Key> added =
                more.stream().distinct().filter(key -> !keys.contains(key)).toList();
        keys.addAll(added);
        return added;
    }

    void saw(ItemCopy copy) {
        seen.put(copy.key(), new Seen(KeyWatch.of(copy.itemVersion(), copy.value() != null), copy.asOfMillis()));
    }

    /** The client wanted to watch more than it may, so its transaction must not run even if it ignores the refusal. */
    void markBroken() {
        broken = true;
    }

    boolean isBroken() {
        return broken;
    }

    /** Returns false also if a key could not be read, and if the run has to be repeated before the answer is known. */
    boolean isUnchanged(Key key, Drafts drafts) {
        Seen before = seen.get(key);
        ItemCopy present = drafts.of(key).copy();
        if (before == null || present.asOfMillis() - before.sinceMillis() > maxAgeMillis) {
            return false;
        }
        KeyWatch next = before.state().afterRead(present.itemVersion(), present.value() != null);
        seen.put(key, new Seen(next, before.sinceMillis()));
        if (next.stage() == KeyWatch.Stage.IN_DOUBT) {
            drafts.repeatAfterReadOfSibling(
                    sibling -> seen.put(key, new Seen(next.afterReadOfSibling(sibling), before.sinceMillis())));
        }
        return next.stage() == KeyWatch.Stage.HOLDS;
    }
}
