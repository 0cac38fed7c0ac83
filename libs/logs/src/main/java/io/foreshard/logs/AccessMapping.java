package io.foreshard.logs;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.LogField;
import io.foreshard.core.ItemId;
import io.foreshard.core.Region;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.codec.AccessEventDecoder;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RejectionReason;
import io.foreshard.schemas.text.EncodedText;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes an access of the fields of a record, as the section {@code accessLogs} prescribes. Bad data is a value, never an exception. Not thread-safe. */
public final class AccessMapping {

    /** The fields of Foreshard's own JSON, which may stand between the records of any log. */
    private static final Fields OWN = new Fields(
            LogField.named("customerId"),
            LogField.named("itemId"),
            LogField.named("timestamp"),
            LogField.named("region"),
            Places.Kind.ANY,
            LogField.named("operation"),
            LogField.named("latencyMicros"),
            AccessLogConfiguration.Unit.MICROSECONDS);

    private static final List<String> OWN_NAMES = List.of("customerId", "itemId", "timestamp", "region");
    private static final Pattern OWN_ID = Pattern.compile("(?i)(customer|item)[_-]?id");

    /** A pattern of {@code accessLogs.only} that ends like this also admits the records that lack the field. */
    private static final String OR_MISSING = "|^$";

    private static final Pattern TIME_OF_DAY = Pattern.compile("[0-9]{1,2}:[0-9:.]+(Z|[+-][0-9:]+| [AP]M)?");

    private record Fields(
            LogField customer,
            @Nullable LogField item,
            LogField time,
            LogField region,
            Places.Kind places,
            LogField operation,
            @Nullable LogField duration,
            AccessLogConfiguration.Unit durationUnit) {}

    private final Fields mapped;
    private final List<String> mappedNames;
    private final @Nullable String envelope;
    private final List<LogField> only;
    private final boolean excludesRefused;
    private final boolean rejectsWithoutItem;
    private final String defaultItem;
    private final LineFormat format;
    private final LogRecords records;
    private final MappingNotes notes;
    private final LogTime times;
    private final LogTime ownTimes;
    private final RegionNames regions;
    private boolean skipsPlaceholders;

    /** @throws IllegalArgumentException if the mapping names no customer, or one of its formats is malformed */
    public AccessMapping(AccessLogConfiguration mapping, RegionNames regions, MappingNotes notes) {
        LogField customer = mapping.customerOrNull();
        if (customer == null) {
            throw new IllegalArgumentException("accessLogs.customer is missing");
        }
        LogField region = Objects.requireNonNullElse(mapping.regionOrNull(), LogField.named("region"));
        this.mapped = new Fields(
                customer,
                mapping.itemOrNull(),
                Objects.requireNonNullElse(mapping.timeOrNull(), LogField.named("time")),
                region,
                Places.Kind.ofField(region.name()),
                Objects.requireNonNullElse(mapping.operationOrNull(), LogField.named("method")),
                mapping.durationOrNull(),
                mapping.durationUnit());
        this.envelope = mapping.envelopeOrNull();
        this.mappedNames = Stream.concat(
                        mapping.fieldNames().stream(), Stream.of(mapped.time().name(), envelope))
                .filter(Objects::nonNull)
                .toList();
        this.only = mapping.only();
        this.excludesRefused = !mapping.countRefused() && !HttpStatus.isFilteredBy(only);
        this.rejectsWithoutItem = mapping.withoutItem() == AccessLogConfiguration.WithoutItem.REJECT;
        this.defaultItem = Objects.requireNonNullElse(mapping.defaultItemOrNull(), ItemId.WHOLE_CUSTOMER);
        this.format = LineFormat.insideEnvelope(mapping);
        this.records = LogRecords.of(mapping, notes);
        this.notes = notes;
        this.times = new LogTime(mapping.timeFormat(), mapping.timeZone(), notes);
        this.ownTimes = new LogTime("auto", mapping.timeZone());
        this.regions = regions;
    }

    /** Takes NULL, none and the like for no customer. The analyzer does not, since a real customer with such a name would never move. */
    public AccessMapping skippingPlaceholders() {
        skipsPlaceholders = true;
        return this;
    }

    /** Returns the reader that finds the records for {@link #map}. */
    public LogRecords records() {
        return records;
    }

