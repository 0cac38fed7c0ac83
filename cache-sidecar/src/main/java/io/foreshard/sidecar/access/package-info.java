/**
 * Answers reads and writes. {@link io.foreshard.sidecar.access.ReadPath} tries the caches before the home, and {@link
 * io.foreshard.sidecar.access.WritePath} keeps the caches from serving what a write has replaced. Both reach a home through the package {@code routing}.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.sidecar.access;

import org.jspecify.annotations.NullMarked;
