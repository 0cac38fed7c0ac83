package io.foreshard.simulation;

import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.store.StoreException.Code;
import io.foreshard.simulation.Network.Call;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A part of the cluster that acts at a node: its timers and calls are paused and lost with that node. Mutable; belongs to one thread. */
abstract class Actor {

    private static final long DEFAULT_TIMEOUT_MICROS = 250_000;

    final Cluster cluster;
    final World world;
    final Dice dice;
    final Node node;
    private final long timeoutMicros;

    Actor(Cluster cluster, Node node) {
        this(cluster, node, DEFAULT_TIMEOUT_MICROS);
    }

    Actor(Cluster cluster, Node node, long timeoutMicros) {
        this.cluster = cluster;
        this.world = cluster.world;
        this.dice = world.dice;
        this.node = node;
        this.timeoutMicros = timeoutMicros;
    }

    /** The true time. */
    final long nowMicros() {
        return world.scheduler.nowMicros();
    }

    /** What the clock of the node shows. */
    final long nowMillis() {
        return world.scheduler.clockMillis(node);
    }

    final Instant now() {
        return Instant.ofEpochMilli(nowMillis());
    }

    final void after(long delayMicros, Runnable task) {
        world.scheduler.after(delayMicros, node, task);
    }

    final void afterBetween(long minMicros, long maxMicros, Runnable task) {
        after(dice.between(minMicros, maxMicros), task);
    }

    /** A call that is answered in the moment in which it arrives. */
    final <R> Call<R> ask(Node to, String what, Supplier<R> service, Consumer<R> then) {
        return call(to, what, answer -> answer.accept(service.get()), then);
    }

    final <R> Call<R> askEtcd(String what, Supplier<R> service, Consumer<R> then) {
        return ask(cluster.etcd.node, what, service, then);
    }

    final <R> Call<R> call(Node to, String what, Network.Service<R> service, Consumer<R> then) {
        return transmit(
                new Network.Trip(node, to, what, state(), timeoutMicros, /* mayBeRepeated= */ true), service, then);
    }

    /** A call that arrives at most once, as a client's write does. */
    final <R> Call<R> callOnce(Node to, String what, Network.Service<R> service, Consumer<R> then) {
        return transmit(
                new Network.Trip(node, to, what, state(), timeoutMicros, /* mayBeRepeated= */ false), service, then);
    }

    private <R> Call<R> transmit(Network.Trip trip, Network.Service<R> service, Consumer<R> then) {
        Call<R> call = new Call<>(then, code -> onNoAnswer(trip.to(), trip.what(), code));
        cluster.network.send(trip, service, call);
        return call;
    }

    /** For calls without an {@link Call#onFailure} of their own. */
    void onNoAnswer(Node to, String what, Code code) {}

    /** Of the migration that its calls are for, if they are for one. */
    Optional<MigrationState> state() {
        return Optional.empty();
    }
}
