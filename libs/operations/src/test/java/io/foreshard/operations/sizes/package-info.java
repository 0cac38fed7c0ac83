@NullMarked
package io.foreshard.operations.sizes;

import org.jspecify.annotations.NullMarked;
