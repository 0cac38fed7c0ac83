package io.foreshard.executor;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.controls.OperatorControls;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.migration.Trigger;
import io.foreshard.core.relocation.Relocation;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.executor.residency.Destinations;
import io.foreshard.executor.residency.PolicyEnforcer;
import io.foreshard.executor.run.Stores;
import io.foreshard.partitions.ConfiguredPartitions;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Ticker;
import io.foreshard.servers.Await;
import io.foreshard.workflows.recovery.StoreGuard;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A large store is counted once per minute, in which an evacuation could fill it far beyond its capacity. */
class TargetSizeIT {

    private static final PartitionId TARGET = new PartitionId("eu-1");
    private static final Await BEFORE_THE_NEXT_COUNT = Await.atMost(Duration.ofSeconds(45));
    private static final int ITEMS_PER_CUSTOMER = 100;

    @Test
    void a_partition_with_a_capacity_is_measured_while_moves_go_there() {
        try (Resources resources = new Resources()) {
            var document = resources.add(new TestServers()).document().set("partitions.eu-1.capacity", "1MiB");
            ForeshardConfiguration configuration = document.toConfiguration(Map.of());
            TestClient client = resources.add(new TestClient(configuration));
            DefaultRule rule = client.map().initializeRule(List.of(TARGET));
            client.store(TARGET).initialize(rule);
            IntStream.range(0, 30).forEach(number -> addCustomer("resident" + number, client, rule));
            Stores stores = startProbes(configuration, client, resources);
            BEFORE_THE_NEXT_COUNT.until(
                    "the first count", () -> stores.status(TARGET).items() == 3000);

            addCustomer("arrived", client, rule);
            admitMove(configuration, stores);

            BEFORE_THE_NEXT_COUNT.until(
                    "a new count", () -> stores.status(TARGET).items() == 3100);
        }
    }

    private static void addCustomer(String customer, TestClient client, DefaultRule rule) {
        Mutation put = new Mutation.Put(
                new ItemValue.StringValue(Bytes.utf8("v")),
                new Mutation.Expiry.Never(),
                Mutation.Condition.ALWAYS,
                false);
        var _ = client.store(TARGET)
                .apply(IntStream.range(0, ITEMS_PER_CUSTOMER)
                        .mapToObj(number -> new ItemId(customer, "item" + number))
                        .map(item -> new PartitionStore.Write(item, rule.epoch(), put))
                        .toList());
    }

    private static Stores startProbes(ForeshardConfiguration configuration, TestClient client, Resources resources) {
        var partition = configuration.partition(TARGET).orElseThrow();
        var options = ConfiguredPartitions.optionsUnverified(configuration, partition, TestServers.EU);
        StoreGuard guard = new StoreGuard(partition, options, client.etcd());
        Optional<DefaultRule> rule = client.map().rule();
        Stores stores = resources.add(new Stores(List.of(guard), () -> rule, InstantSource.system()));
        Supervisor supervisor = new Supervisor(resources, Ticker.SYSTEM, List.of());
        guard.start(supervisor);
        stores.tasks().forEach(supervisor::start);
        return stores;
    }

    private static void admitMove(ForeshardConfiguration configuration, Stores stores) {
        var policies = new PolicyEnforcer.Policies(Optional::empty, item -> Optional.empty());
        var move = new Relocation.Wanted(
                new ItemId("next", "cart"), new PartitionId("us-1"), TARGET, Trigger.EVACUATION, "us-1 is evacuated");
        var _ = new Destinations(configuration, stores, () -> OperatorControls.NONE, policies).admit(move);
    }
}
