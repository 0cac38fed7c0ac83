@NullMarked
package io.foreshard.operations.explain;

import org.jspecify.annotations.NullMarked;
