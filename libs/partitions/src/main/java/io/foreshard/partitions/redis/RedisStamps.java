package io.foreshard.partitions.redis;

import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreStamp;
import io.foreshard.partitions.PolicySnapshotSlot;
import io.foreshard.partitions.Stamps;
import java.time.Instant;
import java.util.Optional;

/**
 * Keeps the stamp in further fields of the hash that holds the default rule. Thread-safe.
 *
 * <p>That hash is {@code fs:meta}. The incarnation comes from {@code INFO}, so a server that hides it shows a restore only by an older epoch.
 */
record RedisStamps(RedisConnections connections) implements Stamps {

    @Override
    public StoreProof prove() {
        connections.examineDurability();
        return proof(connections.read(RedisScripts.STAMP, new ScriptArguments()));
    }

    @Override
    public PolicySnapshotSlot snapshot() {
        return new RedisPolicySnapshotSlot(connections);
    }

    static StoreProof proof(RedisRows answer) {
        Optional<PartitionId> partition =
                answer.isNil(0) ? Optional.empty() : Optional.of(new PartitionId(answer.text(0)));
        Optional<StoreStamp> stamp = answer.isNil(2)
                ? Optional.empty()
                : Optional.of(new StoreStamp(
                        answer.text(2), answer.number(3), Instant.ofEpochMilli(answer.number(4)), answer.text(5)));
        boolean lacksStep =
                partition.isPresent() && (answer.number(6) < RedisPartitionStore.MIN_SCHEMA || answer.isNil(7));
        return new StoreProof(partition, "", answer.text(1), stamp, lacksStep);
    }

    @Override
    public boolean write(StoreProof seen, StoreStamp stamp) {
        ScriptArguments arguments = new ScriptArguments()
                .text(stamp.deployment())
                .number(stamp.epoch())
                .number(stamp.time().toEpochMilli())
                .text(stamp.server())
                .number(seen.epoch());
        StoreProof after = proof(RedisRows.of(connections.write(RedisScripts.STAMP, arguments)));
        return after.epoch() == stamp.epoch() && after.server().equals(stamp.server()) && !after.hasChangedServer();
    }
}
