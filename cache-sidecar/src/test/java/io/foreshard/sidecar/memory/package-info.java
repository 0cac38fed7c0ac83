@NullMarked
package io.foreshard.sidecar.memory;

import org.jspecify.annotations.NullMarked;
