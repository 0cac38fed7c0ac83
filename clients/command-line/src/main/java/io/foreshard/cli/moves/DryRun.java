package io.foreshard.cli.moves;

import io.foreshard.cli.Deployment;
import io.foreshard.configuration.DurationText;
import io.foreshard.controlplane.client.EtcdClient;
import io.foreshard.controlplane.controls.ControlKeys;
import io.foreshard.controlplane.controls.OperatorControls;
import io.foreshard.controlplane.migrations.CleanUpObstacles;
import io.foreshard.controlplane.migrations.MigrationRecordStore;
import io.foreshard.core.Home;
import io.foreshard.core.ItemId;
import io.foreshard.core.PartitionId;
import io.foreshard.core.Region;
import io.foreshard.core.Topology;
import io.foreshard.core.migration.MigrationLimits;
import io.foreshard.core.migration.MigrationRecord;
import io.foreshard.core.migration.MigrationState;
import io.foreshard.core.policy.AllowedHomes;
import io.foreshard.core.policy.OperatorPolicy;
import io.foreshard.core.store.ItemSnapshot;
import io.foreshard.core.store.PartitionStore;
import io.foreshard.core.store.Role;
import io.foreshard.core.store.StoreException;
import io.foreshard.runtime.VisibleText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a migration would do, given the present state of etcd and the two stores. Writes nothing. For one thread. */
record DryRun(Deployment deployment, EtcdClient etcd, ItemId item, Home home, PartitionId target) {

    /**
     * Whether nothing blocks the move, as far as etcd, the stores and the policies show.
     *
     * @param policy the one that counts for the item
     */
    boolean print(PrintWriter out, Optional<OperatorPolicy> policy) {
        List<String> obstacles = new ArrayList<>();
        Topology topology = deployment.configuration().toTopology();
        PartitionId source = home.partition();
        out.println(VisibleText.of(item) + ": from " + source + " at epoch " + home.epoch() + " to " + target);
        boolean isCustomer = item.itemId().equals(ItemId.WHOLE_CUSTOMER);
        // For a customer, the looks only show whether the stores answer.
        Optional<PartitionStore.Held> held = look(source, obstacles).filter(any -> !isCustomer);
        Optional<ItemSnapshot> copy = held.flatMap(PartitionStore.Held::snapshot);
        Optional<PartitionStore.Held> there = look(target, obstacles).filter(any -> !isCustomer);
        copy.ifPresent(found -> out.println(describe(found)));
        if (held.isPresent() && copy.isEmpty()) {
            obstacles.add(VisibleText.of(item) + " does not exist in " + source + ": it was never written, or deleted");
        }
        if (copy.isPresent() && held.orElseThrow().effective().role() != Role.OWNER) {
            obstacles.add(source + " does not own it now: its role is "
                    + held.orElseThrow().effective().role());
        }
        if (!topology.partitionsFor(item, topology.regionOf(target).orElseThrow())
                .contains(target)) {
            obstacles.add(target + " is no PostgreSQL partition, so it cannot hold rows");
        }
        there.ifPresent(now -> out.println("at the target now: " + now.own().role() + ", highest attempt "
                + now.own().fence().epoch()));
        controls(topology, obstacles);
        policy.flatMap(found -> new AllowedHomes(topology).refusalOfRequest(found, target))
                .ifPresent(obstacles::add);
        new MigrationRecordStore(etcd)
                .get(item)
                .flatMap(found -> obstacleBy(found.record()))
                .ifPresent(obstacles::add);
        List<String> ofItem = topology.isTableGroup(item) ? stepsOfRows(source) : stepsOfValue(source, copy);
        printSteps(out, isCustomer ? stepsOfCustomer(source) : ofItem);
        if (topology.isTableGroup(item)) {
            out.println("NOT CHECKED  a dry run copies and compares no rows, so the stores may still refuse the move;"
                    + " check the tables with: foreshard tables check " + item.itemId());
        }
        obstacles.forEach(obstacle -> out.println("BLOCKED  " + VisibleText.of(obstacle)));
        return obstacles.isEmpty();
    }

