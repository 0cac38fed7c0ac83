package io.foreshard.operations.steps;

import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.controlplane.client.StepRecord;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.controls.PolicyRegister;
import io.foreshard.controlplane.conversion.EtcdConversion;
import io.foreshard.core.PartitionId;
import io.foreshard.operations.OperationException;
import io.foreshard.operations.Servers;
import io.foreshard.operations.actions.KnownPolicies;
import io.foreshard.operations.actions.NarrowestRule;
import io.foreshard.partitions.AsyncPartitionStore;
import io.foreshard.partitions.StoreConversion;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The list of steps. Each converts etcd first, and then the stores. etcd and each store keep their own record, since any of them can return from an old backup
 * alone. For one thread; calls block.
 */
public final class InitSteps {

    private final Servers servers;
    private final Map<PartitionId, AsyncPartitionStore> stores;
    private final EtcdConversion etcd;
    private final List<Step> steps;
    private final KeyStep keys;

    /** @param inStore returns whether the store needed the step */
    private record Step(String result, Runnable inEtcd, Predicate<StoreConversion> inStore) {}

    /**
     * @param stores those that answer and are initialized; the others get their steps from a later run
     * @param onWait gets what a step is waiting for
     */
    public InitSteps(Servers servers, Map<PartitionId, AsyncPartitionStore> stores, Consumer<String> onWait) {
        this.servers = servers;
        this.stores = stores;
        this.etcd = new EtcdConversion(servers.etcd());
        this.keys = new KeyStep(servers, stores, onWait);
        this.steps = List.of(
                new Step(
                        "keys that have ended are forgotten, and releases before 0.6 cannot start",
                        new ForgettingStep(servers, stores, onWait)::convertEtcd,
                        StoreConversion::raiseSchemaVersion),
                // Release 0.1 took an item off its customer's list in Redis once it had moved away.
                new Step("the lists of keys are complete", () -> {}, StoreConversion::completeLists),
                // Releases up to 0.3 kept the policies in their topic, and only the names in etcd.
                new Step("every policy is stored with its version", this::copyPolicies, store -> false),
                // Releases 0.1 and 0.2 stored no time.
                new Step("every pause has a time", () -> etcd.datePauses(Instant.now()), store -> false),
                // Releases 0.5 and 0.6 set them for the executors of earlier ones, which step 1 has shut out.
                new Step(
                        "named pauses have no stand-ins",
                        new ControlKeys(servers.etcd())::deleteStandIns,
                        store -> false),
                // Up to release 0.6, a narrower policy lifted a wider residency without naming it.
                new Step("every exemption from a residency is explicit", this::nameExemptions, store -> false),
                // Up to release 0.6, the planner moved the customers of every table group.
                new Step(
                        "table groups that have moved a customer count as followed",
                        etcd::markGroupsWithMoves,
                        store -> false));
    }

    /**
     * Takes the missing steps in their order, and ends at the first that fails.
     *
     * @param onChange gets a line for each step that etcd or a store has taken
     * @return why a later run has to complete the conversion, if it has to
     */
    public Optional<String> take(Consumer<String> onChange) {
        StepRecord record = new StepRecord(servers.etcd());
        long reached = record.reached();
        for (int number = 1; number <= steps.size(); number++) {
            Step step = steps.get(number - 1);
            String done = ": step " + number + ", " + step.result();
            if (number > reached) {
                step.inEtcd().run();
                record.record(number);
                onChange.accept("etcd" + done);
            }
            stores.forEach((id, store) -> {
                if (step.inStore().test(store.conversion())) {
                    onChange.accept("partition " + id + done);
                }
            });
        }
        return keys.take(onChange);
    }

    /** Kafka is needed only if there is something to convert. Each round converts at least one policy. */
    private void nameExemptions() {
        PolicyRegister register = new PolicyRegister(servers.etcd());
        while (!NarrowestRule.nextConversions(
                        PolicyJson.parseAll(register.read().versions()))
                .isEmpty()) {
            long _ = new KnownPolicies(servers).change(known -> NarrowestRule.nextConversions(known.byId()));
        }
    }

    /** No process starts while a policy is lost, so no item is created where that policy forbids it. */
    private void copyPolicies() {
        if (etcd.policiesWithoutVersion().isEmpty()) {
            return;
        }
        var _ = new KnownPolicies(servers).repair();
        List<String> lost = etcd.policiesWithoutVersion();
        if (!lost.isEmpty()) {
            throw OperationException.refused(
                    "the policies " + lost
                            + " were set and are lost; run foreshard policy set or policy remove for each, and then foreshard init");
        }
    }
}
