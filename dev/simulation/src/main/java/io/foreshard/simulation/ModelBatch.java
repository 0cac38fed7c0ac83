package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.store.JointWrites;
import io.foreshard.core.store.KeyReservation;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore.Write;
import io.foreshard.core.store.Refusal;
import io.foreshard.core.store.WriteOutcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** Judges and applies the writes of one batch at a model store, in their order. It runs under the store's lock, once. */
final class ModelBatch {

    private final ModelPartitionStore store;
    private final StoreRules rules;
    private final long nowMillis;
    private final Observer observer;
    private final Map<ItemId, WriteOutcome> stopped = new HashMap<>();
    private final List<WriteOutcome> outcomes = new ArrayList<>();

    /** Is there when a write is applied. */
    interface Observer {
        WriteOutcome.Accepted around(Write write, Supplier<WriteOutcome.Accepted> apply);
    }

    ModelBatch(ModelPartitionStore store, StoreRules rules, long nowMillis, Observer observer) {
        this.store = store;
        this.rules = rules;
        this.nowMillis = nowMillis;
        this.observer = observer;
    }

    List<WriteOutcome> judge(List<Write> writes) {
        BitSet ties = JointWrites.ofSeveralKeys(writes);
        while (outcomes.size() < writes.size()) {
            int first = outcomes.size();
            List<Write> joint =
                    writes.subList(first, first + 1 + writes.get(first).joins());
            Optional<List<WriteOutcome>> failed =
                    joint.size() == 1 || rules.has(Bug.JOINT_WRITES_NOT_CHECKED) || isSkipped(joint.getFirst())
                            ? Optional.empty()
                            : JointWrites.unlessPassed(joint.stream()
                                    .map(JointWrites::check)
                                    .map(this::attempt)
                                    .toList());
            for (int i = 0; i < joint.size(); i++) {
                Write write = joint.get(i);
                WriteOutcome outcome = failed.isPresent() ? failed.get().get(i) : attempt(write);
                note(write, outcome, ties.get(first + i));
            }
        }
        return outcomes;
    }

    private boolean isSkipped(Write write) {
        return write.follows() && !outcomes.isEmpty() && !(outcomes.getLast() instanceof WriteOutcome.Accepted);
    }

    private WriteOutcome attempt(Write write) {
        if (isSkipped(write)) {
            return WriteOutcome.notTried();
        }
        return Objects.requireNonNullElseGet(
                stopped.get(write.item()),
                () -> refusal(write)
                        .<WriteOutcome>map(WriteOutcome.Refused::new)
                        .orElseGet(() -> observer.around(write, () -> store.applyAdmitted(write, nowMillis))));
    }

    private Optional<Refusal> refusal(Write write) {
        if (store.isOfUnknownCustomer(write)) {
            return Optional.of(new Refusal.UnknownCustomer());
        }
        return store.admit(write.item(), write.epoch())
                .or(() -> store.item(write.item()).reservation.refuses(requestOf(write), nowMillis)
                        ? Optional.of(new Refusal.Reserved())
                        : Optional.empty());
    }

    private void note(Write write, WriteOutcome outcome, boolean ties) {
        outcomes.add(outcome);
        ModelItem held = store.item(write.item());
        if (!(outcome instanceof WriteOutcome.Accepted accepted)) {
            stopped.putIfAbsent(write.item(), outcome);
        } else if (held.version() > 0) {
            boolean isConflict = write.mutation() instanceof Mutation.IfVersion
                    && accepted.reply() instanceof Mutation.Reply.NotPerformed;
            held.reservation = held.reservation.after(requestOf(write), isConflict, nowMillis);
            if (ties && !isConflict) {
                held.tie(nowMillis);
            }
        }
    }

    private static KeyReservation.Request requestOf(Write write) {
        return write.mutation() instanceof Mutation.IfVersion conditional
                ? conditional.reservation()
                : KeyReservation.Request.NONE;
    }
}
