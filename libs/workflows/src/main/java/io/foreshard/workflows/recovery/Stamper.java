package io.foreshard.workflows.recovery;

import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.recovery.StoreRegister;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.PartitionId;
import io.foreshard.core.recovery.KnownStores;
import io.foreshard.core.recovery.Trust;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.runtime.Leadership;
import io.foreshard.runtime.Task;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the stamps of all stores that are current. etcd records a stamp before the stores get it, and afterwards which of them have confirmed it. So a store
 * below its confirmed stamp has gone back, and one above the issued stamp shows that etcd has. Belongs to its task.
 */
public final class Stamper {

    private static final Logger LOG = LoggerFactory.getLogger(Stamper.class);
    private static final Duration EVERY = Duration.ofSeconds(2);

    /** While nothing changes in etcd, the stamps are renewed only this often, so that backups and clones still show their age. */
    private static final Duration WHILE_IDLE = Duration.ofSeconds(30);

    private final StoreRegister register;
    private final ShardMap map;
    private final List<StoreGuard> guards;
    private final Predicate<PartitionId> answers;
    private final InstantSource clock;
    private Instant lastRound = Instant.EPOCH;

    /** @param answers whether a store has answered recently, so that one which hangs delays no other */
    public Stamper(EtcdClient etcd, List<StoreGuard> guards, Predicate<PartitionId> answers, InstantSource clock) {
        this.register = new StoreRegister(etcd);
        this.map = new ShardMap(etcd);
        this.guards = List.copyOf(guards);
        this.answers = answers;
        this.clock = clock;
    }

    public Task task(Leadership election) {
        return Task.every("store-stamps", EVERY, this::runRound)
                .electedBy(election)
                .failureMeans("the stamps of the stores are not renewed at present");
    }

    private void runRound() {
        StoreRegister.Stored stored = register.read();
        if (stored.isLatestChange()
                && haveAllConfirmed(stored.known())
                && Duration.between(lastRound, clock.instant()).abs().compareTo(WHILE_IDLE) < 0) {
            return;
        }
        Map<StoreGuard, Examination> examined = examine(stored.known());
        if (!mayIssue(stored.known(), examined.values())) {
            return;
        }
        String deployment = stored.known().issued() == 0
                ? UUID.randomUUID().toString()
                : stored.known().deployment();
        var unused = register.replace(stored, withoutRemoved(stored.known()).issuing(deployment, map.currentEpoch()))
                .flatMap(issued -> register.replace(issued, stamp(examined, issued.known())));
        lastRound = clock.instant();
    }

    private boolean haveAllConfirmed(KnownStores known) {
        return guards.stream()
                .map(guard -> guard.store().id())
                .filter(answers)
                .allMatch(partition -> known.of(partition)
                        .filter(entry -> entry.confirmed() == known.issued())
                        .isPresent());
    }

    /** A new stamp would hide that etcd has gone back. If etcd knows no stamps at all, any store that does not answer might show that. */
    private boolean mayIssue(KnownStores known, Collection<Examination> examined) {
        return examined.size() >= (known.issued() == 0 ? guards.size() : 1)
                && examined.stream().noneMatch(one -> one.trust() == Trust.AHEAD_OF_ETCD);
    }

    /** A partition that was evacuated and removed may come back as a new store under the same name. */
    private KnownStores withoutRemoved(KnownStores known) {
        Map<PartitionId, KnownStores.Entry> kept = new HashMap<>(known.stores());
        kept.keySet()
                .removeIf(partition ->
                        guards.stream().noneMatch(guard -> guard.store().id().equals(partition))
                                && !map.rule().orElseThrow(map::noRule).names(partition));
        return new KnownStores(known.deployment(), known.issued(), kept, known.lost());
    }

    private Map<StoreGuard, Examination> examine(KnownStores known) {
        Map<StoreGuard, Examination> examined = new LinkedHashMap<>();
        for (StoreGuard guard : guards) {
            try {
                if (answers.test(guard.store().id())) {
                    examined.put(
                            guard,
                            new Examination(
                                    guard.partition(), guard.store().stamps().prove(), known));
                }
            } catch (StoreException e) {
                LOG.debug("partition {} gives no proof", guard.store().id(), e);
            }
        }
        return examined;
    }

    private KnownStores stamp(Map<StoreGuard, Examination> examined, KnownStores issuer) {
        KnownStores confirmed = issuer;
        for (Map.Entry<StoreGuard, Examination> one : examined.entrySet()) {
            AsyncPartitionStore store = one.getKey().store();
            Examination examination = one.getValue();
            try {
                if (examination.trust() == Trust.CURRENT && examination.stamp(store, issuer, clock.instant())) {
                    confirmed = confirmed.with(store.id(), examination.entryAt(issuer.issued()));
                }
            } catch (StoreException e) {
                LOG.debug("partition {} takes no stamp", store.id(), e);
            }
        }
        return confirmed;
    }
}
