package io.foreshard.core.placement;

import io.foreshard.core.Region;
import java.time.Duration;
import java.util.List;

/** Says what the keys of a customer show together, including those that are not in use at present. Times are event time. Pure functions. */
record KeyCensus(List<ItemPlacement> keys) {

    private static final long IN_USE_MILLIS = Duration.ofDays(8).toMillis();

    /**
     * Returns whether each of two regions has a fair share of keys of its own, as a tenant with two offices does. While one office sleeps, the other one looks
     * like all of the demand.
     *
     * @param sinceMillis when the present demand from the target began
     */
    boolean isSplit(Region home, Region target, long sinceMillis) {
        long atTarget = keys.stream()
                .filter(key -> isSettled(key, target) && key.run.startMillis() < sinceMillis)
                .count();
        // A key that the target has used too travels with the tenant.
        long atHome = keys.stream()
                .filter(key -> isSettled(key, home) && !hasUsed(target, key))
                .count();
        long smaller = Math.min(atTarget, atHome);
        return smaller > 0 && DemandShift.ODDS * smaller >= Math.max(atTarget, atHome);
    }

    /** A key that was used once, such as a token, says nothing about where its customer is now. */
    private static boolean isSettled(ItemPlacement key, Region region) {
        return key.run.known() && key.regions.region(key.run.region()).equals(region) && key.run.length() > 1;
    }

    private static boolean hasUsed(Region region, ItemPlacement key) {
        return key.regions.indexOf(region).stream().anyMatch(index -> key.virtual.visits(index) > 0);
    }

    /** Returns how many keys are forecast to be used mostly from a region during a time, or 0 unless these are four fifths of the keys in use. */
    long expectedAt(Region target, long fromMillis, long untilMillis) {
        List<ItemPlacement> inUse = keys.stream()
                .filter(key -> fromMillis - key.run.lastMillis() < IN_USE_MILLIS || key.run.length() > 1)
                .toList();
        long expected = inUse.stream()
                .filter(key -> isExpected(key, target, fromMillis, untilMillis))
                .count();
        return expected >= DemandShift.ODDS * (inUse.size() - expected) ? expected : 0;
    }

    private static boolean isExpected(ItemPlacement key, Region target, long fromMillis, long untilMillis) {
        double others = key.demand().regions().stream()
                .filter(region -> !region.equals(target))
                .mapToDouble(region -> key.demand().between(region, fromMillis, untilMillis))
                .sum();
        return key.demand().between(target, fromMillis, untilMillis) > DemandShift.ODDS * others;
    }
}
