/**
 * Takes a partition out of the default rule, and says when it can be removed.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.workflows.evacuation;

import org.jspecify.annotations.NullMarked;
