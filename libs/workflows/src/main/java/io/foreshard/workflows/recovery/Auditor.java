package io.foreshard.workflows.recovery;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.homes.RetirementRegister;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.recovery.ChangedCustomers;
import io.foreshard.controlplane.recovery.MapSurvey;
import io.foreshard.controlplane.recovery.StoreRollbacks;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.migration.Cause;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.core.recovery.Correction;
import io.foreshard.core.recovery.MapRecords;
import io.foreshard.core.recovery.StoreAudit;
import io.foreshard.core.recovery.StoreRecords;
import io.foreshard.core.recovery.StoreVerdict;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.StoreException;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.OwnerRecords;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Runs the {@link StoreAudit} for every customer whose home has changed since a store's stamp. Any number of processes may do that at the same time. For one
 * thread; calls block.
 *
 * <p>The last steps of a move follow its entry in the map, so the audit also covers the 1,000 revisions before the stamp. After an import, those hold
 * thousands of customers. The changes since the stamp therefore come first, which takes about nine calls of etcd in a small map, and a sidecar may serve the
 * store during the rest.
 *
 * <p>A crash and a restore look alike from outside, so both are audited. An executor may hold an answer that the store has forgotten, such as a freeze,
 * and commit on it later. The audit therefore begins by aborting every undecided migration of this store of which the store has no record, with the cause
 * STORE_FAILED. An erasure leaves its epoch in etcd, so the audit deletes keys from before that epoch, and refuses such rows until the repair. It also
 * removes what was retired since the store's backup.
 */
public final class Auditor {

    /** The last steps of a move follow its entry in the map, so the audit begins this many epochs before the stamp. */
    private static final long OVERLAP = 1_000;

    private static final int MAX_PASSES = 10;
    private static final int PAGE = 500;

    /** A command has no store to close, and its verdict needs the whole audit. */
    private static final AuditControl TO_THE_END = new AuditControl() {
        @Override
        public boolean shouldContinue() {
            return true;
        }

        @Override
        public void onRollback() {}
    };

    private final EtcdClient etcd;
    private final AsyncPartitionStore store;
    private final Examination examination;
    private final boolean corrects;
    private final AuditControl control;
    private long findings;

    private Auditor(
            EtcdClient etcd,
            AsyncPartitionStore store,
            Examination examination,
            boolean corrects,
            AuditControl control) {
        this.etcd = etcd;
        this.store = store;
        this.examination = examination;
        this.corrects = corrects;
        this.control = control;
    }

    /** Returns whether the store has missed a change of a home, or a retirement. It changes nothing. */
    public static boolean hasLostMoves(EtcdClient etcd, AsyncPartitionStore store, Examination examination) {
        return !new RetirementRegister(etcd).head().isKnownTo(store.removal().raiseHorizon(Horizon.NONE))
                || new Auditor(etcd, store, examination, false, TO_THE_END).run() > 0;
    }

    /** Fences what the store has missed, notes the rollback in etcd, and returns the number of corrections. */
    static long fence(EtcdClient etcd, AsyncPartitionStore store, Examination examination, AuditControl control) {
        long corrections = new Auditor(etcd, store, examination, true, control).run();
        if (examination.verdict() == StoreVerdict.BEHIND) {
            new StoreRollbacks(etcd).note(store.id(), examination.rollback(Instant.now(), false));
        }
        return corrections;
    }

    private long run() {
        ShardMap map = new ShardMap(etcd);
        DefaultRule ofEtcd = map.rule().orElseThrow(map::noRule);
        DefaultRule held = store.heldRule().orElse(ofEtcd);
        // A new rule makes the store the home of customers whose entries are older than its stamp.
        boolean lacksRule = held.epoch() < ofEtcd.epoch();
        Map<MapSurvey, OwnerRecords> surveys = new LinkedHashMap<>();
        for (MapSurvey survey : MapSurvey.all(etcd, lacksRule ? ofEtcd : held)) {
            store.records(survey.group()).ifPresent(records -> surveys.put(survey, records));
        }
        if (corrects) {
            List<StoredRecord> migrations =
                    new MigrationRecordStore(etcd).list().records();
            surveys.forEach((survey, records) -> abortUndecided(migrations, survey, records));
            new RetirementCatchUp(etcd, store).runDuringAudit();
        }
        if (!lacksRule && control.mayOpenEarly()) {
            // Asking the control costs a round trip to the store, for which clients would wait.
            auditSince(examination.proof().epoch(), surveys, () -> true);
            control.onAuditedSinceStamp();
        }
        auditSince(lacksRule ? 0 : examination.proof().epoch() - OVERLAP, surveys, control::shouldContinue);
        return findings;
    }

