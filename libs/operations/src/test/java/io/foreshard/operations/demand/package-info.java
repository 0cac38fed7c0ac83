@NullMarked
package io.foreshard.operations.demand;

import org.jspecify.annotations.NullMarked;
