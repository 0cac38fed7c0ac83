package io.foreshard.logs;

import com.fasterxml.jackson.databind.JsonNode;
import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.configuration.LogField;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RejectionReason;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records in the text of a log. Every array on the way to the mapped time or envelope is a batch, at any depth. Its records keep the array's name in
 * front of their fields, and share the fields around it. Not thread-safe.
 */
public final class LogRecords {

    /** Each record of a batch repeats the fields of its wrapper, so those that are held together have a limit. */
    private static final int MAX_FIELDS_PER_BATCH = 500_000;

    private static final Pattern NANOSECONDS = Pattern.compile("\\d{19}");

    /** Takes each record, or the reason why a text is none. */
    @FunctionalInterface
    public interface Sink {
        /** Returns whether further records are wanted. */
        boolean offer(Decoded<Map<String, String>> record);
    }

    private final JsonFields.Paths paths;

    private LogRecords(JsonFields.Paths paths) {
        this.paths = paths;
    }

    /** Reads each object as one record, and leaves its texts as they are. */
    public static LogRecords plain() {
        return new LogRecords(JsonFields.Paths.NONE);
    }

    /** Reads by a mapping. A text is only parsed as JSON if one of the mapping's names reaches into it. */
    static LogRecords of(AccessLogConfiguration mapping, MappingNotes notes) {
        List<String> anchors = new ArrayList<>();
        Optional.ofNullable(mapping.envelopeOrNull()).ifPresent(anchors::add);
        Optional.ofNullable(mapping.timeOrNull()).map(LogField::name).ifPresent(anchors::add);
        List<String> names =
                Stream.concat(anchors.stream(), mapping.fieldNames().stream()).toList();
        LogField customer = mapping.customerOrNull();
        return new LogRecords(new JsonFields.Paths(leadsTo(anchors), leadsTo(names), (list, size) -> {
            if (size > 1 && customer != null && isInside(customer.name(), list)) {
                notes.add(MappingNotes.Kind.SEVERAL_CUSTOMERS, list);
            }
        }));
    }

    /**
     * Reads a log whose mapping is not complete yet, and therefore opens all texts that are JSON.
     *
     * @param anchors the fields on the way to which each array is a batch
     * @param onList gets the name of each other array of objects
     */
    public static LogRecords exploring(List<String> anchors, Consumer<String> onList) {
        return new LogRecords(
                new JsonFields.Paths(leadsTo(anchors), name -> true, (list, size) -> onList.accept(list)));
    }

    private static Predicate<String> leadsTo(List<String> fields) {
        return outer -> fields.stream().anyMatch(field -> isInside(field, outer));
    }

    /** Whether a dotted name continues another, as {@code data.time} continues {@code data}. */
    public static boolean isInside(String name, String outer) {
        return name.startsWith(outer) && name.startsWith(".", outer.length());
    }

    /** Passes on the records of a row or an object, and returns whether more are wanted. JSON is recognized in every format. */
    public boolean read(LineFormat format, String row, Sink out) {
        if (JsonFields.isJson(row) && !format.beginsWithJsonCell(row)) {
            return readJson(JsonFields.parse(row), out);
        }
        ContainerLines.JsonLine prefixed =
                format instanceof ContainerLines lines ? lines.jsonIn(row).orElse(null) : null;
        if (prefixed != null) {
            return readValue("", prefixed.json(), prefixed.ofPrefix(), out);
        }
        return format.isHeader(row)
                || format.fields(row)
                        .map(fields -> pass(JsonFields.ofTexts(fields, paths), out))
                        .orElseGet(() ->
                                out.offer(Decoded.rejected(RejectionReason.UNKNOWN_ENCODING, format.refusal(row))));
    }

    /** Returns the records of a row or an object. */
    public List<Decoded<Map<String, String>>> ofRow(LineFormat format, String row) {
        return limited(out -> read(format, row, out));
    }

    /** Returns the records in a text that may have several lines or objects, as the batch of a shipper has. */
    List<Decoded<Map<String, String>>> ofLines(LineFormat format, String text) {
        if (!JsonFields.isJson(text) || format.beginsWithJsonCell(text)) {
            return LogText.isOneLine(text) ? ofRow(format, text) : ofRows(format, format.rows(text));
        }
        Decoded<JsonNode> whole = JsonFields.parse(text);
        return whole instanceof Decoded.Value
                ? limited(out -> readJson(whole, out))
                : ofObjects(format, new JsonObjects(TextCursor.of(text)));
    }

