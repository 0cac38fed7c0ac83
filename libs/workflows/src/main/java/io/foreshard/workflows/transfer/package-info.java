/**
 * Writes customers' keys and rows to files that ordinary tools can load, and brings such files back.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.workflows.transfer;

import org.jspecify.annotations.NullMarked;
