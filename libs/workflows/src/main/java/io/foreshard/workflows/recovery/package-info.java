/**
 * Notices stores that have gone back or are the wrong ones, fences what they have missed, and reconciles the map with all stores.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.workflows.recovery;

import org.jspecify.annotations.NullMarked;