    /**
     * Passes on the access in a record, or the reason why it holds none. An envelope may hold several.
     *
     * @param source the region that the record's topic or file stands for; null if a field of the record has it
     */
    public void map(Map<String, String> record, @Nullable Region source, AccessRecords.Receiver out) {
        if (leavesToOwnFields(record)) {
            pass(access(record, OWN, ownTimes, source, out), record, source, out);
            return;
        }
        for (Decoded<Map<String, String>> inner : records.unwrap(record, envelope, format)) {
            if (inner instanceof Decoded.Rejected<Map<String, String>> rejected) {
                pass(Decoded.rejected(rejected.reason(), rejected.detail()), record, source, out);
            } else if (isOwn(record)) {
                pass(mappedOrOwn(record, inner.orElseThrow(), source, out), inner.orElseThrow(), source, out);
            } else {
                mapLogRecord(inner.orElseThrow(), source, out);
            }
        }
    }

    /** Whether a record is Foreshard's own JSON, to which the mapping's fields do not apply. */
    boolean leavesToOwnFields(Map<String, String> record) {
        return isOwn(record) && (mapped.item() == null || value(record, mapped.customer()) == null);
    }

    /** The filter applies only to records of the mapped log. It must not hide the mistakes of producers of Foreshard's own JSON that share the topic. */
    private void mapLogRecord(Map<String, String> record, @Nullable Region source, AccessRecords.Receiver out) {
        if (isIncompleteOwn(record)) {
            pass(missingOwnField(record), record, source, out);
        } else if (mappedNames.stream().noneMatch(record::containsKey)) {
            pass(access(record, mapped, times, source, out), record, source, out);
        } else if (excludesRefused && HttpStatus.isRefused(record)) {
            exclude(record, source, out);
        } else if (only.stream().allMatch(field -> passes(record, field))) {
            pass(access(record, mapped, times, source, out), record, source, out);
        } else if (only.stream().allMatch(field -> passes(record, field) || mayPassInOtherEncoding(record, field))) {
            LogField failed = only.stream()
                    .filter(field -> !passes(record, field))
                    .findFirst()
                    .orElseThrow();
            pass(badBytes("filtered field", failed, record, out), record, source, out);
        } else {
            exclude(record, source, out);
        }
    }

    private void exclude(Map<String, String> record, @Nullable Region source, AccessRecords.Receiver out) {
        out.exclude(() -> source != null ? Optional.of(source) : regionOf(record));
    }

    /** A filter such as {@code site ~ München} would otherwise exclude all of that site's lines in silence. */
    private static boolean mayPassInOtherEncoding(Map<String, String> record, LogField only) {
        return dependsOnBadBytes(only, record)
                || (EncodedText.hasBadBytes(record.getOrDefault(only.name(), ""))
                        && only.toString()
                                .substring(only.name().length())
                                .chars()
                                .anyMatch(one -> one > Byte.MAX_VALUE));
    }

    /** Such a record has neither the log's customer nor a field of its filter, but one of Foreshard's ids, perhaps misspelled. */
    private boolean isIncompleteOwn(Map<String, String> record) {
        return !record.containsKey(mapped.customer().name())
                && !isOwn(record)
                && only.stream().noneMatch(field -> record.containsKey(field.name()))
                && record.keySet().stream()
                        .anyMatch(name -> OWN_ID.matcher(name).matches() && !mappedNames.contains(name));
    }

    private Decoded<AccessEvent> missingOwnField(Map<String, String> record) {
        List<String> absent =
                OWN_NAMES.stream().filter(name -> !record.containsKey(name)).toList();
        return Decoded.rejected(
                RejectionReason.MISSING_FIELD,
                "Foreshard's own JSON needs " + LogText.listed(absent) + ", and the mapping needs "
                        + LogText.quoted(mapped.customer().name()) + "; the fields are "
                        + LogText.listed(record.keySet()));
    }

    private static boolean passes(Map<String, String> record, LogField only) {
        if (value(record, only) != null) {
            return true;
        }
        String whole = value(record, LogField.named(only.name()));
        return only.toString().endsWith(OR_MISSING) && (whole == null || LogText.isPlaceholder(whole));
    }

    /** A record in Foreshard's own JSON is only read by the mapping if it has all of its fields, including the item. */
    private Decoded<AccessEvent> mappedOrOwn(
            Map<String, String> record,
            Map<String, String> inner,
            @Nullable Region source,
            AccessRecords.Receiver out) {
        boolean hasItem = mapped.item() != null && value(inner, mapped.item()) != null;
        Decoded<AccessEvent> access = hasItem ? access(inner, mapped, times, source, out) : null;
        return access == null || isIncomplete(access) ? access(record, OWN, ownTimes, source, out) : access;
    }

    private void pass(
            Decoded<AccessEvent> result,
            Map<String, String> record,
            @Nullable Region source,
            AccessRecords.Receiver out) {
        AccessRecords.pass(
                result, () -> source != null ? source : regionOf(record).orElse(null), out);
    }

