package io.foreshard.spring.boot;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** The properties below {@code foreshard}, which docs/reference/spring.md describes. Immutable. */
@ConfigurationProperties(prefix = "foreshard", ignoreUnknownFields = false)
record ForeshardProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("") String sidecar,
        @DefaultValue("") String group,
        @DefaultValue List<Origin> customerFrom,
        @DefaultValue("-99") int filterOrder,
        @DefaultValue("10s") Duration maximumWait,
        @DefaultValue("true") boolean reportAccesses,
        @DefaultValue List<String> safeCaches,
        @DefaultValue List<String> safeLibraries,
        @DefaultValue("false") boolean localSessions,
        @DefaultValue List<String> executors,
        @DefaultValue Map<String, String> urls) {

    ForeshardProperties {
        if (sidecar.isBlank() || group.isBlank()) {
            throw new IllegalArgumentException(
                    "set foreshard.sidecar and foreshard.group, or run without Foreshard by foreshard.enabled=false");
        }
    }

    /** The part of a request that holds the customer or, with a column, a value to look up. */
    record Origin(
            @Nullable String claim,
            @Nullable String principal,
            @Nullable String header,
            @Nullable Pattern path,
            @Nullable String column) {

        Origin {
            if (Stream.of(claim, principal, header, path)
                            .filter(Objects::nonNull)
                            .count()
                    != 1) {
                throw new IllegalArgumentException("expected exactly one of claim, principal, header and path");
            }
            if (path != null && path.matcher("").groupCount() == 0) {
                throw new IllegalArgumentException(
                        "path '" + path + "': expected a group in parentheses, as in ^/customers/([^/]+)");
            }
        }
    }
}
