@NullMarked
package io.foreshard.core.homes;

import org.jspecify.annotations.NullMarked;
