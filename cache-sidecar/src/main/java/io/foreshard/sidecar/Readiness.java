package io.foreshard.sidecar;

import io.foreshard.controlplane.client.SessionLease;
import io.foreshard.core.PartitionId;
import io.foreshard.runtime.ProbeResult;
import io.foreshard.sidecar.changes.StreamWatch;
import io.foreshard.sidecar.policy.RegionPolicies;

/**
 * Answers {@code /ready} for a sidecar that has started. An outage of a server is a doubt and not a fault: all sidecars share it, and a load balancer that
 * removed them all would also stop the requests that still work. Thread-safe; it asks no server.
 */
record Readiness(
        KeyRuleAgreement keyRules,
        SessionLease lease,
        RegionPolicies policies,
        SidecarStores stores,
        DataPlane plane,
        StreamWatch streams) {

    ProbeResult addTo(ProbeResult ofTasks) {
        ProbeResult health = ofTasks.require(keyRules.holds(), "the other sidecars use other key rules")
                .expect(lease.isHeld(), "it has no lease in etcd, so what it has read there may be outdated")
                .expect(policies.areKnown(), "the placement policies are not known");
        for (PartitionId partition : plane.homes().stores().keySet()) {
            health = health.require(
                            !stores.guard(partition).isMisaddressed(),
                            "the address of partition '" + partition + "' leads to another store")
                    .expect(!plane.homes().isDown(partition), "partition '" + partition + "' does not answer")
                    .expect(streams.isCurrent(partition), "the change log of partition '" + partition + "' is late");
        }
        return health;
    }
}
