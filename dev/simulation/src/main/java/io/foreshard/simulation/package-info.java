/**
 * The seeded cluster: the real rules of core on model stores, a model of etcd and of the topics, and a virtual clock.
 *
 * <p>At the end of a seed the faults stop, and every migration must end with the item at the home that the map names, and with its old copy deleted. Sidecars
 * also refresh their copies and ask the stores for homes.
 *
 * <p>Besides moves, the seeds mix further scenarios. Under {@code HomeChanger}, only one store may accept a first write. Under {@code Residency}, no sidecar
 * may knowingly break the policy, and no value may stay misplaced. Under {@code ModelSnapshots}, a sidecar without etcd must never go by older policies than
 * are in force, nor overlook a lost one.
 * Under {@code Parking}, every old copy must be deleted. {@code ItemRollback} and {@code WholeStoreRollback} end
 * a seed with a store that has gone back or a lost etcd, which ends the other guarantees.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package io.foreshard.simulation;

import org.jspecify.annotations.NullMarked;
