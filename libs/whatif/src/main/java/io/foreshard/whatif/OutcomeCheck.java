package io.foreshard.whatif;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.LogField;
import io.foreshard.logs.LogText;
import io.foreshard.runtime.VisibleText;
import io.foreshard.whatif.files.Variation;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks mappings by the accesses that they have produced. A wrong field seldom causes an error, but gives a log in which nobody travels, and so a confident "Not
 * worth it". Immutable.
 *
 * @param mappings by which the log was read, guessed or given
 */
record OutcomeCheck(AccessLog log, List<AccessLogConfiguration> mappings, Instant now) {

    private static final int MIN_YEAR = 1990;

    /** In a shorter log, it is no surprise that no customer returns or travels. */
    private static final int MIN_ACCESSES = 50;

    /** The seconds of our time, taken for milliseconds, lie later in 1970 than this. */
    private static final Duration MAX_TRACE_START = Duration.ofDays(10);

    /** Returns a sentence with the cause and the remedy for each doubt. */
    List<String> doubts() {
        return Stream.of(ofYears(), ofTimes(), ofRegions())
                .flatMap(Optional::stream)
                .map(VisibleText::of)
                .toList();
    }

    private Optional<String> ofYears() {
        long earliest = isTrace() ? 0 : startOfYear(MIN_YEAR);
        long latest = startOfYear(now.atZone(ZoneOffset.UTC).getYear() + 2);
        long count = log.accesses().stream()
                .filter(access -> access.timestampMillis() < earliest || access.timestampMillis() >= latest)
                .count();
        if (count == 0) {
            return Optional.empty();
        }
        Instant example = Instant.ofEpochMilli(log.startMillis() < earliest ? log.startMillis() : log.endMillis());
        return Optional.of("The time" + inFields(AccessLogConfiguration::timeOrNull) + " gives an implausible year in "
                + WhatIfVerdict.count(count, "row") + ", such as " + example
                + ". Give its unit or pattern with --time-format, or another field with --time.");
    }

    private static long startOfYear(int year) {
        return Instant.EPOCH.atZone(ZoneOffset.UTC).withYear(year).toInstant().toEpochMilli();
    }

    /** A generated trace counts from zero, and names its unit. */
    private boolean isTrace() {
        return log.startMillis() < MAX_TRACE_START.toMillis()
                && mappings.stream()
                        .allMatch(mapping -> LogField.named("timestamp_ms").equals(mapping.timeOrNull()));
    }

    private Optional<String> ofTimes() {
        Variation times = variationOf(Access::timestampMillis);
        String time = "The time" + inFields(AccessLogConfiguration::timeOrNull);
        if (!times.hasReturningCustomer() && log.accesses().size() >= MIN_ACCESSES) {
            return Optional.of("No customer" + inFields(AccessLogConfiguration::customerOrNull)
                    + " has a second access. If that is the id of a request, name another field with --customer.");
        }
        if (times.isRare()) {
            return Optional.of(
                    time + (times.isAbsent() ? " never" : " hardly ever")
                            + " changes within a customer, so it may be that of a sign-up or an export. Name the time of the access with --time.");
        }
        if (log.startMillis() < log.endMillis()
                && mappings.stream().anyMatch(mapping -> isAllAtMidnight(mapping.timeZone()))) {
            return Optional.of(
                    time
                            + " is only a date, so a day's accesses all count at midnight, and no move can follow them in time. Name a more exact field with --time.");
        }
        return Optional.empty();
    }

    private boolean isAllAtMidnight(ZoneId zone) {
        return log.accesses().stream()
                .allMatch(access -> LocalTime.ofInstant(Instant.ofEpochMilli(access.timestampMillis()), zone)
                        .equals(LocalTime.MIDNIGHT));
    }

    private Optional<String> ofRegions() {
        String fields = inFields(AccessLogConfiguration::regionOrNull);
        if (log.regions().size() == 1) {
            return Optional.of(
                    "All accesses come from one region, " + log.regions().first() + ". "
                            + (fields.isEmpty()
                                    ? "Name the logs of your other regions too."
                                    : "The value" + fields
                                            + " may be that of your server or of a proxy. Name the field that shows where the clients are with --region, or add the logs of your other regions."));
        }
        if (!fields.isEmpty()
                && log.accesses().size() >= MIN_ACCESSES
                && variationOf(Access::region).isAbsent()) {
            return Optional.of(
                    "The region" + fields
                            + " never changes within a customer. If it is that of the account, name the field that shows where each access came from with --region.");
        }
        return Optional.empty();
    }

    private Variation variationOf(Function<Access, Object> value) {
        Variation variation = new Variation();
        log.accesses().forEach(access -> variation.add(access.item().customerId(), value.apply(access)));
        return variation;
    }

    /** Returns words such as " in the field 'created_at'", or none if no mapping has the option. */
    private String inFields(Function<AccessLogConfiguration, @Nullable LogField> option) {
        String names = mappings.stream()
                .map(option)
                .filter(Objects::nonNull)
                .map(LogField::name)
                .distinct()
                .map(LogText::quoted)
                .collect(Collectors.joining(" and "));
        return names.isEmpty() ? "" : " in the field " + names;
    }
}
