package io.foreshard.whatif.files;

import static io.foreshard.whatif.files.Guess.fullest;
import static io.foreshard.whatif.files.Guess.inOrder;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.LogField;
import io.foreshard.logs.LogTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the field that holds the time of the access, among those of its upload, its processing and other events. For one thread. */
record TimeGuess(LogSample sample, LogTime clock) {

    private static final List<String> ACCESS_TIMES = List.of("timestamp_ms", "timestamp", "time", "ts", "datetime");
    private static final List<String> TIMES = Stream.concat(
                    ACCESS_TIMES.stream(), Stream.of("date", "date_utc", "created_at"))
            .toList();
    private static final List<String> EVENT_TIMES =
            List.of("event_time", "event_timestamp", "derived_tstamp", "occurred_at");
    private static final Set<String> OF_OTHER_EVENTS = Set.of(
            "upload",
            "uploaded",
            "ingest",
            "ingested",
            "ingestion",
            "etl",
            "load",
            "processed",
            "processing",
            "observed",
            "inserted",
            "updated",
            "modified",
            "expires",
            "expiry",
            "expiration",
            "first",
            "last",
            "previous",
            "user",
            "account",
            "session",
            "signup",
            "birth",
            "headers");
    private static final List<String> ZONES = List.of("timezone", "tz", "utc_offset", "tz_offset");
    private static final Pattern UTC = Pattern.compile("(?i)(Etc/)?(UTC|GMT)|Z|[+-]?0[0:]*");
    private static final String DAY = "20[0-9]{2}(0[1-9]|1[0-2])(0[1-9]|[12][0-9]|3[01])";
    private static final String HOUR = DAY + "([01][0-9]|2[0-3])";
    private static final Map<String, String> DATE_FORMATS = Map.of(
            "yyyy-MM-dd",
            "[0-9]{4}-[0-9]{2}-[0-9]{2}",
            "yyyyMMdd",
            DAY,
            "yyyyMMddHH",
            HOUR,
            "yyyyMMddHHmm",
            HOUR + "[0-5][0-9]",
            "yyyyMMddHHmmssSSS",
            HOUR + "([0-5][0-9]){2}[0-9]{3}");

    private static final long MAX_DIFFERENCE_MILLIS = 60_000;
    private static final int SPREADSHEET_DAY_2000 = 36_526;

    /** The time inside an envelope comes first, because the envelope's own is when the shipper read the line. */
    Guess guess(LogSample outer) {
        Predicate<LogField> isInner = field -> !outer.values(field).equals(sample.values(field));
        Optional<LogField> obvious = fullest(
                        inOrder(
                                sample.endingIn(TIMES)
                                        .filter(isInner)
                                        .filter(this::holdsTimes)
                                        .filter(TimeGuess::isOfAccess),
                                sample.named(EVENT_TIMES).filter(this::holdsTimes),
                                sample.named(TIMES.subList(0, 2)).filter(sample::isUsed),
                                sample.named(TIMES).filter(this::holdsTimes)),
                        field -> sample.values(field).size())
                .findFirst();
        return obvious.map(Guess::of).orElseGet(this::byValues);
    }

    private Guess byValues() {
        List<LogField> times = inOrder(
                        sample.endingIn(TIMES),
                        sample.endingIn(List.of("start")),
                        sample.fields().filter(field -> sample.mostly(field, text -> text.contains(":"))))
                .filter(this::holdsTimes)
                .toList();
        if (times.isEmpty()) {
            return sample.named(TIMES)
                    .findFirst()
                    .map(Guess::of)
                    .orElseGet(() -> Guess.among(candidates().filter(TimeGuess::isOfAccess), this::differ));
        }
        Guess guess = Guess.among(
                fullest(
                        times.stream().filter(TimeGuess::isOfAccess),
                        field -> sample.values(field).size()),
                this::differ);
        Guess orAnother = guess.fields().isEmpty()
                ? new Guess(
                        Guess.among(times.stream(), this::differ).fields(),
                        "By its name, no field has the time of the access itself.")
                : guess;
        return orAnother.orFirstOf(times::stream, (field, rival) -> !isOfAccess(field) && isOfAccess(rival));
    }

    /**
     * Compares a guess with the log's other times. One that never changes within a customer describes the customer, as the time of a sign-up does, so one that
     * changes takes its place. A doubt is never a question here, since that would stop logs that can be replayed.
     */
    Guess compare(Guess guess, LogField customer, Consumer<String> onDoubt) {
        if (guess.fields().isEmpty()) {
            return guess;
        }
        LogField first = guess.fields().get(0);
        if (isNamedAsAccessTime(first)) {
            return guess;
        }
        List<LogField> rivals = Guess.among(
                        candidates().filter(field -> differ(first, field) && !isFixedPerCustomer(field, customer)),
                        this::differ)
                .fields();
        if (rivals.isEmpty()) {
            return guess;
        }
        String flags = Stream.concat(rivals.stream(), Stream.of(first))
                .map(field -> "--time " + MappingGuess.forShell(field.toString()))
                .collect(Collectors.joining(" or ", " To settle it, give ", "."));
        if (isFixedPerCustomer(first, customer) && (isOfAccess(rivals.get(0)) || !isBrief(first))) {
            onDoubt.accept("The time in " + first + " does not change within a customer, so " + rivals.get(0)
                    + " is taken for the time of the access." + flags);
            return Guess.of(rivals.get(0));
        }
        if (guess.isAnswer() && isOfAccess(rivals.get(0))) {
            onDoubt.accept(
                    "The time is taken from " + first + ", but " + rivals.get(0) + " holds other times." + flags);
        }
        return guess;
    }

