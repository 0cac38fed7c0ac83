/**
 * The records and locks of the migrations that are under way or wait for their clean-up.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.controlplane.migrations;

import org.jspecify.annotations.NullMarked;
