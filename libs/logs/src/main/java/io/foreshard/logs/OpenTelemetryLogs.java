package io.foreshard.logs;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Reads the JSON of OpenTelemetry's logs, whose attributes are lists of keys and values. Stateless. */
final class OpenTelemetryLogs {

    private OpenTelemetryLogs() {}

    static boolean isBatch(JsonNode json) {
        return json.path("resourceLogs").isArray();
    }

    /** Each log record gets the attributes of its resource and its own, by their keys, and the fields {@code time} and {@code body}. */
    static Stream<Map<String, String>> records(JsonNode batch) {
        return batch.path("resourceLogs").valueStream().flatMap(resource -> {
            Map<String, String> shared = new LinkedHashMap<>();
            addAttributes("", resource.path("resource").path("attributes"), shared);
            List<JsonNode> records = resource.path("scopeLogs")
                    .valueStream()
                    .flatMap(scope -> scope.path("logRecords").valueStream())
                    .toList();
            return records.stream().map(record -> logRecord(record, shared));
        });
    }

    private static Map<String, String> logRecord(JsonNode record, Map<String, String> shared) {
        Map<String, String> fields = new LinkedHashMap<>(shared);
        boolean timed = !record.path("timeUnixNano").asText("0").equals("0");
        JsonFields.flatten("time", record.path(timed ? "timeUnixNano" : "observedTimeUnixNano"), fields);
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
        if (name.length() > JsonFields.MAX_NAME_LENGTH) {
            return;
        }
        if (typed.has("kvlistValue")) {
            addAttributes(name + '.', typed.path("kvlistValue").path("values"), fields);
        } else if (typed.has("arrayValue")) {
            addValue(name, typed.path("arrayValue").path("values").path(0), fields);
        } else {
            typed.forEach(value -> JsonFields.flatten(name, value, fields));
        }
    }
}
