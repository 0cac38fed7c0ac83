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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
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

    private static final Pattern TIME_OF_DAY = Pattern.compile("[0-9]{1,2}:[0-9:.]+");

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
    private final @Nullable String envelope;
    private final @Nullable LogField only;
    private final String defaultItem;
    private final LineFormat format;
    private final LogTime times;
    private final LogTime ownTimes;
    private final RegionNames regions;
    private boolean skipsPlaceholders;

    /** @throws IllegalArgumentException if the mapping names no customer, or one of its formats is malformed */
    public AccessMapping(AccessLogConfiguration mapping, RegionNames regions) {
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
        this.only = mapping.onlyOrNull();
        this.defaultItem = Objects.requireNonNullElse(mapping.defaultItemOrNull(), ItemId.WHOLE_CUSTOMER);
        this.format = LineFormat.of(mapping);
        this.times = new LogTime(mapping.timeFormat(), mapping.timeZone());
        this.ownTimes = new LogTime("auto", mapping.timeZone());
        this.regions = regions;
    }

    /** Takes NULL, none and the like for no customer. The analyzer does not, since a real customer with such a name would never move. */
    public AccessMapping skippingPlaceholders() {
        skipsPlaceholders = true;
        return this;
    }

    /**
     * Returns the access in a record, or the reason why it holds none. A record that {@code accessLogs.only} excludes gives no result at
     * all, and neither does the header of a table inside an envelope.
     *
     * @param source the region that the record's topic or file stands for; null if a field of the record has it
     */
    public Optional<Decoded<AccessEvent>> map(Map<String, String> record, @Nullable Region source) {
        boolean own = isOwn(record);
        if (own && (mapped.item() == null || value(record, mapped.customer()) == null)) {
            return Optional.of(access(record, OWN, ownTimes, source));
        }
        Decoded<Map<String, String>> inner = unwrap(record, envelope, format).orElse(null);
        if (inner instanceof Decoded.Rejected<Map<String, String>> rejected) {
            return Optional.of(Decoded.rejected(rejected.reason(), rejected.detail()));
        }
        if (inner == null || (only != null && !own && value(inner.orElseThrow(), only) == null)) {
            return Optional.empty();
        }
        Decoded<AccessEvent> access = access(inner.orElseThrow(), mapped, times, source);
        return Optional.of(own && isIncomplete(access) ? access(record, OWN, ownTimes, source) : access);
    }

    /** Returns the region that a record names, even if something else is wrong with it. */
    Optional<Region> regionOf(Map<String, String> record) {
        Map<String, String> all =
                unwrap(record, envelope, format).orElse(null) instanceof Decoded.Value<Map<String, String>> inner
                        ? inner.value()
                        : record;
        Fields fields = isOwn(record) && value(all, mapped.region()) == null ? OWN : mapped;
        return Optional.ofNullable(value(all, fields.region())).flatMap(place -> regions.find(place, fields.places()));
    }

    /** Whether a record has all the fields that Foreshard's own JSON requires. */
    public static boolean isOwn(Map<String, String> record) {
        return record.containsKey("customerId")
                && record.containsKey("itemId")
                && record.containsKey("timestamp")
                && record.containsKey("region");
    }

    private static boolean isIncomplete(Decoded<AccessEvent> access) {
        return access instanceof Decoded.Rejected<AccessEvent> rejected
                && rejected.reason() == RejectionReason.MISSING_FIELD;
    }

    /** Returns the fields of the line inside a shipper's envelope, followed by those of the envelope that have other names. */
    public static Optional<Decoded<Map<String, String>>> unwrap(
            Map<String, String> record, @Nullable String envelope, LineFormat format) {
        String line = envelope == null ? null : record.get(envelope);
        if (line == null) {
            return Optional.of(Decoded.of(record));
        }
        List<Decoded<Map<String, String>>> inner = format.records(line.stripTrailing());
        if (inner.size() > 1 || hasSeveralRecords(line.stripTrailing(), format)) {
            return Optional.of(Decoded.rejected(
                    RejectionReason.UNKNOWN_ENCODING, "the envelope holds a batch of records; expected one line"));
        }
        if (inner.isEmpty() || !(inner.get(0) instanceof Decoded.Value<Map<String, String>> fields)) {
            return inner.stream().findFirst();
        }
        Map<String, String> all = new LinkedHashMap<>(fields.value());
        record.forEach(all::putIfAbsent);
        return Optional.of(Decoded.of(all));
    }

    /** Further lines that are no records, such as a stack trace, belong to the first. */
    private static boolean hasSeveralRecords(String text, LineFormat format) {
        return !LogText.isOneLine(text)
                && format.recordsOfLines(text).stream()
                                .filter(Decoded.Value.class::isInstance)
                                .count()
                        > 1;
    }

    private Decoded<AccessEvent> access(
            Map<String, String> record, Fields fields, LogTime clock, @Nullable Region source) {
        String customer = value(record, fields.customer());
        if (customer == null || (skipsPlaceholders && !fields.equals(OWN) && LogText.isNobody(customer))) {
            return missing("customer", fields.customer(), record);
        }
        String item = defaultItem;
        if (fields.item() != null && (item = value(record, fields.item())) == null) {
            return missing("item", fields.item(), record);
        }
        String time = time(record, fields.time());
        if (time == null) {
            return missing("time", fields.time(), record);
        }
        String place = source != null ? source.name() : value(record, fields.region());
        if (place == null) {
            return missing("region", fields.region(), record);
        }
        OptionalLong millis = clock.parse(time);
        if (millis.isEmpty()) {
            return Decoded.rejected(
                    RejectionReason.INVALID_FIELD,
                    "the time is " + LogText.quoted(time) + "; expected a time such as 2026-01-31T08:00:00Z, a number"
                            + " since 1970, or what accessLogs.timeFormat (--time-format) describes, such as dd/MM/yyyy HH:mm:ss");
        }
        Optional<Region> region = source != null ? Optional.of(source) : regions.find(place, fields.places());
        if (region.isEmpty() && LogText.isPlaceholder(place)) {
            return missing("region", fields.region(), record);
        }
        if (region.isEmpty()) {
            return Decoded.rejected(RejectionReason.UNKNOWN_REGION, regions.refusal(place));
        }
        String verb = Objects.requireNonNullElse(value(record, fields.operation()), "READ");
        Optional<Operation> operation = operation(verb);
        if (operation.isEmpty()) {
            return Decoded.rejected(
                    RejectionReason.INVALID_FIELD, "operation is " + LogText.quoted(verb) + "; expected READ or WRITE");
        }
        String id = customerId(customer);
        Optional<String> violation = ItemId.violation(id, item);
        if (violation.isPresent()) {
            return Decoded.rejected(RejectionReason.INVALID_IDENTITY, violation.get());
        }
        return Decoded.of(new AccessEvent(
                id, item, millis.getAsLong(), region.get().name(), operation.get(), 0L, micros(record, fields), null));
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

    /** As {@link #value}. A time of day is completed by the field {@code date}, because CloudFront and many tables keep the two apart. */
    public static @Nullable String time(Map<String, String> record, LogField field) {
        String time = value(record, field);
        String date = record.getOrDefault("date", record.get("Date"));
        return time != null && date != null && TIME_OF_DAY.matcher(time).matches() ? date + " " + time : time;
    }

    /** The id of a customer has no colon, so a name with one is percent-encoded: {@code org:acme} becomes {@code org%3Aacme}. */
    static String customerId(String name) {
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
    private static @Nullable Long micros(Map<String, String> record, Fields fields) {
        String text = fields.duration() == null ? null : value(record, fields.duration());
        try {
            double micros = text == null
                    ? -1
                    : Double.parseDouble(text)
                            * Math.pow(10, 6 - fields.durationUnit().decimals());
            return micros >= 0 && micros < Long.MAX_VALUE ? (Long) Math.round(micros) : null;
        } catch (NumberFormatException noDuration) {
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
