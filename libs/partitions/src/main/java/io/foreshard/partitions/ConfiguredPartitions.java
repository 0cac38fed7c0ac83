package io.foreshard.partitions;

import io.foreshard.configuration.Endpoint;
import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.core.Region;

/** The options of a partition that a configuration asks for, as seen from one region. */
public final class ConfiguredPartitions {

    private ConfiguredPartitions() {}

    /** These options have no {@link StoreGate}, so they reach whatever answers at the address. Guards hand out those that have one. */
    public static PartitionOptions optionsUnverified(
            ForeshardConfiguration configuration, PartitionConfiguration partition, Region from) {
        Endpoint endpoint = partition.endpointFrom(from);
        PartitionOptions.Kind kind = switch (partition.kind()) {
            case POSTGRES -> PartitionOptions.Kind.POSTGRES;
            case REDIS -> PartitionOptions.Kind.REDIS;
        };
        return PartitionOptions.of(partition.id(), kind, endpoint.host(), endpoint.port(), partition.database())
                .withCredentials(partition.user(), partition.password())
                .withTls(partition.tls())
                .withDurability(partition.durable())
                .withMaximumConnections(partition.maximumConnections())
                .withRetryWindow(configuration.shardMap().operationRetryWindow());
    }
}
