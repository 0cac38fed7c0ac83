package io.foreshard.spring.boot;

import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.spring.CustomerResolver;
import jakarta.servlet.http.HttpServletRequest;
import java.security.Principal;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.web.util.UrlPathHelper;

/** Applies one entry of {@code foreshard.customer-from}. It reads a login by its properties, so that the application needs no particular part of Spring Security. */
record OriginResolver(ForeshardProperties.Origin origin, ForeshardDataSource source) implements CustomerResolver {

    @Override
    public Optional<String> customerOf(HttpServletRequest request) throws SQLException {
        Optional<String> value = valueIn(request).map(Object::toString).filter(text -> !text.isEmpty());
        return value.isEmpty() || origin.column() == null ? value : source.find(origin.column(), value.get());
    }

    /** Whether the client has sent a value to look up. One that nobody has is the application's to refuse, while an unknown login is a fault. */
    boolean looksUpInput(HttpServletRequest request) {
        return origin.column() != null
                && (origin.path() != null || (origin.header() != null && request.getUserPrincipal() == null))
                && valueIn(request).isPresent();
    }

    private Optional<?> valueIn(HttpServletRequest request) {
        if (origin.header() != null) {
            // A key may follow a scheme such as "Bearer".
            return Optional.ofNullable(request.getHeader(origin.header()))
                    .map(text -> origin.column() == null ? text : text.substring(text.lastIndexOf(' ') + 1));
        }
        if (origin.path() != null) {
            Matcher path = origin.path().matcher(UrlPathHelper.defaultInstance.getPathWithinApplication(request));
            return path.find() ? Optional.ofNullable(path.group(1)) : Optional.empty();
        }
        if (origin.principal() != null) {
            return ofLogin(request, "principal." + origin.principal(), origin.principal());
        }
        return ofLogin(request, "tokenAttributes", "principal.claims", "principal.attributes")
                .map(claims -> claims instanceof Map<?, ?> byName ? byName.get(origin.claim()) : null);
    }

    /** Returns the first of these properties that the request's login has. */
    private static Optional<Object> ofLogin(HttpServletRequest request, String... properties) {
        Principal principal = request.getUserPrincipal();
        if (principal == null) {
            return Optional.empty();
        }
        BeanWrapper login = new BeanWrapperImpl(principal);
        return Stream.of(properties)
                .filter(login::isReadableProperty)
                .findFirst()
                .map(login::getPropertyValue);
    }
}
