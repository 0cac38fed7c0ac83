package io.foreshard.core.placement;

import io.foreshard.core.Region;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/** Says what the keys of a customer show together, including those that are not in use at present. Times are event time. Pure functions. */
record KeyCensus(List<ItemPlacement> keys) {

    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final long IN_USE_MILLIS = 8 * DAY_MILLIS;
    private static final double MIN_SHARED_SHARE = 0.125;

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

    /**
     * Returns whether regions have recently taken short turns at an eighth of the keys, as the visitors of a web site do. The next visitor then comes from
     * somewhere else. One journey there and back is no such sign, and neither are reads that copies answer.
     */
    boolean isShared(long nowMillis) {
        long shared = keys.stream()
                .filter(key ->
                        key.run.known() && key.virtual.isContended() && nowMillis - key.run.startMillis() < DAY_MILLIS)
                .filter(key -> finishedRuns(key) > 2 && !key.need.hasLastRead(key.regions.region(key.run.region())))
                .count();
        return shared >= MIN_SHARED_SHARE * keys.size();
    }

    private static long finishedRuns(ItemPlacement key) {
        return IntStream.range(0, key.regions.size())
                .mapToLong(region -> key.learned.moveInputs.finishedRuns(region).count())
                .sum();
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
