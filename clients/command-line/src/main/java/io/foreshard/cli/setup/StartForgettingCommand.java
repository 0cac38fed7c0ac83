package io.foreshard.cli.setup;

import io.foreshard.cli.CommandFailure;
import io.foreshard.cli.Confirmation;
import io.foreshard.cli.DeploymentCommand;
import io.foreshard.configuration.DurationText;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.homes.Reservations;
import io.foreshard.controlplane.members.KeyRuleRegister;
import io.foreshard.controlplane.members.Membership;
import io.foreshard.controlplane.members.ProtocolLevel;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.controlplane.shardmap.ForgettingSwitch;
import io.foreshard.controlplane.shardmap.ShardMap;
import io.foreshard.core.DefaultRule;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.migration.StoredRecord;
import io.foreshard.operations.Servers;
import io.foreshard.partitions.AsyncPartitionStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lets an upgraded deployment forget keys that have ended. It first shuts earlier releases out of the stores, and only then sets the switch that the sidecars follow. */
@Command(
        name = "start-forgetting",
        description = {
            "Lets the stores remove the records of keys that have ended, after an upgrade from release 0.5 or earlier.",
            "There is no way back: those releases cannot start afterwards. A new deployment forgets from the start."
        })
public final class StartForgettingCommand extends DeploymentCommand {

    private static final Duration RESERVATION_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RESERVATION_PAUSE = Duration.ofMillis(200);

    @Option(names = "--yes", description = "Does not ask for a confirmation")
    private boolean isConfirmed;

    @Override
    protected int run() throws InterruptedException {
        try (Servers servers = deployment.servers()) {
            ForgettingSwitch forgetting = new ForgettingSwitch(servers.etcd());
            if (!forgetting.isOn()) {
                requireUpgraded(servers.etcd());
                Map<PartitionId, AsyncPartitionStore> stores = openStores(servers);
                requireConfirmation();
                stores.values().forEach(AsyncPartitionStore::allowForgetting);
                // An earlier process may have started before the stores refused it.
                requireUpgraded(servers.etcd());
                pinRunningMoves(servers.etcd(), stores);
                awaitReservations(servers.etcd());
                forgetting.turnOn();
            }
        }
        out().println("the stores forget keys "
                + DurationText.format(deployment.configuration().shardMap().keptAfterEnd()) + " after their end");
        return 0;
    }

    /** A region that is cut off shows no process at all, so each one that has a section for sidecars must show one. */
    private void requireUpgraded(EtcdClient etcd) {
        KeyRuleRegister register = new KeyRuleRegister(etcd);
        List<String> earlier = Stream.concat(
                        Membership.listBelow(etcd, ProtocolLevel.FORGETTING).stream()
                                .map(id -> "executor " + id),
                        register.sidecarsBelow(ProtocolLevel.FORGETTING).stream()
                                .map(id -> "sidecar " + id))
                .toList();
        if (!earlier.isEmpty()) {
            throw new CommandFailure(
                    "nothing is forgotten while an earlier release runs; upgrade " + String.join(", ", earlier));
        }
        Set<String> running = register.countByRegion().keySet();
        List<String> silent = deployment.configuration().sidecars().keySet().stream()
                .map(Region::name)
                .filter(region -> !running.contains(region))
                .toList();
        if (!silent.isEmpty()) {
            throw new CommandFailure(
                    "no sidecar of " + String.join(", ", silent)
                            + " is in contact with etcd, so one of an earlier release may be running there; start or reconnect one, and try again");
        }
    }

    /** Initializing also brings a store's SQL up to date, if this role may do that. */
    private Map<PartitionId, AsyncPartitionStore> openStores(Servers servers) {
        DefaultRule rule = new ShardMap(servers.etcd())
                .rule()
                .orElseThrow(() -> new CommandFailure("etcd has no default rule; run foreshard init"));
        Map<PartitionId, AsyncPartitionStore> stores = new HashMap<>();
        for (PartitionId partition : deployment.configuration().partitions().keySet()) {
            AsyncPartitionStore store = servers.store(partition);
            store.initialize(rule);
            stores.put(partition, store);
        }
        return stores;
    }

    private void requireConfirmation() {
        String question = "There is no way back: releases up to 0.5 can never open these stores again.\n"
                + "Make sure that none of their processes is only cut off or paused. Type yes to go on: ";
        if (!isConfirmed && !Confirmation.isGiven(err(), question, "yes")) {
            throw new CommandFailure("nothing was changed; --yes confirms without the question");
        }
    }

    /** An executor of an earlier release may have begun them. */
    private static void pinRunningMoves(EtcdClient etcd, Map<PartitionId, AsyncPartitionStore> stores) {
        for (StoredRecord stored : new MigrationRecordStore(etcd).listAll()) {
            MigrationRecord move = stored.record();
            AsyncPartitionStore source = stores.get(move.sourceHome().partition());
            if (source != null && move.state() != MigrationState.COOLDOWN) {
                var unused = source.pinItems(List.of(move.item()));
            }
        }
    }

    /** An earlier release may have begun these handovers, without pins. Sidecars complete them within seconds. */
    private static void awaitReservations(EtcdClient etcd) throws InterruptedException {
        Reservations reservations = new Reservations(etcd);
        Set<String> open = new HashSet<>(reservations.customers());
        long deadline = System.nanoTime() + RESERVATION_TIMEOUT.toNanos();
        while (!open.isEmpty()) {
            if (System.nanoTime() - deadline > 0) {
                throw new CommandFailure("the homes of " + open.size()
                        + " customers are still being changed; run this command again later");
            }
            Thread.sleep(RESERVATION_PAUSE.toMillis());
            open.retainAll(Set.copyOf(reservations.customers()));
        }
    }
}
