@NullMarked
package io.foreshard.sidecar.routing;

import org.jspecify.annotations.NullMarked;
