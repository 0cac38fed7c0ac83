package io.foreshard.spring.boot;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.foreshard.jdbc.Home;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.postgresql.Driver;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Applies {@code spring.datasource.*} to the pool of each partition, and owns the pool of this region's database. That pool is no bean, because much of
 * Spring Boot expects a single data source. Thread-safe.
 */
final class ApplicationPools implements AutoCloseable {

    private static final String PREFIX = "spring.datasource.";

    /** These parameters of the URL lead to one particular server. */
    private static final Set<String> ADDRESS =
            Set.of("PGHOST", "PGPORT", "PGDBNAME", "service", "targetServerType", "socketFactory", "socketFactoryArg");

    /** These modes may suit a database next door, and must not replace the verified TLS of a distant partition. */
    private static final Set<String> OPTIONAL_TLS = Set.of("disable", "allow", "prefer");

    private final Binder binder;
    private final Map<String, String> urls;
    private final HikariDataSource regional = new HikariDataSource();
    private final Properties parameters;
    private volatile @Nullable Object meterRegistry;

    /** @param urls the addresses that replace those of the sidecar, by partition */
    ApplicationPools(Environment environment, Map<String, String> urls) {
        this.binder = Binder.get(environment);
        this.urls = urls;
        binder.bind(PREFIX + "url", String.class).ifBound(regional::setJdbcUrl);
        bind(regional);
        if (regional.getDataSourceClassName() != null) {
            throw new IllegalArgumentException(
                    "spring.datasource.hikari.data-source-class-name would lead all pools to one server: use spring.datasource.url");
        }
        this.parameters = regional.getJdbcUrl() == null ? new Properties() : parametersOf(regional.getJdbcUrl());
    }

    private void bind(HikariConfig config) {
        binder.bind(PREFIX + "username", String.class).ifBound(config::setUsername);
        binder.bind(PREFIX + "password", String.class).ifBound(config::setPassword);
        config.setDriverClassName(Driver.class.getName());
        binder.bind(PREFIX + "hikari", Bindable.ofInstance(config));
    }

    private static Properties parametersOf(String url) {
        Properties parameters = Driver.parseURL(url, null);
        if (parameters == null) {
            throw new IllegalArgumentException(
                    "spring.datasource.url: expected jdbc:postgresql://host:port/database; for another database, set foreshard.enabled=false");
        }
        ADDRESS.forEach(parameters::remove);
        OPTIONAL_TLS.forEach(mode -> parameters.remove("sslmode", mode));
        return parameters;
    }

    /** Returns the pool of {@code spring.datasource.url}, which connects when it is first used. */
    Optional<HikariDataSource> regional() {
        return regional.getJdbcUrl() == null ? Optional.empty() : Optional.of(regional);
    }

    /** A partition keeps its own address and name, and its pool opens even while it is down. */
    void configure(Home home, HikariConfig config) {
        String url = urls.getOrDefault(home.partition(), config.getJdbcUrl());
        String name = config.getPoolName();
        long failTimeout = config.getInitializationFailTimeout();
        bind(config);
        config.setJdbcUrl(url);
        config.setPoolName(name);
        config.setInitializationFailTimeout(failTimeout);
        config.getDataSourceProperties().putAll(parameters);
        config.setMetricRegistry(meterRegistry);
    }

    /** Spring Boot publishes the metrics of those pools only that are beans. */
    void publishMetrics(Object registry) {
        meterRegistry = registry;
        regional.setMetricRegistry(registry);
    }

    @Override
    public void close() {
        regional.close();
    }
}
