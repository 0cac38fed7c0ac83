package io.foreshard.spring;

import io.foreshard.spring.boot.CustomerIdGenerator;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.hibernate.annotations.IdGeneratorType;

/**
 * Takes the place of {@code @GeneratedValue} on the id of the customers' entity. The id decides where the transaction runs, so {@link NewCustomer} draws it
 * before Hibernate would. With {@code foreshard.enabled=false}, it is drawn when the entity is saved.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
@IdGeneratorType(CustomerIdGenerator.class)
public @interface CustomerId {

    /** The name of the sequence in PostgreSQL. Without it, the id is a random UUID. */
    String sequence() default "";
}
