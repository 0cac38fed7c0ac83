@NullMarked
package io.foreshard.operations;

import org.jspecify.annotations.NullMarked;
