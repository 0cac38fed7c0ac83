package io.foreshard.logs;

import io.foreshard.configuration.AccessLogConfiguration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Splits a line of a log that is not JSON into named fields. Implementations are thread-safe. */
public interface LineFormat {

    /** Returns the fields in their order, or nothing if the line has another form. */
    Optional<Map<String, String>> fields(String line);

    /** Explains why a line has no {@link #fields}. */
    default String refusal(String line) {
        return "the line " + LogText.quoted(line) + " is not JSON, nor does it match accessLogs.format";
    }

    /** Whether the line is a header or a comment, which is neither an access nor an error. */
    default boolean isHeader(String line) {
        return false;
    }

    /** Whether a text that begins as JSON does is a row of this format nevertheless. */
    default boolean beginsWithJsonCell(String text) {
        return false;
    }

    /** Whether the line is a record only without a prefix such as syslog's. Logs of other formats may contain such lines. */
    default boolean isPrefixed(String line) {
        return false;
    }

    /** Divides a text into the parts that {@link LogRecords#read} takes. */
    default List<String> rows(String text) {
        return text.lines().toList();
    }

    /** Returns the format of what an envelope holds. The mapping's format describes the table instead if the envelope is one of its cells. */
    static LineFormat insideEnvelope(AccessLogConfiguration mapping) {
        return of(mapping.hasEnvelopeInCell() ? AccessLogConfiguration.NONE : mapping);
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
