package io.foreshard.sidecar;

import io.foreshard.configuration.ForeshardConfiguration;
import io.foreshard.configuration.ShardMapConfiguration;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.shardmap.ShardMapReader;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.capacity.PartitionChooser;
import io.foreshard.core.capacity.PartitionState;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.runtime.Resources;
import io.foreshard.runtime.Supervisor;
import io.foreshard.runtime.Task;
import io.foreshard.sidecar.policy.FirstHomes;
import io.foreshard.sidecar.policy.KeyGatherer;
import io.foreshard.sidecar.policy.LocalCustomers;
import io.foreshard.sidecar.policy.LocalStarts;
import io.foreshard.sidecar.policy.NearestHome;
import io.foreshard.sidecar.policy.PartitionStates;
import io.foreshard.sidecar.policy.RegionPolicies;
import io.foreshard.sidecar.policy.TableSignUps;
import io.foreshard.sidecar.routing.HomeAssigner;
import io.foreshard.sidecar.routing.HomeMap;
import io.foreshard.workflows.homes.AbandonedAssignments;
import io.foreshard.workflows.homes.CustomerAssignments;
import io.foreshard.workflows.homes.SignUps;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/** Puts together the parts of a sidecar that choose where a new customer or item is created. They are closed with the resources. */
record NewHomes(
        ForeshardConfiguration configuration,
        Region region,
        EtcdClient etcd,
        SidecarStores partitions,
        PartitionStates states,
        Messaging messaging,
        Resources resources) {

    /** Between two looks for customers whose assignment another process has not completed. */
    private static final Duration RECOVER_EVERY = Duration.ofSeconds(2);

    TableSignUps signUps(RegionPolicies policies, HomeMap homes) {
        return resources.add(new TableSignUps(
                region,
                new AllowedHomes(configuration.toTopology()),
                policies,
                new SignUps(configuration, etcd, partitions.all()),
                new TableSignUps.Moves(messaging::requestMigration, homes)));
    }

    FirstHomes firstHomes(Supervisor supervisor) {
        CustomerAssignments assignments = new CustomerAssignments(etcd, partitions.all());
        AbandonedAssignments abandoned = resources.add(new AbandonedAssignments(etcd, assignments));
        FirstHomes firstHomes = resources.add(new FirstHomes(
                region,
                new AllowedHomes(configuration.toTopology()),
                assignments,
                partitions.all(),
                messaging::requestMigration,
                chooser()));
        supervisor.start(Task.every("abandoned-assignments", RECOVER_EVERY, abandoned::complete)
                .failureMeans("first homes that others have begun to assign cannot be completed"));
        return firstHomes;
    }

    KeyGatherer gatherer(RegionPolicies policies) {
        return new KeyGatherer(
                policies, new AllowedHomes(configuration.toTopology()), partitions.all(), messaging::requestMigration);
    }

    LocalStarts localStarts(
            RegionPolicies policies, ShardMapReader map, Predicate<PartitionId> isDown, MeterRegistry registry) {
        var nearest = new NearestHome(region, chooser(), policies, isDown);
        return new LocalStarts(map, nearest, newCustomers(nearest, map, registry));
    }

    private HomeAssigner newCustomers(NearestHome nearest, ShardMapReader map, MeterRegistry registry) {
        if (configuration.shardMap().firstHome() == ShardMapConfiguration.FirstHome.HASH) {
            return HomeAssigner.BY_RULE;
        }
        return resources.add(new LocalCustomers(
                nearest,
                map,
                new CustomerAssignments(etcd, partitions.all()),
                configuration.sidecar().requestTimeout().dividedBy(2), // the write itself needs the other half
                registry));
    }

    private PartitionChooser chooser() {
        return new PartitionChooser(
                configuration.toTopology(), configuration.planner().capacityHeadroom(), this::stateOf);
    }

    /** A store that is not durable counts as drained, also while no executor publishes that. */
    private Optional<PartitionState> stateOf(PartitionId partition) {
        return partitions.lacksDurability(partition)
                ? Optional.of(new PartitionState(partition, true, 0, 0, 0, 0, /* draining= */ true))
                : states.of(partition);
    }
}
