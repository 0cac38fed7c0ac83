package io.foreshard.whatif.files;

import static io.foreshard.whatif.files.Guess.inOrder;
import static io.foreshard.whatif.files.Guess.part;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.LogField;
import io.foreshard.logs.AccessMapping;
import io.foreshard.logs.AddressDatabase;
import io.foreshard.logs.LineFormat;
import io.foreshard.logs.LogText;
import io.foreshard.logs.LogTime;
import io.foreshard.logs.RegionNames;
import io.foreshard.schemas.codec.Decoded;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Completes a mapping from the first records of a log, by the names and the values of its fields. What is not obvious becomes a question or a warning. For one use by one thread. */
final class MappingGuess {

    private static final List<String> ENVELOPES =
            List.of("message", "log", "body", "event.original", "textPayload", "line");

    private static final List<String> ITEMS = List.of("data_item", "item_id", "item");
    private static final List<String> STATUSES = List.of(
            "status", "elb_status_code", "edge_response_status", "downstream_status", "status_code", "response_code");
    private static final Set<String> OF_OTHER_SERVERS = Set.of("upstream", "origin", "cache", "target");
    private static final List<String> OPERATIONS = List.of("operation", "method", "write");

    private static final Map<String, String> EXAMPLES = Map.of(
            "customer", "--customer FIELD, or --customer 'FIELD ~ ^([^.]+)' for a part of one",
            "time", "--time FIELD",
            "region",
                    "--region FIELD, with --alias eu-west=198.51.100.0/24 if it holds addresses;"
                            + " or REGION=FILE if all accesses of the file come from one region");

    private final ReadOptions options;
    private final boolean needsRegion;
    private final boolean takesFallbacks;
    private final AddressDatabase addresses;
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private AccessLogConfiguration mapping;
    private LogSample sample;

    /**
     * @param mapping the user's, with the format that the file turned out to have
     * @param records at least one
     * @param files those that the records come from; one that the user has not named need not be a log, so any doubt about it is a question
     */
    MappingGuess(
            ReadOptions options,
            AccessLogConfiguration mapping,
            List<Map<String, String>> records,
            List<LogFile> files,
            AddressDatabase addresses) {
        this.addresses = addresses;
        this.options = options;
        this.mapping = mapping;
        this.sample = new LogSample(records);
        this.needsRegion = files.get(0).region() == null;
        this.takesFallbacks = files.stream().anyMatch(LogFile::isNamed);
    }

    /** @throws IllegalArgumentException listing the log's fields, if one that is needed cannot be guessed, or one that was named is not there */
    AccessLogConfiguration complete() {
        LogSample outer = sample;
        openEnvelopes();
        LogField given = mapping.customerOrNull();
        boolean fits = given != null && sample.names().contains(given.name());
        if (given != null && !fits) {
            if (options.fields().isEmpty() && sample.records().stream().allMatch(AccessMapping::isOwn)) {
                return mapping; // a copy of access-logs, in which the lines of the mapped log may come later
            }
            forgetFields(); // foreshard.yaml describes another log than this file
        }
        options.fields().forEach(this::take);
        guessFields(outer, fits);
        if (!problems.isEmpty()) {
            problems.addAll(warnings);
            if (List.of("csv", "tsv").contains(mapping.format())
                    && mapping.columns().isEmpty()) {
                problems.add("The file was read as a table without a header. " + SkippedRows.FORMAT_HINT);
            }
            throw new IllegalArgumentException(
                    "the fields are " + LogText.listed(sample.names()) + "\n" + String.join("\n", problems));
        }
        return mapping;
    }

    /** Returns the questions in spite of which {@link #complete} has taken a field, one line each. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    private void openEnvelopes() {
        LineFormat format = LineFormat.of(mapping);
        Predicate<String> isRecord =
                line -> format.records(line.strip()).stream().anyMatch(Decoded.Value.class::isInstance);
        boolean plain = sample.named(CustomerGuess.OWN_CUSTOMERS).findAny().isPresent()
                || !mapping.format().equals("auto");
        if (mapping.envelopeOrNull() == null && mapping.customerOrNull() == null && !plain) {
            sample.named(ENVELOPES)
                    .filter(field -> sample.mostly(field, isRecord))
                    .findFirst()
                    .ifPresent(field -> mapping = mapping.with("envelope", field.name()));
        }
        List<Map<String, String>> inner = new ArrayList<>();
        for (Map<String, String> record : sample.records()) {
            AccessMapping.unwrap(record, mapping.envelopeOrNull(), format)
                    .ifPresent(fields -> fields.ifDecodedOrElse(inner::add, rejected -> {}));
        }
        sample = inner.isEmpty() ? sample : new LogSample(inner);
    }

    private void forgetFields() {
        for (String option : List.of("only", "customer", "item", "time", "region", "operation", "duration")) {
            mapping = mapping.with(option, null);
        }
        mapping = mapping.with("timeFormat", AccessLogConfiguration.NONE.timeFormat());
    }

    /** Takes a field from the command line, under the name that it has in the log. */
    private void take(String option, LogField field) {
        Optional<String> name = sample.names().contains(field.name())
                ? Optional.of(field.name())
                : sample.named(List.of(field.name())).map(LogField::name).findFirst();
        if (name.isEmpty()) {
            problems.add("--" + option + " names " + LogText.quoted(field.name()) + ", which is none of them.");
        }
        mapping = mapping.with(option, new LogField(name.orElse(field.name()), field.pattern()));
    }

