package io.foreshard.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.configuration.ConsoleConfiguration;
import io.foreshard.configuration.ConsoleConfiguration.Role;
import io.foreshard.configuration.ConsoleConfiguration.User;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.core.Region;
import io.foreshard.runtime.Build;
import io.foreshard.runtime.FailedLogins;
import io.foreshard.runtime.LimitedLog;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides from its headers whether a request is answered, and on whose behalf. Thread-safe.
 *
 * <p>An operator's browser can reach the console even on loopback, and other sites can make that browser send requests. There are no cookies, so such a
 * request never carries a token. The checks of host and origin protect a console that has no tokens.
 */
final class RequestAuthorizer {

    private static final Pattern HOST = Pattern.compile("(\\[[0-9a-f:.]+]|[a-z0-9._-]+)(:\\d{1,5})?");
    private static final Pattern NOT_IN_DNS = Pattern.compile("localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[.*]");
    private static final Pattern BEARER = Pattern.compile("(?i)Bearer +(\\S+)");
    private static final Pattern PROXY_HEADER = Pattern.compile("(?i)Forwarded|Via|X-Forwarded-.*|X-Real-IP");
    private static final Logger LOG = LoggerFactory.getLogger(RequestAuthorizer.class);

    private final LimitedLog warnings = LimitedLog.oncePer(Duration.ofMinutes(1), LOG);
    private final FailedLogins failedLogins = new FailedLogins();
    private final ConsoleConfiguration configuration;
    private final String executor;
    private final Map<String, List<String>> regions = new LinkedHashMap<>();

    RequestAuthorizer(ForeshardConfiguration deployment, String executor) {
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

    /**
     * Returns the user of the request's token, or fails with the status 401. Does not block: an answer that has to wait for {@link FailedLogins} completes
     * later, on the event loop of the request.
     */
    CompletableFuture<Session> authenticate(HttpServerRequest request) {
        if (configuration.users().isEmpty()) {
            Role role = isProxied(request) ? configuration.roleBehindProxy() : Role.OPERATOR;
            return CompletableFuture.completedFuture(session(null, role));
        }
        Matcher bearer = BEARER.matcher(Objects.requireNonNullElse(request.getHeader("Authorization"), ""));
        if (!bearer.matches()) {
            throw new HttpFailure(401, "a token is needed, in the header 'Authorization: Bearer TOKEN'");
        }
        Optional<User> owner = ownerOf(bearer.group(1));
        return after(failedLogins.pauseAfter(request.remoteAddress().hostAddress(), owner.isPresent()))
                .thenApply(over -> owner.map(user -> session(user.name(), user.role()))
                        .orElseThrow(() -> new HttpFailure(401, "this token is not one of console.users")));
    }

    /** Applies the rules of the start to what the files hold now: a token is well-formed, and belongs to one user. */
    private Optional<User> ownerOf(String token) {
        List<User> owners = new ArrayList<>();
        for (User user : configuration.users().values()) {
            Optional<String> current = user.token().current().filter(ConsoleConfiguration::isToken);
            if (current.isEmpty()) {
                warnings.warn(
                        "{} cannot log in: console.users.{}.tokenFile is missing, is unreadable or holds no valid token",
                        user.name(),
                        user.name());
            } else if (MessageDigest.isEqual(
                    token.getBytes(UTF_8), current.get().getBytes(UTF_8))) {
                owners.add(user);
            }
        }
        if (owners.size() > 1) {
            warnings.warn(
                    "{} cannot log in, because they have the same token",
                    owners.stream().map(User::name).toList());
        }
        return owners.size() == 1 ? Optional.of(owners.get(0)) : Optional.empty();
    }

    /** A plain {@code proxy_pass} of nginx adds no header, but speaks HTTP/1.0, which browsers do not. */
    private static boolean isProxied(HttpServerRequest request) {
        return request.version() == HttpVersion.HTTP_1_0
                || request.headers().names().stream()
                        .anyMatch(name -> PROXY_HEADER.matcher(name).matches());
    }

    private static CompletableFuture<Boolean> after(Duration pause) {
        if (pause.isZero()) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        Vertx.currentContext().owner().setTimer(pause.toMillis(), timer -> over.complete(true));
        return over;
    }

    private Session session(@Nullable String user, Role role) {
        return new Session(user, role, executor, Build.CURRENT.version(), regions);
    }

    private boolean isConfigured(String hostName) {
        return configuration.hostNames().stream().anyMatch(hostName::equalsIgnoreCase);
    }

    private static String header(MultiMap headers, String name) {
        return Objects.requireNonNullElse(headers.get(name), "").toLowerCase(Locale.ROOT);
    }
}
