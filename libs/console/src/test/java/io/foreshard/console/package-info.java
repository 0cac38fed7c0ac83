@NullMarked
package io.foreshard.console;

import org.jspecify.annotations.NullMarked;
