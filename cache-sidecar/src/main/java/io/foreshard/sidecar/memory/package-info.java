/**
 * Limits on memory, which follow from the size of the heap.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.sidecar.memory;

import org.jspecify.annotations.NullMarked;
