@NullMarked
package io.foreshard.stack.frameworks;

import org.jspecify.annotations.NullMarked;
