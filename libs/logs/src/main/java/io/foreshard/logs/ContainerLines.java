package io.foreshard.logs;

import com.fasterxml.jackson.databind.JsonNode;
import io.foreshard.schemas.codec.Decoded;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a format's lines, and JSON, also behind the prefix that Kubernetes gives them in a node's files. Its time counts if the line has no field {@code time}.
 * The parts of a line that the runtime has split are not joined, and are thus rejected. Immutable.
 */
record ContainerLines(LineFormat inner) implements LineFormat {

    private static final Pattern PREFIX = Pattern.compile("([0-9]{4}-[0-9T:.Z+-]{15,31}) std(?:out|err) ([FP]) ");

    record JsonLine(String time, JsonNode json) {}

    /** Returns the JSON behind the prefix of a complete line, which may be a batch. */
    static Optional<JsonLine> jsonIn(String line) {
        Matcher prefix = PREFIX.matcher(line);
        String rest = prefix.lookingAt() && prefix.group(2).equals("F") ? line.substring(prefix.end()) : "";
        return JsonFields.isJson(rest) && JsonFields.parse(rest) instanceof Decoded.Value<JsonNode> json
                ? Optional.of(new JsonLine(prefix.group(1), json.value()))
                : Optional.empty();
    }

    @Override
    public Optional<Map<String, String>> fields(String line) {
        Matcher prefix = PREFIX.matcher(line);
        if (!prefix.lookingAt()) {
            return inner.fields(line);
        }
        List<Decoded<Map<String, String>>> records = LogRecords.plain().ofRow(inner, line.substring(prefix.end()));
        if (prefix.group(2).equals("P")
                || records.size() != 1
                || !(records.get(0) instanceof Decoded.Value<Map<String, String>> record)) {
            return Optional.empty();
        }
        Map<String, String> fields = new LinkedHashMap<>(record.value());
        fields.putIfAbsent("time", prefix.group(1));
        return Optional.of(fields);
    }
}
