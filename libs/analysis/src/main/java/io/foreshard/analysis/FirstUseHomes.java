package io.foreshard.analysis;

import io.foreshard.core.Home;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The homes of items when there is no shard map: each item is assumed to live in the region where it was first used. Every region then has one partition, such
 * as {@code first-used-in-eu-west}. Stateless.
 */
public final class FirstUseHomes {

    private static final int MAX_NAME_LENGTH = 63;
    private static final int HASH_LENGTH = 8;

    private FirstUseHomes() {}

    /** Returns a topology with the assumed partition of each region. */
    public static Topology topology(List<Region> regions, Map<Region, Map<Region, Duration>> roundTrips) {
        return new Topology(
                regions,
                roundTrips,
                regions.stream().collect(Collectors.toMap(FirstUseHomes::partitionIn, region -> region)));
    }

    /** Returns the home of an item that has had an access. Call it while new accesses are still pending, since they may be the earliest. */
    public static Home homeOf(TrackedItem item) {
        return new Home(partitionIn(item.rememberFirstUse()), 1);
    }

    private static PartitionId partitionIn(Region region) {
        String name = "first-used-in-" + region.name();
        return new PartitionId(
                name.length() <= MAX_NAME_LENGTH
                        ? name
                        : name.substring(0, MAX_NAME_LENGTH - HASH_LENGTH) + Integer.toHexString(name.hashCode()));
    }
}
