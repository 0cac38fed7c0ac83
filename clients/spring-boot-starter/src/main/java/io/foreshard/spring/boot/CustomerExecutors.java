package io.foreshard.spring.boot;

import io.foreshard.jdbc.ForeshardDataSource;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.AsyncConfigurer;

/**
 * Lets the tasks of executors keep the customer of the thread that submits them. Spring Boot 3 applies a decorator only if it is the only one, so a
 * further bean would switch the application's off. The executor's present decorator is wrapped instead. Thread-safe.
 */
final class CustomerExecutors implements BeanPostProcessor {

    private static final Logger LOG = LoggerFactory.getLogger(CustomerExecutors.class);
    private static final String EXECUTOR_OF_SPRING_BOOT = "applicationTaskExecutor";

    /** Spring's executors have no getter for this field. */
    private static final String DECORATOR = "taskDecorator";

    private final BeanFactory beans;
    private final Supplier<ForeshardDataSource> source;
    private final Supplier<ForeshardProperties> properties;

    /** The scope is opened outside of the application's decorator, so that this works for the customer too. */
    record Decorator(ForeshardDataSource source, @Nullable TaskDecorator own) implements TaskDecorator {

        @Override
        public Runnable decorate(Runnable task) {
            return source.withCurrentCustomer(own == null ? task : own.decorate(task));
        }
    }

    /** Spring creates post-processors before the ordinary beans, so those are obtained when they are needed. */
    CustomerExecutors(
            BeanFactory beans, Supplier<ForeshardDataSource> source, Supplier<ForeshardProperties> properties) {
        this.beans = beans;
        this.source = source;
        this.properties = properties;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof TaskScheduler) {
            // Spring Boot makes no executor beside an application's own scheduler, which then runs the @Async methods.
            if (bean instanceof Executor && !beans.containsBean(EXECUTOR_OF_SPRING_BOOT)) {
                decorateOrWarn(bean, name);
            }
        } else if (bean instanceof Executor) {
            decorateOrWarn(bean, name);
        } else if (bean instanceof AsyncConfigurer && !bean.getClass().getName().startsWith("org.springframework.")) {
            warn(name);
        }
        return bean;
    }

    private void decorateOrWarn(Object executor, String name) {
        DirectFieldAccessor fields = new DirectFieldAccessor(executor);
        BeanWrapperImpl setters = new BeanWrapperImpl(executor);
        if (!fields.isReadableProperty(DECORATOR) || !setters.isWritableProperty(DECORATOR)) {
            warn(name);
            return;
        }
        TaskDecorator own = (TaskDecorator) fields.getPropertyValue(DECORATOR);
        if (own instanceof Decorator) {
            return;
        }
        if (name.equals(EXECUTOR_OF_SPRING_BOOT) || properties.get().executors().contains(name)) {
            setters.setPropertyValue(DECORATOR, new Decorator(source.get(), own));
        } else {
            warn(name);
        }
    }

    private void warn(String name) {
        if (properties.get().executorWarnings()) {
            LOG.warn(
                    "The tasks of the bean '{}' may run without their customer, and then miss the rows of customers in other regions."
                            + " If it is one of Spring's executors, name it in foreshard.executors. Otherwise decorate its tasks with"
                            + " withCurrentCustomer of the data source, and set foreshard.executor-warnings=false.",
                    name);
        }
    }
}
