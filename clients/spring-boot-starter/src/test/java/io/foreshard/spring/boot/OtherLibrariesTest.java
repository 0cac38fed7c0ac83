package io.foreshard.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.spring.CustomerId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Immutable;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.scheduling.concurrent.ConcurrentTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.security.provisioning.JdbcUserDetailsManager;

/** The starter beside an application's own beans, and behind a wrapper such as libraries for tracing put around the data source. */
class OtherLibrariesTest {

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    @BeforeEach
    void wrapTheDataSource() {
        context.getBeanFactory().addBeanPostProcessor(new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean instanceof DataSource source ? new DelegatingDataSource(source) : bean;
            }
        });
    }

    @AfterEach
    void close() {
        context.close();
    }

    private void start(String... properties) {
        context.setEnvironment(StarterTest.environment(properties));
        context.register(ForeshardAutoConfiguration.class, TaskExecutionAutoConfiguration.class);
        context.refresh();
    }

    @SuppressWarnings("try") // the scope only has to be open
    private String connectionOfTask(String executor) throws Exception {
        ForeshardDataSource source = context.getBean(DataSource.class).unwrap(ForeshardDataSource.class);
        try (var scope = source.customer("7")) {
            return context.getBean(executor, AsyncTaskExecutor.class)
                    .submit(() -> StarterTest.connectionOf(source))
                    .get();
        }
    }

    /** @param refusal a part of the message, or empty if the application starts */
    private void assertStart(String property, String refusal) {
        if (refusal.isEmpty()) {
            start(property);
            return;
        }
        String message = NestedExceptionUtils.getMostSpecificCause(
                        assertThrows(RuntimeException.class, () -> start(property)))
                .toString();
        assertTrue(message.contains(refusal), message);
    }

    /** Spring Boot 3 applies neither of two decorators. */
    @ParameterizedTest
    @CsvSource({"0, 0", "1, 1", "2, 0"})
    void aTaskKeepsItsCustomerBesideTheApplicationsDecorators(int decorators, int applied) throws Exception {
        AtomicInteger runs = new AtomicInteger();
        TaskDecorator counting = task -> () -> {
            runs.incrementAndGet();
            task.run();
        };
        for (int i = 0; i < decorators; i++) {
            context.registerBean("decorator" + i, TaskDecorator.class, () -> counting);
        }
        start();

        assertEquals("connection of customer 7", connectionOfTask("applicationTaskExecutor"));
        assertEquals(applied, runs.get());
    }

    @Test
    void anExecutorOfTheApplicationKeepsTheCustomerIfItIsNamed() throws Exception {
        context.registerBean("mails", ThreadPoolTaskExecutor.class);
        context.registerBean(
                "exports",
                ConcurrentTaskExecutor.class,
                () -> new ConcurrentTaskExecutor(new SimpleAsyncTaskExecutor()));
        context.registerBean("plain", Executor.class, () -> Executors.newSingleThreadExecutor());
        context.registerBean("timers", ThreadPoolTaskScheduler.class);
        context.registerBean("audits", ThreadPoolTaskExecutor.class);
        start("foreshard.executors=mails,exports");

        assertEquals("connection of customer 7", connectionOfTask("mails"));
        assertEquals("connection of customer 7", connectionOfTask("exports"));
        assertEquals("none", connectionOfTask("audits"));
    }

    @Test
    void aNamedExecutorThatCannotKeepTheCustomerStopsTheStart() {
        context.registerBean("plain", Executor.class, () -> Runnable::run);

        assertStart("foreshard.executors=plain", "withCurrentCustomer");
    }

    @ParameterizedTest
    @CsvSource({"'', 'users'' may keep tables'", "other, foreshard.safe-libraries", "users, ''"})
    void aLibraryWithTablesOfItsOwnStopsTheStartUntilItIsDeclaredSafe(String safe, String refusal) {
        context.registerBean(
                "users",
                JdbcUserDetailsManager.class,
                () -> new JdbcUserDetailsManager(context.getBean(DataSource.class)));

        assertStart("foreshard.safe-libraries=" + safe, refusal);
    }

    @MappedSuperclass
    static class Audited {

        @Id
        @CustomerId(sequence = "ids")
        long id;
    }

    @Entity
    static class Account extends Audited {}

    @Entity
    static class Administrator extends Account {}

    @Entity
    static class Token extends Audited {}

    @Entity
    @Immutable
    static class AccountSummary extends Audited {}

    @ParameterizedTest
    @CsvSource({"false, ''", "true, 'the entities [Account, Token] inherit @CustomerId'"})
    void aCustomerIdThatAnotherEntityInheritsStopsTheStart(boolean isShared, String refusal) {
        var hibernate = new Configuration()
                .setProperty("hibernate.dialect", "org.hibernate.dialect.PostgreSQLDialect")
                .setProperty("hibernate.boot.allow_jdbc_metadata_access", "false")
                .setProperty("hibernate.cache.use_second_level_cache", "false")
                .addAnnotatedClass(Account.class)
                .addAnnotatedClass(AccountSummary.class)
                .addAnnotatedClass(isShared ? Token.class : Administrator.class);
        context.registerBean(SessionFactory.class, () -> hibernate.buildSessionFactory());

        assertStart("foreshard.safe-caches=", refusal);
    }

    @EnableCaching
    static class Cached {

        @Cacheable({"logins", "rates"})
        public String find(String key) {
            return key;
        }
    }

    @ParameterizedTest
    @CsvSource({"'', 'on for [logins, rates]'", "rates, on for [logins]", "'rates,log*', ''"})
    void aCacheStopsTheStartUntilItIsDeclaredSafe(String safe, String refusal) {
        context.registerBean(Cached.class);
        context.registerBean("caches", ConcurrentMapCacheManager.class, () -> new ConcurrentMapCacheManager());

        assertStart("foreshard.safe-caches=" + safe, refusal);
    }

    @Test
    void aManagerWhoseCachesAreUnknownStopsTheStart() {
        context.registerBean("caches", ConcurrentMapCacheManager.class, () -> new ConcurrentMapCacheManager());

        assertStart("foreshard.safe-caches=", "on for [caches]");
    }

    @Test
    void cachingThatIsSwitchedOffNeedsNoDeclaration() {
        context.registerBean(Cached.class);
        context.registerBean(NoOpCacheManager.class);

        assertStart("foreshard.safe-caches=", "");
    }
}
