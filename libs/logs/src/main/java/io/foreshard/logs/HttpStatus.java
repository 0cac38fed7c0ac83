package io.foreshard.logs;

import io.foreshard.configuration.LogField;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Recognizes the requests that a web server has refused. They have not used the customer's data, and so must not move it. */
final class HttpStatus {

    private static final int MAX_DIGITS = 3;

    /** CloudFront writes zeros if it has sent no response. */
    private static final Pattern REFUSAL = Pattern.compile("[45][0-9][0-9]|000");

    private static final Pattern NAME = Pattern.compile("(?i)(status|(status|response)[._ -]?code)$");

    /** A proxy also logs what the servers behind it have answered, and may have tried another one afterwards. */
    private static final Pattern OF_OTHER_SERVER = Pattern.compile("(?i:upstream|origin|cache|target)(?![a-z])");

    private HttpStatus() {}

    /** Returns whether one of the filters reads a status, so that the user has said which ones count. */
    static boolean isFilteredBy(List<LogField> filters) {
        return filters.stream().map(LogField::name).anyMatch(HttpStatus::isName);
    }

    /** One refusal is enough, because a client can put a status of its own into a log, as with a parameter of its query. */
    static boolean isRefused(Map<String, String> record) {
        for (Map.Entry<String, String> field : record.entrySet()) {
            String value = field.getValue().strip();
            if (value.length() <= MAX_DIGITS && REFUSAL.matcher(value).matches() && isName(field.getKey())) {
                return true;
            }
        }
        // That is Envoy's code for no response. In other fields, such as the status of gRPC, zero means success.
        return "0".equals(record.get("response_code"));
    }

    private static boolean isName(String name) {
        return NAME.matcher(name).find() && !OF_OTHER_SERVER.matcher(name).find();
    }
}
