/**
 * Gives the drivers of PostgreSQL and Redis their TLS sockets.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.partitions.tls;

import org.jspecify.annotations.NullMarked;
