package io.foreshard.workflows.homes;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.WatchedKeys;
import io.foreshard.controlplane.homes.Reservations;
import io.foreshard.core.store.StoreException;
import java.util.Map;
import java.util.Objects;

/**
 * Completes the assignments that another process has begun and not ended.
 *
 * <p>It watches the reservations instead of listing them for each look. A listing makes etcd walk through every reservation that has ended since its last
 * compaction, which took it a third of a second after the import of a million customers. For one thread at a time; calls block.
 */
public final class AbandonedAssignments implements AutoCloseable {

    private final CustomerAssignments assignments;
    private final WatchedKeys<Long> revisions;
    private volatile Map<String, Long> seenBefore = Map.of();

    public AbandonedAssignments(EtcdClient client, CustomerAssignments assignments) {
        this.assignments = assignments;
        this.revisions = new Reservations(client).watchRevisions();
    }

    /** Returns how many assignments are known to be under way. */
    public int underWay() {
        return revisions.current().values().size();
    }

    /**
     * Completes the assignments that were under way at the previous call already. The others most likely have a process that works on them.
     *
     * @throws StoreException if a store did not answer, after all others were tried
     */
    public void complete() {
        Map<String, Long> before = seenBefore;
        Map<String, Long> now = revisions.current().values();
        seenBefore = now;
        assignments.completeAll(now.keySet().stream()
                .filter(name -> Objects.equals(now.get(name), before.get(name)))
                .map(Reservations::customerOf)
                .toList());
    }

    @Override
    public void close() {
        revisions.close();
    }
}
