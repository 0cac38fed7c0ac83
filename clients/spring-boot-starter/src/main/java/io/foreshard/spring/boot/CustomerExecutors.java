package io.foreshard.spring.boot;

import io.foreshard.jdbc.ForeshardDataSource;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.task.TaskDecorator;

/**
 * Lets the tasks of executors keep the customer of the thread that submits them. Spring Boot 3 applies a decorator only if it is the only one, so a
 * further bean would switch the application's off. The executor's present decorator is wrapped instead. Thread-safe.
 */
final class CustomerExecutors implements BeanPostProcessor {

    private static final String EXECUTOR_OF_SPRING_BOOT = "applicationTaskExecutor";

    /** Spring's executors have no getter for this field. */
    private static final String DECORATOR = "taskDecorator";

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
    CustomerExecutors(Supplier<ForeshardDataSource> source, Supplier<ForeshardProperties> properties) {
        this.source = source;
        this.properties = properties;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof Executor) {
            boolean isNamed = properties.get().executors().contains(name);
            boolean isDecorated = (isNamed || name.equals(EXECUTOR_OF_SPRING_BOOT)) && decorate(bean);
            if (isNamed && !isDecorated) {
                throw new IllegalStateException(
                        "foreshard.executors names '" + name + "', which takes no TaskDecorator:"
                                + " remove the name, and wrap its tasks with withCurrentCustomer of the data source");
            }
        }
        return bean;
    }

    /** Returns false if the executor is none of Spring's. */
    private boolean decorate(Object executor) {
        DirectFieldAccessor fields = new DirectFieldAccessor(executor);
        BeanWrapperImpl setters = new BeanWrapperImpl(executor);
        if (!fields.isReadableProperty(DECORATOR) || !setters.isWritableProperty(DECORATOR)) {
            return false;
        }
        TaskDecorator own = (TaskDecorator) fields.getPropertyValue(DECORATOR);
        if (!(own instanceof Decorator)) {
            setters.setPropertyValue(DECORATOR, new Decorator(source.get(), own));
        }
        return true;
    }
}
