/**
 * The Redis-protocol service of one region. {@code server.ConnectionHandler} parses a request, {@code command.Commands} plans it, {@code
 * access.ReadPath} answers every read (from the caches or the item's home) and {@code access.WritePath} carries out every write. Both reach a home through {@code
 * routing.HomeRouter}.
 *
 * <p>This package is internal and may change in any release, except that {@link io.foreshard.sidecar.CacheSidecar} stays a main
 * class.
 */
@NullMarked
package io.foreshard.sidecar;

import org.jspecify.annotations.NullMarked;
