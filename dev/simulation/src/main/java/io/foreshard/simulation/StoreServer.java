package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.store.BatchId;
import io.foreshard.core.store.CommandOutcome;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.ReadOutcome;
import io.foreshard.core.store.ReadPurpose;
import io.foreshard.core.store.ReceiptRules;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.StoreCommand;
import io.foreshard.core.store.StoreException;
import io.foreshard.core.store.WriteOutcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A partition as its clients see it: a process over a durable store. A write is admitted and, perhaps a while later,
 * applied; a freeze waits for those in flight. Mutable; belongs to one thread.
 */
final class StoreServer extends Actor {

    static final ReceiptRules RECEIPTS = new ReceiptRules(Duration.ofSeconds(60));

    private static final long MAX_FLIGHT_MICROS = 60_000;

    final ModelPartitionStore store;
    private final Invariants invariants = cluster.invariants;
    private final Map<String, Gate> gates = new HashMap<>();

    /** Writes of a customer in flight, and what waits for them. */
    private static final class Gate {
        private int inFlight;
        private final Queue<Runnable> waiting = new ArrayDeque<>();

        /** Behind whatever waits; if it drains, also behind the writes in flight. */
        void pass(boolean drains, Runnable task) {
            if (!waiting.isEmpty() || (drains && inFlight > 0)) {
                waiting.add(() -> pass(drains, task));
            } else {
                task.run();
            }
        }

        /** After the last write in flight everything that waited tries again, in its order. */
        void landed() {
            if (--inFlight == 0) {
                List<Runnable> waited = List.copyOf(waiting);
                waiting.clear();
                waited.forEach(Runnable::run);
            }
        }
    }

    StoreServer(Cluster cluster, Node node) {
        super(cluster, node);
        this.store = new ModelPartitionStore(new PartitionId(node.name), this::now, RECEIPTS, world.rules);
        store.initialize(cluster.map.rule());
    }

    PartitionId id() {
        return store.id();
    }

    private Gate gate(ItemId item) {
        return gates.computeIfAbsent(item.customerId(), key -> new Gate());
    }

    void write(WriteId id, BatchId batch, PartitionStore.Write write, Consumer<WriteOutcome> answer) {
        gate(write.item()).pass(false, () -> {
            invariants.storeChanged();
            Optional<Refusal> refusal = store.isOfUnknownCustomer(write)
                    ? Optional.of(new Refusal.UnknownCustomer())
                    : store.admit(write.item(), write.epoch());
            if (refusal.isPresent()) {
                answer.accept(new WriteOutcome.Refused(refusal.get()));
            } else if (dice.chance(world.profile().inFlight())) {
                inFlight(write.item(), () -> answer.accept(apply(id, batch, write)));
            } else {
                answer.accept(apply(id, batch, write));
            }
        });
    }

    /** As in PostgreSQL, an inquiry can overtake a write that is in flight. */
    private WriteOutcome apply(WriteId id, BatchId batch, PartitionStore.Write write) {
        try {
            return store.asBatch(batch, List.of(write), () -> List.of(applyAdmitted(id, write)))
                    .getFirst();
        } catch (StoreException e) {
            return new WriteOutcome.Failed(e);
        }
    }

    /** Answers whether the writes have taken effect. They wait for the customer's writes in flight, as they would for their locks. */
    void writeJointly(WriteId id, List<PartitionStore.Write> writes, Consumer<Boolean> answer) {
        gate(writes.getFirst().item()).pass(true, () -> {
            invariants.storeChanged();
            new ModelBatch(store, world.rules, nowMillis(), (write, apply) -> watched(id, write, apply)).judge(writes);
            long done = writes.stream()
                    .filter(write -> cluster.truth(write.item()).madeBy(id).isPresent())
                    .count();
            if (done != 0 && done != writes.size()) {
                throw new Violation(
                        "joint writes take effect together or not at all",
                        id() + " made only " + done + " of " + writes);
            }
            answer.accept(done > 0);
        });
    }

    private WriteOutcome applyAdmitted(WriteId id, PartitionStore.Write write) {
        return watched(id, write, () -> store.applyAdmitted(write));
    }

    private WriteOutcome.Accepted watched(
            WriteId id, PartitionStore.Write write, Supplier<WriteOutcome.Accepted> apply) {
        long versionBefore = store.versionOf(write.item());
        WriteOutcome.Accepted accepted = apply.get();
        invariants.wrote(this, id, write, versionBefore, accepted);
        return accepted;
    }

    /** A transaction on a customer's rows; empty if the customer is not at home here. */
    void buy(ItemId item, long order, Consumer<Optional<ModelRows>> answer) {
        gate(item).pass(false, () -> {
            if (!store.item(item).admitsRows()) {
                answer.accept(Optional.empty());
                return;
            }
            inFlight(item, () -> {
                world.log(() -> id() + " commits order " + order + " of " + item);
                answer.accept(Optional.of(store.item(item).buy(order)));
            });
        });
    }

    private void inFlight(ItemId item, Runnable write) {
        gate(item).inFlight++;
        afterBetween(0, MAX_FLIGHT_MICROS, () -> {
            invariants.storeChanged();
            write.run();
            gate(item).landed();
        });
    }

    /** @param tracks whether the reader asks for that, which it does not get while a write is in flight */
    ReadOutcome read(ItemId item, long epoch, boolean tracks) {
        var located = new PartitionStore.Located(
                item, epoch, tracks && gate(item).inFlight == 0 ? ReadPurpose.CACHE : ReadPurpose.VALUE);
        ReadOutcome outcome = store.read(List.of(located)).getFirst();
        invariants.read(this, item, epoch, outcome);
        return outcome;
    }

    void execute(ItemId item, StoreCommand command, Consumer<CommandOutcome> answer) {
        if (command.kind() == StoreCommand.Kind.FREEZE && world.rules.drains()) {
            gate(item).pass(true, () -> obey(item, command, answer));
        } else {
            obey(item, command, answer);
        }
    }

    private void obey(ItemId item, StoreCommand command, Consumer<CommandOutcome> answer) {
        CommandOutcome outcome = store.execute(item, command);
        invariants.storeChanged();
        world.log(() -> id() + (outcome.done() ? " obeys " : " REFUSES ") + command.kind() + " of " + item + " "
                + command.fence() + " -> " + outcome.record() + ", version " + outcome.version());
        invariants.obeyed(this, item, command, outcome);
        answer.accept(outcome);
    }

    /** A step that concerns the item's whole customer. It waits for the writes in flight, which were judged by what held before. */
    <R> void forCustomer(ItemId item, String what, Function<ModelPartitionStore, R> step, Consumer<R> answer) {
        gate(item).pass(true, () -> {
            R result = step.apply(store);
            invariants.storeChanged();
            world.log(() -> id() + ": " + what + ": " + result);
            answer.accept(result);
        });
    }

    /** Runs a step that concerns all customers, after the writes in flight. */
    void whenDrained(Runnable step) {
        gates.values().stream()
                .filter(gate -> gate.inFlight > 0)
                .findFirst()
                .ifPresentOrElse(gate -> gate.pass(true, () -> whenDrained(step)), () -> {
                    invariants.storeChanged();
                    step.run();
                });
    }

    /** Ends immediately; what was not applied never is. */
    void crash() {
        node.crash();
        gates.clear();
        world.log(() -> id() + " crashes");
    }

    void start() {
        node.start();
        store.restart();
        invariants.storeChanged();
        world.log(() -> id() + " is back");
    }
}
