package io.foreshard.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a bean's method, with its transaction, for the customer whom an argument identifies. Of several such annotations, the first that finds a customer
 * decides. If none does, the method runs for its caller's customer or, without one, in this region's database, where it finds no such row.
 * If several customers have the value, the call fails before the method runs. As with {@code @Transactional}, the call has to come from another bean.
 *
 * <pre>
 * &#64;FindCustomer(column = "users.email", value = "#email")
 * public UserDetails loadUserByUsername(String email)
 * </pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Repeatable(FindCustomer.Alternatives.class)
public @interface FindCustomer {

    /** An expression over the method's arguments in Spring's expression language, such as {@code #form.email}. A null finds no customer. */
    String value();

    /** One of the table group's {@code lookUps}. Without it, the value is the customer's id. */
    String column() default "";

    /** The compiler puts repeated annotations into this one. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    @interface Alternatives {
        FindCustomer[] value();
    }
}
