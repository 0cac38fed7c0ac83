package io.foreshard.whatif.files;

import static io.foreshard.whatif.files.Guess.inOrder;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.LogField;
import io.foreshard.logs.AccessMapping;
import io.foreshard.logs.AddressDatabase;
import io.foreshard.logs.JsonFields;
import io.foreshard.logs.LineFormat;
import io.foreshard.logs.LogRecords;
import io.foreshard.logs.LogText;
import io.foreshard.logs.LogTime;
import io.foreshard.logs.RegionNames;
import io.foreshard.schemas.codec.Decoded;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Completes a mapping from the first records of a log, by the names and the values of its fields. What is not obvious becomes a question or a warning. For one use by one thread. */
final class MappingGuess {

    private static final List<String> ENVELOPES =
            List.of("message", "log", "body", "event.original", "textPayload", "line");

    private static final List<String> ITEMS = List.of("data_item", "item_id", "item");
    private static final List<String> OPERATIONS = List.of("operation", "method", "write");

    private static final Map<String, String> EXAMPLES = Map.of(
            "customer", "--customer FIELD, or --customer 'FIELD ~ ^([^.]+)' for a part of one",
            "time", "--time FIELD, with --time-format if its dates are ambiguous, as 01/02/2026 is",
            "region",
                    "--region FIELD, with --alias eu-west=198.51.100.0/24 if it holds addresses;"
                            + " or REGION=FILE if all accesses of the file come from one region");

