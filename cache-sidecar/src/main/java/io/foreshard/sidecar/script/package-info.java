/**
 * Runs the Lua scripts of clients in a sandbox.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.sidecar.script;

import org.jspecify.annotations.NullMarked;
