package io.foreshard.configuration;

import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Setting;
import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One data store. Immutable. */
public record PartitionConfiguration(
        PartitionId id,

        @Setting(text = "Region that the store is in") Region region,

        @Setting(text = "Kind of the store") Kind kind,

        @Setting.Inline ServerConnection connection,

        @Setting(
                text =
                        "Name of the PostgreSQL database (default foreshard) or number of the Redis database (default 0)")
        @Nullable
        String databaseOrNull,

        @Setting(
                key = "capacity",
                value = "0B",
                range = "0B..1024TiB",
                text =
                        "Size of its items and table groups above which it hands customers to others of its region; 0B for no limit")
        long capacityBytes,

        @Setting(
                value = "true",
                text =
                        "Whether the store must have every write on disk before it acknowledges it; with false it gets data whatever its settings, and a crash may lose writes")
        boolean durable,

        @Setting(value = "8", range = "1..512", text = "Maximum number of connections per process")
        int maximumConnections,

        @Setting(
                value = "",
                text =
                        "PostgreSQL's replication slots that the deletion of an old copy does not wait for, such as that of a backup; never name one whose standby may be promoted")
        List<String> ignoredSlots)
        implements Serializable {

    /** What keeps the data. */
    public enum Kind {
        POSTGRES,
        REDIS
    }

    /** Name of the PostgreSQL database, or number of the Redis database. */
    public String database() {
        return databaseOrNull != null ? databaseOrNull : kind == Kind.POSTGRES ? "foreshard" : "0";
    }

    /** Where to connect to from a region: its override, or the default address. */
    public Endpoint endpointFrom(Region from) {
        return connection.endpointFrom(from);
    }

    public Optional<String> user() {
        return connection.user();
    }

    public Optional<Secret> password() {
        return connection.password();
    }

    public TlsConfiguration tls() {
        return connection.tls();
    }
}
