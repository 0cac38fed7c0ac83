@NullMarked
package io.foreshard.stack.sites;

import org.jspecify.annotations.NullMarked;
