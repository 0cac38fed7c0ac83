package io.foreshard.simulation;

import io.foreshard.core.ItemId;
import io.foreshard.core.homes.Reservation;
import io.foreshard.core.recovery.RepairEvidence;
import io.foreshard.core.retirement.RetirementCandidates;
import io.foreshard.core.retirement.RetirementEffect;
import io.foreshard.core.retirement.RetirementHead;
import io.foreshard.core.retirement.RetirementPlan;
import io.foreshard.core.retirement.RetirementSignal;
import io.foreshard.core.retirement.RetirementSignal.Answered;
import io.foreshard.simulation.ModelEtcd.Compare;
import io.foreshard.simulation.ModelEtcd.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Performs the effects that a retirement has on the model etcd. Belongs to one thread. */
record ModelRetirementEffects(Cluster cluster) {
    static final String KEY = "retirement";
    private static final String MARKS = "retiring/";
    private static final RetirementSignal.Seen NONE =
            new RetirementSignal.Seen(RetirementHead.NONE, RetirementPlan.NONE);

    RetirementHead head() {
        return look().head();
    }

    /** @param name a customer's id, or an item's key */
    boolean isMarked(String name) {
        return cluster.etcd.get(MARKS + name, String.class).isPresent();
    }

    /** Returns whether a change of the customer's home has to wait. */
    boolean excludes(String customerId) {
        return obeys(customerId);
    }

    /** Returns whether a migration has to wait. */
    boolean excludes(ItemId item) {
        return obeys(item.key()) || obeys(new ItemId(item.customerId(), ItemId.WHOLE_CUSTOMER).key());
    }

    private boolean obeys(String mark) {
        return isMarked(mark) && !cluster.world.has(Bug.MARKS_IGNORED);
    }

    /** Removes the head and all marks. */
    void lose() {
        List<Write> writes = unmarking();
        writes.add(Write.delete(KEY));
        cluster.etcd.transact(List.of(), writes.toArray(Write[]::new));
    }

    RetirementSignal perform(RetirementEffect effect) {
        if (effect instanceof RetirementEffect.Write write) {
            return write(write);
        }
        if (effect instanceof RetirementEffect.Mark mark) {
            Stream<String> names = Stream.concat(
                    mark.customers().stream(), mark.items().stream().map(ItemId::key));
            return change(mark.head(), names.map(name -> Write.put(MARKS + name, name)));
        }
        if (effect instanceof RetirementEffect.Survey survey) {
            return survey(survey.candidates());
        }
        if (effect instanceof RetirementEffect.CatchUp) {
            return Answered.DONE; // a model store has always been audited before it is used
        }
        if (effect instanceof RetirementEffect.AwaitReservations await) {
            boolean isOver = cluster.etcd.range(ModelHomeEffects.RESERVATIONS, Reservation.class).stream()
                    .allMatch(open -> open.next().epoch() > await.head().epoch());
            return isOver || cluster.world.has(Bug.HORIZON_PASSES_OPEN_RESERVATION) ? Answered.DONE : Answered.REFUSED;
        }
        return effect instanceof RetirementEffect.RemoveEntries remove ? removeEntries(remove) : look();
    }

    private RetirementSignal.Seen look() {
        return cluster.etcd.get(KEY, RetirementSignal.Seen.class).orElse(NONE);
    }

    private RetirementSignal write(RetirementEffect.Write write) {
        long revision = cluster.etcd.revision() + 1;
        var written = new RetirementSignal.Seen(write.head().writtenAt(revision, revision), write.plan());
        List<Write> writes = write.head().isOpen() ? new ArrayList<>() : unmarking();
        writes.add(Write.put(KEY, written));
        if (change(write.head(), writes.stream()) == Answered.REFUSED) {
            return Answered.REFUSED;
        }
        cluster.world.log(() -> "etcd: " + written);
        write.plan().ended().forEach(cluster.invariants::retired);
        cluster.world.tally.retiredCustomers += write.head().stage() == RetirementHead.Stage.DECIDED
                ? write.plan().customers().size()
                : 0;
        return written;
    }

    private List<Write> unmarking() {
        return new ArrayList<>(cluster.etcd.range(MARKS, String.class).stream()
                .map(id -> Write.delete(MARKS + id))
                .toList());
    }

    private RetirementSignal survey(RetirementCandidates candidates) {
        Map<ItemId, RepairEvidence> keys = new TreeMap<>();
        List<RepairEvidence> customers = new ArrayList<>();
        for (RepairEvidence evidence : new ModelRecords(cluster).all()) {
            String customerId = evidence.map().customerId();
            candidates.keys().stream()
                    .filter(key -> key.customerId().equals(customerId))
                    .forEach(key -> keys.put(key, evidence));
            if (candidates.customers().contains(customerId)) {
                customers.add(evidence);
            }
        }
        return new RetirementSignal.Surveyed(keys, customers);
    }

    private RetirementSignal removeEntries(RetirementEffect.RemoveEntries remove) {
        List<ItemId> ofCustomers = remove.plan().customers().stream()
                .flatMap(id -> cluster.itemsOf(id).stream())
                .toList();
        Stream<String> keys = Stream.concat(
                remove.plan().ended().stream().map(ShardMapView::itemKey),
                ofCustomers.stream().map(ShardMapView::customerKey));
        RetirementSignal answer = change(remove.head(), keys.map(Write::delete));
        if (answer == Answered.DONE) {
            Stream.concat(remove.plan().ended().stream(), ofCustomers.stream())
                    .forEach(item -> cluster.truth(item).fallBackTo(cluster.map.home(item)));
        }
        return answer;
    }

    private RetirementSignal change(RetirementHead seen, Stream<Write> writes) {
        return cluster.etcd.transact(List.of(new Compare(KEY, seen.revision())), writes.toArray(Write[]::new))
                ? Answered.DONE
                : Answered.REFUSED;
    }
}
