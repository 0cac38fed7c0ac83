package io.foreshard.logs;

import com.fasterxml.jackson.databind.JsonNode;
import io.foreshard.schemas.codec.Decoded;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads a format's lines, and JSON, also behind the prefix that Kubernetes gives them in a node's files. Its time counts if the line has no field {@code time}.
 * The parts of a line that the runtime has split are not joined, and are thus rejected.
 *
 * <p>A line that the format does not match may have the prefix of syslog, kubectl, Compose or a logger, whose time becomes the field {@code prefix_time}. Immutable.
 */
record ContainerLines(LineFormat inner) implements LineFormat {

    private static final Pattern PREFIX = Pattern.compile("([0-9]{4}-[0-9T:.Z+-]{15,31}) std(?:out|err) ([FP]) ");

    /** Any short text may stand in front of a JSON object, unless it looks like the cells of a table. */
    private static final Pattern BEFORE_JSON =
            Pattern.compile("(?![^{]{0,256}, )[^{\t;|]{1,256}?(?: \\|[^{\t;|]{0,64})?[ :](?=\\{)");

    private static final Pattern BEFORE_TEXT = Pattern.compile(String.join(
            "|",
            "<[0-9]{1,3}>1 (?:\\S+ ){5}(?:-|\\[[^]]*]) ", // RFC 5424
            "(?:<[0-9]{1,3}>)?(?:[A-Z][a-z]{2} +[0-9]+ [0-9:]{8}|[0-9]{4}-\\S+) (?:\\S+ )?\\S+: ", // RFC 3164
            "(?:\\[pod/\\S+] |[\\w.-]+ +\\| )(?:[0-9]{4}-\\S+Z )?")); // kubectl and Compose

    private static final Pattern TIME =
            Pattern.compile("[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9:]{8}(?:[.,][0-9]+)?(?:Z|[+-][0-9:]+)?");

    record JsonLine(Map<String, String> ofPrefix, JsonNode json) {}

    /** A complete line, divided behind its prefix. */
    private record Parts(Map<String, String> ofPrefix, String rest) {}

    /** Returns the JSON behind the prefix of a complete line, which may be a batch. */
    Optional<JsonLine> jsonIn(String line) {
        if (line.indexOf('{') < 0 || withoutPrefix(line).isPresent()) {
            return Optional.empty();
        }
        return divide(line)
                .flatMap(parts -> JsonFields.isJson(parts.rest())
                                && JsonFields.parse(parts.rest()) instanceof Decoded.Value<JsonNode> json
                        ? Optional.of(new JsonLine(parts.ofPrefix(), json.value()))
                        : Optional.empty());
    }

    @Override
    public Optional<Map<String, String>> fields(String line) {
        return withoutPrefix(line).or(() -> divide(line).flatMap(this::fieldsOf));
    }

    @Override
    public boolean isPrefixed(String line) {
        return !PREFIX.matcher(line).lookingAt()
                && inner.fields(line).isEmpty()
                && (fields(line).isPresent() || jsonIn(line).isPresent());
    }

    private Optional<Map<String, String>> withoutPrefix(String line) {
        return PREFIX.matcher(line).lookingAt() ? Optional.empty() : inner.fields(line);
    }

    private static Optional<Parts> divide(String line) {
        Matcher ofNode = PREFIX.matcher(line);
        if (ofNode.lookingAt()) {
            return ofNode.group(2).equals("P")
                    ? Optional.empty()
                    : Optional.of(new Parts(Map.of("time", ofNode.group(1)), line.substring(ofNode.end())));
        }
        return Stream.of(BEFORE_JSON.matcher(line), BEFORE_TEXT.matcher(line))
                .filter(Matcher::lookingAt)
                .findFirst()
                .map(prefix -> {
                    Matcher time = TIME.matcher(prefix.group());
                    return new Parts(
                            time.find() ? Map.of("prefix_time", time.group()) : Map.of(), line.substring(prefix.end()));
                });
    }

    private Optional<Map<String, String>> fieldsOf(Parts parts) {
        List<Decoded<Map<String, String>>> records = LogRecords.plain().ofRow(inner, parts.rest());
        if (records.size() != 1 || !(records.get(0) instanceof Decoded.Value<Map<String, String>> record)) {
            return Optional.empty();
        }
        Map<String, String> fields = new LinkedHashMap<>(record.value());
        parts.ofPrefix().forEach(fields::putIfAbsent);
        return Optional.of(fields);
    }
}
