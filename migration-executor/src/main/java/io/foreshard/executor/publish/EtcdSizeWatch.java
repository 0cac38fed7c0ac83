package io.foreshard.executor.publish;

import io.foreshard.controlplane.client.EtcdCheck;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.Task;
import java.time.Duration;

/** Follows the size of etcd's database, because nothing can move once it has reached its quota. Thread-safe. */
public final class EtcdSizeWatch {

    private static final Duration INTERVAL = Duration.ofMinutes(1);

    /** A failing task makes the process count as degraded, which must end soon after an outage. */
    private static final Duration RETRY = Duration.ofSeconds(2);

    private final EtcdCheck etcd;
    private volatile double bytes = Double.NaN;

    public EtcdSizeWatch(EtcdCheck etcd) {
        this.etcd = etcd;
    }

    public Task task() {
        return Task.every("etcd-size", INTERVAL, this::read)
                .backingOff(Backoff.constant(RETRY))
                .failureMeans("the size of etcd is not known at present");
    }

    private void read() {
        bytes = etcd.largestDatabaseBytes().stream().asDoubleStream().findAny().orElse(Double.NaN);
    }

    /** Returns the latest size, and NaN, as monitoring expects, while none is known. */
    double bytes() {
        return bytes;
    }
}
