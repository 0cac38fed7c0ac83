package io.foreshard.schemas.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.foreshard.schemas.AnalyzerParameters;
import io.foreshard.schemas.ItemChange;
import io.foreshard.schemas.MapScope;
import io.foreshard.schemas.PartitionStatus;
import io.foreshard.schemas.PlacementPolicy;
import io.foreshard.schemas.ShardMapChange;
import java.util.Optional;

/** The Kafka keys of the wire contract, UTF-8. Most records carry their customer's id; the others are made here. */
public final class RecordKeys {

    private RecordKeys() {}

    /** The key of everything about one customer, so that its records stay in order. */
    public static byte[] ofCustomer(String customerId) {
        return customerId.getBytes(UTF_8);
    }

    /** {@code rule}, {@code c:customer} or {@code i:customer:item}: compaction keeps the last change of each. */
    public static byte[] of(ShardMapChange change) {
        String key = switch (change.getScope()) {
            case ITEM -> "i:" + change.getCustomerId() + ':' + change.getItemId();
            case CUSTOMER -> "c:" + change.getCustomerId();
            case RULE -> "rule";
            case UNKNOWN -> throw new IllegalArgumentException("a shard map change needs a scope");
        };
        return key.getBytes(UTF_8);
    }

    /** Returns the removal that a tombstone of {@code shard-map} stands for, with revision 0. It is empty for a key that names no entry. */
    public static Optional<ShardMapChange> removalOf(byte[] key) {
        String[] parts = new String(key, UTF_8).split(":", 3);
        ShardMapChange.Builder removal = ShardMapChange.newBuilder().setEpoch(0).setRevision(0);
        if (parts.length == 3 && parts[0].equals("i")) {
            return Optional.of(removal.setScope(MapScope.ITEM)
                    .setCustomerId(parts[1])
                    .setItemId(parts[2])
                    .build());
        }
        if (parts.length == 2 && parts[0].equals("c")) {
            return Optional.of(
                    removal.setScope(MapScope.CUSTOMER).setCustomerId(parts[1]).build());
        }
        return Optional.empty();
    }

    public static byte[] ofRegion(String region) {
        return region.getBytes(UTF_8);
    }

    public static byte[] of(PartitionStatus status) {
        return status.getPartition().getBytes(UTF_8);
    }

    public static byte[] of(PlacementPolicy policy) {
        return policy.getId().getBytes(UTF_8);
    }

    /** There is one record: the latest. */
    public static byte[] of(AnalyzerParameters parameters) {
        return parameters.getSchema().getName().getBytes(UTF_8);
    }

    /** The customer, or for a heartbeat the partition. */
    public static byte[] of(ItemChange change) {
        String customer = change.getCustomerId();
        return (customer != null ? customer : change.getPartition()).getBytes(UTF_8);
    }
}
