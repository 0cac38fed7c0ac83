package io.foreshard.operations.status;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.PartitionConfiguration;
import io.foreshard.controlplane.controls.ControlEntry;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.core.Region;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.operations.PendingAnswer;
import io.foreshard.operations.Servers;
import io.foreshard.operations.actions.Controls;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/** Asks the stores and etcd for what the overview shows of each region. Thread-safe. */
public record RegionSurvey(Servers servers, Executor threads) {

    public List<Overview.RegionSummary> take(Instant now) {
        ForeshardConfiguration configuration = servers.configuration();
        Map<PartitionConfiguration, PendingAnswer<PartitionStore.Size>> sizes = new LinkedHashMap<>();
        for (PartitionConfiguration partition : configuration.partitions().values()) {
            sizes.put(partition, PendingAnswer.ask(threads, () -> servers.ask(partition.id(), store -> store.size())));
        }
        Controls controls = Controls.read(servers, now);
        Map<String, Integer> sidecars = new KeyRuleRegister(servers.etcd()).countByRegion();
        List<Overview.RegionSummary> regions = new ArrayList<>();
        for (Region region : configuration.regions()) {
            regions.add(new Overview.RegionSummary(
                    region.name(),
                    controls.has(ControlEntry.Kind.PAUSE_ALL, "")
                            || controls.has(ControlEntry.Kind.PAUSE_REGION, region.name()),
                    sidecars.getOrDefault(region.name(), 0),
                    sizes.entrySet().stream()
                            .filter(one -> one.getKey().region().equals(region))
                            .map(one -> summarize(one.getKey(), one.getValue().await(why -> {}), controls))
                            .toList()));
        }
        return regions;
    }

    private static Overview.PartitionSummary summarize(
            PartitionConfiguration partition, Optional<PartitionStore.Size> size, Controls controls) {
        String name = partition.id().name();
        return new Overview.PartitionSummary(
                name,
                partition.kind().name(),
                size.isPresent(),
                size.map(PartitionStore.Size::items).orElse(0L),
                size.map(PartitionStore.Size::bytes).orElse(0L),
                partition.capacityBytes(),
                controls.has(ControlEntry.Kind.DRAIN, name) || controls.has(ControlEntry.Kind.EVACUATION, name));
    }
}
