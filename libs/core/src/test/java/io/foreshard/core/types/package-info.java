@NullMarked
package io.foreshard.core.types;

import org.jspecify.annotations.NullMarked;
