/**
 * TLS with keys and certificates in PEM files, for all servers that we connect to and for the port of the sidecar.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.tls;

import org.jspecify.annotations.NullMarked;
