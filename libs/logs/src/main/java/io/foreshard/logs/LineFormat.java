package io.foreshard.logs;

import io.foreshard.configuration.AccessLogConfiguration;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RejectionReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Splits a line of a log that is not JSON into named fields. Implementations are thread-safe. */
public interface LineFormat {

    /** Returns the fields in their order, or nothing if the line has another form. */
    Optional<Map<String, String>> fields(String line);

    /** Whether the line is a header or a comment, which is neither an access nor an error. */
    default boolean isHeader(String line) {
        return false;
    }

    /** Returns the records in a line. JSON is recognized in every format, and its arrays and batches hold several records. */
    default List<Decoded<Map<String, String>>> records(String line) {
        if (JsonFields.isJson(line)) {
            return JsonFields.records(line);
        }
        if (isHeader(line)) {
            return List.of();
        }
        return List.of(fields(line)
                .map(Decoded::of)
                .orElseGet(() -> Decoded.rejected(
                        RejectionReason.UNKNOWN_ENCODING,
                        "the line " + LogText.quoted(line) + " is not JSON, nor does it match accessLogs.format")));
    }

    /** Divides a text into the parts that {@link #records} takes. */
    default List<String> rows(String text) {
        return text.lines().toList();
    }

    /** Returns the records in a text that may have several lines or objects, as the batch of a shipper has. */
    default List<Decoded<Map<String, String>>> recordsOfLines(String text) {
        if (!JsonFields.isJson(text)) {
            return LogText.isOneLine(text) ? records(text) : recordsOfParts(rows(text));
        }
        List<Decoded<Map<String, String>>> whole = JsonFields.records(text);
        if (whole.size() != 1
                || !(whole.get(0) instanceof Decoded.Rejected<?> rejected)
                || rejected.reason() != RejectionReason.MALFORMED_JSON) {
            return whole;
        }
        List<String> parts = new ArrayList<>();
        JsonSplitter splitter = new JsonSplitter();
        JsonSplitter.Output out = (line, part) -> parts.add(part);
        text.lines().forEach(line -> splitter.accept(0, line, out));
        splitter.endObject(out);
        return recordsOfParts(parts);
    }

    private List<Decoded<Map<String, String>>> recordsOfParts(List<String> parts) {
        return parts.stream()
                .filter(part -> !part.isBlank())
                .flatMap(part -> records(part.stripTrailing()).stream())
                .toList();
    }

    /** @throws IllegalArgumentException if the mapping names no known format */
    static LineFormat of(AccessLogConfiguration mapping) {
        String format = mapping.format();
        return switch (format) {
            case "auto", "json" ->
                new ContainerLines(line -> TextFormat.webServer(line).or(() -> TextFormat.loadBalancer(line)));
            case "combined" -> new ContainerLines(TextFormat::webServer);
            case "logfmt" -> new ContainerLines(new Logfmt());
            case "alb" -> TextFormat::loadBalancer;
            case "cloudfront" ->
                new CsvFormat('\t', mapping.columns().isEmpty() ? CsvFormat.CLOUDFRONT : mapping.columns());
            case "tsv" -> new CsvFormat('\t', mapping.columns());
            case "csv" -> new CsvFormat(separator(mapping.separator()), mapping.columns());
            default -> new TextFormat(format);
        };
    }

    private static char separator(String text) {
        if (text.length() != 1) {
            throw new IllegalArgumentException(
                    "accessLogs.separator is " + LogText.quoted(text) + "; expected one character");
        }
        return text.charAt(0);
    }
}
