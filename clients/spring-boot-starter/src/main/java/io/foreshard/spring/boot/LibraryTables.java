package io.foreshard.spring.boot;

import com.zaxxer.hikari.HikariDataSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.PatternMatchUtils;

/**
 * Looks after libraries that keep tables of their own. Such a library would write to a customer's home during a request, and read the region's database
 * before and after it. Spring Session is given the region's database for both. The others may share the application's transactions, so only the application
 * can choose, and they stop the start until it has. Thread-safe.
 */
final class LibraryTables implements BeanPostProcessor {

    private static final String SESSIONS = "org.springframework.session.jdbc.JdbcIndexedSessionRepository";
    private static final int SESSION_FILTER_ORDER = Ordered.HIGHEST_PRECEDENCE + 50;
    private static final String STATEMENTS = "jdbcOperations";
    private static final String TRANSACTIONS = "transactionOperations";

    /** The names of their beans' classes begin like this. */
    private static final List<String> OTHERS = List.of(
            "org.springframework.security.web.authentication.rememberme.Jdbc",
            "org.springframework.security.authentication.ott.Jdbc",
            "org.springframework.security.oauth2.client.Jdbc",
            "org.springframework.security.oauth2.server.authorization.Jdbc",
            "org.springframework.security.provisioning.Jdbc",
            "org.springframework.integration.jdbc.store.",
            "org.springframework.integration.jdbc.lock.",
            "org.springframework.modulith.events.jdbc.JdbcEventPublicationRepository",
            "org.springframework.modulith.events.jpa.JpaEventPublicationRepository",
            "org.springframework.batch.core.launch.support.TaskExecutorJob",
            "org.springframework.scheduling.quartz.SchedulerFactoryBean",
            "org.jobrunr.storage.sql.",
            "com.github.kagkarlsson.scheduler.Scheduler");

    private final Supplier<ApplicationPools> pools;
    private final Supplier<ForeshardProperties> properties;

    /** Spring creates post-processors before the ordinary beans, so those are obtained when they are needed. */
    LibraryTables(Supplier<ApplicationPools> pools, Supplier<ForeshardProperties> properties) {
        this.pools = pools;
        this.properties = properties;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        String type = bean.getClass().getName();
        // If the customer's filter comes first, a session is both read and written at the customer's home.
        if (type.equals(SESSIONS) && properties.get().filterOrder() > SESSION_FILTER_ORDER) {
            keepSessionsInRegion(new DirectFieldAccessor(bean), name);
        } else if (OTHERS.stream().anyMatch(type::startsWith)) {
            requireSafe(name);
        }
        return bean;
    }

    /** The repository has no setters. It needs a transaction manager of its own, because that of JPA would use the request's open connection. */
    private void keepSessionsInRegion(DirectFieldAccessor repository, String name) {
        Optional<HikariDataSource> regional = pools.get().regional();
        if (regional.isEmpty()
                || !repository.isWritableProperty(TRANSACTIONS)
                || !repository.isReadableProperty(STATEMENTS)
                || !(repository.getPropertyValue(STATEMENTS) instanceof JdbcTemplate statements)) {
            requireSafe(name);
        } else if (WrappedSources.unwrap(statements.getDataSource()).isPresent()) {
            RegionalSessions.connect(repository, regional.get());
        }
    }

    private void requireSafe(String name) {
        if (!PatternMatchUtils.simpleMatch(properties.get().safeLibraries().toArray(String[]::new), name)) {
            throw new IllegalStateException("""
                    The bean '%s' may keep tables of its own. With Foreshard's data source, it would write them at the customer's home during a request, \
                    and read this region's at other times. Give it a data source of its own, or add its tables to the group if each row belongs to a customer. \
                    Then, or if it uses no tables, add the bean's name to foreshard.safe-libraries""".formatted(name));
        }
    }

    /** This class is loaded only if the application has Spring JDBC. */
    private static final class RegionalSessions {

        static void connect(DirectFieldAccessor repository, HikariDataSource regional) {
            TransactionTemplate transactions = new TransactionTemplate(new DataSourceTransactionManager(regional));
            transactions.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            repository.setPropertyValue(TRANSACTIONS, transactions);
            repository.setPropertyValue(STATEMENTS, new JdbcTemplate(regional));
        }
    }
}
