package io.foreshard.stack.released;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Reduces JSON to what a program can rely on: each path with its type, as in {@code $.moves[].bytes number}. Booleans, null and symbols in capitals keep
 * their values, because programs branch on them. The elements of a list share one path.
 */
final class JsonFacts {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern SYMBOL = Pattern.compile("[A-Z][A-Z_]+");

    private final Predicate<String> keepsValue;
    private final Set<String> facts = new TreeSet<>();

    private JsonFacts(Predicate<String> keepsValue) {
        this.keepsValue = keepsValue;
    }

    /** Returns the facts of one document or of several. A text that is not JSON to its end has none, since a program could not parse it. */
    static Set<String> of(String text, Predicate<String> keepsValue) {
        JsonFacts found = new JsonFacts(keepsValue);
        try (MappingIterator<JsonNode> documents =
                JSON.readerFor(JsonNode.class).readValues(JSON.createParser(text))) {
            while (documents.hasNextValue()) {
                JsonNode document = documents.nextValue();
                found.add("$", document == null ? JSON.nullNode() : document);
            }
        } catch (JsonProcessingException forPeople) {
            return Set.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found.facts;
    }

    private void add(String path, JsonNode value) {
        if (value.isObject()) {
            facts.add(path + " object");
            value.properties().forEach(field -> add(path + "." + field.getKey(), field.getValue()));
        } else if (value.isArray()) {
            facts.add(path + (path.equals("$") && value.isEmpty() ? " empty" : " list"));
            value.forEach(element -> add(path + "[]", element));
        } else if (value.isNull()
                || value.isBoolean()
                || keepsValue.test(path)
                || SYMBOL.matcher(value.asText()).matches()) {
            facts.add(path + " " + value);
        } else {
            facts.add(path + (value.isNumber() ? " number" : " text"));
        }
    }
}
