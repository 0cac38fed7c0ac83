/** Limits on memory, which follow from the size of the heap. */
@NullMarked
package io.foreshard.sidecar.memory;

import org.jspecify.annotations.NullMarked;
