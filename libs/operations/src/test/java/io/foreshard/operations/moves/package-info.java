@NullMarked
package io.foreshard.operations.moves;

import org.jspecify.annotations.NullMarked;
