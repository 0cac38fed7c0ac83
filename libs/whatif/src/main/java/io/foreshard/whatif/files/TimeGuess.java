package io.foreshard.whatif.files;

import static io.foreshard.whatif.files.Guess.fullest;
import static io.foreshard.whatif.files.Guess.inOrder;

import io.foreshard.configuration.LogField;
import io.foreshard.logs.LogTime;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Finds the field that holds the time of the access, among those of its upload, its processing and other events. For one thread. */
record TimeGuess(LogSample sample, LogTime clock) {

    private static final List<String> TIMES =
            List.of("timestamp_ms", "timestamp", "time", "ts", "datetime", "date", "date_utc", "created_at");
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
            return sample.named(TIMES).findFirst().map(Guess::of).orElse(Guess.NONE);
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
    static boolean beginsAtZero(List<String> times) {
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
