package io.foreshard.sidecar.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.core.ItemId;
import io.foreshard.partitions.tables.CustomerLookUps;
import io.foreshard.sidecar.command.ForwardingRoutes;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Reads a proxy's question from its HTTP request. nginx sends a GET to a fixed path and names the original method in a header. Envoy keeps the method
 * and appends the original path, which is ignored, since the client chooses it.
 */
final class RouteRequests {

    static final String PATH = "/v1/route/";

    private static final String CUSTOMER = "Foreshard-Customer";
    private static final String LOOK_UP = "Foreshard-Look-Up";
    private static final String VALUE = "Foreshard-Value";
    private static final String METHOD = "Foreshard-Method";
    private static final String ATTEMPT = "Foreshard-Attempt";
    private static final String SIGN_UP = "Foreshard-Sign-Up";

    private static final int MAX_LOOK_UPS = 16;

    private static final Pattern GROUP = Pattern.compile(PATH + "([^/?]+)");
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,2}");
    private static final Pattern BASIC = Pattern.compile("(?i)basic +(\\S+)");

    /** The safe methods of RFC 9110, section 9.2.1. */
    private static final Set<String> READS = Set.of("GET", "HEAD", "OPTIONS", "TRACE");

    private RouteRequests() {}

    /** @throws IllegalArgumentException saying what is wrong */
    static ForwardingRoutes.Question question(HttpRequest request) {
        Matcher group = GROUP.matcher(request.uri());
        if (!group.lookingAt()) {
            throw new IllegalArgumentException("expected the path " + PATH + "TABLE_GROUP");
        }
        Optional<String> customer = header(request, CUSTOMER);
        Optional<String> column = header(request, LOOK_UP);
        if (customer.isEmpty() && column.isEmpty()) {
            throw new IllegalArgumentException("expected the customer in the header " + CUSTOMER + ", or " + LOOK_UP);
        }
        String attempt = header(request, ATTEMPT).orElse("1");
        if (!NUMBER.matcher(attempt).matches()) {
            throw new IllegalArgumentException(ATTEMPT + ": expected a number from 1 to 999");
        }
        String signUp = header(request, SIGN_UP).orElse("false");
        if (!signUp.equals("true") && !signUp.equals("false")) {
            throw new IllegalArgumentException(SIGN_UP + ": expected true or false");
        }
        return new ForwardingRoutes.Question(
                customer.map(id -> new ItemId(decoded(id), group.group(1))).orElse(null),
                column.map(names -> lookUps(
                                group.group(1), names, header(request, VALUE).orElse("")))
                        .orElse(List.of()),
                !READS.contains(header(request, METHOD).orElse(request.method().name())),
                Integer.parseInt(attempt),
                signUp.equals("true"));
    }

    /** A proxy that looks one value up by itself cannot encode it, so the last value keeps its commas. */
    private static List<CustomerLookUps.Query> lookUps(String group, String columns, String values) {
        List<String> names = List.of(columns.split(",", MAX_LOOK_UPS));
        List<String> encoded = List.of(values.split(",", names.size()));
        if (encoded.size() < names.size()) {
            throw new IllegalArgumentException(VALUE + ": expected a value for each column of " + LOOK_UP);
        }
        return IntStream.range(0, names.size())
                .mapToObj(i -> new CustomerLookUps.Query(group, names.get(i), value(encoded.get(i))))
                .toList();
    }

    /** A client chooses the value, so one that is no text is merely unknown. */
    private static String value(String encoded) {
        try {
            return decoded(encoded);
        } catch (IllegalArgumentException noText) {
            return "";
        }
    }

    /** A header that comes twice may be the proxy's and a client's, and nothing says which is which. */
    private static Optional<String> header(HttpRequest request, String name) {
        List<String> values = request.headers().getAll(name);
        if (values.size() > 1) {
            throw new IllegalArgumentException("expected the header " + name + " only once");
        }
        return values.stream().filter(value -> !value.isEmpty()).findFirst();
    }

    /** Decodes the id as a part of a path is decoded, so a plus sign stays. Netty gives each byte of a header one character. */
    @SuppressWarnings("UnusedException") // its message quotes what the client has sent
    private static String decoded(String customer) {
        String expected = CUSTOMER + ": expected percent-encoded UTF-8 without control characters";
        try {
            byte[] bytes =
                    URLDecoder.decode(customer.replace("+", "%2B"), ISO_8859_1).getBytes(ISO_8859_1);
            String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            if (text.chars().anyMatch(Character::isISOControl)) {
                throw new IllegalArgumentException(expected);
            }
            return text;
        } catch (IllegalArgumentException | CharacterCodingException e) {
            throw new IllegalArgumentException(expected);
        }
    }

    /** The user of HTTP's basic authentication, or nothing if the request has none that can be read. */
    static Optional<ForwardingRoutes.Login> login(HttpRequest request) {
        Matcher basic = BASIC.matcher(request.headers().get(HttpHeaderNames.AUTHORIZATION, ""));
        try {
            String both = basic.matches() ? new String(Base64.getDecoder().decode(basic.group(1)), UTF_8) : "";
            int colon = both.indexOf(':');
            return colon < 0
                    ? Optional.empty()
                    : Optional.of(new ForwardingRoutes.Login(both.substring(0, colon), both.substring(colon + 1)));
        } catch (IllegalArgumentException notBase64) {
            return Optional.empty();
        }
    }
}
