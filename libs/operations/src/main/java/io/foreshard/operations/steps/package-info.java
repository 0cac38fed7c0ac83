/**
 * The numbered steps by which {@code foreshard init} converts etcd and the stores of keys, so that all other code knows one format.
 *
 * <p>To add a step, append it to the list in {@code InitSteps} and raise {@code StepRecord.LATEST}. If it changes the stores, let each record that, and show it
 * in {@code StoreProof.lacksStep}. A step must be safe to repeat after a crash, and beside the processes of the previous release.
 *
 * <p>A conversion that cannot run beside the previous release has no number. {@code InitSteps} tries it after the others, and a later run completes it, as
 * {@code KeyStep} shows.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.operations.steps;

import org.jspecify.annotations.NullMarked;
