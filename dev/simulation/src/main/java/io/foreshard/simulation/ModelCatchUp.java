package io.foreshard.simulation;

import static java.util.Objects.requireNonNull;

import io.foreshard.core.recovery.MissedRetirements;
import io.foreshard.core.recovery.RepairEvidence;
import io.foreshard.core.retirement.Retirement;
import io.foreshard.core.retirement.RetirementEffect;
import io.foreshard.core.retirement.RetirementHead;
import io.foreshard.core.retirement.RetirementSignal;
import io.foreshard.core.store.Horizon;
import io.foreshard.core.store.RecordRemoval;
import java.util.List;

/** The first part of an audit: a restored store obeys the retirements that it has missed. It takes no time. Belongs to one thread. */
record ModelCatchUp(Cluster cluster, StoreServer server, ModelRecords records) {
    void run() {
        RetirementHead head = cluster.retirements.head();
        RecordRemoval removal = server.store.removal();
        if (!head.isKnownTo(removal.raiseHorizon(new Horizon(0, 0, head.versionFloor())))) {
            records.all().stream()
                    .filter(evidence -> evidence.map().group().isEmpty())
                    .forEach(evidence -> forgetMissed(evidence, head.completedUpTo()));
            var _ = removal.raiseHorizon(new Horizon(0, head.completedUpTo(), 0));
        }
        Retirement open = Retirement.ofOpenOne(Retirement.Goal.REPEAT);
        while (!open.hasEnded()) {
            open = open.after(perform(open.effect()));
        }
    }

    private void forgetMissed(RepairEvidence evidence, long upTo) {
        var missed = new MissedRetirements(
                server.id(),
                evidence.rule(),
                evidence.map(),
                requireNonNull(evidence.stores().get(server.id())),
                upTo,
                true);
        RecordRemoval removal = server.store.removal();
        cluster.world.log(() -> server.id() + " has missed the retirement of " + missed.items());
        missed.items().forEach((item, epoch) -> removal.forgetItems(List.of(item), epoch));
        if (missed.includesCustomer()) {
            removal.forgetCustomers(List.of(evidence.map().customerId()), upTo);
        }
    }

    private RetirementSignal perform(RetirementEffect effect) {
        if (effect instanceof RetirementEffect.Forget forget) {
            var _ = RetirementRun.forget(server, forget);
            return RetirementSignal.Answered.DONE;
        }
        return cluster.retirements.perform(effect);
    }
}
