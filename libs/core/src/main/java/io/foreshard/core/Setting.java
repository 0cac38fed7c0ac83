package io.foreshard.core;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares an option of {@code foreshard.yaml} on the record component that holds its value. The type of the component is that of the option; a map
 * holds one value per name. A component whose name ends in {@code OrNull} is null if the option is not given.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Setting {

    /** No default. */
    String NONE = "<none>";

    /** The default as it would be written in the file. */
    String value() default NONE;

    /** {@code "minimum..maximum"}, both as they would be written in the file; empty for no limits. */
    String range() default "";

    /**
     * The part of the range that has an effect, in the same form; empty if all of it has. A value outside it is replaced by the nearer limit,
     * with a warning.
     */
    String effectiveRange() default "";

    /** What the option does, for the reference and for error messages. */
    String text();

    /** Its name in the file, if it is not that of the component. */
    String key() default "";

    /** Marks a record whose options lie in the same section of the file as those beside it. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    @interface Inline {}
}
