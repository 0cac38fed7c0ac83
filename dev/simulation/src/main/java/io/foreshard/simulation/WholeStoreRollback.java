package io.foreshard.simulation;

import static java.util.Objects.requireNonNull;

import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.access.HomeClaim;
import io.foreshard.core.homes.Reservation;
import io.foreshard.core.recovery.Correction;
import io.foreshard.core.recovery.Discrepancy;
import io.foreshard.core.recovery.ItemRecord;
import io.foreshard.core.recovery.RepairEvidence;
import io.foreshard.core.recovery.RepairPlanner;
import io.foreshard.core.recovery.StoreAudit;
import io.foreshard.core.retirement.RetirementHead;
import io.foreshard.core.store.Holding;
import io.foreshard.core.store.OwnerRecord;
import io.foreshard.core.store.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The last act of a seed: while an item moves, a whole store returns to an earlier state, or etcd is lost. The shipped audit must leave no second home, and the
 * shipped repair, which is interrupted again and again, must end with one home that has the newest data. Until then, neither may find a fault. Mutable; belongs
 * to one thread.
 */
final class WholeStoreRollback {

    /** Seeds with any other bug leave this act out, so that the invariants of the protocol have to find it. */
    static final Set<Bug> BUGS = Set.of(
            Bug.AUDIT_IGNORES_ITEMS,
            Bug.AUDIT_IGNORES_CUSTOMERS,
            Bug.AUDIT_IGNORES_MIGRATIONS,
            Bug.AUDIT_IGNORES_RETIREMENTS,
            Bug.AUDIT_SERVES_OLDER_STAMP,
            Bug.AUDIT_SERVES_OTHER_SERVER,
            Bug.AUDIT_SERVES_AFTER_FINDING,
            Bug.AUDIT_IGNORES_NOTED_SETBACK,
            Bug.SUPERSEDED_AUDIT_ACCEPTS_STORE,
            Bug.RESTARTED_STORE_BELIEVED,
            Bug.UNPROVEN_STORE_BELIEVED,
            Bug.CLAIM_FROM_BEFORE_AUDIT_COUNTS,
            Bug.CLAIM_FROM_AFTER_RESTORE_COUNTS,
            Bug.REPAIR_IGNORES_OLD_COPIES,
            Bug.COPY_LOSES_PIN);

    private static final long WATCHED_MICROS = 4_000_000;
    private static final long IN_TRANSIT_MICROS = 10_000;
    private static final long MAX_STRETCH_MICROS = 25_000;
    private static final int MAX_PASSES = 100;

    private final Cluster cluster;
    private final World world;
    private final ModelRecords records;
    private final Map<StoreServer, Runnable> backups = new HashMap<>();

    WholeStoreRollback(Cluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.records = new ModelRecords(cluster);
    }

    void backUp() {
        cluster.stores.forEach(server -> backups.put(server, server.store.backUp()));
    }

    /** A move back leaves the old copy without a migration for a moment, and a customer who is being handed over is not judged. */
    void requireNoAlarm() {
        records.noteMoves();
        for (RepairEvidence evidence : records.all()) {
            List<Object> alarms = new ArrayList<>();
            cluster.stores.forEach(store -> alarms.addAll(audit(evidence, store)));
            new RepairPlanner(evidence, Long.MAX_VALUE)
                    .discrepancies().stream()
                            .filter(one -> !one.kind().isSpareCopy() && one.kind() != Discrepancy.Kind.UNKNOWN)
                            .forEach(alarms::add);
            if (!alarms.isEmpty()) {
                throw new Violation("stores that have lost nothing raise no alarm", alarms + " for " + evidence);
            }
        }
    }

    /** The cluster must be quiet. */
    void run() {
        if (world.dice.chance(0.3)) {
            backUp();
        }
        if (world.retires && world.dice.chance(0.6)) {
            beginRetirement();
        } else if (world.migratesCustomers && world.dice.chance(0.7)) {
            beginMoveOfCustomer();
        } else {
            beginMove();
        }
        world.hasRolledBack = true;
        if (world.dice.chance(0.2)) {
            world.log(() -> "etcd is lost");
            stopRetirers();
            records.loseEtcd();
        } else {
            StoreServer store = world.dice.pick(cluster.stores);
            new ModelAudits(world, store.id(), new RestoredStore(store)).run();
            runUntil(() -> {
                requireNoSecondHome();
                return false;
            });
        }
        runUntil(() -> !cluster.retirements.head().isOpen());
        Map<ItemId, Long> newest =
                cluster.items().stream().collect(Collectors.toMap(item -> item, this::newestVersion));
        long lastEpochBefore = cluster.etcd.revision();
        repair();
        if (world.migratesCustomers) {
            // The repair leaves a customer alone while its migration can still end.
            runUntil(() -> cluster.values().stream().noneMatch(cluster::isMigrating));
            repair();
        }
        requireNoSecondHome();
        // A home that has lost only writes has been serving all along, and keeps what it has.
        cluster.items()
                .forEach(item -> requireHome(
                        item,
                        cluster.map
                                .entry(item)
                                .filter(home -> home.epoch() > lastEpochBefore)
                                .map(home -> newest.get(item))
                                .orElse(Math.min(1, newest.getOrDefault(item, 0L)))));
    }

