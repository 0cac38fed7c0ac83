@NullMarked
package io.foreshard.stack.console;

import org.jspecify.annotations.NullMarked;
