package io.foreshard.operations.actions;

import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.controls.SnapshotAcks;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.core.PartitionId;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.recovery.SnapshotAck;
import io.foreshard.core.store.StoreException;
import io.foreshard.operations.Servers;
import io.foreshard.workflows.policies.PolicySnapshotWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the stores from which a sidecar could start with earlier policies, and gives them the latest. Thread-safe; calls block. */
final class PolicySnapshotConfirmation {
    private static final Logger LOG = LoggerFactory.getLogger(PolicySnapshotConfirmation.class);

    private final Servers servers;
    private final PolicySnapshotWriter writer;
    private volatile boolean hasSearched;

    PolicySnapshotConfirmation(Servers servers) {
        this.servers = servers;
        this.writer = new PolicySnapshotWriter(servers.etcd(), servers.configuration());
    }

    /** Returns a line for each store that holds the revision back, and changes nothing. */
    List<String> missing(long revision) {
        return behind(revision).stream().map(ack -> describe(ack, revision, "")).toList();
    }

    /** Tries to write those stores first, because no process may be running. A store that only a process reaches counts as soon as that has written it. */
    List<String> write(long revision) throws InterruptedException {
        Map<PartitionId, String> failures = new HashMap<>();
        for (SnapshotAck ack : behind(revision)) {
            try {
                var _ = writer.update(servers.store(ack.partition()), PolicySnapshotWriter.IfAbsent.SKIP);
            } catch (StoreException e) {
                failures.put(ack.partition(), " (" + e.getMessage() + ")");
            }
        }
        return behind(revision).stream()
                .map(ack -> describe(ack, revision, failures.getOrDefault(ack.partition(), "")))
                .toList();
    }

    /** Looks once for snapshots whose acknowledgements etcd has lost, as a running executor does. A store that fails does not count, since nothing says that it has one. */
    void findUnrecorded() throws InterruptedException {
        if (hasSearched) {
            return;
        }
        SnapshotAcks acks = new SnapshotAcks(servers.etcd());
        for (PartitionId partition : servers.configuration().partitions().keySet()) {
            try {
                var _ = acks.of(partition).isPresent()
                        || writer.update(servers.store(partition), PolicySnapshotWriter.IfAbsent.SKIP);
            } catch (StoreException e) {
                LOG.debug("partition {} cannot be searched for a snapshot", partition, e);
            }
        }
        hasSearched = true;
    }

    /**
     * Stops waiting for this partition's snapshot. A server that has stopped comes back as another incarnation, which vouches for nothing. Only a store that
     * holds a change back is forgotten.
     */
    List<String> forget(String partition) {
        long revision = new PolicyRegister(servers.etcd()).revision();
        KeyRules rules = new KeyRuleRegister(servers.etcd()).read().rules();
        List<PartitionId> named = writer.behind(ack -> ack.holdsBack(revision) || ack.holdsBack(rules)).stream()
                .map(SnapshotAck::partition)
                .filter(id -> id.toString().equals(partition))
                .toList();
        named.forEach(new SnapshotAcks(servers.etcd())::forget);
        return named.stream().map(id -> "the snapshot in partition " + id).toList();
    }

    private List<SnapshotAck> behind(long revision) {
        return writer.behind(ack -> ack.holdsBack(revision));
    }

    private static String describe(SnapshotAck ack, long revision, String failure) {
        return "the snapshot in partition " + ack.partition() + " has revision " + ack.revision() + ", not "
                + revision + failure + "; if its server has stopped, run: foreshard policy forget "
                + ack.partition();
    }
}
