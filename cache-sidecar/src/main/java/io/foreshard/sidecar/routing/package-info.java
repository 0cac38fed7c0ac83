/**
 * Finds an item's home and sends a request there. {@link io.foreshard.sidecar.routing.HomeRouter} asks the map, queues the request at the home's {@code
 * HomeConnection}, and tries again when the home refuses it. This package knows no cache.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.sidecar.routing;

import org.jspecify.annotations.NullMarked;