    /** Returns the region that a record names, even if something else is wrong with it. */
    Optional<Region> regionOf(Map<String, String> record) {
        Fields fields = isOwn(record) && value(record, mapped.region()) == null ? OWN : mapped;
        return Optional.ofNullable(value(record, fields.region()))
                .flatMap(place -> regions.find(place, fields.places()));
    }

    /** Whether a record has all the fields that Foreshard's own JSON requires. */
    public static boolean isOwn(Map<String, String> record) {
        return record.keySet().containsAll(OWN_NAMES);
    }

    private static boolean isIncomplete(Decoded<AccessEvent> access) {
        return access instanceof Decoded.Rejected<AccessEvent> rejected
                && rejected.reason() == RejectionReason.MISSING_FIELD;
    }

    private Decoded<AccessEvent> access(
            Map<String, String> record,
            Fields fields,
            LogTime clock,
            @Nullable Region source,
            AccessRecords.Receiver out) {
        String customer = value(record, fields.customer());
        if (customer == null || (skipsPlaceholders && !fields.equals(OWN) && LogText.isNobody(customer))) {
            return unmatched("customer", fields.customer(), record, out);
        }
        if (needsItem(fields) && fields.item() != null && value(record, fields.item()) == null) {
            return unmatched("item", fields.item(), record, out);
        }
        String time = time(record, fields.time());
        if (time == null) {
            return missing("time", fields.time(), record);
        }
        String place = source != null ? source.name() : value(record, fields.region());
        if (place == null) {
            return unmatched("region", fields.region(), record, out);
        }
        OptionalLong millis = clock.parse(time);
        if (millis.isEmpty()) {
            return Decoded.rejected(RejectionReason.INVALID_FIELD, clock.refusal(time));
        }
        if (dependsOnBadBytes(fields.customer(), record)) {
            return badBytes("customer", fields.customer(), record, out);
        }
        if (fields.item() != null && dependsOnBadBytes(fields.item(), record)) {
            return badBytes("item", fields.item(), record, out);
        }
        if (source == null && dependsOnBadBytes(fields.region(), record)) {
            return badBytes("region", fields.region(), record, out);
        }
        Optional<Region> region = source != null ? Optional.of(source) : regions.find(place, fields.places());
        if (region.isEmpty() && LogText.isPlaceholder(place)) {
            return missing("region", fields.region(), record);
        }
        if (region.isEmpty()) {
            return Decoded.rejected(RejectionReason.UNKNOWN_REGION, regions.refusal(place));
        }
        return withOptionalFields(record, fields, customerId(customer), millis.getAsLong(), region.get());
    }

    /** A pattern for letters finds no name that has bad bytes among them. Such a name is not missing. */
    private Decoded<AccessEvent> unmatched(
            String role, LogField field, Map<String, String> record, AccessRecords.Receiver out) {
        return dependsOnBadBytes(field, record) ? badBytes(role, field, record, out) : missing(role, field, record);
    }

    /**
     * Returns whether a value depends on what some bad bytes stand for. It need not contain them: a pattern for letters ends in front of them, and would
     * cut two names to one.
     */
    private static boolean dependsOnBadBytes(LogField field, Map<String, String> record) {
        String whole = record.get(field.name());
        return whole != null
                && EncodedText.hasBadBytes(whole)
                && !Objects.equals(field.cut(whole), field.cut(EncodedText.replacingBadBytes(whole, 'é')));
    }

    private static Decoded<AccessEvent> badBytes(
            String role, LogField field, Map<String, String> record, AccessRecords.Receiver out) {
        String detail = "the " + role + " in " + LogText.quoted(record.getOrDefault(field.name(), ""))
                + " has bytes that are not valid text; convert the log to UTF-8";
        out.noteBadBytes(detail);
        return Decoded.rejected(RejectionReason.UNKNOWN_ENCODING, detail);
    }

    /** A user's log was not written for Foreshard, so its optional fields never cost an access. Foreshard's own JSON is a contract, and stays strict. */
    private Decoded<AccessEvent> withOptionalFields(
            Map<String, String> record, Fields fields, String customer, long millis, Region region) {
        String verb = Objects.requireNonNullElse(value(record, fields.operation()), "READ");
        Optional<Operation> operation = operation(verb);
        if (operation.isEmpty() && fields.equals(OWN)) {
            return Decoded.rejected(
                    RejectionReason.INVALID_FIELD, "operation is " + LogText.quoted(verb) + "; expected READ or WRITE");
        }
        String item = item(record, fields, customer);
        Optional<String> violation = ItemId.violation(customer, item);
        if (violation.isPresent()) {
            return Decoded.rejected(RejectionReason.INVALID_IDENTITY, violation.get());
        }
        if (operation.isEmpty()) {
            notes.add(MappingNotes.Kind.UNKNOWN_OPERATION, verb);
        }
        return Decoded.of(new AccessEvent(
                customer,
                item,
                millis,
                region.name(),
                operation.orElse(Operation.READ),
                0L,
                micros(record, fields),
                null));
    }

