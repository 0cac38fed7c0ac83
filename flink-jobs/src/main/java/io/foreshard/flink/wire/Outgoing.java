package io.foreshard.flink.wire;

import java.util.HashMap;
import java.util.Map;

/**
 * A record on its way to a topic or an operator, with its Kafka headers. Headers carry the facts for which a released schema has no field. Immutable.
 *
 * @param headers the text of each header, by name
 */
public record Outgoing<T>(T value, Map<String, String> headers) {

    public Outgoing {
        headers = Map.copyOf(headers);
    }

    /** Returns the record without headers. */
    public static <T> Outgoing<T> of(T value) {
        return new Outgoing<>(value, Map.of());
    }

    public Outgoing<T> withHeader(String name, String text) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(name, text);
        return new Outgoing<>(value, all);
    }
}
