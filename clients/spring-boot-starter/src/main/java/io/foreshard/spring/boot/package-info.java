/**
 * The starter's beans. They use only those types of Spring Boot and Hibernate that are the same in Boot 3.4 and Boot 4.
 *
 * <p>This package is internal: it may change with any release.
 */
@NullMarked
package io.foreshard.spring.boot;

import org.jspecify.annotations.NullMarked;
