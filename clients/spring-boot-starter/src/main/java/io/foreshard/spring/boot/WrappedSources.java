package io.foreshard.spring.boot;

import io.foreshard.jdbc.ForeshardDataSource;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;

/** Finds Foreshard's data source. Libraries for tracing and logging replace its bean with a wrapper, so it cannot be injected by its class. */
final class WrappedSources {

    private static final Logger LOG = LoggerFactory.getLogger(WrappedSources.class);

    private WrappedSources() {}

    /** Prefers the primary bean. */
    static ForeshardDataSource among(ObjectProvider<DataSource> beans) {
        return unwrap(beans.getIfUnique())
                .or(() -> beans.stream().flatMap(bean -> unwrap(bean).stream()).findFirst())
                .orElseThrow(() -> new IllegalStateException("a wrapper hides Foreshard's data source:"
                        + " it has to implement isWrapperFor and unwrap, as Spring's DelegatingDataSource does"));
    }

    /** Returns nothing unless the object is Foreshard's data source, or a wrapper around it. */
    static Optional<ForeshardDataSource> unwrap(@Nullable Object candidate) {
        try {
            return candidate instanceof DataSource source && source.isWrapperFor(ForeshardDataSource.class)
                    ? Optional.of(source.unwrap(ForeshardDataSource.class))
                    : Optional.empty();
        } catch (SQLException | RuntimeException e) {
            // A data source that routes has no target outside of a request.
            LOG.debug("a data source does not say what it wraps", e);
            return Optional.empty();
        }
    }
}