    private void auditSince(long epoch, Map<MapSurvey, OwnerRecords> surveys, BooleanSupplier shouldList) {
        new ChangedCustomers(etcd, List.copyOf(surveys.keySet()), PAGE)
                .since(epoch, shouldList, (survey, page) -> audit(survey, requireNonNull(surveys.get(survey)), page));
    }

    /** A higher claim stops the migration's executor, and any executor then completes the abort. */
    private void abortUndecided(List<StoredRecord> all, MapSurvey survey, OwnerRecords records) {
        MigrationRecordStore migrations = new MigrationRecordStore(etcd);
        List<StoredRecord> undecided = all.stream()
                .filter(stored ->
                        survey.covers(stored.record().item()) && StoreAudit.mayHaveReached(stored.record(), store.id()))
                .toList();
        if (!undecided.isEmpty() && !control.shouldContinue()) {
            return; // another process may have completed the audit, and these migrations may have begun since
        }
        for (List<StoredRecord> page : Lists.partition(undecided, PAGE)) {
            Map<String, StoreRecords> held = records.read(page.stream()
                    .map(stored -> stored.record().item())
                    .collect(Collectors.groupingBy(ItemId::customerId, Collectors.toSet())));
            for (StoredRecord stored : page) {
                ItemId item = stored.record().item();
                if (StoreAudit.mustAbort(
                        stored,
                        store.id(),
                        held.getOrDefault(item.customerId(), StoreRecords.NONE).of(item))) {
                    abort(migrations, stored);
                }
            }
        }
    }

    private void abort(MigrationRecordStore migrations, StoredRecord stored) {
        MigrationRecord record = stored.record();
        MigrationRecord aborting = record.claimedBy(record.executor())
                .moved(MigrationState.ABORTING, Cause.STORE_FAILED.name(), Instant.now());
        if (etcd.await(migrations.replace(aborting, stored.epoch(), stored.revision()))
                instanceof MigrationRecordStore.Update.Conflict) {
            throw interrupted();
        }
    }

    private void audit(MapSurvey survey, OwnerRecords records, Set<String> customers) {
        Set<String> open = customers;
        for (int pass = 1; !open.isEmpty() && control.shouldContinue(); pass++) {
            if (pass > MAX_PASSES) {
                throw interrupted();
            }
            open = pass(survey, records, open);
        }
    }

    /** Returns the customers that have to be looked at again. */
    private Set<String> pass(MapSurvey survey, OwnerRecords records, Set<String> customers) {
        Corrector corrector = Corrector.of(etcd, Map.of(store.id(), store), Map.of(store.id(), records));
        List<MapRecords> before = survey.read(customers);
        Map<String, StoreRecords> held = records.read(Corrector.named(before));
        Map<MapRecords, List<Correction>> wanted = new HashMap<>();
        for (MapRecords map : before) {
            wanted.put(
                    map,
                    new StoreAudit(
                                    store.id(),
                                    survey.rule(),
                                    map,
                                    held.getOrDefault(map.customerId(), StoreRecords.NONE))
                            .corrections());
        }
        wanted.values().removeIf(List::isEmpty);
        Set<String> suspects =
                wanted.keySet().stream().map(MapRecords::customerId).collect(Collectors.toSet());
        // Only the corrections count for which the map is still the same.
        List<Correction> confirmed = survey.read(suspects).stream()
                .flatMap(after -> wanted.getOrDefault(after, List.of()).stream())
                .toList();
        if (corrects && !confirmed.isEmpty()) {
            correct(corrector, confirmed);
        }
        findings += confirmed.size();
        return corrects || findings == 0 ? suspects : Set.of();
    }

    /** The note comes first: after a crash of this process, the next audit would find nothing to report. */
    private void correct(Corrector corrector, List<Correction> corrections) {
        if (findings == 0) {
            control.onRollback();
            new StoreRollbacks(etcd).note(store.id(), examination.rollback(Instant.now(), true));
        }
        corrections.forEach(corrector::apply);
    }

    private StoreException interrupted() {
        return new StoreException(
                StoreException.Code.OVERLOADED,
                "the audit of partition " + store.id() + " has met changes, and begins again",
                null);
    }
}
