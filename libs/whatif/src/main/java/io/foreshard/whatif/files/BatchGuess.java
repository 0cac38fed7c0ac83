package io.foreshard.whatif.files;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.LogField;
import io.foreshard.logs.LineFormat;
import io.foreshard.logs.LogRecords;
import io.foreshard.logs.LogText;
import io.foreshard.logs.LogTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the list that holds the accesses of a file, while no mapping says where their time is. It has to distinguish a page of accesses, which may have a time
 * and other lists too, from one access with a list of hops or retries. It only chooses the sample: the file is then read by the mapping that is guessed from
 * that, exactly as the analyzer would read it. For one use by one thread.
 */
final class BatchGuess {

    private static final int MAX_LISTS = 64;

    /** So many records of each list are judged. */
    private static final int JUDGED_RECORDS = 100;

    private static final String TOP = "";
    private static final List<String> TIMES = List.of("timestamp", "time", "ts", "datetime", "date");

    /** With these words, a time is that of a page or of its query. */
    private static final Set<String> OF_PAGES = Set.of("export", "exported", "generated", "fetched", "since", "until");

    /**
     * A list whose elements have a time.
     *
     * @param roles how many of customer and place are in it, or in the lists around it
     * @param isPartOfAccess whether the object around it is an access itself
     */
    private record Candidate(String name, int roles, boolean hasPlainTime, int records, boolean isPartOfAccess) {
        static final Comparator<Candidate> ORDER = Comparator.comparingInt(Candidate::roles)
                .thenComparing(Candidate::hasPlainTime)
                .thenComparingInt(Candidate::records);
    }

    private final OpenLog log;
    private final ReadOptions options;
    private final LogTime clock;
    private final Consumer<String> onDoubt;
    private final List<String> givenNames;
    private final List<String> lists = new ArrayList<>();

    BatchGuess(OpenLog log, ReadOptions options, Consumer<String> onDoubt) {
        this.log = log;
        this.options = options;
        this.onDoubt = onDoubt;
        this.clock =
                new LogTime(options.mapping().timeFormat(), options.mapping().timeZone());
        this.givenNames = Stream.concat(
                        options.mapping().fieldNames().stream(),
                        options.fields().values().stream().map(LogField::name))
                .toList();
    }

    /** Returns up to so many of the file's first records. */
    LogSample sample(int count) {
        List<String> anchors = new ArrayList<>(given("time", options.mapping().timeOrNull()));
        Optional.ofNullable(log.format().envelopeOrNull()).ifPresent(anchors::add);
        LogSample whole = read(List.of(), count);
        LogSample asGiven = anchors.isEmpty() ? whole : read(anchors, count);
        if (asGiven.named(anchors).findAny().isPresent()) {
            return asGiven.named(anchors)
                    .map(anchor -> levelOf(anchor.name()))
                    .filter(batch -> !batch.equals(TOP))
                    .findFirst()
                    .map(batch -> withoutRivals(batch, asGiven))
                    .orElse(asGiven);
        }

        return choose(candidates())
                .map(batch -> withoutRivals(batch, recordsOf(batch, count)))
                .orElseGet(() -> withoutTimesBelow(TOP, whole));
    }

    private List<String> given(String option, @Nullable LogField configured) {
        return Stream.ofNullable(options.fields().getOrDefault(option, configured))
                .map(LogField::name)
                .toList();
    }

    private LogSample recordsOf(String list, int count) {
        return read(List.of(list + '.'), count);
    }

    private LogSample read(List<String> anchors, int count) {
        return new LogSample(log.firstRecords(LogRecords.exploring(anchors, this::addList), count));
    }

    /** A text that the user has named as a field stays one value. */
    private void addList(String list) {
        if (lists.size() < MAX_LISTS
                && !lists.contains(list)
                && givenNames.stream().noneMatch(name -> encloses(name, list))) {
            lists.add(list);
        }
    }

    /** Reading a list may add those that only its later elements have. */
    private List<Candidate> candidates() {
        List<Candidate> candidates = new ArrayList<>();
        for (int i = 0; i < lists.size(); i++) {
            judge(lists.get(i)).ifPresent(candidates::add);
        }
        return candidates;
    }

    private Optional<Candidate> judge(String list) {
        LogSample all = recordsOf(list, JUDGED_RECORDS);
        LogSample inner = all.only(name -> levelOf(name).equals(list));
        if (times(inner).findAny().isEmpty()) {
            return Optional.empty();
        }
        LogSample listed = all.only(name -> !levelOf(name).equals(TOP) && encloses(levelOf(name), list));
        int roles = (customer(listed).isPresent() ? 1 : 0) + (hasPlace(listed) ? 1 : 0);
        int records = (int)
                inner.records().stream().filter(record -> !record.isEmpty()).count();
        return Optional.of(new Candidate(
                list, roles, inner.endingIn(TIMES).findAny().isPresent(), records, isPartOfAccess(list, all, inner)));
    }

