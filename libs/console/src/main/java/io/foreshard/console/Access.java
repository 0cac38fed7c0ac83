package io.foreshard.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.ConsoleConfiguration;
import io.foreshard.configuration.ConsoleConfiguration.Role;
import io.foreshard.configuration.ConsoleConfiguration.User;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Region;
import io.foreshard.runtime.Build;
import io.vertx.core.MultiMap;
import java.security.MessageDigest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides from its headers whether a request is answered, and on whose behalf. Thread-safe.
 *
 * <p>An operator's browser can reach the console even on loopback, and other sites can make that browser send requests. There are no cookies, so such a
 * request never carries a token. The checks of host and origin protect a console that has no tokens.
 */
final class Access {

    private static final Pattern HOST = Pattern.compile("(\\[[0-9a-f:.]+]|[a-z0-9._-]+)(:\\d{1,5})?");
    private static final Pattern NOT_IN_DNS = Pattern.compile("localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[.*]");
    private static final Pattern BEARER = Pattern.compile("(?i)Bearer +(\\S+)");

    private final ConsoleConfiguration configuration;
    private final String executor;
    private final Map<String, List<String>> regions = new LinkedHashMap<>();

    Access(ForeshardConfiguration deployment, String executor) {
        this.configuration = deployment.console();
        this.executor = executor;
        for (Region region : deployment.regions()) {
            List<String> partitions = deployment.partitions().values().stream()
                    .filter(partition -> partition.region().equals(region))
                    .map(partition -> partition.id().name())
                    .toList();
            regions.put(region.name(), partitions);
        }
    }

    /** Refuses unknown host names, because a site that points its own name at this address (DNS rebinding) counts as the same origin. */
    void checkHost(MultiMap headers) {
        Matcher host = HOST.matcher(header(headers, "Host"));
        if (!host.matches() || !(NOT_IN_DNS.matcher(host.group(1)).matches() || isConfigured(host.group(1)))) {
            throw new HttpFailure(
                    421, "the console does not answer under this host name; add the name to console.hostNames");
        }
    }

    /** Refuses what a browser sends for a page of another origin. Other programs send neither header. */
    void checkOrigin(MultiMap headers) {
        String site = header(headers, "Sec-Fetch-Site");
        boolean ownSite = site.isEmpty() || site.equals("same-origin") || site.equals("none");
        String origin = header(headers, "Origin").replaceFirst("^https?://", "");
        // A proxy in front of the console may have replaced the host by the console's address.
        boolean ownOrigin = origin.isEmpty()
                || origin.equals(header(headers, "Host"))
                || isConfigured(origin.replaceFirst(":\\d+$", ""));
        if (!ownSite || !ownOrigin) {
            throw new HttpFailure(403, "the API does not answer requests from other web pages");
        }
    }

    /** Returns the user of the request's token. Without configured tokens, every caller is an operator. */
    Session authenticate(MultiMap headers) {
        String version = Build.CURRENT.version();
        if (configuration.users().isEmpty()) {
            return new Session(null, Role.OPERATOR, executor, version, regions);
        }
        Matcher bearer = BEARER.matcher(Objects.requireNonNullElse(headers.get("Authorization"), ""));
        if (!bearer.matches()) {
            throw new HttpFailure(401, "a token is needed, in the header 'Authorization: Bearer TOKEN'");
        }
        byte[] token = bearer.group(1).getBytes(UTF_8);
        for (User user : configuration.users().values()) {
            if (MessageDigest.isEqual(token, user.token().value().getBytes(UTF_8))) {
                return new Session(user.name(), user.role(), executor, version, regions);
            }
        }
        throw new HttpFailure(401, "this token is not one of console.users");
    }

    private boolean isConfigured(String hostName) {
        return configuration.hostNames().stream().anyMatch(hostName::equalsIgnoreCase);
    }

    private static String header(MultiMap headers, String name) {
        return Objects.requireNonNullElse(headers.get(name), "").toLowerCase(Locale.ROOT);
    }
}
