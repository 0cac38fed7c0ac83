package io.foreshard.core.placement;

import io.foreshard.core.Region;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Says what the keys of a customer show together, including those that are not in use at present. Times are event time. Pure functions. */
record KeyCensus(List<ItemPlacement> keys) {

    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final long IN_USE_MILLIS = 8 * DAY_MILLIS;
    private static final double MIN_SHARED_SHARE = 0.125;

    /** Fewer keys than this may be those of a job, and show no office. */
    static final int FEW_KEYS = DemandShift.MIN_KEYS / 2;

    /**
     * Returns whether each of two regions has a fair share of keys of its own, as a tenant with two offices does. While one office sleeps, the other one looks
     * like all of the demand. A small branch counts too, for as long as it does not ask for the keys that the home works with.
     *
     * @param sinceMillis when the present demand from the target began
     */
    boolean isSplit(Region home, Region target, long sinceMillis) {
        long atTarget = lastUsedBy(target, sinceMillis).size();
        long atHome = ownKeys(home, target);
        long smaller = Math.min(atTarget, atHome);
        boolean areComparable = smaller > 0 && DemandShift.ODDS * smaller >= Math.max(atTarget, atHome);
        boolean isBranch = atTarget >= DemandShift.MIN_KEYS
                && atHome > atTarget
                && awaited(target, sinceMillis)
                                .filter(key -> accesses(key, home) > 1)
                                .count()
                        < FEW_KEYS;
        return areComparable || isBranch || wakesOtherKeys(home, target, sinceMillis);
    }

    /** Returns whether the customer's new home works with keys of its own, and hardly with those of the region that it came from. */
    boolean isOtherOffice(Region home, Region former) {
        long own = ownKeys(home, former);
        long travelled = keys.stream()
                .filter(key -> comesFrom(key, home) && accesses(key, former) > 1)
                .count();
        return own >= FEW_KEYS && own >= DemandShift.ODDS * travelled;
    }

    /** A key that the other region uses about as often travels with the tenant. */
    private long ownKeys(Region region, Region other) {
        return keys.stream()
                .filter(key ->
                        isSettled(key, region) && accesses(key, region) > DemandShift.ODDS * accesses(key, other))
                .count();
    }

    private Stream<ItemPlacement> awaited(Region target, long sinceMillis) {
        return keys.stream().filter(key -> comesFrom(key, target) && key.run.startMillis() >= sinceMillis);
    }

    /**
     * Returns whether the target waits only for stored keys that the home has hardly used, as a second office does on its first day. A tenant that travels
     * asks for the keys that it has worked with. New keys say nothing, since both create them.
     */
    private boolean wakesOtherKeys(Region home, Region target, long sinceMillis) {
        LongSummaryStatistics awaited = awaited(target, sinceMillis)
                .mapToLong(key -> accesses(key, home))
                .filter(byHome -> byHome > 0)
                .summaryStatistics();
        long busier = keys.stream()
                .filter(key -> isSettled(key, home) && accesses(key, home) >= DemandShift.ODDS * awaited.getMax())
                .count();
        return awaited.getCount() >= FEW_KEYS
                && busier >= DemandShift.MIN_KEYS
                && DemandShift.ODDS * busier >= keys.size() - busier;
    }

    /** Returns the keys that a region has worked with before a time, and no other region since. */
    List<ItemPlacement> lastUsedBy(Region region, long beforeMillis) {
        return keys.stream()
                .filter(key -> isSettled(key, region) && key.run.startMillis() < beforeMillis)
                .toList();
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
        return comesFrom(key, region) && key.run.length() > 1;
    }

    private static boolean comesFrom(ItemPlacement key, Region region) {
        return key.run.known() && key.regions.region(key.run.region()).equals(region);
    }

    /** The count fades over a year, and is rounded so that a few days make no difference. */
    private static long accesses(ItemPlacement key, Region region) {
        return Math.round(key.regions.indexOf(region).stream()
                .mapToDouble(key.virtual::visits)
                .sum());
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
