/**
 * Runs migrations: performs the effects of core's state machine and hands its answers back.
 *
 * <p>{@code MigrationThrottle} holds a migration back, and {@code EffectRunner} sends its effects. {@code ShadowRules} and {@code ForeignShadows} end
 * probations. {@code Parking} leaves a cooldown in etcd, and {@code OldCopySweeper} resumes it when it is due. Before a deletion, {@code EffectRunner} asks
 * the home and its standbys, and core's {@code DeletionGuard} judges their answers.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.executor.run;

import org.jspecify.annotations.NullMarked;