    private List<Decoded<Map<String, String>>> ofObjects(LineFormat format, JsonObjects objects) {
        List<Decoded<Map<String, String>>> records = new ArrayList<>();
        for (JsonObjects.Part part; (part = objects.next()) != null; ) {
            part.text()
                    .ifDecodedOrElse(
                            row -> records.addAll(ofRow(format, row.stripTrailing())),
                            broken -> records.add(Decoded.rejected(broken.reason(), broken.detail())));
        }
        return records;
    }

    private List<Decoded<Map<String, String>>> ofRows(LineFormat format, List<String> rows) {
        return rows.stream()
                .filter(row -> !row.isBlank())
                .flatMap(row -> ofRow(format, row.stripTrailing()).stream())
                .toList();
    }

    /** Returns the records inside a shipper's envelope. Their fields are followed by those of the envelope that have other names. */
    public List<Decoded<Map<String, String>>> unwrap(
            Map<String, String> record, @Nullable String envelope, LineFormat format) {
        String content = envelope == null ? null : record.get(envelope);
        if (content == null) {
            return List.of(Decoded.of(record));
        }
        List<Decoded<Map<String, String>>> inner = ofContent(format, content.stripTrailing());
        return limited(out -> inner.stream().allMatch(one -> out.offer(withFieldsOf(record, one))));
    }

    /** Further lines that are no records, such as a stack trace, belong to the first. */
    private List<Decoded<Map<String, String>>> ofContent(LineFormat format, String text) {
        List<Decoded<Map<String, String>>> lines = LogText.isOneLine(text) ? List.of() : ofLines(format, text);
        return lines.stream().filter(Decoded.Value.class::isInstance).count() > 1 ? lines : ofRow(format, text);
    }

    private static Decoded<Map<String, String>> withFieldsOf(
            Map<String, String> envelope, Decoded<Map<String, String>> inner) {
        if (inner instanceof Decoded.Rejected) {
            return inner;
        }
        Map<String, String> all = new LinkedHashMap<>(inner.orElseThrow());
        envelope.forEach(all::putIfAbsent);
        return Decoded.of(all);
    }

    private boolean readJson(Decoded<JsonNode> json, Sink out) {
        return json instanceof Decoded.Rejected<JsonNode> malformed
                ? out.offer(Decoded.rejected(malformed.reason(), malformed.detail()))
                : readValue("", json.orElseThrow(), Map.of(), out);
    }

    private boolean readValue(String prefix, JsonNode value, Map<String, String> shared, Sink out) {
        if (isStampedLine(value)) {
            return readValue(prefix, value.get(1), shared, out);
        }
        if (value.isArray()) {
            return value.valueStream().allMatch(element -> readValue(prefix, element, shared, out));
        }
        if (prefix.isEmpty() && OpenTelemetryLogs.isBatch(value)) {
            return OpenTelemetryLogs.records(value).allMatch(fields -> pass(JsonFields.ofTexts(fields, paths), out));
        }
        return JsonFields.asObject(value)
                .map(object -> pass(JsonFields.ofObject(prefix, object, shared, paths), out))
                .orElseGet(() -> out.offer(Decoded.rejected(
                        RejectionReason.MALFORMED_JSON,
                        "an array of records holds " + LogText.quoted(value.toString()) + "; expected an object")));
    }

    /** Loki exports each line as a pair of texts, whose first is a time in nanoseconds. Such a pair is one record. */
    private static boolean isStampedLine(JsonNode value) {
        return value.size() == 2
                && value.path(1).isTextual()
                && NANOSECONDS.matcher(value.path(0).asText()).matches();
    }

    private boolean pass(JsonFields flat, Sink out) {
        return flat.batch()
                .map(batch -> readValue(batch.name() + '.', batch.records(), flat.fields(), out))
                .orElseGet(() -> out.offer(Decoded.of(flat.fields())));
    }

    /** Returns the records of a batch, or one refusal if they have too many fields together. */
    private static List<Decoded<Map<String, String>>> limited(Predicate<Sink> batch) {
        List<Decoded<Map<String, String>>> records = new ArrayList<>();
        int[] total = {0};
        boolean fits = batch.test(record -> {
            records.add(record);
            total[0] += 1
                    + (record instanceof Decoded.Value<Map<String, String>> fields
                            ? fields.value().size()
                            : 0);
            return total[0] <= MAX_FIELDS_PER_BATCH;
        });
        String detail = "a batch of more than " + MAX_FIELDS_PER_BATCH + " fields; send smaller ones";
        return fits ? records : List.of(Decoded.rejected(RejectionReason.OVERSIZE, detail));
    }
}