    /** @param configured whether foreshard.yaml maps this log; then an option that it leaves out means what it means to the analyzer */
    private void guessFields(LogSample outer, boolean configured) {
        require("customer", mapping.customerOrNull(), () -> new CustomerGuess(sample).guess());
        require(
                "time",
                mapping.timeOrNull(),
                () -> new TimeGuess(sample, new LogTime(mapping.timeFormat(), mapping.timeZone())).guess(outer));
        if (needsRegion) {
            require("region", mapping.regionOrNull(), () -> regionGuess().guess());
            if (mapping.regionOrNull() == null) {
                regionGuess().addressField().ifPresent(this::explainAddresses);
            }
        }
        if (options.countsRefused() && !options.fields().containsKey("only")) {
            mapping = mapping.with("only", null);
        } else if (mapping.onlyOrNull() == null && !configured) {
            guessStatus();
        }
        if (!configured && mapping.itemOrNull() == null) {
            mapping = mapping.with("item", sample.named(ITEMS).findFirst().orElse(null));
        }
        if (!configured && mapping.operationOrNull() == null) {
            Predicate<String> isVerb = verb -> AccessMapping.operation(verb).isPresent();
            inOrder(
                            // A table may fill this column for its rare writes only.
                            sample.named(List.of("operation"))
                                    .filter(field ->
                                            sample.values(field).stream().allMatch(isVerb)),
                            sample.endingIn(OPERATIONS).filter(field -> sample.mostly(field, isVerb)))
                    .findFirst()
                    .ifPresent(field -> mapping = mapping.with("operation", field));
        }
        LogField time = mapping.timeOrNull();
        if (time != null && mapping.timeFormat().equals("auto") && TimeGuess.beginsAtZero(sample.values(time))) {
            mapping = mapping.with("timeFormat", "milliseconds");
        }
    }

    private void explainAddresses(LogField field) {
        problems.add(
                mapping.addressDatabaseOrNull() == null
                        ? field + " holds addresses. To turn them into regions, give --addresses FILE: "
                                + AddressDatabase.SOURCES + "."
                        : field + " holds addresses" + examples(field)
                                + ". If the database has no country for most, they may be those of a proxy.");
    }

    /** A request that was refused has not used the customer's data, and a scanner must not move it. */
    private void guessStatus() {
        LogField customer = mapping.customerOrNull();
        if (customer == null) {
            return;
        }
        long accesses = sample.pairs(customer, customer).size();
        Predicate<LogField> holdsStatuses = field -> sample.pairs(customer, field).stream()
                                .filter(pair -> pair.getValue().matches("[1-5][0-9][0-9]"))
                                .count()
                        * 10
                > accesses * 9;
        inOrder(sample.named(STATUSES), sample.endingIn(STATUSES))
                .filter(field -> !LogSample.hasWord(field, OF_OTHER_SERVERS))
                .filter(holdsStatuses)
                .findFirst()
                .ifPresent(field -> mapping = mapping.with("only", part(field, "^[123]")));
    }

    private void require(String option, @Nullable LogField given, Supplier<Guess> guessing) {
        Guess guess = given == null ? guessing.get() : Guess.of(given);
        LogField fallback = guess.fallback();
        String question = "Which one holds the " + option + "? ";
        if (guess.isAnswer()) {
            mapping = mapping.with(option, guess.fields().get(0));
        } else if (fallback != null && takesFallbacks) {
            mapping = mapping.with(option, fallback);
            warnings.add(question + (guess.doubt().isEmpty() ? "Several may." : guess.doubt()) + " What-if takes "
                    + fallback + ". To settle it, give " + String.join(" or ", flags(option, guess)) + ".");
        } else if (guess.fields().isEmpty()) {
            problems.add(question + "Give " + EXAMPLES.get(option) + ".");
        } else {
            problems.add(question
                    + (guess.doubt().isEmpty()
                            ? "Several may. Give one of these:"
                            : guess.doubt() + " To take it as it is, give:"));
            flags(option, guess).forEach(flag -> problems.add("  " + flag));
        }
    }

    private List<String> flags(String option, Guess guess) {
        return guess.fields().stream()
                .map(field -> "--" + option + " " + forShell(field.toString()) + examples(field))
                .toList();
    }

    private static String forShell(String word) {
        return word.matches("[\\w.@-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    private String examples(LogField field) {
        return sample.distinct(field).stream()
                .limit(3)
                .map(LogText::quoted)
                .collect(Collectors.joining(", ", " (such as ", ")"));
    }

    RegionNames regionNames() {
        return regionGuess().names(mapping.regionOrNull());
    }

    private RegionGuess regionGuess() {
        return new RegionGuess(sample, options.regions(), mapping.aliases(), addresses);
    }
}