    /** Some stores return to a state within this retirement. */
    private void beginRetirement() {
        cluster.retirers.forEach(retirer -> retirer.beginNewOnes(true));
        runUntil(() -> cluster.retirements.head().stage() == RetirementHead.Stage.FREEZING);
        cluster.retirers.forEach(retirer -> retirer.beginNewOnes(false));
        runUntil(() -> world.dice.chance(0.1));
        if (world.dice.chance(0.3)) {
            backUp();
        }
        runUntil(() -> world.dice.chance(0.05));
    }

    /** A repair follows the loss of etcd by far more than a message takes. */
    private void stopRetirers() {
        cluster.retirers.forEach(retirer -> {
            retirer.node.crash();
            long untilMicros = world.scheduler.nowMicros() + IN_TRANSIT_MICROS;
            runUntil(() -> world.scheduler.nowMicros() > untilMicros);
        });
    }

    /** Some stores return to a state within this migration. */
    private void beginMoveOfCustomer() {
        ItemId item = world.dice.pick(cluster.values());
        cluster.planner.requestCustomer(item);
        runUntil(() -> cluster.isMigrating(item));
        Runnable proceed = () -> {
            long untilMicros = world.scheduler.nowMicros() + world.dice.between(0, MAX_STRETCH_MICROS);
            runUntil(() -> world.scheduler.nowMicros() >= untilMicros);
        };
        proceed.run();
        if (world.dice.chance(0.5)) {
            backUp();
            proceed.run();
        }
    }

    private void beginMove() {
        ItemId item = world.dice.pick(cluster.items());
        Home before = cluster.map.home(item);
        StoreServer source = cluster.store(before.partition());
        StoreServer target = world.dice.pick(
                cluster.stores.stream().filter(store -> store != source).toList());
        cluster.planner.request(item, before, target.id(), Optional.empty());
        Role awaited = world.dice.pick(List.of(Role.SHADOW, Role.FROZEN, Role.PREPARED, Role.OWNER));
        StoreServer watched = awaited == Role.FROZEN ? source : target;
        runUntil(() -> watched.store.item(item).own().role() == awaited);
    }

    /** No executor uses a store during its audit, so no time passes meanwhile. Answers that the store has sent before still arrive. */
    private final class RestoredStore implements ModelAudits.Subject {
        private final StoreServer store;

        RestoredStore(StoreServer store) {
            this.store = store;
        }

        @Override
        public void restore() {
            world.log(() -> store.id() + " returns to an earlier state");
            requireNonNull(backups.get(store)).run();
        }

        @Override
        public void abortUndecided() {
            if (!world.has(Bug.AUDIT_IGNORES_MIGRATIONS)) {
                cluster.records().stream()
                        .filter(stored -> StoreAudit.mustAbort(
                                stored,
                                store.id(),
                                ModelRecords.recordOf(
                                        store.store.item(stored.record().item()))))
                        .forEach(records::abort);
            }
            if (world.retires && !world.has(Bug.AUDIT_IGNORES_RETIREMENTS)) {
                new ModelCatchUp(cluster, store, records).run();
            }
        }

        @Override
        public boolean correctSome() {
            return applySome(evidence -> audit(evidence, store).stream()
                    .filter(step -> !world.has(
                            step instanceof Correction.SetHome ? Bug.AUDIT_IGNORES_CUSTOMERS : Bug.AUDIT_IGNORES_ITEMS))
                    .toList());
        }

        @Override
        public List<ItemId> falseClaims() {
            return cluster.items().stream()
                    .filter(item -> {
                        ModelItem held = store.store.item(item);
                        return HomeClaim.of(store.id(), new Holding(held.own(), held.effective(), held.version()))
                                .filter(claim -> !isHome(item, claim.home()))
                                .isPresent();
                    })
                    .toList();
        }

        @Override
        public void requireNoSecondHome() {
            WholeStoreRollback.this.requireNoSecondHome();
        }
    }

