package io.foreshard.benchmarks.growth;

import static java.util.Objects.requireNonNull;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.store.Bytes;
import io.foreshard.core.store.ItemValue;
import io.foreshard.core.store.Mutation;
import io.foreshard.core.store.WriteOutcome;
import io.foreshard.stack.DirectStores;
import io.foreshard.stack.Tasks;
import io.foreshard.stack.report.ProgressLog;
import io.foreshard.workflows.homes.CustomerAssignments;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The customers in the stores and in the shard map. Thread-safe. */
final class Customers implements AutoCloseable {
    private static final int VALUE_BYTES = 1024;
    private static final int WRITERS = 64;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int SECONDS_BETWEEN_REPORTS = 10;

    private final DirectStores stores;
    private final Map<Region, PartitionId> partitions = new HashMap<>();

    Customers(ForeshardConfiguration configuration) {
        stores = DirectStores.open(configuration);
        configuration.partitions().forEach((id, partition) -> partitions.put(partition.region(), id));
    }

    /**
     * Gives every customer a home in its first region, as the sidecar there would, which leaves two thirds of them with an entry in the map. Only the mobile
     * customers get a value, since nothing reads the others'.
     */
    void create(GrowthPlan plan, ProgressLog progress) throws InterruptedException {
        CustomerAssignments assignments = new CustomerAssignments(stores.etcd(), stores.byPartition());
        Map<String, Home> homes = new ConcurrentHashMap<>();
        for (int first = 0; first < plan.customers(); first += CustomerAssignments.MAX_CUSTOMERS) {
            int end = Math.min(plan.customers(), first + CustomerAssignments.MAX_CUSTOMERS);
            Map<String, PartitionId> wanted = new HashMap<>();
            for (int customer = first; customer < end; customer++) {
                wanted.put(GrowthPlan.itemOf(customer).customerId(), partitionIn(GrowthPlan.firstRegionOf(customer)));
            }
            assignments.assignNew(wanted, homes::put);
            progress.logEvery(SECONDS_BETWEEN_REPORTS, () -> String.format("  %,d customers have a home", end));
        }
        try (Tasks writers = new Tasks("writer", WRITERS)) {
            plan.mobileCustomers()
                    .mapToObj(GrowthPlan::itemOf)
                    .forEach(item -> writers.start(() -> write(item, requireNonNull(homes.get(item.customerId())))));
            writers.awaitAll(TIMEOUT);
        }
    }

    private void write(ItemId item, Home home) {
        ItemValue value = new ItemValue.StringValue(Bytes.wrap(new byte[VALUE_BYTES]));
        Mutation put = new Mutation.Put(value, new Mutation.Expiry.Never(), Mutation.Condition.ALWAYS, false);
        WriteOutcome outcome =
                requireNonNull(stores.byPartition().get(home.partition())).apply(item, home.epoch(), put);
        if (outcome instanceof WriteOutcome.Refused) {
            throw new IllegalStateException("the home of " + item + " has refused its first write: " + outcome);
        }
    }

    Home homeOf(ItemId item) {
        return new ShardMap(stores.etcd()).locate(item).home();
    }

    PartitionId partitionIn(Region region) {
        return requireNonNull(partitions.get(region));
    }

    @Override
    public void close() {
        stores.close();
    }
}
