package io.foreshard.controlplane.controls;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.foreshard.configuration.policies.PoliciesInForce;
import io.foreshard.configuration.policies.PolicyJson;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.client.Json;
import io.foreshard.controlplane.client.Ops;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.policy.OperatorPolicy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Remembers the region of each partition, because another region in the configuration would open a partition to data that a policy keeps out of it.
 * Thread-safe; calls block.
 */
public record PartitionRegions(EtcdClient client, Topology configured) {

    /**
     * Returns why the configuration must not be used, or empty if it may.
     *
     * @param relocated the partitions whose servers the operator has really moved
     */
    public Optional<String> refusal(Set<PartitionId> relocated) {
        Map<PartitionId, Region> recorded = read();
        return configured.partitions().entrySet().stream()
                .filter(now -> !relocated.contains(now.getKey()))
                .flatMap(now ->
                        refusal(now.getKey(), recorded.getOrDefault(now.getKey(), now.getValue()), now.getValue())
                                .stream())
                .findFirst();
    }

    private Optional<String> refusal(PartitionId partition, Region before, Region now) {
        if (before.equals(now)) {
            return Optional.empty();
        }
        return policies().stream()
                .filter(policy -> policy.allowsRegion(now) && !policy.allowsRegion(before))
                .findFirst()
                .map(policy -> "partition " + partition + " was in " + before + ", which policy " + policy.id()
                        + " forbids, and the configuration puts it in " + now
                        + "; if its server is there now, run foreshard init --relocated " + partition);
    }

    private List<OperatorPolicy> policies() {
        return PolicyJson.parseAll(new PolicyRegister(client).read().versions()).values().stream()
                .map(PoliciesInForce::toPolicy)
                .toList();
    }

    /** Returns why a process must not start. Otherwise it records a region that has changed, so that a later policy does not hold that against a restart. */
    public Optional<String> admitProcess() {
        Map<PartitionId, Region> recorded = read();
        if (recorded.isEmpty()
                || recorded.entrySet().containsAll(configured.partitions().entrySet())) {
            return Optional.empty();
        }
        Optional<String> refusal = refusal(Set.of());
        if (refusal.isEmpty()) {
            // The process may have an older configuration, which lacks a partition.
            recorded.putAll(configured.partitions());
            write(recorded);
        }
        return refusal;
    }

    /** Records the configured regions, and forgets the partitions that are gone. */
    public void record() {
        if (!read().equals(configured.partitions())) {
            write(configured.partitions());
        }
    }

    private Map<PartitionId, Region> read() {
        Map<PartitionId, Region> regions = new HashMap<>();
        client.find(client.keys().partitionRegions())
                .ifPresent(entry -> Json.read(entry, node -> node.path("regions"))
                        .forEachEntry(
                                (name, region) -> regions.put(new PartitionId(name), new Region(region.asText()))));
        return regions;
    }

    private void write(Map<PartitionId, Region> regions) {
        ObjectNode value = Json.object();
        ObjectNode byName = value.putObject("regions");
        regions.forEach((partition, region) -> byName.put(partition.name(), region.name()));
        client.change(
                "record the regions of the partitions",
                List.of(),
                Ops.put(client.keys().partitionRegions(), Json.bytes(value)));
    }
}