    private static List<Correction> audit(RepairEvidence evidence, StoreServer store) {
        return new StoreAudit(
                        store.id(),
                        evidence.rule(),
                        evidence.map(),
                        requireNonNull(evidence.stores().get(store.id())))
                .corrections();
    }

    private void repair() {
        correctUntilDone(evidence -> new RepairPlanner(asRead(evidence), records.freshEpoch())
                .discrepancies().stream()
                        .filter(one -> one.kind() != Discrepancy.Kind.STALE_COPY)
                        .flatMap(one -> one.corrections().stream())
                        .toList());
    }

    private RepairEvidence asRead(RepairEvidence evidence) {
        if (world.has(Bug.REPAIR_IGNORES_OLD_COPIES)) {
            evidence.stores()
                    .values()
                    .forEach(store -> store.items()
                            .replaceAll((item, held) ->
                                    held.own().role() == Role.RELEASED ? new ItemRecord(held.own(), 0) : held));
        }
        return evidence;
    }

    private void correctUntilDone(Function<RepairEvidence, List<Correction>> decide) {
        for (int pass = 0; pass < MAX_PASSES; pass++) {
            if (!applySome(decide)) {
                return;
            }
        }
        throw new Violation("audits and repairs end", records.all().toString());
    }

    /** A pass ends after some of its steps, as a crash would end it. Returns whether there were any. */
    private boolean applySome(Function<RepairEvidence, List<Correction>> decide) {
        List<Correction> steps =
                records.all().stream().map(decide).flatMap(List::stream).toList();
        if (steps.isEmpty()) {
            return false;
        }
        steps.stream().limit(1L + world.dice.below(steps.size())).forEach(records::apply);
        return true;
    }

    /** An item that nobody has written yet shows where its customer's new items would be accepted. */
    private void requireNoSecondHome() {
        Stream<ItemId> unwritten = cluster.values().stream().map(item -> new ItemId(item.customerId(), "unwritten"));
        Stream.concat(cluster.items().stream(), unwritten).forEach(item -> {
            for (StoreServer store : cluster.stores) {
                OwnerRecord held = store.store.item(item).effective();
                if (held.role() == Role.OWNER && !isHome(item, new Home(store.id(), held.epoch()))) {
                    throw new Violation(
                            "no second home accepts writes",
                            store.id() + " has " + item + " as " + held + ", and the map names "
                                    + cluster.map.home(item));
                }
            }
        });
    }

    /** A customer's entry goes before the stores' records, which changes only the epoch. */
    private boolean isHome(ItemId item, Home claimed) {
        if (isOnlyAheadOfMap(item, claimed)) {
            return true;
        }
        Home mapped = cluster.map.home(item);
        return (cluster.retirements.isMarked(item.customerId()) || cluster.isMigrating(item))
                ? mapped.partition().equals(claimed.partition())
                : mapped.equals(claimed);
    }

    /** A retirer assigns an empty customer to its default partition, which opens after the former home has closed, and just before the map names it. */
    private boolean isOnlyAheadOfMap(ItemId item, Home claimed) {
        boolean isReserved = cluster.etcd
                .get(ModelHomeEffects.RESERVATIONS + item.customerId(), Reservation.class)
                .filter(reservation -> reservation.next().equals(claimed))
                .isPresent();
        long owners = cluster.stores.stream()
                .filter(store -> store.store.item(item).effective().role() == Role.OWNER)
                .count();
        return isReserved && cluster.map.entry(item).isEmpty() && owners == 1;
    }

    /** The repair leaves alone a migration that an executor can still complete. */
    private void requireHome(ItemId item, long newest) {
        BooleanSupplier isServed = () -> cluster.store(cluster.map.home(item).partition())
                        .store
                        .item(item)
                        .effective()
                        .role()
                == Role.OWNER;
        runUntil(isServed);
        ModelItem held = cluster.store(cluster.map.home(item).partition()).store.item(item);
        if (!isServed.getAsBoolean() || held.version() < newest) {
            throw new Violation(
                    "a repair leaves one home with the newest data",
                    item + " is " + held.own() + " with version " + held.version() + " of " + newest);
        }
    }

    private long newestVersion(ItemId item) {
        return cluster.stores.stream()
                .mapToLong(
                        store -> ModelRecords.recordOf(store.store.item(item)).version())
                .max()
                .orElseThrow();
    }

    private void runUntil(BooleanSupplier condition) {
        long untilMicros = world.scheduler.nowMicros() + WATCHED_MICROS;
        while (!condition.getAsBoolean() && world.scheduler.step(untilMicros)) {
            records.noteMoves();
        }
    }
}
