@NullMarked
package io.foreshard.operations.actions;

import org.jspecify.annotations.NullMarked;
