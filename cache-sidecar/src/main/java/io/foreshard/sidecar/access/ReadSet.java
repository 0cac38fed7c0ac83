package io.foreshard.sidecar.access;

import io.foreshard.core.store.ElementSelection;
import io.foreshard.core.store.Probe;
import io.foreshard.sidecar.items.ItemCopy;
import io.foreshard.sidecar.items.Key;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The keys of one customer that some commands need, and the elements of each. It grows with what their runs miss. Belongs to one thread at a time. */
final class ReadSet {

    /** Commands that keep asking for other elements get the whole values after so many reads. */
    private static final int MAX_PARTIAL_READS = 4;

    private final Map<Key, ElementSelection> selections = new LinkedHashMap<>();
    private int reads;
    private long nowMillis = Long.MAX_VALUE;

    ReadSet(Collection<Key> keys) {
        keys.forEach(this::selectionOf);
    }

    List<Key> keys() {
        return List.copyOf(selections.keySet());
    }

    int size() {
        return selections.size();
    }

    ElementSelection selectionOf(Key key) {
        return selections.computeIfAbsent(key, _ -> new ElementSelection());
    }

    Optional<List<Probe>> probesOf(Key key) {
        return reads < MAX_PARTIAL_READS ? selectionOf(key).probes() : Optional.empty();
    }

    /**
     * Counts a read, and returns the time by the home's clock. That stands still until the next round, so a script asks for the same elements in each run. The
     * home has returned the values, so they have not expired, whatever this process estimates of its clock.
     */
    long afterRead(List<ItemCopy> copies, long sidecarMillis) {
        reads++;
        for (ItemCopy copy : copies) {
            nowMillis = Math.min(
                    nowMillis, Math.min(copy.watermark().storeMillis(sidecarMillis), copy.expiresAtMillis() - 1));
        }
        return nowMillis;
    }

    void beginRound() {
        reads = 0;
        nowMillis = Long.MAX_VALUE;
    }
}
