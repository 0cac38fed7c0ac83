@NullMarked
package io.foreshard.operations.status;

import org.jspecify.annotations.NullMarked;
