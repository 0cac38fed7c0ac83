package io.foreshard.configuration;

import io.foreshard.core.Setting;
import java.io.Serializable;
import java.time.Duration;

/** The migration executor. Durations are clock time, except {@code cooldown}, which is event time like every other cooldown. Immutable. */
public record ExecutorConfiguration(
        @Setting(value = "127.0.0.1", text = "Address that the executor's HTTP server listens on")
        String bindAddress,

        @Setting(value = "8090", range = "0..65535", text = "Port of the executor's HTTP server; 0 for any free one")
        int port,

        @Setting(value = "16", range = "1..4096", text = "Migrations that one executor runs concurrently")
        int concurrency,

        @Setting(value = "16", range = "1..4096", text = "Items that one executor freezes concurrently")
        int maximumFrozen,

        @Setting(
                value = "10s",
                range = "1s..5m",
                text =
                        "How long an unresponsive executor keeps its migrations before another one takes over; etcd counts whole seconds, so a fraction is dropped")
        Duration leaseTimeToLive,

        @Setting(
                value = "5s",
                range = "100ms..5m",
                text =
                        "Timeout of one call to a store or to etcd during a migration, except the copy and the deletion of the rows of a table group")
        Duration stepTimeout,

        @Setting(
                value = "5m",
                range = "1s..7d",
                text =
                        "Time allowed for a migration to copy its item, or the next page of a customer's keys, before it is aborted")
        Duration migrationDeadline,

        @Setting(
                value = "2s",
                range = "50ms..1m",
                text = "Maximum time that writes to an item are paused; items expected to exceed it are not frozen")
        Duration freezeDeadline,

        @Setting(
                value = "30m",
                range = "0s..30d",
                text = "Event time for which the source keeps its copy after a migration")
        Duration cooldown,

        @Setting(
                value = "64MiB",
                range = "1KiB..64GiB",
                text = "Bytes per second that all executors together copy into one partition")
        long copyBytesPerSecond,

        @Setting(
                value = "1s",
                range = "1ms..1m",
                text = "Latency increase of a store above which copying into it is throttled")
        Duration toleratedLatency)
        implements Serializable {}
