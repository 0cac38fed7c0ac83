package io.foreshard.executor.residency;

import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.workflows.policies.PolicyFollower;
import io.foreshard.workflows.policies.TableGroupFence;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Holds the policies that this executor obeys, and knows which fences have them. Thread-safe. */
public final class ExecutorPolicies implements PolicyFollower.Listener {

    private final PoliciesInForce inForce = new PoliciesInForce();
    private final List<FencePolicyUpdater> fences = new CopyOnWriteArrayList<>();
    private volatile Optional<Set<OperatorPolicy>> all = Optional.empty();

    public PoliciesInForce inForce() {
        return inForce;
    }

    /** Returns empty until they are known. */
    public Optional<Set<OperatorPolicy>> all() {
        return all;
    }

    public void watch(FencePolicyUpdater ofPartition) {
        fences.add(ofPartition);
    }

    @Override
    public void apply(Set<OperatorPolicy> policies) {
        inForce.replaceAll(policies);
        all = Optional.of(policies);
    }

    @Override
    public Set<String> fencesWith(Set<OperatorPolicy> policies) {
        return fences.stream()
                .flatMap(ofPartition -> ofPartition.fencesWith(policies))
                .map(TableGroupFence::name)
                .collect(Collectors.toSet());
    }
}
