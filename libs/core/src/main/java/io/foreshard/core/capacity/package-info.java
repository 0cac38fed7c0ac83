/**
 * What is known of each partition, and the one function that chooses among them.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.core.capacity;

import org.jspecify.annotations.NullMarked;
