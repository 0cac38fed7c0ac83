package io.foreshard.operations.status;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Region;
import io.foreshard.operations.Words;
import io.foreshard.operations.status.Status.Kind;
import io.foreshard.operations.status.Status.Part;
import io.foreshard.schemas.AccessLogReport;
import io.foreshard.schemas.CustomerReport;
import io.foreshard.schemas.RegionLog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Judges the access log of each region by the analyzer's figures. Everything is shown, but a region without traffic, a quiet night and a log that is an hour late
 * are normal, and cause no warning. The alerts in {@code alerts.yml} have the same thresholds for silence and rejections. Immutable.
 *
 * @param now the analyzer's clock, which has measured the figures
 * @param maxDelay of accesses that can still move data
 */
record LogHealth(AccessLogReport report, Instant now, Duration maxDelay) {

    /** The name of the one row that stands for all logs while nothing is known. */
    static final String ALL = "access logs";

    /** A region may be silent for this long while others continue, and for twice its delay, since its shipper may send batches. */
    private static final Duration TOLERATED_SILENCE = Duration.ofMinutes(15);

    /** Traffic fades out in the evening. If it ends after an hour with so many accesses, the shipper has more likely stopped. */
    private static final long MIN_ACCESSES_BEFORE_STOP = 1_000;

    /** Accesses that are on average this much older than the newest are history, and no batch of a regular shipper. */
    private static final Duration MIN_BACKFILL_DEPTH = Duration.ofDays(1);

    private static final double MAX_REJECTED_SHARE = 0.05;

    /** Fewer rejections are left to the row of the dead letters. */
    private static final long MIN_REJECTED = 100;

    private static final int PERCENT = 100;

    /** @param answer of the analyzer, absent if it has given none */
    static List<Part> judge(ForeshardConfiguration configuration, @Nullable CustomerReport answer) {
        if (answer == null || answer.getLogs() == null) {
            return List.of(StatusSurvey.unknown(Kind.ACCESS_LOG, ALL, "the analyzer did not answer"));
        }
        // In a compressed replay, the bound passes in seconds of the clock.
        Duration bound = configuration
                .timeScale()
                .toClockDuration(configuration.analyzer().catchUpBound());
        LogHealth health = new LogHealth(
                answer.getLogs(),
                Instant.ofEpochMilli(answer.getTimestamp()),
                Collections.max(List.of(bound, TOLERATED_SILENCE)));
        return Stream.concat(
                        health.missing(configuration.regions()),
                        health.report.getRegions().stream().map(health::row))
                .toList();
    }

    private Stream<Part> missing(List<Region> configured) {
        return configured.stream()
                .map(Region::name)
                .filter(region -> report.getRegions().stream().noneMatch(log -> region.equals(log.getRegion())))
                .map(region -> uncounted(nameOf(region), "the analyzer was started without this region"));
    }

    /** The analyzer has answered, and needs a restart before it counts this log. */
    private static Part uncounted(String name, String why) {
        return new Part(Kind.ACCESS_LOG, name, Health.WARNING, "not known: " + why);
    }

    private static String nameOf(@Nullable String region) {
        return region == null ? "log without region" : "log of " + region;
    }

    private Part row(RegionLog log) {
        Status.AccessLog figures = figures(log);
        List<String> warnings = new ArrayList<>();
        stop(log).ifPresent(warnings::add);
        if (log.getAccepted() > 0 && delayOf(log).compareTo(maxDelay) > 0 && !isBackfill(log)) {
            warnings.add("accesses older than analyzer.catchUpBound move nothing");
        }
        if (rejected(log) >= MIN_REJECTED && figures.rejectedShare() > MAX_REJECTED_SHARE) {
            warnings.add("see: foreshard tail dead-letters --since 1h");
        }
        List<String> text = new ArrayList<>();
        if (log.getRegion() != null) {
            text.add(latest(figures, isBackfill(log)));
        }
        text.add(counts(log, figures));
        if (log.getExcluded() > 0) {
            text.add(Words.count(log.getExcluded(), "further record") + " excluded by HTTP status or accessLogs.only");
        }
        text.addAll(warnings);
        Health health = warnings.isEmpty() ? Health.OK : Health.WARNING;
        return new Part(Kind.ACCESS_LOG, nameOf(log.getRegion()), health, String.join("; ", text), null, figures);
    }

