package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.homes.HomeGoal;
import io.foreshard.core.migration.Migration;
import io.foreshard.core.migration.Phase;
import io.foreshard.core.migration.Signal;
import java.util.List;
import java.util.stream.Stream;

/** Injects faults on the steps of migrations, as often as the profile says. Mutable; belongs to one thread. */
final class Chaos extends Actor {

    private static final long SOON_MICROS = 30_000;

    Chaos(Cluster cluster) {
        super(cluster, new Node("fate", 0));
    }

    /** A migration has entered a phase: a moment at which something may break. */
    void onPhase(ModelExecutor executor, Attempt attempt) {
        Profile faults = world.profile();
        Migration at = attempt.migration();
        if (executor.node.skewMillis != 0 && faults.isTurmoil()) {
            attempt.met(Fault.CLOCK_SKEWED);
        }
        perhapsSoon(faults.crash(), () -> crash(executor));
        perhapsSoon(faults.pause(), () -> pause(executor));
        perhapsSoon(faults.restart(), () -> restart(cluster.store(dice.chance(0.5) ? at.source() : at.target())));
        perhapsSoon(faults.outage(), this::outage);
        perhapsSoon(faults.cut(), () -> cut(executor, at));
        perhapsSoon(faults.abort(), () -> abort(executor, at.record().item()));
        if (world.handsOverDuringFreeze && faults.isTurmoil() && at.phase() == Phase.FREEZING) {
            handOverDuringFreeze(executor, at);
        }
    }

    /** Most freezes are shorter than a handover, so the executor pauses before it can commit. */
    private void handOverDuringFreeze(ModelExecutor executor, Migration at) {
        ItemId item = at.record().item();
        if (!ModelRows.isOf(item) && dice.chance(0.5)) {
            after(1, () -> pause(executor));
            new HomeChanger(cluster, node, item, new HomeGoal.Handover(at.target(), "move")).start();
        }
    }

    /** A client uses a sidecar. */
    void onOperation(Sidecar sidecar, ItemId item) {
        if (dice.chance(world.profile().pause() / 4)) {
            cluster.met(item, Fault.SIDECAR_PAUSED);
            pause(sidecar.node, dice.between(50_000, 3_000_000));
        }
    }

    private void perhapsSoon(double probability, Runnable fault) {
        if (dice.chance(probability)) {
            afterBetween(0, SOON_MICROS, fault);
        }
    }

    private void crash(ModelExecutor executor) {
        if (executor.node.isUp()) {
            executor.crash();
            afterBetween(50_000, 4_000_000, executor::start);
        }
    }

    private void pause(ModelExecutor executor) {
        executor.met(Fault.EXECUTOR_PAUSED);
        pause(executor.node, dice.between(100_000, 5_000_000));
    }

    private void pause(Node paused, long micros) {
        paused.pauseUntil(nowMicros() + micros);
        world.log(() -> paused + " is paused for " + micros / 1_000 + " ms");
    }

    private void restart(StoreServer store) {
        if (store.node.isUp()) {
            all().forEach(attempt -> {
                if (attempt.migration().source().equals(store.id())) {
                    attempt.met(Fault.SOURCE_RESTARTED);
                }
                if (attempt.migration().target().equals(store.id())) {
                    attempt.met(Fault.TARGET_RESTARTED);
                }
            });
            store.crash();
            afterBetween(1_000, dice.chance(0.7) ? 50_000 : 1_500_000, store::start);
        }
    }

    private void outage() {
        if (cluster.etcd.node.isUp()) {
            all().forEach(attempt -> attempt.met(Fault.ETCD_OUTAGE));
            long length = dice.between(20_000, 3_000_000);
            world.log(() -> "etcd is down for " + length / 1_000 + " ms");
            cluster.etcd.outage(length);
        }
    }

    private void cut(ModelExecutor executor, Migration at) {
        Node other =
                dice.pick(List.of(cluster.store(at.source()).node, cluster.store(at.target()).node, cluster.etcd.node));
        long until = nowMicros() + dice.between(50_000, 3_000_000);
        executor.met(Fault.LINK_CUT);
        cluster.network.cut(executor.node, other, until);
    }

    private void abort(ModelExecutor executor, ItemId item) {
        Attempt attempt = executor.running.get(item);
        if (attempt != null && executor.node.pausedUntilMicros() <= nowMicros()) {
            attempt.met(Fault.ABORT_REQUESTED);
            world.log(() -> "the abort of the migration of " + item + " is requested");
            attempt.signal(new Signal.Abort("requested"));
            attempt.signal(new Signal.Evict());
        }
    }

    private Stream<Attempt> all() {
        return cluster.executors.stream().flatMap(executor -> executor.running.values().stream());
    }
}