    private static String describe(ItemSnapshot copy) {
        long bytes = copy.value().map(value -> value.size()).orElse(0L);
        return copy.isOfRows()
                ? "copy: rows of about " + bytes + " bytes"
                : "copy: version " + copy.version() + ", " + bytes + " bytes";
    }

    /** A migration in its cooldown gives way to its reverse, unless its clean-up is blocked. */
    private Optional<String> obstacleBy(MigrationRecord other) {
        Optional<String> blocked = new CleanUpObstacles(etcd).get(other);
        if (blocked.isEmpty()
                && other.state() == MigrationState.COOLDOWN
                && (other.isOfCustomer() || other.sourceHome().partition().equals(target))) {
            return Optional.empty();
        }
        return Optional.of("migration " + other.migrationId() + " is under way, in state " + other.state()
                + blocked.map(reason -> ", and " + reason).orElse(""));
    }

    private List<String> stepsOfValue(PartitionId source, Optional<ItemSnapshot> copy) {
        boolean large = copy.map(ItemSnapshot::bytes).orElse(0L) >= MigrationLimits.DEFAULTS.comparedFromBytes();
        return List.of(
                source + ": read the copy",
                target + ": install it as a shadow" + (large ? ", and compare it with the source" : ""),
                "etcd: record FROZEN",
                source + ": freeze writes and strict reads, wait for the writes in flight, return the final copy",
                large
                        ? target + ": take the final copy; then etcd: COMMITTED, and the map names " + target
                        : "etcd: COMMITTED, and the map names " + target + "; " + target
                                + ": take the final copy (together)");
    }

    private List<String> stepsOfCustomer(PartitionId source) {
        return List.of(
                target + ": take the keys in pages, while " + source + " notes which are written meanwhile",
                "etcd: record FROZEN",
                source + ": freeze the customer, wait for the writes in flight, return the keys that were written last",
                target + ": take these keys; etcd: COMMITTED, and the map names " + target);
    }

    private List<String> stepsOfRows(PartitionId source) {
        return List.of(
                target + ": copy the rows from " + source + ", where the application continues to write",
                "etcd: record FROZEN",
                source + ": freeze the customer, and wait for the transactions in flight",
                target + ": take the final rows",
                "etcd: COMMITTED, and the map names " + target);
    }

    private void printSteps(PrintWriter out, List<String> untilCommit) {
        PartitionId source = home.partition();
        List<String> steps = new ArrayList<>();
        steps.add("etcd: lock and record, if the map still names " + source + " at epoch " + home.epoch());
        steps.addAll(untilCommit);
        steps.add(target + ": active; " + source + ": redirects (together)");
        steps.add("etcd: COOLDOWN for "
                + DurationText.format(deployment.configuration().executor().cooldown()));
        steps.add(source + ": delete the copy, keep the owner record");
        steps.add("etcd: remove the record and the lock");
        out.println("the move would take these steps:");
        for (int i = 0; i < steps.size(); i++) {
            out.println((i + 1) + ". " + steps.get(i));
        }
    }

    private Optional<PartitionStore.Held> look(PartitionId id, List<String> obstacles) {
        try (PartitionStore store =
                deployment.store(deployment.configuration().partition(id).orElseThrow())) {
            return Optional.of(store.inspect(item));
        } catch (StoreException e) {
            obstacles.add(String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    private void controls(Topology topology, List<String> obstacles) {
        OperatorControls set = new ControlKeys(etcd).read();
        Region from = topology.regionOf(home.partition()).orElseThrow();
        Region to = topology.regionOf(target).orElseThrow();
        if (set.isPaused(item, from, to)) {
            obstacles.add("it is paused by an operator: see foreshard limit");
        }
        if (set.isHeld(item)) {
            obstacles.add("it is held by an operator: it would wait in state READY");
        }
        if (set.isDraining(target)) {
            obstacles.add(target + " is being drained: nothing may migrate into it");
        }
    }
}
