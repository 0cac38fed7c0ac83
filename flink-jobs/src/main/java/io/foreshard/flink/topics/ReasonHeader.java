package io.foreshard.flink.topics;

import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Map;

/** The header that carries the reason for a raised score to its copy in JSON, because the score's schema has no field for it. */
public final class ReasonHeader {

    public static final String NAME = "foreshard-score-reason";

    private ReasonHeader() {}

    /** Returns a score's JSON object with the header's text, if there is one, as its last field {@code reason}. */
    static String appendTo(String json, Map<String, String> headers) {
        String reason = headers.get(NAME);
        return reason == null
                ? json
                : json.substring(0, json.length() - 1) + ", \"reason\": " + TextNode.valueOf(reason) + "}";
    }
}
