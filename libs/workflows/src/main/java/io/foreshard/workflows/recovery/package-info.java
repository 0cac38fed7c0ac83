/**
 * Notices stores that have gone back or are the wrong ones, fences what they have missed, and reconciles the map with all stores.
 *
 * <p>The {@code StoreGate} of a partition closes at a new connection. {@code StoreGuard} then takes the steps of core's {@code StoreAdmission}, and
 * {@code Auditor} applies the {@code StoreAudit}, which {@code RunningAudit} may end early. Commands use an {@code OnDemandGuard} instead, and
 * {@code LayeringTest} lists the classes that may do without a guard. {@code RepairRun} walks through the stores, and applies what {@code RepairPlanner}
 * decides.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.workflows.recovery;

import org.jspecify.annotations.NullMarked;
