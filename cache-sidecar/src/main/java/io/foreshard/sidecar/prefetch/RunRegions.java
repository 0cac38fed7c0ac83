package io.foreshard.sidecar.prefetch;

import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.topics.TopicHandler;
import io.foreshard.sidecar.items.Key;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Remembers which items were last requested in this region, by the runs that the analyzer publishes. That shows whether an access begins a run.
 *
 * <p>No record reports the end of a session or a lock, so the memory is a table of a fixed megabyte. An item has one place there, which holds a fingerprint of
 * its key until another item takes it. Thread-safe.
 */
public final class RunRegions implements TopicHandler<AccessRun> {

    private static final int PLACES = 1 << 18;
    private static final int EMPTY = 0;

    private final Region region;
    private final AtomicIntegerArray here = new AtomicIntegerArray(PLACES);

    public RunRegions(Region region) {
        this.region = region;
    }

    /** The runs only classify hits for a metric, so no request waits for them. */
    @Override
    public Duration gathering() {
        return Duration.ofSeconds(2);
    }

    @Override
    public void accept(AccessRun run) {
        Key key = Key.of(new ItemId(run.getCustomerId(), run.getItemId()));
        if (run.getRegion().equals(region.name())) {
            here.set(placeOf(key), fingerprintOf(key));
        } else {
            here.compareAndSet(placeOf(key), fingerprintOf(key), EMPTY);
        }
    }

    /** Whether an access from here begins a run: the latest one known is elsewhere, or none is known. */
    boolean begins(Key key) {
        return here.get(placeOf(key)) != fingerprintOf(key);
    }

    private static int placeOf(Key key) {
        return (int) key.hash() & (PLACES - 1);
    }

    /** Returns other bits of the hash than those of the place, and never {@link #EMPTY}. */
    private static int fingerprintOf(Key key) {
        return (int) (key.hash() >>> Integer.SIZE) | 1;
    }
}
