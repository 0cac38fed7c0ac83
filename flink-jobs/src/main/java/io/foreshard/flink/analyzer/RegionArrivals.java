package io.foreshard.flink.analyzer;

import io.foreshard.flink.wire.LogCounts;
import io.foreshard.schemas.RegionLog;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What has arrived from one region, by the minute of the clock. It keeps the hour up to its latest record and the hour up to its latest accepted access, so a
 * region that has fallen silent is remembered as it was. Thread-safe, because a reporter reads the gauges from its own thread.
 */
final class RegionArrivals {

    private static final long MINUTE_MILLIS = Duration.ofMinutes(1).toMillis();
    private static final int MINUTES = 60;

    private final @Nullable String region;
    private final NavigableMap<Long, LogCounts> minutes = new TreeMap<>();

    RegionArrivals(@Nullable String region) {
        this.region = region;
    }

    synchronized void add(LogCounts counts) {
        long minute = minuteOf(counts.readAt());
        boolean begins = !minutes.containsKey(minute);
        minutes.merge(minute, counts, LogCounts::plus);
        if (begins) {
            forgetOldMinutes();
        }
    }

    /** An old minute stays if it holds the latest access, which old logs that arrive later must not replace. */
    private void forgetOldMinutes() {
        long last = minutes.lastKey();
        long active =
                lastActive().map(accepted -> minuteOf(accepted.latestArrival())).orElse(last);
        long ofLatestAccess = withLatestAccess()
                .map(accepted -> minuteOf(accepted.latestArrival()))
                .orElse(last);
        minutes.headMap(last - MINUTES)
                .keySet()
                .removeIf(minute -> minute != ofLatestAccess && (minute > active || minute < active - MINUTES));
    }

    synchronized List<LogCounts> minutes() {
        return List.copyOf(minutes.values());
    }

    synchronized RegionLog report(long nowMillis) {
        Collection<LogCounts> hour =
                minutes.tailMap(minuteOf(nowMillis) - MINUTES).values();
        Map<String, Long> rejected = new TreeMap<>();
        hour.forEach(counts -> counts.rejected().forEach((reason, count) -> rejected.merge(reason, count, Long::sum)));
        Long excluded = rejected.remove(LogCounts.EXCLUDED);
        RegionLog.Builder log = RegionLog.newBuilder()
                .setRegion(region)
                .setAccepted(count(hour))
                .setRejected(rejected)
                .setExcluded(excluded == null ? 0 : excluded)
                .setAcceptedInLastActiveHour(0);
        withLatestAccess().ifPresent(accepted -> log.setLatestAccess(accepted.latestAccess()));
        lastActive()
                .ifPresent(active -> log.setLatestArrival(active.latestArrival())
                        .setDelayMillis(Math.round(active.delays() / (double) active.count()))
                        .setAcceptedInLastActiveHour(count(minutes.tailMap(minuteOf(active.latestArrival()) - MINUTES)
                                .values())));
        return log.build();
    }

    /** Returns the accesses of the last minute that had any. */
    private Optional<LogCounts.Accepted> lastActive() {
        return accepted(minutes.descendingMap().values()).findFirst();
    }

    private Optional<LogCounts.Accepted> withLatestAccess() {
        return accepted(minutes.values()).max(Comparator.comparingLong(LogCounts.Accepted::latestAccess));
    }

    private static long count(Collection<LogCounts> counts) {
        return accepted(counts).mapToLong(LogCounts.Accepted::count).sum();
    }

    private static Stream<LogCounts.Accepted> accepted(Collection<LogCounts> counts) {
        return counts.stream().flatMap(one -> Stream.ofNullable(one.acceptedOrNull()));
    }

    private static long minuteOf(long millis) {
        return Math.floorDiv(millis, MINUTE_MILLIS);
    }
}
