package io.foreshard.executor.intake;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.policy.KeyPolicies;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.executor.customers.CustomerRequests;
import io.foreshard.executor.run.Limit;
import io.foreshard.executor.run.MigrationRunner;
import io.foreshard.executor.run.MigrationThrottle;
import io.foreshard.executor.run.StartResult;
import io.foreshard.executor.run.Stores;
import io.foreshard.workflows.residency.MoveRequests;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Says whether this executor can start a request now, and starts it, for an item or for a whole customer. Thread-safe; nothing blocks. */
public final class RequestStarter {

    private final PoliciesInForce policies;
    private final KeyPolicies keyPolicies;
    private final Stores stores;
    private final MigrationThrottle throttle;
    private final MigrationRunner runner;
    private final CustomerRequests customers;

    public RequestStarter(
            PoliciesInForce policies,
            KeyPolicies keyPolicies,
            Stores stores,
            MigrationThrottle throttle,
            MigrationRunner runner,
            CustomerRequests customers) {
        this.policies = policies;
        this.keyPolicies = keyPolicies;
        this.stores = stores;
        this.throttle = throttle;
        this.runner = runner;
        this.customers = customers;
    }

    /** Returns how many more requests may start. */
    int free() {
        return runner.free() - customers.pending();
    }

    /** Returns whether both partitions have room for another migration. */
    boolean hasPlace(IncomingRequest incoming) {
        return runner.isFree(incoming.source(), incoming.target());
    }

    boolean isPaused(IncomingRequest incoming) {
        return throttle.isPaused(incoming.item(), incoming.source(), incoming.target());
    }

    /** Marks a request as waiting for a slot, and counts that once. */
    IncomingRequest held(IncomingRequest incoming) {
        if (incoming.heldBy().isPresent()) {
            return incoming;
        }
        throttle.held(Limit.MAX_MIGRATIONS);
        return incoming.heldBy(Limit.MAX_MIGRATIONS);
    }

    RequestRules.Facts factsOf(IncomingRequest incoming) {
        return new RequestRules.Facts(
                policies.of(incoming.item()),
                throttle::isDraining,
                partition -> stores.status(partition).reachable(),
                stores::lackOfDurability);
    }

    /**
     * @param record is asked only for a request that becomes a migration
     * @param answer is called once, on any thread
     */
    void start(IncomingRequest incoming, Supplier<MigrationRecord> record, Consumer<StartResult> answer) {
        if (CustomerRequests.isForCustomer(incoming.request())) {
            customers.accept(incoming.request(), answer);
            return;
        }
        MigrationRecord wanted = record.get();
        Optional<OperatorPolicy> keeping = wanted.isOfCustomer()
                ? keyPolicies.keepingFrom(
                        wanted.item().customerId(), wanted.target(), MoveRequests.triggerOf(incoming.request()))
                : Optional.empty();
        keeping.ifPresentOrElse(
                policy -> answer.accept(new StartResult(
                        StartResult.Kind.REFUSED,
                        RequestRefusal.Cause.POLICY_REGION.name(),
                        "policy " + policy.id() + " keeps some keys from " + wanted.target())),
                () -> runner.start(wanted, incoming.heldBy(), answer));
    }
}
