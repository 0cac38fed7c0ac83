/**
 * Converts placement policies between their records, their JSON and the form that decisions take.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.configuration.policies;

import org.jspecify.annotations.NullMarked;
