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
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Flattens a JSON object into fields. Nested names are joined by dots, and an array stands for its first element, because that is how servers log
 * HTTP headers. A batch is the exception: it is set aside for {@link LogRecords}. A name may continue into a text that is JSON. Numbers keep their digits.
 * Not thread-safe.
 */
public final class JsonFields {

    /** With these limits, the flattened names of a record take at most about 2 MB. */
    static final int MAX_NAME_LENGTH = 512;

    private static final int MAX_FIELDS = 2000;
    private static final int MAX_DEPTH = 64;

    private static final Pattern ARRAY_OF_OBJECTS = Pattern.compile("\\s*+\\[[\\s\\[]*+(\\{|]\\s*+$)");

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

    /**
     * Says how the arrays and texts of a record are read, by their names.
     *
     * @param opensText whether a text that is JSON gives further fields
     * @param onList gets the name and the size of each array of objects that is no batch
     */
    record Paths(Predicate<String> isBatch, Predicate<String> opensText, ObjIntConsumer<String> onList) {
        static final Paths NONE = new Paths(name -> false, name -> false, (name, size) -> {});
    }

    record Batch(String name, JsonNode records) {}

    private final Map<String, String> fields;
    private final Paths paths;
    private final List<Map.Entry<String, String>> texts = new ArrayList<>();
    private @Nullable Batch batch;

    private JsonFields(Map<String, String> fields, Paths paths) {
        this.fields = fields;
        this.paths = paths;
    }

    /** Whether the text begins as a JSON object does. */
    public static boolean isObject(String text) {
        return text.stripLeading().startsWith("{");
    }

    /** Whether the text begins as an object or an array of objects does. Many lines of text begin with a bracket too. */
    public static boolean isJson(String text) {
        return isObject(text)
                || (text.stripLeading().startsWith("[")
                        && ARRAY_OF_OBJECTS.matcher(text).lookingAt());
    }

    static Decoded<JsonNode> parse(String json) {
        try {
            return Decoded.of(MAPPER.readTree(json));
        } catch (JsonProcessingException | NumberFormatException e) {
            return malformed(e);
        }
    }

    static <T> Decoded<T> malformed(Exception failure) {
        String reason =
                failure instanceof JsonProcessingException json ? json.getOriginalMessage() : failure.toString();
        return Decoded.rejected(RejectionReason.MALFORMED_JSON, "malformed JSON: " + LogText.quoted(reason));
    }

    /** Returns the object that a value is, or that its text holds. */
    static Optional<JsonNode> asObject(JsonNode value) {
        if (isObject(value.asText()) && parse(value.asText()) instanceof Decoded.Value<JsonNode> inner) {
            return Optional.of(inner.value());
        }
        return Optional.of(value).filter(JsonNode::isObject);
    }

    /** @param shared the fields around the batch that the object is in */
    static JsonFields ofObject(String prefix, JsonNode object, Map<String, String> shared, Paths paths) {
        JsonFields flat = new JsonFields(new LinkedHashMap<>(shared), paths);
        object.properties().forEach(field -> flat.add(prefix + field.getKey(), field.getValue()));
        return flat.withTextsOpened();
    }

    /** Takes fields that are flat already, such as the cells of a row. */
    static JsonFields ofTexts(Map<String, String> fields, Paths paths) {
        JsonFields flat = new JsonFields(fields, paths);
        fields.forEach(flat::noteText);
        return flat.withTextsOpened();
    }

    static void flatten(String name, JsonNode value, Map<String, String> fields) {
        new JsonFields(fields, Paths.NONE).add(name, value);
    }

    /** Returns the fields outside the batch. */
    Map<String, String> fields() {
        return fields;
    }

    Optional<Batch> batch() {
        return Optional.ofNullable(batch);
    }

    private void add(String name, JsonNode value) {
        if (name.length() > MAX_NAME_LENGTH || fields.size() >= MAX_FIELDS) {
            return;
        }
        if (value.isObject()) {
            value.properties().forEach(field -> add(name + '.' + field.getKey(), field.getValue()));
        } else if (value.isArray()) {
            addArray(name, value);
        } else if (!value.isNull() && !value.isMissingNode()) {
            String text = value.asText();
            fields.put(name, text);
            noteText(name, text);
        }
    }

    private void addArray(String name, JsonNode array) {
        if (batch == null && paths.isBatch().test(name)) {
            batch = new Batch(name, array);
            return;
        }
        if (array.valueStream().anyMatch(element -> element.isContainerNode() || isObject(element.asText()))) {
            paths.onList().accept(name, array.size());
        }
        add(name, array.path(0));
    }

    private void noteText(String name, String text) {
        if (isJson(text) && paths.opensText().test(name)) {
            texts.add(Map.entry(name, text));
        }
    }

    /** A client may have written a text, so its fields neither replace nor crowd out the record's own. One that only looks like JSON stays text. */
    private JsonFields withTextsOpened() {
        if (texts.isEmpty()) {
            return this;
        }
        JsonFields opened = new JsonFields(new LinkedHashMap<>(fields), paths);
        opened.batch = batch;
        for (Map.Entry<String, String> text : texts) {
            parse(text.getValue()).ifDecodedOrElse(json -> opened.add(text.getKey(), json), malformed -> {});
        }
        opened.fields.putAll(fields);
        JsonFields all = opened.withTextsOpened();
        // The records of a batch do not repeat the text that holds all of them.
        all.batch()
                .ifPresent(found -> texts.stream()
                        .map(Map.Entry::getKey)
                        .filter(name -> LogRecords.isInside(found.name() + '.', name))
                        .forEach(all.fields::remove));
        return all;
    }
}
