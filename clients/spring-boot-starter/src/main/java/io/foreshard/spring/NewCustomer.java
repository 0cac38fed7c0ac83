package io.foreshard.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a bean's method that creates one customer. Before its transaction begins, an id is drawn and signed up. The method then runs for that customer, and
 * the entity that it saves gets the id.
 *
 * <p>If a {@link FindCustomer} of the same method finds a customer, the method runs for that one instead, so that it sees the duplicate and can refuse it.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface NewCustomer {

    /** The entity that has one row for each customer. Its id is marked with {@link CustomerId}. */
    Class<?> value();

    /**
     * Whether the method may delete the customer who was found and save a new one, as some applications do with an account that was never activated. A
     * transaction serves one customer, so the new one gets the same id, and with it whatever else is still stored under that id. If the
     * annotations find several customers, the save fails, and the method runs again for the next one until it refuses the duplicate itself.
     *
     * <p>The method must delete and save in one transaction, or its deletions stay when the save fails.
     */
    boolean replacesFound() default false;
}