    /** Returns whether a high mean age comes from old accesses that were added. In a log that is late, the newest access is about as old as the others. */
    private boolean isBackfill(RegionLog log) {
        Long access = log.getLatestAccess();
        Long arrival = log.getLatestArrival();
        if (access == null || arrival == null || delayOf(log).compareTo(maxDelay) <= 0) {
            return false;
        }
        Duration ofNewest = Duration.ofMillis(arrival - access);
        return ofNewest.compareTo(maxDelay) <= 0
                || (ofNewest.compareTo(MIN_BACKFILL_DEPTH) < 0
                        && delayOf(log).minus(ofNewest).compareTo(MIN_BACKFILL_DEPTH) > 0);
    }

    private Status.AccessLog figures(RegionLog log) {
        Map<String, Long> reasons = new LinkedHashMap<>();
        log.getRejected().entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue(Comparator.reverseOrder())
                        .thenComparing(Map.Entry.comparingByKey()))
                .forEach(reason -> reasons.put(reason.getKey(), reason.getValue()));
        return new Status.AccessLog(
                log.getRegion(),
                timeOrNull(log.getLatestAccess()),
                timeOrNull(log.getLatestArrival()),
                log.getDelayMillis(),
                log.getAccepted(),
                reasons,
                (double) rejected(log) / (double) Math.max(1, records(log)),
                log.getExcluded());
    }

    /** Returns the number of records that the share of rejected ones refers to. */
    private long records(RegionLog log) {
        return (log.getRegion() == null ? report.getRegions().stream() : Stream.of(log))
                .mapToLong(one -> one.getAccepted() + rejected(one))
                .sum();
    }

    /** Silence is measured up to the latest arrival from any region, so nothing counts while the whole system is idle. */
    private Optional<String> stop(RegionLog log) {
        Long arrival = log.getLatestArrival();
        if (arrival == null || log.getAcceptedInLastActiveHour() < MIN_ACCESSES_BEFORE_STOP) {
            return Optional.empty();
        }
        long newest = report.getRegions().stream()
                .mapToLong(other -> Objects.requireNonNullElse(other.getLatestArrival(), arrival))
                .max()
                .orElse(arrival);
        if (newest - arrival
                <= TOLERATED_SILENCE.plus(delayOf(log).multipliedBy(2)).toMillis()) {
            return Optional.empty();
        }
        return Optional.of("it stopped after " + Words.count(log.getAcceptedInLastActiveHour(), "access")
                + " in an hour while other regions continued, so check its shipper");
    }

    private String latest(Status.AccessLog log, boolean isBackfill) {
        Instant access = log.latestAccess();
        Long delay = log.delayMillis();
        return access == null || delay == null
                ? "no access since the analyzer began to count, " + ago(Instant.ofEpochMilli(report.getSince()))
                : "latest access " + ago(access) + (isBackfill ? ", a backfill with a mean age of " : ", delay ")
                        + Words.duration(Duration.ofMillis(delay));
    }

    private String ago(Instant time) {
        return Words.duration(Duration.between(time, now)) + " ago";
    }

    private String counts(RegionLog log, Status.AccessLog figures) {
        String records = Words.count(records(log), "record") + " in the last hour";
        if (figures.rejected().isEmpty()) {
            return log.getRegion() == null
                    ? "none in the last hour"
                    : records + (log.getAccepted() > 0 ? ", none rejected" : "");
        }
        return Words.decimal(PERCENT * figures.rejectedShare()) + " % of " + records + " rejected: "
                + figures.rejected().entrySet().stream()
                        .map(reason -> Words.number(reason.getValue()) + " " + reason.getKey())
                        .collect(Collectors.joining(", "));
    }

    private static long rejected(RegionLog log) {
        return log.getRejected().values().stream().mapToLong(Long::longValue).sum();
    }

    private static Duration delayOf(RegionLog log) {
        return Duration.ofMillis(Objects.requireNonNullElse(log.getDelayMillis(), 0L));
    }

    private static @Nullable Instant timeOrNull(@Nullable Long millis) {
        return millis == null ? null : Instant.ofEpochMilli(millis);
    }
}
