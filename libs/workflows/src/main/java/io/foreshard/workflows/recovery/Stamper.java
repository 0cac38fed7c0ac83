package io.foreshard.workflows.recovery;

import com.google.common.collect.Maps;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.client.ControlPlaneException;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.KnownStores;
import io.foreshard.core.recovery.StoreProof;
import io.foreshard.core.recovery.StoreVerdict;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.DeferredFailure;
import io.foreshard.runtime.Leadership;
import io.foreshard.runtime.Task;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Renews the stamps of all stores that are current. etcd records a stamp before the stores get it, and afterwards which of them have confirmed it. So a store
 * below its confirmed stamp has gone back, and one above the issued stamp shows that etcd has. Belongs to its task.
 */
public final class Stamper {

    private static final Duration EVERY = Duration.ofSeconds(2);

    /** While nothing changes in etcd, the stamps are renewed only this often, so that backups and clones still show their age. */
    private static final Duration WHILE_IDLE = Duration.ofSeconds(30);

    private final Servers servers;
    private final List<PartitionConfiguration> partitions;
    private final Predicate<PartitionId> answers;
    private final InstantSource clock;
    private Instant lastRound = Instant.EPOCH;

    /** What a round asks of etcd and the stores. Calls block. */
    interface Servers {

        StoreRegister.Stored read();

        /** Returns empty if another process has written the register since it was read. */
        Optional<StoreRegister.Stored> replace(StoreRegister.Stored seen, KnownStores next);

        long currentEpoch();

        boolean isInRule(PartitionId partition);

        StoreProof prove(PartitionId partition);

        /** Returns whether the examined store has taken the stamp that was issued last. */
        boolean stamp(Examination examination, KnownStores issuer, Instant now);
    }

    /** @param answers whether a store has answered recently, so that one which hangs delays no other */
    public Stamper(EtcdClient etcd, List<StoreGuard> guards, Predicate<PartitionId> answers, InstantSource clock) {
        this(
                new GuardedServers(
                        new StoreRegister(etcd),
                        new ShardMap(etcd),
                        Maps.uniqueIndex(guards, guard -> guard.store().id())),
                guards.stream().map(StoreGuard::partition).toList(),
                answers,
                clock);
    }

    Stamper(
            Servers servers,
            List<PartitionConfiguration> partitions,
            Predicate<PartitionId> answers,
            InstantSource clock) {
        this.servers = servers;
        this.partitions = List.copyOf(partitions);
        this.answers = answers;
        this.clock = clock;
    }

    public Task task(Leadership election) {
        return Task.every("store-stamps", EVERY, this::runRound)
                .whileLeading(election)
                .failureMeans("the stamps of the stores are not renewed at present");
    }

    /** A store that fails keeps no other from its stamp, and its failure is thrown at the end. */
    void runRound() {
        StoreRegister.Stored stored = servers.read();
        if (stored.isLatestChange()
                && haveAllConfirmed(stored.known())
                && Duration.between(lastRound, clock.instant()).abs().compareTo(WHILE_IDLE) < 0) {
            return;
        }
        DeferredFailure failure = new DeferredFailure();
        List<Examination> examined = examine(stored.known(), failure);
        examined.forEach(Stamper::requireNotAhead);
        // If etcd knows no stamps at all, any store that does not answer might show that it has gone back.
        if (examined.size() >= (stored.known().issued() == 0 ? partitions.size() : 1)) {
            issue(stored, examined, failure);
        }
        failure.throwIfAny();
    }

    private void issue(StoreRegister.Stored stored, List<Examination> examined, DeferredFailure failure) {
        String deployment = stored.known().issued() == 0
                ? UUID.randomUUID().toString()
                : stored.known().deployment();
        var _ = servers.replace(stored, withoutRemoved(stored.known()).issuing(deployment, servers.currentEpoch()))
                .flatMap(issued -> servers.replace(issued, stamp(examined, issued.known(), failure)));
        lastRound = clock.instant();
    }

    private boolean haveAllConfirmed(KnownStores known) {
        return partitions.stream()
                .map(PartitionConfiguration::id)
                .filter(answers)
                .allMatch(partition -> known.of(partition)
                        .filter(entry -> entry.confirmed() == known.issued())
                        .isPresent());
    }

    /** A new stamp would hide that etcd has gone back. */
    private static void requireNotAhead(Examination examination) {
        if (examination.verdict() == StoreVerdict.AHEAD_OF_ETCD) {
            throw new ControlPlaneException(
                    ControlPlaneException.Code.BROKEN,
                    "partition " + examination.partition().id()
                            + " is newer than etcd, which was restored or lost; run foreshard reconcile");
        }
    }

    /** A partition that was evacuated and removed may come back as a new store under the same name. */
    private KnownStores withoutRemoved(KnownStores known) {
        Map<PartitionId, KnownStores.Entry> kept = new HashMap<>(known.stores());
        kept.keySet()
                .removeIf(partition -> partitions.stream()
                                .noneMatch(configured -> configured.id().equals(partition))
                        && !servers.isInRule(partition));
        return new KnownStores(known.deployment(), known.issued(), kept, known.lost());
    }

    /** A store that does not answer its probes is left out, because the task that probes it reports that. */
    private List<Examination> examine(KnownStores known, DeferredFailure failure) {
        List<Examination> examined = new ArrayList<>();
        for (PartitionConfiguration partition : partitions) {
            try {
                if (answers.test(partition.id())) {
                    examined.add(new Examination(partition, servers.prove(partition.id()), known));
                }
            } catch (StoreException e) {
                failure.add(e);
            }
        }
        return examined;
    }

    private KnownStores stamp(List<Examination> examined, KnownStores issuer, DeferredFailure failure) {
        KnownStores confirmed = issuer;
        for (Examination examination : examined) {
            try {
                if (examination.verdict() == StoreVerdict.CURRENT
                        && servers.stamp(examination, issuer, clock.instant())) {
                    confirmed = confirmed.with(examination.partition().id(), examination.entryAt(issuer.issued()));
                }
            } catch (StoreException e) {
                failure.add(e);
            }
        }
        return confirmed;
    }

    private record GuardedServers(StoreRegister register, ShardMap map, Map<PartitionId, StoreGuard> guards)
            implements Servers {

        @Override
        public StoreRegister.Stored read() {
            return register.read();
        }

        @Override
        public Optional<StoreRegister.Stored> replace(StoreRegister.Stored seen, KnownStores next) {
            return register.replace(seen, next);
        }

        @Override
        public long currentEpoch() {
            return map.currentEpoch();
        }

        @Override
        public boolean isInRule(PartitionId partition) {
            return map.rule().orElseThrow(map::noRule).names(partition);
        }

        @Override
        public StoreProof prove(PartitionId partition) {
            return store(partition).stamps().prove();
        }

        @Override
        public boolean stamp(Examination examination, KnownStores issuer, Instant now) {
            return examination.stamp(store(examination.partition().id()), issuer, now);
        }

        private AsyncPartitionStore store(PartitionId partition) {
            return Objects.requireNonNull(guards.get(partition)).store();
        }
    }
}
