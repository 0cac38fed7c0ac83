package io.foreshard.core.recovery;

import java.time.Instant;

/**
 * What a store keeps beside its data, so that a backup, a standby or a clone shows how old it is. Immutable.
 *
 * @param deployment a random id that etcd and all stores of one deployment share
 * @param epoch the store has every change of a home that etcd had published by this epoch
 * @param time clock time at which the stamp was written
 * @param server the {@link StoreProof#server} for which that is known
 */
public record StoreStamp(String deployment, long epoch, Instant time, String server) {}