    private boolean needsItem(Fields fields) {
        return rejectsWithoutItem || fields.equals(OWN);
    }

    /** The default item applies only to a mapping that names no field for the item. */
    private String item(Map<String, String> record, Fields fields, String customer) {
        if (fields.item() == null) {
            return defaultItem;
        }
        String item = value(record, fields.item());
        if (item != null
                && (needsItem(fields) || ItemId.violation(customer, item).isEmpty())) {
            return item;
        }
        notes.add(MappingNotes.Kind.NO_ITEM, fields.item().name());
        return ItemId.WHOLE_CUSTOMER;
    }

    /** Returns the value of a field, or null if it has none. Servers write a dash for what they do not know. */
    public static @Nullable String value(Map<String, String> record, LogField field) {
        String whole = record.get(field.name());
        String part = whole == null ? null : field.cut(whole);
        if (whole == null || part == null || part.isBlank() || part.equals("-")) {
            return null;
        }
        boolean fromUrl =
                field.pattern() != null && (whole.startsWith("/") || whole.startsWith("?") || whole.contains("://"));
        return (fromUrl ? LogText.percentDecoded(part) : part).strip();
    }

    /** As {@link #value}. A time of day is completed by the date beside it, because CloudFront and many tables keep the two apart. */
    public static @Nullable String time(Map<String, String> record, LogField field) {
        String time = value(record, field);
        if (time == null || !TIME_OF_DAY.matcher(time).matches()) {
            return time;
        }
        String sibling =
                field.name().replace("time", "date").replace("Time", "Date").replace("TIME", "DATE");
        return Stream.of(sibling, "date", "Date", "day")
                .filter(name -> !name.equals(field.name()) && record.containsKey(name))
                .findFirst()
                .map(name -> record.get(name) + " " + time)
                .orElse(time);
    }

    /**
     * Returns the id for a customer's name. The id of a customer has no colon, so a name with one is percent-encoded: {@code org:acme} becomes {@code
     * org%3Aacme}.
     */
    public static String customerId(String name) {
        return name.indexOf(':') < 0 ? name : name.replace("%", "%25").replace(":", "%3A");
    }

    /** Reads the verbs of HTTP, SQL and Redis, and a column that says whether the access wrote. */
    public static Optional<Operation> operation(String verb) {
        return switch (verb.toUpperCase(Locale.ROOT)) {
            case "HEAD", "OPTIONS", "SELECT", "FALSE" -> Optional.of(Operation.READ);
            case "INSERT", "UPDATE", "MERGE", "TRUE" -> Optional.of(Operation.WRITE);
            default -> AccessEventDecoder.operation(verb);
        };
    }

    /** An access without a duration is still an access, so a value that is no duration counts as absent. */
    private @Nullable Long micros(Map<String, String> record, Fields fields) {
        String text = fields.duration() == null ? null : value(record, fields.duration());
        if (text == null) {
            return null;
        }
        try {
            double micros = Double.parseDouble(text)
                    * Math.pow(10, 6 - fields.durationUnit().decimals());
            return micros >= 0 && micros < Long.MAX_VALUE ? (Long) Math.round(micros) : null;
        } catch (NumberFormatException noDuration) {
            notes.add(MappingNotes.Kind.NO_DURATION, text);
            return null;
        }
    }

    private static Decoded<AccessEvent> missing(String role, LogField field, Map<String, String> record) {
        return Decoded.rejected(
                RejectionReason.MISSING_FIELD,
                "no " + role + ": " + whyMissing(field, record) + "; the fields are "
                        + LogText.listed(record.keySet()));
    }

    private static String whyMissing(LogField field, Map<String, String> record) {
        String name = LogText.quoted(field.name());
        String whole = value(record, LogField.named(field.name()));
        if (whole == null) {
            return record.containsKey(field.name()) ? "the field " + name + " is empty" : "there is no field " + name;
        }
        String text = Objects.requireNonNullElse(value(record, field), whole);
        return LogText.isPlaceholder(text)
                ? "the field " + name + " holds " + LogText.quoted(text) + ", which is taken for a missing value"
                : "the pattern does not match the field " + name;
    }
}
