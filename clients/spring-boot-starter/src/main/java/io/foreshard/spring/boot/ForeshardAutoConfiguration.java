package io.foreshard.spring.boot;

import io.foreshard.jdbc.ForeshardDataSource;
import io.foreshard.spring.CustomerResolver;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.DispatcherType;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.core.task.TaskDecorator;
import org.springframework.util.function.SingletonSupplier;

/** Puts Foreshard's data source in the place of Spring Boot's, whose configuration has one name in Boot 3 and another in Boot 4. */
@AutoConfiguration(
        beforeName = {
            "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration",
            "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration"
        })
@ConditionalOnProperty(name = "foreshard.enabled", matchIfMissing = true)
@Conditional(LocalSessionsAutoConfiguration.NotOnlySessions.class)
@EnableConfigurationProperties(ForeshardProperties.class)
public class ForeshardAutoConfiguration {

    /** The advice runs after method security, so that a refused call signs no customer up, and before the transaction begins. */
    private static final int ADVICE_ORDER = Ordered.LOWEST_PRECEDENCE - 1000;

    @Bean
    ApplicationPools foreshardPools(Environment environment, ForeshardProperties properties) {
        return new ApplicationPools(environment, properties.urls());
    }

    @Bean
    @Primary
    @ConditionalOnMissingBean
    ForeshardDataSource dataSource(ForeshardProperties properties, ApplicationPools pools) {
        ForeshardDataSource.Builder builder = ForeshardDataSource.builder(properties.sidecar(), properties.group())
                .pool(pools::configure)
                .maximumWait(properties.maximumWait())
                .reportAccesses(properties.reportAccesses());
        pools.regional().ifPresent(builder::withoutCustomer);
        return builder.build();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor foreshardAdvisor(ObjectProvider<DataSource> sources, ObjectProvider<ApplicationPools> pools) {
        CustomerAdvice advice = new CustomerAdvice(
                SingletonSupplier.of(() -> WrappedSources.among(sources)), SingletonSupplier.of(pools::getObject));
        DefaultPointcutAdvisor advisor = new DefaultPointcutAdvisor(advice, advice);
        advisor.setOrder(ADVICE_ORDER);
        return advisor;
    }

    /** Spring Boot's builders of executors apply this bean. Beside one of the application's, {@link CustomerExecutors} takes its place. */
    @Bean
    @ConditionalOnMissingBean
    TaskDecorator foreshardTaskDecorator(ObjectProvider<DataSource> sources) {
        return new CustomerExecutors.Decorator(WrappedSources.among(sources), null);
    }

    @Bean
    static CustomerExecutors foreshardExecutors(
            ObjectProvider<DataSource> sources, ObjectProvider<ForeshardProperties> properties) {
        return new CustomerExecutors(() -> WrappedSources.among(sources), properties::getObject);
    }

    @Bean
    static LibraryTables foreshardLibraryTables(
            ObjectProvider<ApplicationPools> pools, ObjectProvider<ForeshardProperties> properties) {
        return new LibraryTables(pools::getObject, properties::getObject);
    }

    @Bean
    ApplicationCaches foreshardCaches(ListableBeanFactory beans, ForeshardProperties properties) {
        return new ApplicationCaches(beans, properties.safeCaches());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.hibernate.SessionFactory")
    static class WithHibernate {

        @Bean
        SmartInitializingSingleton foreshardCustomerIds(ListableBeanFactory beans) {
            return new InheritedCustomerIds(beans);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class WithMicrometer {

        @Bean
        SmartInitializingSingleton foreshardPoolMetrics(
                ApplicationPools pools, ObjectProvider<MeterRegistry> registry) {
            return () -> registry.ifUnique(pools::publishMetrics);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class WithServlets {

        @Bean
        FilterRegistrationBean<CustomerFilter> foreshardFilter(
                ObjectProvider<DataSource> sources,
                ForeshardProperties properties,
                ObjectProvider<CustomerResolver> own) {
            ForeshardDataSource source = WrappedSources.among(sources);
            List<CustomerResolver> resolvers = Stream.concat(
                            own.orderedStream(),
                            properties.customerFrom().stream().map(origin -> new OriginResolver(origin, source)))
                    .toList();
            var registration = new FilterRegistrationBean<>(new CustomerFilter(source, resolvers));
            registration.setDispatcherTypes(DispatcherType.REQUEST, DispatcherType.ASYNC, DispatcherType.ERROR);
            registration.setOrder(properties.filterOrder());
            return registration;
        }
    }
}
