package io.foreshard.schemas.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.foreshard.schemas.AccessEvent;
import io.foreshard.schemas.Operation;
import io.foreshard.schemas.ServedBy;
import io.foreshard.schemas.text.EncodedText;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of an access: one object with the field names of the Avro record. {@code customerId}, {@code itemId},
 * {@code timestamp} (ms) and {@code region} are required; unknown fields are ignored, null stands for absent.
 * Decoding is thread-safe: an instance holds the fields of one object while it is read.
 */
final class JsonAccessEvents {

    private static final JsonFactory FACTORY = new JsonFactory();

    private final JsonParser parser;
    private @Nullable String customerId;
    private @Nullable String itemId;
    private @Nullable String region;
    private @Nullable Long timestamp;
    private @Nullable Long bytes;
    private @Nullable Long latencyMicros;
    private Operation operation = Operation.READ;
    private @Nullable ServedBy servedBy;

    private JsonAccessEvents(JsonParser parser) {
        this.parser = parser;
    }

    static Decoded<AccessEvent> decode(byte[] bytes) {
        String text = EncodedText.of(bytes).stripLeading();
        if (EncodedText.isFullOfZeros(text)) {
            return Decoded.rejected(
                    RejectionReason.UNKNOWN_ENCODING,
                    "first bytes " + Excerpt.hex(bytes) + "; if this is UTF-16, send it as UTF-8");
        }
        return text.startsWith("{")
                ? parse(text)
                : Decoded.rejected(RejectionReason.UNKNOWN_ENCODING, describeOther(text, bytes));
    }

    private static String describeOther(String text, byte[] bytes) {
        if (text.startsWith("[")) {
            return "a JSON array; expected one JSON object per record";
        }
        return text.startsWith("\"")
                ? "JSON in a string; expected the object itself"
                : "first bytes " + Excerpt.hex(bytes) + "; expected a JSON object or C3 01 and a schema fingerprint";
    }

    private static Decoded<AccessEvent> parse(String text) {
        try (JsonParser parser = FACTORY.createParser(text)) {
            return new JsonAccessEvents(parser).read();
        } catch (JsonProcessingException e) {
            return Decoded.rejected(RejectionReason.MALFORMED_JSON, describe(e));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (RecordRejectedException e) {
            return Decoded.rejected(e.reason(), e.detail());
        }
    }

    private static String describe(JsonProcessingException failure) {
        var location = failure.getLocation();
        return Excerpt.of(failure.getOriginalMessage())
                + (location == null ? "" : " at character " + Math.max(0, location.getCharOffset()));
    }

    private Decoded<AccessEvent> read() throws IOException {
        parser.nextToken();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            parser.nextToken();
            readField(name);
        }
        if (parser.currentToken() != JsonToken.END_OBJECT || parser.nextToken() != null) {
            return Decoded.rejected(RejectionReason.MALFORMED_JSON, "expected one JSON object and nothing after it");
        }
        return Decoded.of(new AccessEvent(
                require("customerId", customerId),
                require("itemId", itemId),
                require("timestamp", timestamp),
                require("region", region),
                operation,
                bytes == null ? 0L : bytes,
                latencyMicros,
                servedBy));
    }

    private void readField(String name) throws IOException {
        switch (name) {
            case "customerId" -> customerId = id(name);
            case "itemId" -> itemId = id(name);
            case "region" -> region = text(name);
            case "timestamp" -> timestamp = time();
            case "bytes" -> bytes = measurement();
            case "latencyMicros" -> latencyMicros = measurement();
            case "operation" -> operation = operation(text(name));
            case "servedBy" -> servedBy = servedBy(text(name));
            default -> parser.skipChildren();
        }
    }

    /** Many applications number their customers and items. */
    private @Nullable String id(String name) throws IOException {
        String id = parser.currentToken() == JsonToken.VALUE_NUMBER_INT ? parser.getText() : text(name);
        if (id != null && EncodedText.hasBadBytes(id)) {
            throw new RecordRejectedException(
                    RejectionReason.UNKNOWN_ENCODING,
                    name + " '" + Excerpt.of(id) + "' has bytes that are not valid text; send the record as UTF-8");
        }
        return id;
    }

    private @Nullable String text(String name) throws IOException {
        return switch (parser.currentToken()) {
            case VALUE_STRING -> parser.getText();
            case VALUE_NULL -> null;
            default -> throw invalid(name, "a string");
        };
    }

    private @Nullable Long time() throws IOException {
        if (parser.currentToken() == JsonToken.VALUE_NUMBER_INT
                && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            return parser.getLongValue();
        }
        return switch (parser.currentToken()) {
            case VALUE_NULL -> null;
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT, VALUE_STRING -> parsedTime(parser.getText());
            default -> throw invalid("timestamp", "milliseconds since 1970");
        };
    }

    private static long parsedTime(String text) {
        try {
            return EventTime.parse(text);
        } catch (IllegalArgumentException e) {
            throw rejectedField("timestamp is " + e.getMessage());
        }
    }

    /** An access without it is still an access, so what is no measurement counts as absent. */
    private @Nullable Long measurement() throws IOException {
        if (parser.currentToken().isNumeric()) {
            double value = parser.getDoubleValue();
            return value >= 0 && value < Long.MAX_VALUE ? (Long) (long) value : null;
        }
        parser.skipChildren();
        return null;
    }

    private RecordRejectedException invalid(String name, String expected) throws IOException {
        String found = parser.currentToken().isScalarValue()
                ? "'" + Excerpt.of(parser.getText()) + "'"
                : parser.currentToken().isStructStart() ? "a structure" : "nothing";
        return rejectedField(name + " is " + found + "; expected " + expected);
    }

    private static Operation operation(@Nullable String name) {
        if (name == null) {
            return Operation.READ;
        }
        return AccessEventDecoder.operation(name)
                .orElseThrow(() -> rejectedField("operation is '" + Excerpt.of(name) + "'; expected READ or WRITE"));
    }

    /** A way of serving that this version does not know is no reason to lose the access. */
    private static @Nullable ServedBy servedBy(@Nullable String name) {
        if (name == null) {
            return null;
        }
        for (ServedBy candidate : ServedBy.values()) {
            if (candidate.name().equalsIgnoreCase(name)) {
                return candidate;
            }
        }
        return ServedBy.UNKNOWN;
    }

    private static <V> V require(String name, @Nullable V value) {
        if (value == null) {
            throw new RecordRejectedException(
                    RejectionReason.MISSING_FIELD,
                    name + " is missing; customerId, itemId, timestamp and region are required");
        }
        return value;
    }

    private static RecordRejectedException rejectedField(String detail) {
        return new RecordRejectedException(RejectionReason.INVALID_FIELD, detail);
    }
}
