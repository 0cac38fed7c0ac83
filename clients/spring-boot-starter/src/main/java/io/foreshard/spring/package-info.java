/**
 * What a Spring Boot application uses to name the customer of a request or a method.
 *
 * <p>This package is API: programs that use it keep working with later releases.
 */
@NullMarked
package io.foreshard.spring;

import org.jspecify.annotations.NullMarked;
