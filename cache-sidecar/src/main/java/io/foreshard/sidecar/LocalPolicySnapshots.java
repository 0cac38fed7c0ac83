package io.foreshard.sidecar;

import io.foreshard.core.PartitionId;
import io.foreshard.core.keys.KeyRules;
import io.foreshard.core.policy.PolicyKnowledge.SnapshotUse;
import io.foreshard.core.recovery.PolicySnapshotHead;
import io.foreshard.core.recovery.SnapshotAck;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.Backoff;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.sidecar.policy.RegionPolicies;
import io.foreshard.workflows.policies.PolicyFollower;
import io.foreshard.workflows.policies.PolicySnapshotLease;
import io.foreshard.workflows.policies.PolicySnapshotUpdater;
import io.foreshard.workflows.policies.PolicySnapshotWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the snapshots of policies and key rules in this region's stores, and goes by them while the sidecar has not reached etcd. Thread-safe; calls block. */
final class LocalPolicySnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(LocalPolicySnapshots.class);
    private static final int ATTEMPTS_BESIDE_OTHER_WRITERS = 5;
    private static final Duration RENEW_EVERY = Duration.ofSeconds(1);
    private static final Duration STORES_TIMEOUT = Duration.ofSeconds(3);
    static final Duration SERVERS_TIMEOUT = Duration.ofSeconds(3);

    private final SidecarStores stores;
    private final PolicySnapshotWriter writer;
    private final Supervisor supervisor;
    private final Map<PartitionId, PolicySnapshotLease> readLeases = new TreeMap<>();

    LocalPolicySnapshots(SidecarStores stores, PolicySnapshotWriter writer, Supervisor supervisor) {
        this.stores = stores;
        this.writer = writer;
        this.supervisor = supervisor;
        stores.local()
                .keySet()
                .forEach(id -> readLeases.put(
                        id, new PolicySnapshotLease(stores.guard(id).store(), supervisor.ticker())));
    }

    /** Returns the snapshots for which a store of this region vouches. */
    List<PolicySnapshotHead> usable() throws InterruptedException {
        Queue<PolicySnapshotHead> heads = new ConcurrentLinkedQueue<>();
        forEachReadLease(readLease -> heads.add(readLease.read().head()));
        return List.copyOf(heads);
    }

    private void forEachReadLease(Consumer<PolicySnapshotLease> work) throws InterruptedException {
        FirstContact.all(
                stores.local().values(),
                STORES_TIMEOUT,
                store -> work.accept(Objects.requireNonNull(readLeases.get(store.id()))));
    }

    /** Replaces the snapshots of all regions that have other key rules than the registered ones. A store that fails does not keep the sidecar from starting. */
    void replaceOtherThan(KeyRules registered) throws InterruptedException {
        for (SnapshotAck ack : writer.behind(one -> one.holdsBack(registered))) {
            tryToReplace(ack.partition())
                    .ifPresent(failure -> LOG.warn(
                            "partition {} keeps earlier key rules for now, so start no sidecar with those: {}",
                            ack.partition(),
                            failure));
        }
    }

    /** Returns why the snapshot stays, if it does. */
    private Optional<String> tryToReplace(PartitionId partition) throws InterruptedException {
        try {
            for (int attempt = 0; attempt < ATTEMPTS_BESIDE_OTHER_WRITERS; attempt++) {
                if (writer.update(stores.guard(partition).store(), PolicySnapshotWriter.IfAbsent.SKIP)) {
                    return Optional.empty();
                }
            }
            return Optional.of("the policies in etcd are changing or incomplete");
        } catch (StoreException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    void keepCurrent(PolicyFollower follower) {
        for (PartitionId partition : readLeases.keySet()) {
            supervisor.start(new PolicySnapshotUpdater(writer, follower, stores.guard(partition), supervisor.ticker())
                    .task(PolicySnapshotWriter.IfAbsent.CREATE));
        }
    }

    /**
     * Returns when the policies are known, or when neither the servers nor the snapshots have given them in time. Until then nothing is cached or created.
     *
     * @param timeout how long etcd and Kafka get before the snapshots are asked
     */
    void awaitPolicies(PolicyFollower follower, RegionPolicies policies, KeyRuleAgreement keyRules, Duration timeout)
            throws InterruptedException {
        policies.awaitKnown(timeout);
        SnapshotUse use = follower.neededSnapshotUse();
        if (use == SnapshotUse.NONE) {
            return;
        }
        BooleanSupplier hasValidReadLease = this::hasValidReadLease;
        policies.trustOnlyWhile(() -> follower.knowledge().isTrusted(hasValidReadLease));
        if (use == SnapshotUse.STAND_IN) {
            forEachReadLease(readLease -> follower.assume(readLease.read().policies()));
            return;
        }
        Consumer<PolicySnapshotLease.Content> obey = snapshot -> {
            follower.relyOnReadLease();
            keyRules.compareWithSnapshot(snapshot.head());
            follower.assume(snapshot.policies());
        };
        forEachReadLease(readLease -> readLease.renew(obey));
        readLeases.forEach((partition, readLease) -> supervisor.start(renewing(partition, () -> readLease.renew(obey))
                .when(() -> follower.knowledge().needsReadLease())));
        policies.awaitKnown(SERVERS_TIMEOUT.minus(timeout));
    }

    private boolean hasValidReadLease() {
        return readLeases.values().stream().anyMatch(PolicySnapshotLease::isValid);
    }

    private static Task renewing(PartitionId partition, Task.Round round) {
        return Task.every("snapshot-loan-" + partition, RENEW_EVERY, round)
                .backingOff(Backoff.constant(RENEW_EVERY))
                .failureMeans("partition '" + partition
                        + "' does not vouch for the policies, so new items may have to wait for etcd or Kafka");
    }
}