    /** Returns a warning if the times name no zone, and the log has a field for one that the configured zone cannot stand for. */
    Optional<String> ignoredZone(LogField time, AccessLogConfiguration mapping) {
        LogTime elsewhere = new LogTime(mapping.timeFormat(), ZoneOffset.MAX);
        if (sample.mostly(time, text -> clock.parse(text).equals(elsewhere.parse(text)))) {
            return Optional.empty();
        }
        boolean isUtc = mapping.timeZone().normalized().equals(ZoneOffset.UTC);
        return sample.named(ZONES)
                .filter(zone -> isUtc
                        ? !sample.distinct(zone).stream().allMatch(UTC.asMatchPredicate())
                        : sample.distinct(zone).size() > 1)
                .findFirst()
                .map(
                        zone -> "The times in " + time + " name no zone, so all are taken for "
                                + (isUtc ? "UTC" : mapping.timeZone()) + ", and the field " + zone
                                + " is not read. If they are local times, give their zone with --time-zone, or write each with its offset.");
    }

    /** Such a name outweighs the sample, which in a busy log may cover a single second. */
    private boolean isNamedAsAccessTime(LogField field) {
        return inOrder(sample.named(EVENT_TIMES), sample.named(ACCESS_TIMES)).anyMatch(field::equals);
    }

    private boolean isBrief(LogField field) {
        LongSummaryStatistics times = sample.values(field).stream()
                .flatMapToLong(text -> clock.parse(text).stream())
                .summaryStatistics();
        return times.getMax() - times.getMin() <= MAX_DIFFERENCE_MILLIS;
    }

    /** Returns all fields with times, the likely ones first. A number may be an id, so it also needs the name of a time. */
    private Stream<LogField> candidates() {
        return fullest(
                sample.fields()
                        .filter(field -> isNamedAsTime(field) || sample.mostly(field, text -> text.contains(":")))
                        .filter(field ->
                                sample.mostly(field, text -> clock.parse(text).orElse(0) >= LogTime.MIN_SECONDS * 1000))
                        .sorted(Comparator.comparing(field -> !isOfAccess(field))),
                field -> sample.values(field).size());
    }

    private boolean isFixedPerCustomer(LogField field, LogField customer) {
        Variation variation = new Variation();
        sample.pairs(customer, field).forEach(pair -> variation.add(pair.getKey(), pair.getValue()));
        return variation.isRare();
    }

    /** Returns the {@code timeFormat} for values that the automatic one would refuse or misread, such as 2026030208, which is also a second of 2034. */
    static Optional<String> formatOf(List<String> times) {
        return DATE_FORMATS.entrySet().stream()
                .filter(format -> times.stream()
                                        .filter(Pattern.compile(format.getValue())
                                                .asMatchPredicate())
                                        .count()
                                * 10
                        > times.size() * 9L)
                .map(Map.Entry::getKey)
                .findFirst()
                .or(() -> beginsAtZero(times) ? Optional.of("milliseconds") : Optional.empty());
    }

    static boolean isNamedAsTime(LogField field) {
        return LogSample.hasWord(field, Set.of("timestamp", "time", "ts", "datetime", "date", "at", "start"));
    }

    private static boolean isOfAccess(LogField field) {
        return !LogSample.hasWord(field, OF_OTHER_EVENTS);
    }

    private boolean holdsTimes(LogField field) {
        return sample.mostly(field, text -> clock.parse(text).isPresent());
    }

    private boolean differ(LogField first, LogField second) {
        return sample.disagree(
                first,
                second,
                (one, other) ->
                        Math.abs(clock.parse(one).orElse(0) - clock.parse(other).orElse(0)) > MAX_DIFFERENCE_MILLIS);
    }

    /**
     * A generated trace may begin at 0, and then its milliseconds soon look like the seconds of our time. A few small numbers beside a cluster of large ones are
     * mistakes, however. The day numbers that spreadsheets write for dates are small too, but are no milliseconds.
     */
    private static boolean beginsAtZero(List<String> times) {
        double[] numbers = times.stream()
                .filter(time -> time.matches("[0-9]+(\\.[0-9]*)?"))
                .mapToDouble(Double::parseDouble)
                .distinct()
                .sorted()
                .toArray();
        int small = (int) Arrays.stream(numbers)
                .filter(number -> number < LogTime.MIN_SECONDS)
                .count();
        if (small == 0) {
            return false;
        }
        int large = numbers.length - small;
        boolean areMistakes =
                large > small && numbers[small] - numbers[small - 1] > numbers[small + large / 2] - numbers[small];
        boolean areDays = numbers[0] >= SPREADSHEET_DAY_2000 && numbers[numbers.length - 1] < 2 * SPREADSHEET_DAY_2000;
        return !areMistakes && !areDays;
    }
}