    private boolean isPartOfAccess(String list, LogSample all, LogSample inner) {
        LogSample outer = all.only(name -> !LogRecords.isInside(name, list) && encloses(levelOf(name), list));
        LogField customer = customer(outer).orElse(null);
        boolean hasTime = times(outer)
                .anyMatch(time -> !LogSample.hasWord(time, OF_PAGES)
                        && (customer == null || encloses(levelOf(customer.name()), levelOf(time.name()))));
        if (!hasTime || (hasPlace(inner) && !hasPlace(outer))) {
            return false;
        }
        Optional<LogField> listed = customer(inner);
        if (customer == null) {
            return listed.isEmpty();
        }
        // A page may name the one account that has asked for it.
        return !hasPlace(inner)
                || outer.distinct(customer).size() > 1
                || listed.filter(field -> inner.distinct(field).size() > 1).isEmpty();
    }

    private Optional<String> choose(List<Candidate> candidates) {
        List<Candidate> batches =
                candidates.stream().filter(list -> !list.isPartOfAccess()).toList();
        Optional<Candidate> best = batches.stream()
                .filter(list -> batches.stream().noneMatch(deeper -> LogRecords.isInside(deeper.name(), list.name())))
                .max(Candidate.ORDER);
        String taken = best.map(Candidate::name).orElse(TOP);
        int minRoles = best.map(Candidate::roles).orElse(log.firstRows().size() > 1 ? 1 : 0);
        candidates.stream()
                .filter(list -> !encloses(list.name(), taken) && list.roles() >= minRoles && list.records() > 1)
                .filter(list -> best.isEmpty() || !list.isPartOfAccess())
                .findFirst()
                .ifPresent(rival -> onDoubt.accept(doubt(taken, rival.name())));
        return best.map(Candidate::name);
    }

    private static String doubt(String taken, String rival) {
        return "Each " + (taken.equals(TOP) ? "record" : "element of " + LogText.quoted(taken))
                + " counts as one access, but the list " + LogText.quoted(rival)
                + " has times too. To settle it, give --time with the time of the accesses.";
    }

    /** Hides what would mislead the guess of the fields: the wrapper's times, its namesakes of the records' fields, and its other lists. */
    private LogSample withoutRivals(String batch, LogSample all) {
        LogSample inner = all.only(name -> LogRecords.isInside(name, batch));
        boolean isComplete = customer(inner).isPresent() && hasPlace(inner);
        Set<String> rivals = times(all)
                .map(LogField::name)
                .filter(name -> !name.equalsIgnoreCase("date"))
                .collect(Collectors.toSet());
        Predicate<String> isRival = name -> rivals.contains(name)
                || inner.names().stream().anyMatch(own -> own.endsWith('.' + name))
                || (isComplete && !encloses(levelOf(name), batch));
        Set<String> named = all.named(givenNames).map(LogField::name).collect(Collectors.toSet());
        return withoutTimesBelow(batch, all)
                .only(name -> inner.names().contains(name) || named.contains(name) || !isRival.test(name));
    }

    /** If the time of a hop or a retry were mapped, each of them would count as an access. */
    private LogSample withoutTimesBelow(String level, LogSample all) {
        LogSample below = all.only(name -> !levelOf(name).equals(level) && encloses(level, levelOf(name)));
        Set<String> hidden = times(below).map(LogField::name).collect(Collectors.toSet());
        return all.only(name -> !hidden.contains(name) || givenNames.contains(name));
    }

    /** Returns the innermost list that a field is in. */
    private String levelOf(String name) {
        return lists.stream()
                .filter(list -> LogRecords.isInside(name, list))
                .max(Comparator.comparingInt(String::length))
                .orElse(TOP);
    }

    private static boolean encloses(String outer, String list) {
        return outer.equals(TOP) || outer.equals(list) || LogRecords.isInside(list, outer);
    }

    /** A long number may be an id, so it needs the name of a time. A time in an unknown format is recognized by its name alone. */
    private Stream<LogField> times(LogSample sample) {
        Predicate<String> isTime = text -> clock.parse(text).isPresent();
        return Guess.inOrder(
                sample.endingIn(TIMES).filter(field -> sample.mostly(field, text -> text.contains(":"))),
                sample.endingIn(List.of("timestamp", "timestamp_ms")).filter(sample::isUsed),
                sample.fields().filter(field -> TimeGuess.isNamedAsTime(field) && sample.mostly(field, isTime)),
                sample.fields().filter(field -> sample.mostly(field, text -> text.contains(":") && isTime.test(text))));
    }

    /** The line of a web server has a customer somewhere in it. */
    private Optional<LogField> customer(LogSample sample) {
        LineFormat lines = LineFormat.of(AccessLogConfiguration.NONE);
        return sample.endingIn(given("customer", options.mapping().customerOrNull()))
                .findFirst()
                .or(() -> new CustomerGuess(sample).guess().fields().stream().findFirst())
                .or(() -> sample.fields()
                        .filter(field -> sample.mostly(
                                field, text -> lines.fields(text.strip()).isPresent()))
                        .findFirst());
    }

    private boolean hasPlace(LogSample sample) {
        return RegionGuess.hasCandidate(sample)
                || sample.endingIn(given("region", options.mapping().regionOrNull()))
                        .findAny()
                        .isPresent();
    }
}
