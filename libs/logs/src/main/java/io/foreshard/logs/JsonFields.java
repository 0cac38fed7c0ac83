package io.foreshard.logs;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.foreshard.schemas.codec.Decoded;
import io.foreshard.schemas.codec.RejectionReason;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Flattens a JSON object into fields. Nested names are joined by dots, and an array stands for its first element, because that is how servers log
 * HTTP headers. An array of records is the exception: each of them is read. Numbers keep their digits. Stateless.
 */
public final class JsonFields {

    /** With these limits, the flattened names of a record take at most about 2 MB. */
    private static final int MAX_NAME_LENGTH = 512;

    private static final int MAX_FIELDS = 2000;
    private static final int MAX_DEPTH = 64;

    /** Each record of a batch repeats the fields of its wrapper, so the fields of all of them have a limit too. */
    private static final int MAX_FIELDS_PER_BATCH = 500_000;

    private static final Pattern ARRAY_OF_OBJECTS = Pattern.compile("\\s*+\\[\\s*+(\\{|]\\s*+$)");
    private static final Pattern NAME_OF_TIME = Pattern.compile("time|(^|\\.)(ts|date)$", Pattern.CASE_INSENSITIVE);

    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS, DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    static {
        MAPPER.getFactory()
                .setStreamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(MAX_DEPTH)
                        .build());
    }

    private JsonFields() {}

    /** Whether the text begins as a JSON object does. */
    public static boolean isObject(String text) {
        return text.stripLeading().startsWith("{");
    }

    /** Whether the text begins as an object or an array of objects does. Many lines of text begin with a bracket too. */
    static boolean isJson(String text) {
        return isObject(text) || ARRAY_OF_OBJECTS.matcher(text).lookingAt();
    }

    /** Returns the one record that an object is, or all records of an array or a batch. */
    public static List<Decoded<Map<String, String>>> records(String json) {
        JsonNode root;
        try {
            root = MAPPER.readTree(json);
        } catch (JsonProcessingException | NumberFormatException e) {
            String reason =
                    e instanceof JsonProcessingException malformed ? malformed.getOriginalMessage() : e.toString();
            return List.of(
                    Decoded.rejected(RejectionReason.MALFORMED_JSON, "malformed JSON: " + LogText.quoted(reason)));
        }
        if (root.path("resourceLogs").isArray()) {
            return limited(openTelemetry(root.path("resourceLogs")));
        }
        if (root.isArray()) {
            return limited(root.valueStream().map(element -> element(element, "", Map.of())));
        }
        Optional<String> batch = batchIn(root);
        if (batch.isEmpty()) {
            return List.of(Decoded.of(fieldsExcept(root, null)));
        }
        String name = batch.get();
        Map<String, String> shared = fieldsExcept(root, name);
        return limited(root.path(name).valueStream().map(element -> element(element, name + '.', shared)));
    }

    /**
     * Returns the field that holds the records, if an object is only their wrapper, as Azure and CloudTrail deliver them. That is so if it has nothing else,
     * or if the time is in the records alone. An object with a time of its own is one access, whatever lists it has.
     */
    private static Optional<String> batchIn(JsonNode root) {
        return root.propertyStream()
                .filter(field -> field.getValue().path(0).isObject())
                .filter(field -> root.size() == 1
                        || hasTime(fieldsExcept(field.getValue().path(0), null)))
                .map(Map.Entry::getKey)
                .findFirst()
                .filter(name -> !hasTime(fieldsExcept(root, name)));
    }

    private static boolean hasTime(Map<String, String> fields) {
        return fields.keySet().stream().anyMatch(NAME_OF_TIME.asPredicate());
    }

    private static Map<String, String> fieldsExcept(JsonNode object, @Nullable String leftOut) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            if (!field.getKey().equals(leftOut)) {
                flatten(field.getKey(), field.getValue(), fields);
            }
        }
        return fields;
    }

    /** A record keeps the name of its array in front of its fields, so that it cannot hide a field of the wrapper. */
    private static Decoded<Map<String, String>> element(JsonNode element, String prefix, Map<String, String> shared) {
        if (!element.isObject()) {
            return Decoded.rejected(
                    RejectionReason.MALFORMED_JSON,
                    "an array of records holds " + LogText.quoted(element.toString()) + "; expected an object");
        }
        Map<String, String> fields = new LinkedHashMap<>(shared);
        element.properties().forEach(field -> flatten(prefix + field.getKey(), field.getValue(), fields));
        return Decoded.of(fields);
    }

    /** Returns the records of a batch, or one refusal if they have too many fields together. */
    private static List<Decoded<Map<String, String>>> limited(Stream<Decoded<Map<String, String>>> batch) {
        List<Decoded<Map<String, String>>> records = new ArrayList<>();
        int[] total = {0};
        boolean fits = batch.allMatch(record -> {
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

    private static void flatten(String name, JsonNode value, Map<String, String> fields) {
        if (name.length() > MAX_NAME_LENGTH || fields.size() >= MAX_FIELDS) {
            return;
        }
        if (value.isObject()) {
            value.properties().forEach(field -> flatten(name + '.' + field.getKey(), field.getValue(), fields));
        } else if (value.isArray()) {
            flatten(name, value.path(0), fields);
        } else if (!value.isNull() && !value.isMissingNode()) {
            fields.put(name, value.asText());
        }
    }

    /** Each log record gets the attributes of its resource and its own, by their keys, and the fields {@code time} and {@code body}. */
    private static Stream<Decoded<Map<String, String>>> openTelemetry(JsonNode resources) {
        return resources.valueStream().flatMap(resource -> {
            Map<String, String> shared = new LinkedHashMap<>();
            addAttributes("", resource.path("resource").path("attributes"), shared);
            List<JsonNode> records = resource.path("scopeLogs")
                    .valueStream()
                    .flatMap(scope -> scope.path("logRecords").valueStream())
                    .toList();
            return records.stream().map(record -> Decoded.of(logRecord(record, shared)));
        });
    }

    private static Map<String, String> logRecord(JsonNode record, Map<String, String> shared) {
        Map<String, String> fields = new LinkedHashMap<>(shared);
        boolean timed = !record.path("timeUnixNano").asText("0").equals("0");
        flatten("time", record.path(timed ? "timeUnixNano" : "observedTimeUnixNano"), fields);
        addValue("body", record.path("body"), fields);
        addAttributes("", record.path("attributes"), fields);
        return fields;
    }

    private static void addAttributes(String prefix, JsonNode attributes, Map<String, String> fields) {
        for (JsonNode attribute : attributes) {
            addValue(prefix + attribute.path("key").asText(), attribute.path("value"), fields);
        }
    }

    /** OpenTelemetry wraps each value into an object whose one field names the type. */
    private static void addValue(String name, JsonNode typed, Map<String, String> fields) {
        if (name.length() > MAX_NAME_LENGTH) {
            return;
        }
        if (typed.has("kvlistValue")) {
            addAttributes(name + '.', typed.path("kvlistValue").path("values"), fields);
        } else if (typed.has("arrayValue")) {
            addValue(name, typed.path("arrayValue").path("values").path(0), fields);
        } else {
            typed.forEach(value -> flatten(name, value, fields));
        }
    }
}
