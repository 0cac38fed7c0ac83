/**
 * The values that all parts of the sidecar share: a client's key, a copy of an item, the results of a read and a write, and how far the change logs
 * have been followed. It also holds the interface of the region's cache.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.sidecar.items;

import org.jspecify.annotations.NullMarked;
