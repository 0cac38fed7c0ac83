/**
 * The HTTP API and the console. {@link io.foreshard.console.ConsoleServer} listens, {@code RequestAuthorizer} decides who may ask, and {@code Routes} maps each
 * request to one call of {@link io.foreshard.operations.Operations}. The pages are plain JavaScript modules among this package's resources.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.console;

import org.jspecify.annotations.NullMarked;
