/**
 * What operators have ordered: pauses, holds, drains and policies, with the processes' acknowledgements for the policies.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.controlplane.controls;

import org.jspecify.annotations.NullMarked;
