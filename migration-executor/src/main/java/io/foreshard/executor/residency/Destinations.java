package io.foreshard.executor.residency;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.controls.OperatorControls;
import io.foreshard.core.PartitionId;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.core.relocation.Targets;
import io.foreshard.executor.run.StoreStatus;
import io.foreshard.executor.run.Stores;
import io.foreshard.workflows.residency.RelocationTargets;
import java.util.Set;
import java.util.function.Supplier;

/** Answers where items may go at present, by the latest probes of the stores, the operators' controls and the policies. Thread-safe; it asks no server. */
public record Destinations(
        ForeshardConfiguration configuration,
        Stores stores,
        Supplier<OperatorControls> controls,
        PolicyEnforcer.Policies policies) {

    /** Before this holds, every partition looks allowed and unreachable. */
    boolean areKnown() {
        return policies.all().get().isPresent() && stores.areProbed();
    }

    RelocationTargets relocations() {
        return new RelocationTargets(configuration, controls.get(), partition -> {
            StoreStatus status = stores.status(partition);
            return new RelocationTargets.Space(
                    status.reachable(),
                    status.bytes(),
                    stores.lackOfDurability(partition).isPresent());
        });
    }

    /** Applies the operators' holds and pauses. A round can fill a partition within a minute, so a target with a capacity is measured while moves go there. */
    public Relocation admit(Relocation relocation) {
        Relocation admitted = relocations().unlessStopped(relocation);
        if (admitted instanceof Relocation.Wanted move
                && configuration.partition(move.target()).orElseThrow().capacityBytes() > 0) {
            stores.expectGrowth(move.target());
        }
        return admitted;
    }

    Targets targets() {
        return new Targets(relocations().chooser(), policies.of());
    }

    Set<PartitionId> evacuating() {
        return controls.get().evacuating();
    }
}
