package io.foreshard.sidecar.prefetch;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.schemas.AccessRun;
import io.foreshard.schemas.topics.TopicHandler;
import io.foreshard.sidecar.items.Key;
import java.time.Duration;

/** Which items were last requested in this region, by the runs that the analyzer publishes: whether an access begins a run. Thread-safe. */
public final class RunRegions implements TopicHandler<AccessRun> {

    private static final long MAX_ITEMS = 200_000;

    private final Region region;
    private final Cache<Key, Boolean> here =
            Caffeine.newBuilder().maximumSize(MAX_ITEMS).executor(Runnable::run).build();

    public RunRegions(Region region) {
        this.region = region;
    }

    /** The runs only classify hits for a metric, so no request waits for them. */
    @Override
    public Duration gathering() {
        return Duration.ofSeconds(1);
    }

    @Override
    public void accept(AccessRun run) {
        Key key = Key.of(new ItemId(run.getCustomerId(), run.getItemId()));
        if (run.getRegion().equals(region.name())) {
            here.put(key, true);
        } else {
            here.invalidate(key);
        }
    }

    /** Whether an access from here begins a run: the latest one known is elsewhere, or none is known. */
    boolean begins(Key key) {
        return here.getIfPresent(key) == null;
    }
}