    private final ReadOptions options;
    private final boolean needsRegion;
    private final boolean takesFallbacks;
    private final AddressDatabase addresses;
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Set<String> listsInEnvelope = new HashSet<>();
    private AccessLogConfiguration mapping;
    private final LogSample unopened;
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
        this.unopened = new LogSample(records);
        this.sample = unopened;
        this.needsRegion = files.get(0).region() == null;
        this.takesFallbacks = files.stream().anyMatch(LogFile::isNamed);
    }

    /** @throws IllegalArgumentException listing the log's fields, if one that is needed cannot be guessed, or one that was named is not there */
    AccessLogConfiguration complete() {
        LogSample outer = sample.withoutJsonTexts();
        openEnvelopes();
        LogField given = mapping.customerOrNull();
        boolean fits = given != null && sample.names().contains(given.name());
        if (given != null && !fits) {
            if (options.fields().isEmpty()
                    && options.only().isEmpty()
                    && sample.records().stream().allMatch(AccessMapping::isOwn)) {
                return mapping; // a copy of access-logs, in which the lines of the mapped log may come later
            }
            forgetFields(); // foreshard.yaml describes another log than this file
        }
        options.fields().forEach((option, field) -> mapping = mapping.with(option, inLog(option, field)));
        if (!options.only().isEmpty()) {
            mapping = mapping.with(
                    "only",
                    options.only().stream().map(field -> inLog("only", field)).toList());
        }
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
        LineFormat format = LineFormat.insideEnvelope(mapping);
        // A message with JSON behind some words is usually the application's own text, and no envelope.
        Predicate<String> isRecord = line -> !format.isPrefixed(line.strip())
                && LogRecords.plain().ofRow(format, line.strip()).stream().anyMatch(Decoded.Value.class::isInstance);
        boolean plain = sample.named(CustomerGuess.OWN_CUSTOMERS).findAny().isPresent()
                || !mapping.format().equals("auto");
        if (mapping.envelopeOrNull() == null && mapping.customerOrNull() == null && !plain) {
            inOrder(sample.named(ENVELOPES), nestedEnvelopes())
                    .filter(field -> sample.mostly(field, isRecord))
                    .findFirst()
                    .ifPresent(field -> mapping = mapping.with("envelope", field.name()));
        }
        List<Map<String, String>> inner = new ArrayList<>();
        LogRecords reader = LogRecords.exploring(List.of(), listsInEnvelope::add);
        for (Map<String, String> record : sample.records()) {
            reader.unwrap(record, mapping.envelopeOrNull(), format)
                    .forEach(fields -> fields.ifDecodedOrElse(inner::add, rejected -> {}));
        }
        sample = inner.isEmpty() ? sample : new LogSample(inner);
    }

    /** The records of a batch have their envelope behind the batch's name. It is only opened if the customer is nowhere else. */
    private Stream<LogField> nestedEnvelopes() {
        LogField given = options.fields().get("customer");
        return sample.endingIn(ENVELOPES)
                .filter(envelope -> given == null
                        ? new CustomerGuess(sample).guess().fields().isEmpty()
                        : nameInLog(given).isEmpty());
    }

    private void forgetFields() {
        if (mapping.hasEnvelopeInCell()) {
            mapping = mapping.with("envelope", null);
            sample = unopened;
        }
        for (String option : List.of("only", "customer", "item", "time", "region", "operation", "duration")) {
            mapping = mapping.with(option, null);
        }
        mapping = mapping.with("timeFormat", AccessLogConfiguration.NONE.timeFormat());
    }

    /** Returns a field from the command line, under the name that it has in the log. */
    private LogField inLog(String option, LogField field) {
        Optional<String> name = nameInLog(field);
        if (name.isEmpty()) {
            problems.add("--" + option + " names " + LogText.quoted(field.name()) + ", which is none of them.");
        }
        return new LogField(name.orElse(field.name()), field.pattern());
    }

    /** The levels in front of a name may be left out, if only one field ends in it. */
    private Optional<String> nameInLog(LogField field) {
        if (sample.names().contains(field.name())) {
            return Optional.of(field.name());
        }
        List<String> nested = sample.names().stream()
                .filter(name -> name.endsWith('.' + field.name()))
                .toList();
        return sample.named(List.of(field.name()))
                .map(LogField::name)
                .findFirst()
                .or(() -> nested.size() == 1 ? Optional.of(nested.get(0)) : Optional.empty());
    }

    /** JSON inside a text may be the body of a request, so its fields are only candidates where the preferred ones give no result. */
    private Guess preferring(LogSample preferred, Function<LogSample, Guess> guessing) {
        Guess guess = guessing.apply(preferred);
        return guess.isAnswer() || guess.fallback() != null ? guess : guessing.apply(sample);
    }

    /** @param configured whether foreshard.yaml maps this log; then an option that it leaves out means what it means to the analyzer */
    private void guessFields(LogSample outer, boolean configured) {
        LogSample own = sample.withoutJsonTexts();
        require(
                "customer",
                mapping.customerOrNull(),
                () -> preferring(own, fields -> new CustomerGuess(fields).guess()));
        LogField customer = mapping.customerOrNull();
        boolean isInText = customer != null
                && !own.names().contains(customer.name())
                && sample.count(LogField.named(customer.name()), JsonFields::isJson) == 0;
        LogSample near = isInText ? sample : own;
        require("time", mapping.timeOrNull(), () -> guessTime(withoutOtherLists(near, customer), outer, customer));
        if (needsRegion) {
            require(
                    "region",
                    mapping.regionOrNull(),
                    () -> preferring(near, fields -> regionGuess(fields).guess()));
            if (mapping.regionOrNull() == null) {
                regionGuess(sample).addressField().ifPresent(this::explainAddresses);
            }
        }
        guessOptionalFields(near, configured);
    }

    private Guess guessTime(LogSample preferred, LogSample outer, @Nullable LogField customer) {
        LogTime clock = new LogTime(mapping.timeFormat(), mapping.timeZone());
        Guess guess = preferring(preferred, fields -> new TimeGuess(fields, clock).guess(outer));
        return customer == null ? guess : new TimeGuess(preferred, clock).compare(guess, customer, warnings::add);
    }

    /** The time decides which list is a batch, so the lists of an envelope that lack the customer come last. */
    private LogSample withoutOtherLists(LogSample fields, @Nullable LogField customer) {
        return fields.only(name -> customer == null
                || listsInEnvelope.stream()
                        .noneMatch(list ->
                                LogRecords.isInside(name, list) && !LogRecords.isInside(customer.name(), list)));
    }

    private void guessOptionalFields(LogSample near, boolean configured) {
        if (options.countsRefused() && options.only().isEmpty()) {
            mapping = mapping.with("only", null);
        }
        if (!configured && mapping.itemOrNull() == null) {
            mapping = mapping.with(
                    "item",
                    inOrder(near.named(ITEMS), near.named(itemsBesideCustomer()))
                            .findFirst()
                            .orElse(null));
        }
        if (!configured && mapping.operationOrNull() == null) {
            Predicate<String> isVerb = verb -> AccessMapping.operation(verb).isPresent();
            inOrder(
                            // A table may fill this column for its rare writes only.
                            sample.named(List.of("operation"))
                                    .filter(field ->
                                            sample.values(field).stream().allMatch(isVerb)),
                            near.endingIn(OPERATIONS).filter(field -> sample.mostly(field, isVerb)),
                            nestedMethods(near).filter(field -> sample.count(field, isVerb) > 0))
                    .findFirst()
                    .ifPresent(field -> mapping = mapping.with("operation", field));
        }
        LogField time = mapping.timeOrNull();
        if (time != null && mapping.timeFormat().equals("auto")) {
            TimeGuess.formatOf(sample.values(time)).ifPresent(format -> mapping = mapping.with("timeFormat", format));
        }
        if (time != null) {
            new TimeGuess(sample, new LogTime(mapping.timeFormat(), mapping.timeZone()))
                    .ignoredZone(time, mapping)
                    .ifPresent(warnings::add);
        }
    }

    /** A field {@code method} is read even if most of its verbs are unknown, as WebDAV's are. These stand in for it in a batch or a text. */
    private static Stream<LogField> nestedMethods(LogSample sample) {
        return sample.names().contains("method")
                ? Stream.empty()
                : sample.fields().filter(field -> field.name().endsWith(".method"));
    }

    /** In a batch or a text, the item's name begins as those of the customer and the region do. */
    private List<String> itemsBesideCustomer() {
        LogField customer = mapping.customerOrNull();
        LogField region = mapping.regionOrNull();
        String level = customer == null
                ? ""
                : customer.name().substring(0, customer.name().lastIndexOf('.') + 1);
        return region == null || region.name().startsWith(level)
                ? ITEMS.stream().map(item -> level + item).toList()
                : List.of();
    }

    private void explainAddresses(LogField field) {
        problems.add(
                mapping.addressDatabaseOrNull() == null
                        ? field + " holds addresses. To turn them into regions, give --addresses FILE: "
                                + AddressDatabase.SOURCES + "."
                        : field + " holds addresses" + examples(field)
                                + ". If the database has no country for most, they may be those of a proxy.");
    }

    private void require(String option, @Nullable LogField given, Supplier<Guess> guessing) {
        Guess guess = given == null ? guessing.get() : Guess.of(given);
        LogField fallback = guess.fallback();
        String question = "Which one holds the " + option + "? ";
        if (guess.isAnswer()) {
            mapping = mapping.with(option, guess.fields().get(0));
        } else if (fallback != null && takesFallbacks) {
            mapping = mapping.with(option, fallback);
            warnings.add(question + (guess.doubt().isEmpty() ? "Several may." : guess.doubt()) + " The guess is "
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

    static String forShell(String word) {
        return word.matches("[\\w.@-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    private String examples(LogField field) {
        return sample.distinct(field).stream()
                .limit(3)
                .map(LogText::quoted)
                .collect(Collectors.joining(", ", " (such as ", ")"));
    }

    RegionNames regionNames() {
        return regionGuess(sample).names(mapping.regionOrNull());
    }

    private RegionGuess regionGuess(LogSample fields) {
        return new RegionGuess(fields, options.regions(), mapping.aliases(), addresses);
    }
}
