package io.foreshard.simulation;

import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.store.StoreException.Code;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Requests and their answers between nodes. Each may be lost, late, or arrive twice, and the sender gives up after a
 * while. Mutable; belongs to one thread.
 */
final class Network {

    private static final long NEAREST_MICROS = 150;
    private static final long FARTHEST_MICROS = 6_000;

    private final World world;
    private final Node wire = new Node("wire", 0);
    private final Map<Set<Node>, Long> cutUntilMicros = new HashMap<>();

    Network(World world) {
        this.world = world;
    }

    /**
     * One request.
     *
     * @param state of the migration that it is for, if it is for one
     * @param mayBeRepeated whether a layer below the sender, such as a pool, may send it twice
     */
    record Trip(
            Node from,
            Node to,
            String what,
            Optional<MigrationState> state,
            long timeoutMicros,
            boolean mayBeRepeated) {}

    /** What is done where the request arrives. */
    interface Service<R> {
        void handle(Consumer<R> answer);
    }

    /** Nothing passes between the two for a while. */
    void cut(Node one, Node other, long untilMicros) {
        cutUntilMicros.put(Set.of(one, other), untilMicros);
        world.log(() -> "link " + one + " - " + other + " is cut until " + untilMicros / 1_000 + " ms");
    }

    void healAll() {
        cutUntilMicros.clear();
    }

    <R> void send(Trip trip, Service<R> service, Call<R> call) {
        world.scheduler.after(trip.timeoutMicros(), trip.from(), () -> {
            if (!call.over) {
                met(trip, "", Fault.TIMED_OUT);
                call.failed(Code.OUTCOME_UNKNOWN);
            }
        });
        transmit(trip, wire, "", () -> arrive(trip, service, call));
    }

    private <R> void arrive(Trip trip, Service<R> service, Call<R> call) {
        if (trip.to().isUp()) {
            service.handle(result -> transmit(trip, trip.from(), " (answer)", () -> call.answered(result)));
        } else {
            transmit(trip, trip.from(), " (refusal)", () -> call.failed(Code.UNREACHABLE));
        }
    }

    private void transmit(Trip trip, Node to, String leg, Runnable arrival) {
        Profile faults = world.profile();
        Dice dice = world.dice;
        if (isCut(trip)) {
            met(trip, leg, Fault.LINK_CUT);
            return;
        }
        if (dice.chance(faults.loss())) {
            met(trip, leg, Fault.LOST);
            return;
        }
        world.scheduler.after(transit(trip, leg), to, arrival);
        if (dice.chance(faults.duplicate()) && trip.mayBeRepeated()) {
            met(trip, leg, Fault.DUPLICATED);
            world.scheduler.after(transit(trip, leg), to, arrival);
        }
    }

    private long transit(Trip trip, String leg) {
        Profile faults = world.profile();
        Dice dice = world.dice;
        long usual = dice.between(NEAREST_MICROS, FARTHEST_MICROS);
        if (!dice.chance(faults.delay())) {
            return usual;
        }
        met(trip, leg, Fault.DELAYED);
        return usual + dice.between(0, dice.chance(0.5) ? faults.maxDelayMicros() / 10 : faults.maxDelayMicros());
    }

    private boolean isCut(Trip trip) {
        return !cutUntilMicros.isEmpty()
                && cutUntilMicros.getOrDefault(Set.of(trip.from(), trip.to()), 0L) > world.scheduler.nowMicros();
    }

    private void met(Trip trip, String leg, Fault fault) {
        world.met(trip.state(), fault);
        world.log(() -> fault + ": " + trip.from() + " -> " + trip.to() + " " + trip.what() + leg);
    }

    /** The sender's side of a request that is on its way. */
    static final class Call<R> {

        private final Consumer<R> answered;
        private Consumer<Code> failed;
        private boolean acceptsLate;
        private boolean over;

        Call(Consumer<R> answered, Consumer<Code> failed) {
            this.answered = answered;
            this.failed = failed;
        }

        void onFailure(Consumer<Code> handler) {
            failed = handler;
        }

        /** Answers that come after the failure, or again, are passed on too. */
        Call<R> acceptLate() {
            acceptsLate = true;
            return this;
        }

        private void answered(R result) {
            if (!over || acceptsLate) {
                over = true;
                answered.accept(result);
            }
        }

        private void failed(Code code) {
            if (!over) {
                over = true;
                failed.accept(code);
            }
        }
    }
}
