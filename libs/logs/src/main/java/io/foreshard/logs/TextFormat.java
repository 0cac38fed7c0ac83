package io.foreshard.logs;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lines in the notation of nginx's {@code log_format}: variables with fixed text between them. A variable reaches up to the next occurrence of the
 * text that follows it, so a line is read in one pass. Whatever follows the format is the field {@code rest}. Immutable.
 */
final class TextFormat implements LineFormat {

    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)|\\$\\{(\\w+)}");

    private static final String COMMON_TEXT =
            "$remote_addr - $remote_user [$time_local] \"$request\" $status $body_bytes_sent";
    private static final String COMBINED_TEXT = COMMON_TEXT + " \"$http_referer\" \"$http_user_agent\"";

    /** The combined format of nginx and Apache, Apache's common format, and its combined format for virtual hosts. */
    private static final List<TextFormat> WEB_SERVERS = List.of(
            new TextFormat(COMBINED_TEXT),
            new TextFormat(COMMON_TEXT),
            new TextFormat("$host:$server_port " + COMBINED_TEXT));

    private static final TextFormat LOAD_BALANCER = new TextFormat("$type $time $elb $client $target"
            + " $request_processing_time $target_processing_time $response_processing_time $elb_status_code"
            + " $target_status_code $received_bytes $sent_bytes \"$request\" \"$user_agent\" $ssl_cipher $ssl_protocol"
            + " $target_group_arn \"$trace_id\" \"$domain_name\"");
    private static final Set<String> LOAD_BALANCER_TYPES = Set.of("http", "https", "h2", "grpcs", "ws", "wss");

    /** The header follows the known fields directly, or stands in quotes or behind its name. Other addresses there, and those with a port, are those of upstream servers. */
    private static final Pattern FORWARDED_FOR = Pattern.compile("(?i)(?:^\"?| \"|(?:xff|fwd|forwarded[_-]for)=\"?)"
            + "(?![0-9.]{7,15}:)([0-9a-f:.]{3,45}(?:, ?[0-9a-f:.]{3,45}){0,4})(?=[\", ]|$)");

    private static final List<String> TIMES = List.of("msec", "time_iso8601", "time_local");

    private final List<String> names = new ArrayList<>();

    /** The text before each variable, and then the text after the last one. */
    private final List<String> literals = new ArrayList<>();

    /** @throws IllegalArgumentException if the format has no variable, or two with nothing between them */
    TextFormat(String format) {
        Matcher variable = VARIABLE.matcher(format);
        int end = 0;
        while (variable.find()) {
            if (variable.start() == end && !names.isEmpty()) {
                throw new IllegalArgumentException("accessLogs.format has nothing in front of " + variable.group()
                        + " that shows where it begins; write one variable in place of the two");
            }
            literals.add(format.substring(end, variable.start()));
            names.add(variable.group(variable.group(1) != null ? 1 : 2));
            end = variable.end();
        }
        literals.add(format.substring(end));
        if (names.isEmpty()) {
            throw new IllegalArgumentException(
                    "accessLogs.format is " + LogText.quoted(format)
                            + "; expected auto, combined, alb, cloudfront, csv, tsv, logfmt, or the text of an nginx log_format");
        }
    }

    static Optional<Map<String, String>> webServer(String line) {
        for (TextFormat format : WEB_SERVERS) {
            Optional<Map<String, String>> fields =
                    format.fields(line).filter(found -> isClient(found.getOrDefault("remote_addr", "")));
            if (fields.isPresent()) {
                addForwardedFor(fields.get());
                return fields;
            }
        }
        return Optional.empty();
    }

    /** Some servers write the list of X-Forwarded-For in place of the peer's address. */
    private static boolean isClient(String text) {
        return text.indexOf(' ') < 0 || RegionNames.isAddress(text);
    }

    /** As in nginx, the second field ends in the peer's address, so it also shows a client that has come past the proxy. */
    private static void addForwardedFor(Map<String, String> fields) {
        String rest = fields.get("rest");
        if (rest == null) {
            return;
        }
        String peer = fields.getOrDefault("remote_addr", "");
        String forwarded = FORWARDED_FOR
                .matcher(rest)
                .results()
                .map(found -> found.group(1))
                .filter(RegionNames::isAddress)
                .findFirst()
                .orElse(null);
        if (forwarded != null) {
            fields.put("http_x_forwarded_for", forwarded);
        }
        fields.put("proxy_add_x_forwarded_for", forwarded == null ? peer : forwarded + ", " + peer);
    }

    static Optional<Map<String, String>> loadBalancer(String line) {
        return LOAD_BALANCER.fields(line).filter(found -> LOAD_BALANCER_TYPES.contains(found.getOrDefault("type", "")));
    }

    @Override
    public Optional<Map<String, String>> fields(String line) {
        if (!line.startsWith(literals.get(0))) {
            return Optional.empty();
        }
        Map<String, String> fields = new LinkedHashMap<>();
        int start = literals.get(0).length();
        for (int i = 0; i < names.size(); i++) {
            String next = literals.get(i + 1);
            int end = next.isEmpty() ? line.length() : find(line, next, start);
            if (end < 0) {
                return Optional.empty();
            }
            fields.put(names.get(i), line.substring(start, end));
            start = end + next.length();
        }
        if (start < line.length()) {
            fields.putIfAbsent("rest", line.substring(start).strip());
        }
        TIMES.stream().filter(fields::containsKey).forEach(name -> fields.putIfAbsent("time", fields.get(name)));
        splitRequest(fields.getOrDefault("request", ""), fields);
        return Optional.of(fields);
    }

    /** Apache writes a quote inside a value with a backslash in front of it. */
    private static int find(String line, String literal, int from) {
        if (literal.charAt(0) != '"') {
            return line.indexOf(literal, from);
        }
        int at = from;
        while (at < line.length() && !line.startsWith(literal, at)) {
            at += line.charAt(at) == '\\' ? 2 : 1;
        }
        return at < line.length() ? at : -1;
    }

    /** Adds the parts of a request line such as {@code GET https://host:443/path?query HTTP/1.1}. */
    private static void splitRequest(String request, Map<String, String> fields) {
        String[] words = request.split(" ", 3);
        if (words.length < 2) {
            return;
        }
        fields.putIfAbsent("method", words[0]);
        int question = words[1].indexOf('?');
        String path = question < 0 ? words[1] : words[1].substring(0, question);
        int scheme = path.startsWith("/") ? -1 : path.indexOf("://");
        if (scheme >= 0) {
            int slash = path.indexOf('/', scheme + 3);
            String authority = path.substring(scheme + 3, slash < 0 ? path.length() : slash);
            int colon = authority.lastIndexOf(':');
            fields.putIfAbsent("host", colon > authority.indexOf(']') ? authority.substring(0, colon) : authority);
            path = slash < 0 ? "/" : path.substring(slash);
        }
        fields.putIfAbsent("path", path);
        fields.putIfAbsent("query", question < 0 ? "" : words[1].substring(question));
    }
}
