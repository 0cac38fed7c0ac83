package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.ParkedRecord;
import io.foreshard.core.migration.Phase;
import io.foreshard.core.migration.Signal;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.simulation.ModelEtcd.Compare;
import io.foreshard.simulation.ModelEtcd.Write;
import java.util.List;
import java.util.Optional;

/**
 * Parks the cooldowns of one incarnation of an executor, and resumes those of all, with the transactions of the real executor. Every executor sweeps here, and at
 * any time, since neither the election nor the clock may matter for safety. Mutable; belongs to one thread.
 */
final class Parking extends Actor {

    static final String PREFIX = "parked/";

    private static final long MAX_GAP_MICROS = 300_000;
    private static final double RESUMED_PER_LOOK = 0.15;

    private final ModelExecutor executor;
    private final ModelEtcd etcd = cluster.etcd;

    Parking(ModelExecutor executor) {
        super(executor.cluster, executor.node);
        this.executor = executor;
    }

    void start() {
        afterBetween(0, MAX_GAP_MICROS, () -> {
            if (executor.hasLease()) {
                List.copyOf(executor.running.values()).stream()
                        .filter(own -> own.migration().phase() == Phase.COOLING && !own.isBeingParked)
                        .forEach(this::park);
                askEtcd("list parked records", cluster::parkedRecords, found -> found.forEach(this::perhapsResume));
            }
            start();
        });
    }

    private void park(Attempt own) {
        Migration at = own.migration();
        own.isBeingParked = true;
        askEtcd("park " + own.item, () -> park(at), parked -> {
                    own.isBeingParked = false;
                    if (parked) {
                        executor.running.remove(own.item, own);
                    } else {
                        own.signal(new Signal.Woken());
                    }
                })
                .onFailure(code -> {
                    if (executor.running.get(own.item) == own) {
                        executor.end(own.item);
                    }
                });
    }

    private boolean park(Migration at) {
        String item = at.record().item().key();

        boolean parked = etcd.get(ModelExecutor.LOCKS + item, String.class).equals(Optional.of(node.name))
                && etcd.transact(
                        List.of(new Compare(EtcdRecords.PREFIX + item, at.revision()), new Compare(PREFIX + item, 0)),
                        Write.delete(EtcdRecords.PREFIX + item),
                        Write.delete(ModelExecutor.LOCKS + item),
                        Write.put(PREFIX + item, new StoredRecord(at.record(), at.epoch(), etcd.revision() + 1)));
        world.log(() -> "etcd: " + at.record().migrationId() + (parked ? " is parked" : " is not parked"));
        world.tally.parked += parked ? 1 : 0;
        return parked;
    }

    private void perhapsResume(StoredRecord parked) {
        ItemId item = parked.record().item();
        if (!dice.chance(RESUMED_PER_LOOK) || executor.running.containsKey(item) || !executor.hasLease()) {
            return;
        }
        long lease = executor.leaseId();
        askEtcd("resume " + item, () -> claim(parked, lease), claimed -> {
            // Otherwise Recovery finds the record under this executor's lock.
            if (claimed.isPresent() && executor.isAlive() && !executor.running.containsKey(item)) {
                executor.run(
                        cluster.protocol.resume(new ParkedRecord(claimed.get(), 0, Optional.empty(), 0)), () -> {});
                Optional.ofNullable(executor.running.get(item)).ifPresent(own -> own.signal(new Signal.Evict()));
            }
        });
    }

    private Optional<StoredRecord> claim(StoredRecord parked, long lease) {
        String item = parked.record().item().key();

        var claimed = new StoredRecord(parked.record().claimedBy(node.name), parked.epoch(), etcd.revision() + 1);
        boolean done = etcd.isAlive(lease)
                && etcd.transact(
                        List.of(
                                new Compare(PREFIX + item, parked.revision()),
                                new Compare(EtcdRecords.PREFIX + item, 0)),
                        Write.delete(PREFIX + item),
                        new Write(ModelExecutor.LOCKS + item, Optional.of(node.name), lease),
                        Write.put(EtcdRecords.PREFIX + item, claimed));
        world.log(() -> "etcd: " + parked.record().migrationId() + (done ? " is resumed by " + node : " stays parked"));
        return done ? Optional.of(claimed) : Optional.empty();
    }

    @Override
    Optional<MigrationState> state() {
        return Optional.of(MigrationState.COOLDOWN);
    }
}
